package io.panal.core.agent;

import io.panal.core.fence.Fences;
import io.panal.core.fence.LeaseGrant;
import io.panal.core.fence.LeaseRequest;
import io.panal.core.model.Id;
import io.panal.core.model.Task;
import io.panal.core.model.TaskState;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/// The leases of a node's fenced tasks. Times are readings of its monotonic clock. Not thread-safe.
///
/// The host must be sure to end a task with its lease before it asks for a renewal. Orders only begin a lease,
/// because they may come from a deposed leader; a grant renews or lifts it.
public final class NodeLeases {
    private final NavigableMap<Id<Task>, Lease> leases = new TreeMap<>();
    /// The tasks that the last orders fence, with their desired states.
    private final NavigableMap<Id<Task>, TaskState> fencedTasks = new TreeMap<>();
    /// Tasks that have had a lease, and must never start.
    private final NavigableSet<Id<Task>> endedTasks = new TreeSet<>();

    /// When the daemon began to stop in order.
    private Optional<Duration> stoppingSince = Optional.empty();

    private boolean hasShutdownGrant;

    /// @param fence the number of the task's fence
    /// @param isGranted whether the leader has granted it to this daemon; only then may the task start
    public record Lease(long fence, Duration end, boolean isGranted) {
        public boolean isExpired(Duration now) {
            return end.compareTo(now) <= 0;
        }
    }

    /// Whether a task may start.
    public enum Permission {
        GIVEN,
        AWAITED,
        REFUSED
    }

    public Map<Id<Task>, Lease> all() {
        return Collections.unmodifiableMap(leases);
    }

    /// Takes over a lease of the previous daemon.
    public void adopt(Id<Task> task, long fence, Duration end) {
        leases.put(task, new Lease(fence, end, false));
    }

    /// A task that runs already gets one lease unasked: the leader counts only from the first request.
    ///
    /// @return whether a request should follow at once
    public boolean onOrders(List<Assignment> orders, Duration now) {
        boolean needsRequest = false;
        fencedTasks.clear();
        for (Assignment order : orders) {
            if (order.fence() > 0 && !endedTasks.contains(order.task())) {
                fencedTasks.put(order.task(), order.desired());
                Lease known = leases.getOrDefault(order.task(), new Lease(0, now.plus(Fences.LEASE), false));
                needsRequest |= order.fence() > known.fence() || !known.isGranted();
                leases.put(
                        order.task(),
                        new Lease(Math.max(order.fence(), known.fence()), known.end(), known.isGranted()));
            }
        }
        return needsRequest;
    }

    /// @param isGuarded whether the host is sure to end a task with its lease
    public Optional<LeaseRequest> request(Duration now, Predicate<Id<Task>> isGuarded) {
        List<LeaseRequest.Holder> holders = leases.entrySet().stream()
                .filter(lease -> isGuarded.test(lease.getKey()))
                .map(lease ->
                        new LeaseRequest.Holder(lease.getKey(), lease.getValue().fence()))
                .toList();
        // The leader may count the usual lease again only when the host has given the extended one up.
        boolean isExtended = stoppingSince.isPresent()
                || leases.values().stream().anyMatch(lease -> !lease.isExpired(now.plus(Fences.LEASE)));
        return holders.isEmpty() ? Optional.empty() : Optional.of(new LeaseRequest(now, holders, isExtended));
    }

    /// Makes all further requests ask for leases that outlast a planned stop of the daemon.
    public void beginStop(Duration now) {
        stoppingSince = Optional.of(now);
    }

    /// Returns whether the leader has responded to a request after [#beginStop], or no task needs a lease.
    public boolean isReadyToStop() {
        return hasShutdownGrant || leases.isEmpty();
    }

    public void onGrant(LeaseGrant grant) {
        hasShutdownGrant |= stoppingSince
                .filter(since -> !grant.extended().isEmpty() || since.compareTo(grant.sentAt()) < 0)
                .isPresent();
        for (Id<Task> task : grant.renewed()) {
            boolean isExtended = stoppingSince.isPresent() && grant.extended().contains(task);
            Duration end = grant.sentAt().plus(isExtended ? Fences.PLANNED_STOP_GRACE : Fences.LEASE);
            leases.computeIfPresent(task, (_, lease) -> new Lease(lease.fence(), end, true));
        }
        for (LeaseRequest.Holder holder : grant.released()) {
            Lease lease = leases.get(holder.task());
            if (lease != null && lease.fence() == holder.fence()) {
                leases.remove(holder.task());
            }
        }
    }

    /// Whether a task whose start has begun may go on. Its fence may have come meanwhile, and have no grant yet.
    public boolean mayContinueStart(Id<Task> task, Duration now) {
        Lease lease = leases.get(task);
        return lease == null ? !endedTasks.contains(task) : !lease.isExpired(now);
    }

    public Permission startPermission(Id<Task> task, Duration now) {
        Lease lease = leases.get(task);
        if (lease == null) {
            return endedTasks.contains(task) ? Permission.REFUSED : Permission.GIVEN;
        }
        if (lease.isGranted() && !lease.isExpired(now)) {
            return Permission.GIVEN;
        }
        boolean isGrantPossible = fencedTasks.containsKey(task) ? fencedTasks.get(task) == TaskState.RUNNING : !lease.isExpired(now);
        return isGrantPossible ? Permission.AWAITED : Permission.REFUSED;
    }

    /// The tasks whose leases have ended, and which the leader no longer fences.
    public List<Id<Task>> findAbandonedTasks(Duration now) {
        return leases.entrySet().stream()
                .filter(lease -> lease.getValue().isExpired(now) && !fencedTasks.containsKey(lease.getKey()))
                .map(Map.Entry::getKey)
                .toList();
    }

    /// The task has no process any more.
    public void onTaskExited(Id<Task> task) {
        if (leases.remove(task) != null) {
            endedTasks.add(task);
        }
    }

    /// Nothing of the task is left on the host.
    public void onTaskRemoved(Id<Task> task) {
        leases.remove(task);
        endedTasks.remove(task);
    }
}
