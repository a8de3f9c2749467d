package io.panal.client.deploy;

import io.panal.api.model.Label;
import io.panal.api.model.PortConfig;
import io.panal.api.model.ReleaseSource;
import io.panal.api.reason.PreflightText;
import io.panal.api.request.Operation;
import io.panal.api.request.Operation.Verb;
import io.panal.api.request.WarningMarks;
import io.panal.client.engine.EngineClient;
import io.panal.client.engine.RequestPath;
import io.panal.client.json.JsonObject;
import io.panal.client.view.ServiceSpecView;
import io.panal.client.view.ServiceView;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The result of sending a deployment step to the daemon.
///
/// @param response the daemon's response if the step creates an object or updates a service; otherwise empty
/// @param failure the error, if the step failed
record StepOutcome(DeploymentStep step, JsonObject response, Optional<IOException> failure) {
    /// The data that accompanies the spec in a service request.
    ///
    /// @param header the registry credentials
    /// @param deployment an ID shared by all requests of one deployment
    record RequestContext(String header, String deployment, TargetStack target, String service, ReleaseSource source) {
        /// Adds the deployment ID, the commit and the message to a request's query.
        RequestPath addOrigin(RequestPath path) {
            return StepOutcome.addOrigin(path, deployment, source);
        }

        /// Adds the deployment ID, and the services that share a volume with this service, to a request's
        /// query.
        RequestPath addParameters(RequestPath path) {
            // The comma keeps an empty list in the request.
            return addOrigin(path)
                    .with("companions", String.join(",", target.servicesSharingVolume(service, true)) + ",")
                    .with("neighbours", String.join(",", target.servicesSharingVolume(service, false)));
        }
    }

    /// Adds what a release records to a request's query.
    static RequestPath addOrigin(RequestPath path, String deployment, ReleaseSource source) {
        return path.with("deployment", deployment)
                .with("commit", source.commit())
                .with("subject", source.subject())
                .with("dirty", source.dirty() ? "1" : "")
                .with("message", source.message());
    }

    /// Sends a step to the daemon, capturing a failure in the result instead of throwing.
    ///
    /// @param ids the IDs of newly created secrets and configs, by kind and name
    static StepOutcome execute(
            DeploymentStep step, EngineClient engine, Map<String, String> ids, RequestContext context) {
        try {
            return new StepOutcome(step, send(step, engine, ids, context), Optional.empty());
        } catch (IOException failure) {
            return new StepOutcome(step, JsonObject.empty(), Optional.of(failure));
        }
    }

    /// Returns the daemon's warnings about route access checks, split-brain fencing, non-admin users, kept
    /// images and port addresses. [VolumeNotes] has already reported the other warnings.
    List<String> warnings() {
        List<String> addresses = step.spec().ports().stream()
                .map(port -> PortConfig.addressIn(port.name()))
                .filter(address -> !address.isEmpty())
                .toList();
        return response.texts("Warnings").stream()
                .filter(warning -> warning.startsWith(WarningMarks.GUARDS_NOT_APPLIED)
                        || includesServiceName(warning)
                        || addresses.stream().anyMatch(warning::contains))
                .map(warning -> PreflightText.WARNING_LINE.format(
                        (includesServiceName(warning) ? "" : step.subject() + ": ") + warning))
                .toList();
    }

    /// Returns whether a daemon's warning is of a kind that already names the service, and so needs no prefix.
    private static boolean includesServiceName(String warning) {
        return warning.contains(Label.FENCE.key())
                || warning.contains(Label.TRUST_DEPLOYERS.key())
                || warning.contains(WarningMarks.SUBSTITUTE_KEPT);
    }

    Optional<FailureKind> failureKind() {
        return failure.map(FailureKind::of);
    }

    /// Sends the Engine API request of one deployment step.
    ///
    /// @param ids the IDs of newly created secrets and configs, by kind and name
    private static JsonObject send(
            DeploymentStep step, EngineClient engine, Map<String, String> ids, RequestContext context)
            throws IOException {
        Request request = toRequest(step, ids, context);
        if (request.path().operation().method().equals("DELETE")) {
            engine.delete(request.path());
            return JsonObject.empty();
        }
        return engine.post(request.path(), request.body().map(), context.header());
    }

    /// The Engine API request that executes a deployment step.
    record Request(RequestPath path, JsonObject body) {}

    /// Builds the request of one deployment step.
    ///
    /// @param ids the IDs of newly created secrets and configs, by kind and name
    static Request toRequest(DeploymentStep step, Map<String, String> ids, RequestContext context) {
        return switch (step) {
            case DeploymentStep.CreateObject(ObjectKind kind, JsonObject body, JsonObject _) ->
                new Request(RequestPath.of(Verb.CREATE.of(kind.word())), body);
            case DeploymentStep.Relabel(ObjectKind kind, JsonObject object, JsonObject labels) ->
                new Request(
                        updateRequest(Verb.UPDATE.of(kind.word()), object),
                        object.tree("Spec").copy().put("Labels", labels));
            case DeploymentStep.Create(ServiceSpecView spec) ->
                new Request(
                        context.addParameters(RequestPath.of(Operation.SERVICE_CREATE)), withReferenceIds(spec, ids));
            case DeploymentStep.Update update -> {
                RequestPath query = updateRequest(Operation.SERVICE_UPDATE, update.service());
                if (context.header().isEmpty()) {
                    query.with("registryAuthFrom", "spec");
                }
                yield new Request(context.addParameters(query), withReferenceIds(update.spec(), ids));
            }
            case DeploymentStep.RemoveService(ServiceView service) ->
                new Request(
                        context.addOrigin(RequestPath.of(Operation.SERVICE_REMOVE, service.id())), JsonObject.empty());
            case DeploymentStep.RemoveObject(ObjectKind kind, JsonObject object) ->
                new Request(
                        RequestPath.of(Verb.REMOVE.of(kind.word()), kind.idOf(object))
                                .with("deployment", context.deployment()),
                        JsonObject.empty());
        };
    }

    /// Returns the path that updates an object, with the object's version for optimistic locking.
    private static RequestPath updateRequest(Operation operation, JsonObject object) {
        return RequestPath.of(operation, object.text("ID")).with("version", object.number("Version.Index"));
    }

    /// Returns a copy of the spec with the IDs of newly created configs and secrets filled in.
    private static ServiceSpecView withReferenceIds(ServiceSpecView spec, Map<String, String> ids) {
        ServiceSpecView filled = spec.copy();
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
