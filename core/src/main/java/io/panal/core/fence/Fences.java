package io.panal.core.fence;

import io.panal.core.codec.Release;
import io.panal.core.model.Id;
import io.panal.core.model.Node;
import io.panal.core.model.Service;
import io.panal.core.model.ServiceSpec;
import io.panal.core.model.Task;
import io.panal.core.model.TaskState;
import io.panal.core.model.TaskStatus;
import io.panal.core.store.View;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Defines the lease timings, and queries the cluster state about fenced tasks, which are killed when their lease
/// expires.
public final class Fences {
    /// The time for which a fenced task may run, counted from the sending of a request that the leader grants.
    /// Must cover a daemon restart and a leader election.
    public static final Duration LEASE = Duration.ofSeconds(28);

    /// The extra time that the leader waits after a lease, to allow for 5% drift of each clock and for the kill.
    public static final Duration MARGIN = Duration.ofSeconds(5);

    /// The time that a node has to return after announcing a stop: three minutes of maintenance plus the startup.
    /// Also the length of an extended lease.
    public static final Duration PLANNED_STOP_GRACE = Duration.ofSeconds(210);

    /// The safety margin that replaces [#MARGIN] after an extended lease, during which clocks drift further apart.
    public static final Duration EXTENDED_MARGIN = Duration.ofSeconds(24);

    public static final Duration RENEWAL_INTERVAL = Duration.ofSeconds(2);

    /// The first Panal version whose nodes support leases.
    public static final String RELEASE = "0.3.0";

    /// The first Panal version that supports extended leases and volume handovers.
    private static final String HANDOVER_RELEASE = "0.3.1";

    private Fences() {}

    /// Returns whether all managers and the listed nodes support extended leases and volume handovers.
    public static boolean supportsHandovers(View view, List<Id<Node>> nodes) {
        return Stream.concat(
                        view.nodesWithRaftLog().stream(), nodes.stream().flatMap(id -> view.nodes().find(id).stream()))
                .noneMatch(node -> Release.isOlder(node.release(), HANDOVER_RELEASE));
    }

    /// Returns whether the task's node has confirmed that the task will be killed when the lease expires.
    public static boolean isFenced(Task task, View view) {
        return view.tasks().find(task.id()).orElse(task).isLeased();
    }

    /// Returns whether a fenced task has ended, and so is guaranteed to perform no more writes.
    public static boolean isCertainlyStopped(Task task, View view) {
        Task stored = view.tasks().find(task.id()).orElse(task);
        return stored.isLeased() && stored.isEnded();
    }

    /// Returns the status for a task whose lease has expired. The state is SHUTDOWN rather than FAILED, so no
    /// restart attempt is consumed.
    public static TaskStatus leaseExpiredStatus(Instant now) {
        return TaskStatus.of(now, TaskState.SHUTDOWN, "shutdown")
                .withError(
                        TaskStatus.Reason.LEASE_ENDED,
                        "ended by its fence: its node had no leader with a quorum for %d s"
                                .formatted(LEASE.toSeconds()));
    }

    /// Returns whether the node's Panal version supports fences; true if the version is not known yet.
    public static boolean isSupportedBy(Node node) {
        return node.description()
                .filter(description -> Release.isOlder(description.engine().engineVersion(), RELEASE))
                .isEmpty();
    }

    /// Returns a fenced task that must end before the waiting task is scheduled, if any. The predecessor may
    /// belong to a removed service of the same name.
    public static Optional<Task> predecessor(Task waiting, View view) {
        Optional<ServiceSpec> spec = view.services().find(waiting.serviceId()).map(Service::spec);
        if (spec.isEmpty()) {
            return Optional.empty();
        }
        // The only task of a service may have had another slot before.
        String name = spec.get().name();
        Collection<Task> others =
                spec.get().replicas() == 1 ? view.fencedTasksOfService(name) : view.fencedTasksInSlot(name, waiting);
        return others.stream()
                .filter(other -> other.isLeased() || spec.get().isFenced())
                .findFirst();
    }
}
