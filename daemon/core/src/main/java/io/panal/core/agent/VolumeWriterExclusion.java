package io.panal.core.agent;

import io.panal.api.model.ContainerSpec;
import io.panal.api.model.TaskState;
import java.util.Collection;
import java.util.Optional;
import java.util.stream.Stream;

/// Decides whether a task must wait for another task on the node to stop before writing to a node-bound volume.
///
/// The leader cannot enforce this alone. When a node reconnects, or a service is recreated, the instructions to
/// stop the old task and to start the new task arrive together.
final class VolumeWriterExclusion {
    private VolumeWriterExclusion() {}

    /// Returns whether a task's start must wait, because the task writes to a volume that a conflicting local task
    /// may still use.
    static boolean mustWait(Assignment order, Collection<LocalTask> localTasks) {
        return order.volumes().stream().anyMatch(Assignment.Claim::isWritable)
                && localTasks.stream().anyMatch(other -> other.hasProcess() && mustStopBefore(other.order(), order));
    }

    /// Returns whether another task must stop before the task `order` may start, because of a common volume. Tasks
    /// of different services may share a volume while both should run.
    ///
    /// @param other the other task; empty if no longer assigned, so that the mounts are unknown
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

    /// Returns the names of a task's named volumes, with templates unexpanded.
    private static Stream<String> volumeSources(Assignment order) {
        return order.spec().mounts().stream()
                .filter(mount ->
                        mount.type().equals("volume") && !mount.source().isEmpty())
                .map(ContainerSpec.Mount::source);
    }
}
