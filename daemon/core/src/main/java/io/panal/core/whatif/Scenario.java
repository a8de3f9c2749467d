package io.panal.core.whatif;

import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.Service;
import io.panal.api.model.Task;
import io.panal.core.manager.scheduler.NodeSuitability;
import io.panal.core.store.View;
import io.panal.core.volume.VolumeWaits;
import java.time.Instant;

/// Holds the cluster state before and after the simulated failure or drain of one node.
///
/// @param hasQuorum whether the managers keep the Raft quorum
/// @param after the state after the leader's reaction; equal to `before` without a quorum, because no leader makes
///     decisions then
record Scenario(Node node, boolean isDrain, boolean hasQuorum, View before, View after, Instant now) {
    /// Returns whether a task is assigned to a node that is up and is not the failed or drained node.
    boolean isOnSurvivor(Task task) {
        return task.isAssigned()
                && task.nodeId()
                        .flatMap(before.nodes()::find)
                        .filter(this::isSurvivor)
                        .isPresent();
    }

    /// Returns whether a node remains available after the simulated failure or drain: the node is up, and is not
    /// the simulation's target.
    boolean isSurvivor(Node other) {
        return !other.id().equals(node.id()) && !other.isDown();
    }

    /// Returns whether a task of the state `after` keeps running, or eventually starts, despite the node's failure
    /// or drain.
    boolean willRun(Task task) {
        return task.isLive()
                && (isDrain ? task.isAssigned() : isOnSurvivor(task))
                && (hasQuorum || !task.isLeased())
                && NodeSuitability.expectedRejection(task, after).isEmpty();
    }

    /// Returns whether a service that has tasks now would be left without a running task. Always false for a job,
    /// which serves no clients.
    boolean losesAllTasks(Service service) {
        return service.jobStatus().isEmpty()
                && !before.loads().shares(service.id()).isEmpty()
                && after.tasksOf(service.id()).stream().noneMatch(this::willRun);
    }

    /// Returns whether a clustered service would keep at least one running replica after the simulated node loss.
    /// A service counts as clustered, and so as replicating its own data, if it has a disruption budget.
    ///
    /// The loss of too many replicas is reported as a separate consequence.
    boolean keepsMembers(Service service) {
        return service.spec().maxUnavailable().isPresent() && service.spec().replicas() != 1 && !losesAllTasks(service);
    }

    /// Returns a node's host name, or the id if the node is unknown.
    String hostname(Id<Node> id) {
        return VolumeWaits.hostname(id, before);
    }
}
