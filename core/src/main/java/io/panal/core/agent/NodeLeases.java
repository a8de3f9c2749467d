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

/// Tracks the leases of a node's fenced tasks, which may run only while the leader renews the lease. Times are
/// readings of the node's monotonic clock. Not thread-safe.
///
/// Before requesting a renewal, the host must guarantee to kill the task when the lease expires. Orders only begin
/// a lease, because orders may come from a deposed leader; a grant renews or releases the lease.
public final class NodeLeases {
    private final NavigableMap<Id<Task>, Lease> leases = new TreeMap<>();
    /// The desired state of each task that is fenced in the latest orders.
    private final NavigableMap<Id<Task>, TaskState> fencedTasks = new TreeMap<>();
    /// The tasks that have ended while holding a lease, and must never start again.
    private final NavigableSet<Id<Task>> endedTasks = new TreeSet<>();

    /// The time at which the daemon began a graceful shutdown; empty before that.
    private Optional<Duration> stoppingSince = Optional.empty();

    private boolean hasShutdownGrant;

    /// A fenced task's permission to run until `end` on the monotonic clock.
    ///
    /// @param fence the number of the task's fence
    /// @param isGranted whether the leader has granted the lease to this daemon; only then may the task start
    public record Lease(long fence, Duration end, boolean isGranted) {
        /// Returns whether the lease has expired at a reading of the monotonic clock.
        public boolean isExpired(Duration now) {
            return end.compareTo(now) <= 0;
        }
    }

    /// The outcome of a task's lease check before the start: allowed, waiting for a grant, or refused.
    public enum Permission {
        GIVEN,
        AWAITED,
        REFUSED
    }

    /// Returns a read-only view of all leases, by task ID.
    public Map<Id<Task>, Lease> all() {
        return Collections.unmodifiableMap(leases);
    }

    /// Restores a lease that the previous daemon held. The lease counts as not yet granted to this daemon.
    public void adopt(Id<Task> task, long fence, Duration end) {
        leases.put(task, new Lease(fence, end, false));
    }

    /// Begins a lease for each newly fenced task in the orders.
    ///
    /// A task that is already running gets a single lease period without a grant, because the leader counts only
    /// from the first request.
    ///
    /// @return whether a lease request should be sent at once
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

    /// Builds the renewal request for the leader; empty if no task is eligible.
    ///
    /// @param isGuarded a test of whether the host guarantees to kill a task when the lease expires
    public Optional<LeaseRequest> request(Duration now, Predicate<Id<Task>> isGuarded) {
        List<LeaseRequest.Holder> holders = leases.entrySet().stream()
                .filter(lease -> isGuarded.test(lease.getKey()))
                .map(lease ->
                        new LeaseRequest.Holder(lease.getKey(), lease.getValue().fence()))
                .toList();
        // The leader may assume the default lease duration again only after the host has given up the extended
        // lease.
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

    /// Renews and releases leases according to the leader's response. A renewal counts from the time at which the
    /// request was sent.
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

    /// Returns whether a task whose start is in progress may continue. An unexpired lease suffices, because the
    /// fence may have been added during the start and have no grant yet.
    public boolean mayContinueStart(Id<Task> task, Duration now) {
        Lease lease = leases.get(task);
        return lease == null ? !endedTasks.contains(task) : !lease.isExpired(now);
    }

    /// Returns whether a task may start now, must wait for a lease grant, or is refused. An unfenced task may
    /// start.
    public Permission startPermission(Id<Task> task, Duration now) {
        Lease lease = leases.get(task);
        if (lease == null) {
            return endedTasks.contains(task) ? Permission.REFUSED : Permission.GIVEN;
        }
        if (lease.isGranted() && !lease.isExpired(now)) {
            return Permission.GIVEN;
        }
        boolean isGrantPossible =
                fencedTasks.containsKey(task) ? fencedTasks.get(task) == TaskState.RUNNING : !lease.isExpired(now);
        return isGrantPossible ? Permission.AWAITED : Permission.REFUSED;
    }

    /// Returns the tasks whose leases have expired and that are no longer fenced in the leader's orders.
    public List<Id<Task>> findAbandonedTasks(Duration now) {
        return leases.entrySet().stream()
                .filter(lease -> lease.getValue().isExpired(now) && !fencedTasks.containsKey(lease.getKey()))
                .map(Map.Entry::getKey)
                .toList();
    }

    /// Drops the lease of a task whose process has exited, and prevents that task from starting again.
    public void onTaskExited(Id<Task> task) {
        if (leases.remove(task) != null) {
            endedTasks.add(task);
        }
    }

    /// Discards all lease state of a task that has been removed from the host.
    public void onTaskRemoved(Id<Task> task) {
        leases.remove(task);
        endedTasks.remove(task);
    }
}
