package io.panal.core.agent;

import io.panal.core.model.ContainerSpec;
import io.panal.core.model.TaskState;
import java.util.Collection;
import java.util.Optional;
import java.util.stream.Stream;

/// Decides whether a task must wait for another one on its node before it starts to write to a pinned volume.
///
/// The leader cannot see to this alone: a node that returns, and a service that is removed and created again, get
/// the orders to stop the old task and to start the new one at the same time.
final class VolumeWriterExclusion {
    private VolumeWriterExclusion() {}

    static boolean mustWait(Assignment order, Collection<LocalTask> localTasks) {
        return order.volumes().stream().anyMatch(Assignment.Claim::isWritable)
                && localTasks.stream().anyMatch(other -> other.hasProcess() && mustStopBefore(other.order(), order));
    }

    /// Tasks of different services may share a volume while both are wanted.
    ///
    /// @param other empty if the orders no longer contain it, so that its mounts are unknown
    private static boolean mustStopBefore(Optional<Assignment> other, Assignment order) {
        if (other.isEmpty()) {
            return true;
        }
        Assignment old = other.get();
        boolean isStopping = old.desired().compareTo(TaskState.RUNNING) > 0;
        boolean isSibling =
                old.service().id().equals(order.service().id()) && !old.task().equals(order.task());
        boolean sharesName = old.volumes().stream()
                .anyMatch(claim -> order.volumes().stream()
                        .anyMatch(needed -> needed.name().equals(claim.name())));
        // The order of a task whose service was removed names no volumes.
        boolean sharesSource = old.volumes().isEmpty()
                && volumeSources(old).anyMatch(source -> volumeSources(order).anyMatch(source::equals) || source.contains("{{"));
        return (isSibling && sharesName) || (isStopping && (sharesName || sharesSource));
    }

    private static Stream<String> volumeSources(Assignment order) {
        return order.spec().mounts().stream()
                .filter(mount ->
                        mount.type().equals("volume") && !mount.source().isEmpty())
                .map(ContainerSpec.Mount::source);
    }
}
