package io.panal.core.whatif;

import io.panal.core.manager.scheduler.NodeSuitability;
import io.panal.core.model.Id;
import io.panal.core.model.Node;
import io.panal.core.model.Service;
import io.panal.core.model.Task;
import io.panal.core.store.View;
import io.panal.core.volume.VolumeWaits;
import java.time.Instant;

/// A swarm before and after one node has died or was drained.
///
/// @param after the same as `before` without a quorum, because nobody decides anything then
record Scenario(Node node, boolean isDrain, boolean hasQuorum, View before, View after, Instant now) {
    /// Whether a task is on another node that is up.
    boolean isOnSurvivor(Task task) {
        return task.isAssigned()
                && task.nodeId()
                        .flatMap(before.nodes()::find)
                        .filter(this::isSurvivor)
                        .isPresent();
    }

    boolean isSurvivor(Node other) {
        return !other.id().equals(node.id()) && !other.isDown();
    }

    /// Whether a task of `after` runs or starts in the end.
    boolean willRun(Task task) {
        return task.isLive()
                && (isDrain ? task.isAssigned() : isOnSurvivor(task))
                && (hasQuorum || !task.isLeased())
                && NodeSuitability.expectedRejection(task, after).isEmpty();
    }

    /// Whether a service that has tasks now is left without any. A job serves nobody.
    boolean losesAllTasks(Service service) {
        return service.jobStatus().isEmpty()
                && !before.loads().shares(service.id()).isEmpty()
                && after.tasksOf(service.id()).stream().noneMatch(this::willRun);
    }

    /// Whether a service says by its budget that it replicates itself, and keeps a member. The loss of too many is
    /// a consequence of its own.
    boolean keepsMembers(Service service) {
        return service.spec().maxUnavailable().isPresent() && service.spec().replicas() != 1 && !losesAllTasks(service);
    }

    String hostname(Id<Node> id) {
        return VolumeWaits.hostname(id, before);
    }
}
