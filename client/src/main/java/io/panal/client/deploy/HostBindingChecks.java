package io.panal.client.deploy;

import io.panal.client.engine.ParallelRequests;
import io.panal.client.json.JsonObject;
import io.panal.core.model.Node;
import io.panal.core.volume.SystemPaths;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/// Detects service updates that would accidentally change a constraint that ties a service to one node, or mount
/// Docker's API socket instead of Panal's. A typical cause is a compose file from before the migration from
/// Docker.
record HostBindingChecks(List<String> warnings, List<String> refusals) {
    /// A regular expression for a placement constraint on `node.id`.
    private static final String NODE_ID_CONSTRAINT = "node\\.id[=!]=[a-z0-9]{25}";

    /// Checks a deployment's service updates for unknown node IDs, dropped hostname constraints and a switch to
    /// Docker's socket.
    static HostBindingChecks of(ParallelRequests requests, Changes changes) throws IOException {
        var ties = new HostBindingChecks(new ArrayList<>(), new ArrayList<>());
        for (DeploymentStep step : changes.services()) {
            if (step instanceof DeploymentStep.Update update) {
                ties.checkNodeIds(requests, update);
                ties.warnOfDroppedHostConstraint(update);
                ties.warnOfDockerSocket(update);
            }
        }
        return ties;
    }

    /// Rejects an update that changes a `node.id` constraint to an unknown ID. Unlike a hostname or a label, an
    /// unknown ID will never match a node.
    private void checkNodeIds(ParallelRequests requests, DeploymentStep.Update update) throws IOException {
        List<String> previous = constraints(update.previous(), NODE_ID_CONSTRAINT);
        List<String> added = new ArrayList<>(constraints(update.desired(), NODE_ID_CONSTRAINT));
        added.removeAll(previous);
        if (previous.isEmpty() || added.isEmpty()) {
            return;
        }
        ParallelRequests.EngineCall<List<Node>> nodes = SwarmNodes::list;
        for (Node node : requests.runAll(List.of(nodes)).getFirst()) {
            added.removeIf(constraint -> constraint.endsWith("=" + node.id().value()));
        }
        added.forEach(constraint -> refusals.add("%s: %s names no node of this swarm: to keep its place, write %s"
                .formatted(update.subject(), constraint, String.join(", ", previous))));
    }

    /// Warns if an update removes a hostname constraint from a service that bind-mounts data of that host.
    private void warnOfDroppedHostConstraint(DeploymentStep.Update update) {
        List<String> previous = constraints(update.previous(), ".*");
        List<String> desired = constraints(update.desired(), ".*");
        List<String> dropped = new ArrayList<>(constraints(update.previous(), "node\\.hostname[=!]=.*"));
        dropped.removeAll(desired);
        List<String> paths = bindSources(update.desired(), path -> !SystemPaths.isSystemPath(path));
        if (!dropped.isEmpty() && !paths.isEmpty() && previous.containsAll(desired)) {
            warnings.add("Warning: %s loses the constraint %s: on another node, %s has other files"
                    .formatted(update.subject(), String.join(", ", dropped), paths.getFirst()));
        }
    }

    /// Warns if an update replaces a mount of Panal's API socket with Docker's socket.
    private void warnOfDockerSocket(DeploymentStep.Update update) {
        for (String previous : bindSources(update.previous(), "/run/panal/docker.sock"::equals)) {
            for (String desired : bindSources(update.desired(), path -> path.matches("(/var)?/run/docker\\.sock"))) {
                warnings.add("Warning: %s gets %s, which is Docker's until you retire Docker: write %s"
                        .formatted(update.subject(), desired, previous));
            }
        }
    }

    /// Returns the spec's placement constraints that match a regular expression, with spaces removed.
    private static List<String> constraints(JsonObject spec, String expression) {
        return spec.texts("TaskTemplate.Placement.Constraints").stream()
                .map(constraint -> constraint.replace(" ", ""))
                .filter(constraint -> constraint.matches(expression))
                .toList();
    }

    /// Returns the host paths of the spec's bind mounts that pass the filter.
    private static List<String> bindSources(JsonObject spec, Predicate<String> filter) {
        return spec.trees("TaskTemplate.ContainerSpec.Mounts").stream()
                .map(mount -> mount.text("Source"))
                .filter(source -> source.startsWith("/") && filter.test(source))
                .toList();
    }
}
