package io.panal.client.deploy;

import io.panal.client.engine.ParallelRequests;
import io.panal.client.json.JsonObject;
import io.panal.core.model.Node;
import io.panal.core.volume.SystemPaths;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/// Finds service updates that would separate a service from the right node or daemon socket, as a compose file
/// from before a migration does.
record HostBindingChecks(List<String> warnings, List<String> refusals) {
    private static final String NODE_ID_CONSTRAINT = "node\\.id[=!]=[a-z0-9]{25}";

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

    private void warnOfDockerSocket(DeploymentStep.Update update) {
        for (String previous : bindSources(update.previous(), "/run/panal/docker.sock"::equals)) {
            for (String desired : bindSources(update.desired(), path -> path.matches("(/var)?/run/docker\\.sock"))) {
                warnings.add("Warning: %s gets %s, which is Docker's until you retire Docker: write %s"
                        .formatted(update.subject(), desired, previous));
            }
        }
    }

    private static List<String> constraints(JsonObject spec, String expression) {
        return spec.texts("TaskTemplate.Placement.Constraints").stream()
                .map(constraint -> constraint.replace(" ", ""))
                .filter(constraint -> constraint.matches(expression))
                .toList();
    }

    private static List<String> bindSources(JsonObject spec, Predicate<String> filter) {
        return spec.trees("TaskTemplate.ContainerSpec.Mounts").stream()
                .map(mount -> mount.text("Source"))
                .filter(source -> source.startsWith("/") && filter.test(source))
                .toList();
    }
}
