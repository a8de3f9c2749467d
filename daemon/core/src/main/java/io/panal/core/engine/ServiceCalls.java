package io.panal.core.engine;

import io.panal.api.codec.Codec;
import io.panal.api.model.Deployment;
import io.panal.api.model.Id;
import io.panal.api.model.Label;
import io.panal.api.model.Network;
import io.panal.api.model.OneOff;
import io.panal.api.model.OptionKeys;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.TaskSpec;
import io.panal.api.request.ApiRefusal;
import io.panal.api.request.JsonShape;
import io.panal.api.request.ServiceRules;
import io.panal.api.text.Printable;
import io.panal.core.access.Deployer;
import io.panal.core.engine.ApiResult.HttpResult;
import io.panal.core.engine.ApiResult.Submit;
import io.panal.core.health.Observation;
import io.panal.core.health.ServiceConditions;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.Response;
import io.panal.core.volume.UnclaimedVolumes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/// Handles the `/services` routes: list, inspect, create, update and remove.
final class ServiceCalls {
    /// The filter keys that `GET /services` accepts.
    private static final List<String> FILTERS = List.of("id", "label", "mode", "name", "runtime");

    private ServiceCalls() {}

    /// Responds to `GET /services` with the visible services that match the filters.
    static ApiResult list(RequestContext context) {
        Filters filters = Filters.of(context.query(), FILTERS);
        boolean defaults = context.query().isSet("insertDefaults");
        // Only `panal` says `insertDefaults=false` in a list: it sends these specs back, and compares them with files.
        boolean isAsStored = !context.query().isSet("insertDefaults", true);
        boolean status = context.query().isSet("status");
        Stream<Service> services = context.view().services().all().stream()
                .filter(service -> context.isVisible(service) && matchesFilters(service, filters));
        Function<Service, ObjectNode> json = service -> {
            ObjectNode node = ApiJson.service(context.view(), service, defaults);
            if (isAsStored && service.spec().updateConfig().isPresent()) {
                node.withObjectProperty("Spec")
                        .set(
                                "UpdateConfig",
                                Codec.JSON.tree(service.spec().updateConfig().get()));
            }
            return status ? node.set("ServiceStatus", ApiJson.serviceStatus(context.view(), service)) : node;
        };
        if (!context.query().isSet("condition")) {
            return new ApiResult.StreamedList(services.map(json));
        }
        return new ApiResult.Timed(now -> {
            var observation = new Observation(context.view(), context.standing().self(), now, Duration.ZERO);
            return new ApiResult.StreamedList(services.map(service ->
                    json.apply(service).set("Condition", Codec.JSON.tree(ServiceConditions.of(service, observation)))));
        });
    }

    /// Returns whether a service passes all filters of `GET /services`.
    private static boolean matchesFilters(Service service, Filters filters) {
        ServiceSpec spec = service.spec();
        String mode = switch (spec.mode()) {
            case ServiceSpec.Mode.Replicated _ -> "replicated";
            case ServiceSpec.Mode.Global _ -> "global";
            case ServiceSpec.Mode.ReplicatedJob _ -> "replicated-job";
            case ServiceSpec.Mode.GlobalJob _ -> "global-job";
        };
        // Clients take the services with a stack's label for the stack, and would prune or export a one-off job.
        if (OneOff.isOneOff(spec.labels())
                && filters.all("label").stream().anyMatch(label -> label.startsWith(Deployment.STACK))
                && filters.all("label").stream().noneMatch(label -> label.startsWith(Label.ONE_OFF.key()))) {
            return false;
        }
        return filters.matchesPrefix("id", service.id().value())
                && filters.matchesPrefix("name", spec.name())
                && filters.matchesLabels("label", spec.labels())
                && filters.matchesExactly("mode", mode)
                && filters.matchesExactly("runtime", "container");
    }

    /// Responds to `GET /services/{id}`, for a service's name, ID or ID prefix.
    static HttpResult inspect(RequestContext context, String name) {
        Service service = Lookup.service(context.view(), name);
        return HttpResult.json(
                200, ApiJson.service(context.view(), service, context.query().isSet("insertDefaults")));
    }

    /// Validates and authorizes a service spec as a dry run, and responds with 403 if the spec exceeds a non-admin
    /// user's rights. The spec may refer only to existing objects.
    ///
    /// With `volumes=1`, the leader also validates the mounts against the volumes that the nodes have.
    static ApiResult check(RequestContext context) {
        ServiceSpec spec = ServiceSpecJson.read(resolveNetworkIds(
                context,
                Bodies.parseWithWarnings(context.request(), ServiceSpec.class).tree()));
        ServiceRules.check(spec);
        if (context.query().isSet("volumes")) {
            Id<Service> id = context.view()
                    .serviceNamed(spec.name())
                    .filter(context::isVisible)
                    .map(Service::id)
                    .orElseGet(() -> new Id<>(context.freshName().get()));
            return new Submit(new Command.CheckVolumes(id, spec), _ -> HttpResult.json(200, Map.of()));
        }
        var none = new UnclaimedVolumes();
        return context.visibility()
                .map(visibility -> new Deployer(visibility.user(), context.view()))
                .flatMap(deployer -> context.view()
                        .serviceNamed(spec.name())
                        .filter(context::isVisible)
                        .map(service -> deployer.refusalToChange(service, spec, none))
                        .orElseGet(() -> deployer.refusalToCreate(
                                new Id<>(context.freshName().get()), spec, none)))
                .map(reason -> HttpResult.error(403, reason))
                .orElseGet(() -> HttpResult.json(200, Map.of()));
    }

    /// Validates `POST /services/create`, and returns the command for the leader.
    static ApiResult create(RequestContext context) {
        JsonShape.ValidatedBody body = Bodies.parseWithWarnings(context.request(), ServiceSpec.class);
        ServiceSpec spec = ServiceSpecJson.read(resolveNetworkIds(context, body.tree()));
        ServiceRules.check(spec);
        List<String> warnings = warnings(body, spec, List.of());
        var id = new Id<Service>(context.freshName().get());
        return new Submit(
                new Command.CreateService(id, spec, context.request().registryAuth())
                        .withDeployment(parseDeployment(context)),
                done -> creationResponse(done.id(), withLeaderWarnings(warnings, done)));
    }

    /// Parses the query parameters that link a service request to a run of `stack deploy`.
    ///
    /// `panal stack deploy` sends the run's ID in `deployment`. `companions` and `neighbours` list the compose
    /// file's services that share a volume with this service. For the stock client, the daemon fills in
    /// `deployment`.
    private static Deployment parseDeployment(RequestContext context) {
        return new Deployment(
                        Printable.line(context.query().text("deployment"), 64),
                        commaSeparatedParameter(context, "companions"),
                        commaSeparatedParameter(context, "neighbours"),
                        context.query().first("companions").isPresent())
                .withSource(StackCalls.parseSource(context));
    }

    /// Splits a query parameter at commas, and drops empty items.
    private static List<String> commaSeparatedParameter(RequestContext context, String key) {
        return Stream.of(context.query().text(key).split(","))
                .filter(name -> !name.isEmpty())
                .toList();
    }

    /// Builds the 201 response with a new service's ID and any warnings.
    static HttpResult creationResponse(String id, List<String> warnings) {
        ObjectNode node = JsonNodeFactory.instance.objectNode();
        node.put("ID", id);
        if (!warnings.isEmpty()) {
            node.set("Warnings", Codec.JSON.tree(warnings));
        }
        return HttpResult.json(201, node);
    }

    /// Validates `POST /services/{id}/update`, which may request a rollback, and returns the command for the
    /// leader.
    static ApiResult update(RequestContext context, String name) {
        // dockerode sends its one object both as the query and as the body.
        JsonShape.ValidatedBody body =
                Bodies.parseWithWarnings(context.request(), ServiceSpec.class).withoutWarningFor("version");
        long version = Bodies.parseVersion(context.request(), "service");
        String rollback = context.query().text("rollback").toLowerCase(Locale.ROOT);
        if (!rollback.isEmpty() && !rollback.equals("previous") && !rollback.equals("none")) {
            throw new ApiRefusal(400, "unrecognized rollback option " + rollback);
        }
        Service service = Lookup.service(context.view(), name);
        ServiceSpec spec = ServiceSpecJson.read(resolveNetworkIds(context, body.tree()));
        ServiceRules.check(spec);
        List<String> warnings = warnings(body, spec, service.spec().desiredNetworks());
        return new Submit(
                new Command.UpdateService(
                                service.id(),
                                version,
                                spec,
                                rollback.equals("previous"),
                                context.request().registryAuth())
                        .withDeployment(parseDeployment(context))
                        // `service update` always says where the registry's login comes from.
                        .withScale(context.query().text("registryAuthFrom").isEmpty()
                                && context.request().registryAuth().isEmpty()),
                done -> updateResponse(withLeaderWarnings(warnings, done)));
    }

    /// Builds the 200 response to a service update; `Warnings` is null if there are none.
    static HttpResult updateResponse(List<String> warnings) {
        ObjectNode node = JsonNodeFactory.instance.objectNode();
        node.set("Warnings", warnings.isEmpty() ? JsonNodeFactory.instance.nullNode() : Codec.JSON.tree(warnings));
        return HttpResult.json(200, node);
    }

    /// Converts `DELETE /services/{id}` to a command for the leader.
    static ApiResult remove(RequestContext context, String name) {
        Service service = Lookup.service(context.view(), name);
        return new Submit(
                new Command.RemoveService(
                        service.id(), context.query().first("deployment").map(_ -> parseDeployment(context))),
                _ -> HttpResult.empty(200));
    }

    /// Validates the driver options of a service's network attachments, and returns all warnings for the request.
    ///
    /// @param stored the service's existing attachments, whose options cause only a warning: release 0.1.0
    ///     accepted any option, and such a service must remain updatable
    private static List<String> warnings(
            JsonShape.ValidatedBody body, ServiceSpec spec, List<TaskSpec.NetworkTarget> stored) {
        List<String> warnings = new ArrayList<>(body.warnings());
        for (TaskSpec.NetworkTarget target : spec.desiredNetworks()) {
            if (stored.stream().anyMatch(known -> known.driverOpts().equals(target.driverOpts()))) {
                OptionKeys.ATTACHMENT.refusal(target.driverOpts()).ifPresent(warnings::add);
            } else {
                warnings.addAll(ClusterNetworkCalls.validateOptions(OptionKeys.ATTACHMENT, target.driverOpts()));
            }
        }
        return warnings;
    }

    /// Returns the request's validation warnings, followed by the warnings in the leader's response.
    private static List<String> withLeaderWarnings(List<String> warnings, Response.Done done) {
        return Stream.concat(warnings.stream(), done.warnings().stream()).toList();
    }

    /// Replaces the network names in a service spec's JSON with IDs, in place.
    private static ObjectNode resolveNetworkIds(RequestContext context, ObjectNode tree) {
        for (JsonNode networks :
                List.of(tree.path("Networks"), tree.path("TaskTemplate").path("Networks"))) {
            for (JsonNode network : networks) {
                if (network instanceof ObjectNode object) {
                    String target = object.path("Target").asString("");
                    Network found = Lookup.network(context.view(), target);
                    object.put("Target", found.id().value());
                }
            }
        }
        return tree;
    }
}
