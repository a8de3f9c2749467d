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

/// The durations of a fence, and what the state says about fenced tasks.
public final class Fences {
    /// How long a task may act after its node has sent a request that the leader grants. A restart of the
    /// daemon and an election must fit into it.
    public static final Duration LEASE = Duration.ofSeconds(28);

    /// The leader waits so much longer: for clocks that each drift by 5%, and for the kill.
    public static final Duration MARGIN = Duration.ofSeconds(5);

    /// A node that has announced its stop gets this much time to return: three minutes of work, and its start.
    /// It is also the length of an extended lease.
    public static final Duration PLANNED_STOP_GRACE = Duration.ofSeconds(210);

    /// The [#MARGIN] of an extended lease, in which clocks drift further apart.
    public static final Duration EXTENDED_MARGIN = Duration.ofSeconds(24);

    public static final Duration RENEWAL_INTERVAL = Duration.ofSeconds(2);

    /// The first release whose nodes hold leases.
    public static final String RELEASE = "0.3.0";

    /// The first release that knows extended leases and handovers.
    private static final String HANDOVER_RELEASE = "0.3.1";

    private Fences() {}

    /// Returns whether all managers and these nodes know extended leases and handovers.
    public static boolean supportsHandovers(View view, List<Id<Node>> nodes) {
        return Stream.concat(view.nodesWithRaftLog().stream(), nodes.stream().flatMap(id -> view.nodes().find(id).stream()))
                .noneMatch(node -> Release.isOlder(node.release(), HANDOVER_RELEASE));
    }

    /// Whether the task's node is known to end it with its lease.
    public static boolean isFenced(Task task, View view) {
        return view.tasks().find(task.id()).orElse(task).isLeased();
    }

    /// Whether the task is fenced, and certainly acts no more.
    public static boolean isCertainlyStopped(Task task, View view) {
        Task stored = view.tasks().find(task.id()).orElse(task);
        return stored.isLeased() && stored.isEnded();
    }

    /// The status of a task whose lease has ended. It has not failed, so it uses up no attempt to restart.
    public static TaskStatus leaseExpiredStatus(Instant now) {
        return TaskStatus.of(now, TaskState.SHUTDOWN, "shutdown")
                .withError(
                        TaskStatus.Reason.LEASE_ENDED,
                        "ended by its fence: its node had no leader with a quorum for %d s"
                                .formatted(LEASE.toSeconds()));
    }

    /// Whether the node's release knows fences.
    public static boolean isSupportedBy(Node node) {
        return node.description()
                .filter(description -> Release.isOlder(description.engine().engineVersion(), RELEASE))
                .isEmpty();
    }

    /// A task that must end before this one gets a node. It may be of a removed service with the same name.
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
