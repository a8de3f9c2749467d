package io.panal.client.deploy;

import io.panal.client.engine.EngineClient;
import io.panal.client.engine.RequestPath;
import io.panal.client.json.JsonObject;
import io.panal.core.access.Operation;
import io.panal.core.access.Operation.Verb;
import io.panal.core.model.Label;
import io.panal.core.model.PortConfig;
import io.panal.core.route.GuardChanges;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The result of a step.
///
/// @param response the response of the daemon to a step that creates an object or updates a service, otherwise empty
/// @param failure the error if it failed
record StepOutcome(DeploymentStep step, JsonObject response, Optional<IOException> failure) {
    /// What the request for a service has besides its spec.
    ///
    /// @param header registry credentials
    /// @param deployment an id that is the same for all requests of one run
    record RequestContext(String header, String deployment, TargetStack target, String service) {
        RequestPath addParameters(RequestPath path) {
            // The comma keeps an empty list in the request.
            return path.with("deployment", deployment)
                    .with("companions", String.join(",", target.servicesSharingVolume(service, true)) + ",")
                    .with("neighbours", String.join(",", target.servicesSharingVolume(service, false)));
        }
    }

    /// @param ids the ids of newly created secrets and configs, by kind and name
    static StepOutcome execute(DeploymentStep step, EngineClient engine, Map<String, String> ids, RequestContext context) {
        try {
            return new StepOutcome(step, send(step, engine, ids, context), Optional.empty());
        } catch (IOException failure) {
            return new StepOutcome(step, JsonObject.empty(), Optional.of(failure));
        }
    }

    /// Returns the daemon's warnings about guards, fences, deployers and the addresses of ports.
    /// [VolumeNotes] has told the rest.
    List<String> warnings() {
        List<String> addresses = step.spec().trees("EndpointSpec.Ports").stream()
                .map(port -> PortConfig.addressIn(port.text("Name")))
                .filter(address -> !address.isEmpty())
                .toList();
        return response.texts("Warnings").stream()
                .filter(warning -> warning.startsWith(GuardChanges.WARNING)
                        || includesServiceName(warning)
                        || addresses.stream().anyMatch(warning::contains))
                .map(warning -> "Warning: " + (includesServiceName(warning) ? "" : step.subject() + ": ") + warning)
                .toList();
    }

    private static boolean includesServiceName(String warning) {
        return warning.contains(Label.FENCE.key()) || warning.contains(Label.TRUST_DEPLOYERS.key());
    }

    Optional<FailureKind> failureKind() {
        return failure.map(FailureKind::of);
    }

    private static JsonObject send(DeploymentStep step, EngineClient engine, Map<String, String> ids, RequestContext context)
            throws IOException {
        String header = context.header();
        switch (step) {
            case DeploymentStep.CreateObject(ObjectKind kind, JsonObject body, JsonObject _) -> {
                return engine.post(Verb.CREATE.of(kind.word()), body.map());
            }
            case DeploymentStep.Relabel(ObjectKind kind, JsonObject object, JsonObject labels) -> {
                JsonObject spec = object.tree("Spec").copy().put("Labels", labels);
                engine.post(updateRequest(Verb.UPDATE.of(kind.word()), object), spec.map());
            }
            case DeploymentStep.Create(JsonObject spec) -> {
                return engine.post(
                        context.addParameters(RequestPath.of(Operation.SERVICE_CREATE)),
                        withReferenceIds(spec, ids).map(),
                        header);
            }
            case DeploymentStep.Update update -> {
                RequestPath query = updateRequest(Operation.SERVICE_UPDATE, update.service());
                if (header.isEmpty()) {
                    query.with("registryAuthFrom", "spec");
                }
                return engine.post(context.addParameters(query), withReferenceIds(update.spec(), ids).map(), header);
            }
            case DeploymentStep.RemoveService(JsonObject service) ->
                engine.delete(RequestPath.of(Operation.SERVICE_REMOVE, service.text("ID"))
                        .with("deployment", context.deployment()));
            case DeploymentStep.RemoveObject(ObjectKind kind, JsonObject object) ->
                engine.delete(RequestPath.of(Verb.REMOVE.of(kind.word()), kind.idOf(object))
                        .with("deployment", context.deployment()));
        }
        return JsonObject.empty();
    }

    private static RequestPath updateRequest(Operation operation, JsonObject object) {
        return RequestPath.of(operation, object.text("ID")).with("version", object.number("Version.Index"));
    }

    /// The spec with the ids of its configs and secrets filled in.
    private static JsonObject withReferenceIds(JsonObject spec, Map<String, String> ids) {
        JsonObject filled = spec.copy();
        for (ObjectKind kind : ObjectKind.FILES) {
            for (JsonObject reference : filled.trees("TaskTemplate.ContainerSpec." + kind.referencesField())) {
                String id = ids.get(kind.word() + " " + reference.text(kind.nameField()));
                if (id != null) {
                    reference.put(kind.idField(), id);
                }
            }
        }
        return filled;
    }
}
