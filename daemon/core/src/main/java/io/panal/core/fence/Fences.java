package io.panal.core.fence;

import io.panal.api.codec.Release;
import io.panal.api.model.Node;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.Task;
import io.panal.api.model.TaskState;
import io.panal.api.model.TaskStatus;
import io.panal.api.reason.VolumeCheckText;
import io.panal.core.store.View;
import io.panal.core.volume.SoleWrite;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Optional;

/// Defines the timings and state queries for fencing, the protection against split brain. A fenced task is killed
/// when the leader stops renewing its lease.
public final class Fences {
    /// The time for which a task with split-brain protection may run without a renewal from the leader.
    ///
    /// Counts from the sending of the last granted request. Must cover a daemon restart and a leader election.
    public static final Duration LEASE = Duration.ofSeconds(28);

    /// The extra time after a task's lease (permission to run) expires before the leader assumes that the task has
    /// stopped. Allows for 5% drift of each clock, and for the kill.
    public static final Duration MARGIN = Duration.ofSeconds(5);

    /// The time that a node has to return after announcing a stop: three minutes of maintenance plus the startup.
    /// The tasks' leases (permissions to run) are extended to this length.
    public static final Duration PLANNED_STOP_GRACE = Duration.ofSeconds(210);

    /// The safety margin for clock drift after a fencing lease that was extended for a planned daemon stop. The
    /// leader waits this much longer before assuming that the task has stopped. Exceeds [#MARGIN], because clocks
    /// drift further during a longer lease.
    public static final Duration EXTENDED_MARGIN = Duration.ofSeconds(24);

    /// The interval at which a node asks the leader to renew the tasks' leases (time-limited permissions to run).
    public static final Duration RENEWAL_INTERVAL = Duration.ofSeconds(2);

    private Fences() {}

    /// Returns whether the task's node has promised to kill the task if the leader stops renewing its lease
    /// (permission to run).
    public static boolean isFenced(Task task, View view) {
        return view.tasks().find(task.id()).orElse(task).isLeased();
    }

    /// Returns whether a task with split-brain protection has ended, and so is guaranteed to perform no more
    /// writes.
    public static boolean isCertainlyStopped(Task task, View view) {
        Task stored = view.tasks().find(task.id()).orElse(task);
        return stored.isLeased() && stored.isEnded();
    }

    /// Returns the status for a task that was killed because its node had no leader for too long. The state is
    /// SHUTDOWN rather than FAILED, so no restart attempt is consumed.
    public static TaskStatus leaseExpiredStatus(Instant now) {
        return TaskStatus.of(now, TaskState.SHUTDOWN, "shutdown")
                .withError(TaskStatus.Reason.LEASE_ENDED, VolumeCheckText.ENDED_BY_FENCE.format(LEASE.toSeconds()));
    }

    /// Returns whether a node can be trusted to kill a task when it loses the leader. A node of an unsupported
    /// release cannot.
    public static boolean isSupportedBy(Node node) {
        return !Release.isOlder(node.release(), Release.OLDEST_SUPPORTED);
    }

    /// Returns an earlier task that must end before the waiting task is scheduled, to prevent split brain. That
    /// task may belong to a removed service of the same name.
    public static Optional<Task> predecessor(Task waiting, View view) {
        Optional<ServiceSpec> spec = view.services().find(waiting.serviceId()).map(Service::spec);
        if (spec.isEmpty()) {
            return Optional.empty();
        }
        // The only task of a service may have had another slot before.
        String name = spec.get().name();
        boolean hasOneTask =
                spec.get().replicas() == 1 || (Protection.isDefault(spec.get()) && SoleWrite.hasOneTask(spec.get()));
        Collection<Task> others = hasOneTask ? view.fencedTasksOfService(name) : view.fencedTasksInSlot(name, waiting);
        return others.stream()
                .filter(other -> other.isLeased() || Protection.awaitsUnleased(waiting, spec.get(), view))
                .findFirst();
    }
}
