package io.panal.client.deploy;

import io.panal.api.model.ReleaseSource;
import io.panal.api.reason.PreflightText;
import io.panal.api.request.Operation;
import io.panal.client.engine.EngineClient;
import io.panal.client.engine.RefusedException;
import io.panal.client.engine.RequestPath;
import io.panal.client.json.JsonObject;
import io.panal.client.view.NetworkView;
import io.panal.client.view.ServiceSpecView;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Asks the swarm which requests of a deployment it would refuse, without changing anything.
record DryRunChecks(EngineClient engine, TargetStack target) {
    /// The statuses of a daemon that lacks the check or denies it to this user, and of a stack that is too large.
    private static final List<Integer> UNCHECKED_STATUSES = List.of(403, 404, 413);

    /// Returns the planned changes with the swarm's refusals, or with a warning if the swarm cannot check them.
    StackChanges check(StackChanges planned) throws IOException {
        if (!planned.refusals().isEmpty() || planned.changes().isEmpty()) {
            return planned;
        }
        List<String> refusals = new ArrayList<>();
        List<String> warnings = new ArrayList<>(planned.warnings());
        try {
            checkRequests(planned.changes()).forEach((subject, reason) -> refusals.add(subject + ": " + reason));
            if (refusals.isEmpty()) {
                refusals.addAll(checkLocalNetworks(planned.changes()));
                refusals.addAll(checkVolumes(planned.changes()));
            }
        } catch (RefusedException refused) {
            if (!UNCHECKED_STATUSES.contains(refused.status())) {
                throw refused;
            }
            warnings.add(PreflightText.WARNING_LINE.format(PreflightText.NOT_CHECKED_BY_MANAGER.format(
                    refused.isNotFound() ? PreflightText.ONLY_PANAL_CHECKS.format() : refused.reason())));
        }
        return new StackChanges(planned.present(), planned.changes(), refusals, warnings, planned.volumes());
    }

    /// Returns the reason for each refused step, by subject. Services may swap host names, as in a deployment.
    private Map<String, String> checkRequests(Changes changes) throws IOException {
        Map<String, String> refusals = send(changes, List.of());
        List<DeploymentStep> releases = RouteExchange.findHolders(changes.services()).stream()
                .filter(holder -> refusals.containsKey(holder.subject()))
                .<DeploymentStep>map(holder -> new DeploymentStep.Update(
                        holder.service(),
                        new ServiceSpecView(holder.service()
                                .spec()
                                .copy()
                                .put("Labels", RouteExchange.labelsWithPlaceholder(holder))),
                        holder.previous(),
                        holder.desired()))
                .toList();
        return releases.isEmpty() ? refusals : send(changes, releases);
    }

    /// Sends all steps in one request.
    ///
    /// @param preparations the steps to apply before the services change
    private Map<String, String> send(Changes changes, List<DeploymentStep> preparations) throws IOException {
        Map<String, String> placeholders = changes.parts().stream()
                .filter(DeploymentStep.CreateObject.class::isInstance)
                .map(DeploymentStep::subject)
                .distinct()
                .collect(Collectors.toMap(subject -> subject, subject -> subject));
        return findRefusals(
                engine,
                Stream.of(changes.parts(), changes.serviceRemovals(), preparations, changes.services())
                        .flatMap(List::stream)
                        .map(step -> toStep(step, placeholders))
                        .toList());
    }

    private Step toStep(DeploymentStep step, Map<String, String> placeholders) {
        var context = new StepOutcome.RequestContext("", "", target, step.spec().name(), ReleaseSource.NONE);
        StepOutcome.Request request = StepOutcome.toRequest(step, placeholders, context);
        return new Step(step.subject(), request.path(), request.body());
    }

    /// One request of a dry run.
    ///
    /// @param subject the name under which a refusal is reported
    record Step(String subject, RequestPath path, JsonObject body) {
        private JsonObject toJson() {
            return JsonObject.empty()
                    .put("Subject", subject)
                    .put("Target", path.operation().method() + " " + path)
                    .put("Body", body);
        }
    }

    /// Has the manager try requests without effect, and returns the reason for each refused one, by subject.
    static Map<String, String> findRefusals(EngineClient engine, List<Step> steps) throws IOException {
        var body =
                Map.of("Steps", steps.stream().map(step -> step.toJson().map()).toList());
        Map<String, String> refusals = new LinkedHashMap<>();
        for (JsonObject refusal : engine.post(Operation.STACK_CHECK, body).trees("Refusals")) {
            refusals.put(refusal.text("Subject"), refusal.text("Message"));
        }
        return refusals;
    }

    /// Returns a refusal for each new network whose name a network of the manager's own host has, such as that of
    /// a compose project.
    private List<String> checkLocalNetworks(Changes changes) throws IOException {
        List<String> subjects =
                changes.parts().stream().map(DeploymentStep::subject).toList();
        return NetworkView.listOf(engine.list(Operation.NETWORK_LIST)).stream()
                .filter(network -> network.scope().equals("local"))
                .map(network -> "network " + network.name())
                .filter(subjects::contains)
                .map(subject -> PreflightText.EXISTS_ON_MANAGERS_HOST.format(subject))
                .toList();
    }

    /// Returns the leader's refusals of the services' named volumes, such as an external one that no node has.
    private List<String> checkVolumes(Changes changes) throws IOException {
        List<String> pending =
                changes.parts().stream().map(DeploymentStep::subject).toList();
        List<String> refusals = new ArrayList<>();
        for (DeploymentStep step : changes.services()) {
            if (target.volumeUses(step.spec().name()).isEmpty()) {
                continue;
            }
            try {
                engine.post(
                        RequestPath.of(Operation.SERVICE_CHECK).with("volumes", 1),
                        PreflightChecks.specWithout(pending, step).map());
            } catch (RefusedException refused) {
                refusals.add(step.subject() + ": " + refused.reason());
            }
        }
        return refusals;
    }
}
