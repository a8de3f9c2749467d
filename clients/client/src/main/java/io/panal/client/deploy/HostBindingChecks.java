package io.panal.client.deploy;

import io.panal.api.model.Node;
import io.panal.api.reason.PreflightText;
import io.panal.api.volume.SystemPaths;
import io.panal.client.engine.ParallelRequests;
import io.panal.client.view.ServiceSpecView;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// Detects service updates that would accidentally change a constraint that ties a service to one node. A typical
/// cause is a compose file from before the migration from Docker.
record HostBindingChecks(List<String> warnings, List<String> refusals) {
    /// A regular expression for a placement constraint on `node.id`.
    private static final String NODE_ID_CONSTRAINT = "node\\.id[=!]=[a-z0-9]{25}";

    /// Checks a deployment's service updates for unknown node IDs and dropped hostname constraints.
    static HostBindingChecks of(ParallelRequests requests, Changes changes) throws IOException {
        var ties = new HostBindingChecks(new ArrayList<>(), new ArrayList<>());
        for (DeploymentStep step : changes.services()) {
            if (step instanceof DeploymentStep.Update update) {
                ties.checkNodeIds(requests, update);
                ties.warnOfDroppedHostConstraint(update);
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
        added.forEach(constraint -> refusals.add(update.subject() + ": "
                + PreflightText.CONSTRAINT_NAMES_NO_NODE.format(constraint, String.join(", ", previous))));
    }

    /// Warns if an update removes a hostname constraint from a service that reads files of that host. [DataGuard]
    /// refuses that for files that the service writes.
    private void warnOfDroppedHostConstraint(DeploymentStep.Update update) {
        List<String> previous = constraints(update.previous(), ".*");
        List<String> desired = constraints(update.desired(), ".*");
        List<String> dropped = new ArrayList<>(constraints(update.previous(), "node\\.hostname[=!]=.*"));
        dropped.removeAll(desired);
        List<String> paths = readOnlyBindSources(update.desired());
        if (!dropped.isEmpty() && !paths.isEmpty() && previous.containsAll(desired)) {
            warnings.add(PreflightText.LOSES_CONSTRAINT.format(
                    update.subject(), String.join(", ", dropped), paths.getFirst()));
        }
    }

    /// Returns the spec's placement constraints that match a regular expression, with spaces removed.
    private static List<String> constraints(ServiceSpecView spec, String expression) {
        return spec.constraints().stream()
                .map(constraint -> constraint.replace(" ", ""))
                .filter(constraint -> constraint.matches(expression))
                .toList();
    }

    /// Returns the host paths of the spec's read-only bind mounts, without the system's.
    private static List<String> readOnlyBindSources(ServiceSpecView spec) {
        return spec.mounts().stream()
                .filter(mount -> mount.isReadOnly())
                .map(mount -> mount.source())
                .filter(source -> source.startsWith("/") && !SystemPaths.isSystemPath(source))
                .toList();
    }
}
