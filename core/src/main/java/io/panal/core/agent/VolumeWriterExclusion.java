package io.panal.core.agent;

import io.panal.core.model.ContainerSpec;
import io.panal.core.model.TaskState;
import java.util.Collection;
import java.util.Optional;
import java.util.stream.Stream;

/// Decides whether a task must wait for another task on the node to stop before writing to a pinned volume.
///
/// The leader cannot enforce this alone: when a node reconnects, or a service is removed and recreated, the orders
/// to stop the old task and to start the new task arrive together.
final class VolumeWriterExclusion {
    private VolumeWriterExclusion() {}

    /// Returns whether a task writes to a pinned volume that a conflicting local task may still be using.
    static boolean mustWait(Assignment order, Collection<LocalTask> localTasks) {
        return order.volumes().stream().anyMatch(Assignment.Claim::isWritable)
                && localTasks.stream().anyMatch(other -> other.hasProcess() && mustStopBefore(other.order(), order));
    }

    /// Returns whether another task must stop before the ordered task may start. Tasks of different services may
    /// share a volume while both are desired.
    ///
    /// @param other the other task; empty if no longer in the orders, so that the mounts are unknown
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
                && volumeSources(old)
                        .anyMatch(source -> volumeSources(order).anyMatch(source::equals) || source.contains("{{"));
        return (isSibling && sharesName) || (isStopping && (sharesName || sharesSource));
    }

    private static Stream<String> volumeSources(Assignment order) {
        return order.spec().mounts().stream()
                .filter(mount ->
                        mount.type().equals("volume") && !mount.source().isEmpty())
                .map(ContainerSpec.Mount::source);
    }
}
