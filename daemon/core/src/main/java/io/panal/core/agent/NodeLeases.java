package io.panal.core.agent;

import io.panal.api.model.Id;
import io.panal.api.model.Task;
import io.panal.api.model.TaskState;
import io.panal.core.fence.Fences;
import io.panal.core.fence.LeaseGrant;
import io.panal.core.fence.LeaseRequest;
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

/// Tracks how long this node's tasks with split-brain protection may keep running. Each such task needs a lease, a
/// time-limited permission that the leader must renew. Times are readings of the node's monotonic clock. Not
/// thread-safe.
///
/// Before requesting a renewal, the host must guarantee to kill the task when the lease expires. Assigning a task
/// creates the lease, but cannot renew the lease, because an assignment may come from a deposed leader. Only a
/// grant from the leader renews or releases the lease.
public final class NodeLeases {
    /// The time-limited permission to run of each task that must stop when the node loses the leader.
    private final NavigableMap<Id<Task>, Lease> leases = new TreeMap<>();
    /// The desired state of each assigned task that may run only with a lease from the leader.
    private final NavigableMap<Id<Task>, TaskState> fencedTasks = new TreeMap<>();
    /// The tasks with split-brain protection that have ended, recorded so that the tasks never start again.
    private final NavigableSet<Id<Task>> endedTasks = new TreeSet<>();

    /// The time at which the daemon began a graceful shutdown; empty before that.
    private Optional<Duration> stoppingSince = Optional.empty();

    /// Records that the leader has responded to the request to let tasks keep running through the daemon's planned
    /// stop.
    private boolean hasShutdownGrant;

    /// A task's permission to run until `end` on the monotonic clock. The leader renews the permission while the
    /// node is reachable, which prevents split brain.
    ///
    /// @param fence the task's fencing number
    /// @param isGranted whether the leader has granted the lease to this daemon; only then may the task start
    public record Lease(long fence, Duration end, boolean isGranted) {
        /// Returns whether the lease has expired at a reading of the monotonic clock.
        public boolean isExpired(Duration now) {
            return end.compareTo(now) <= 0;
        }
    }

    /// Tells whether a task may start under split-brain protection: the start is allowed, must wait for a lease
    /// from the leader, or is refused.
    public enum Permission {
        /// The task may start: its lease from the leader is valid, or no lease is needed.
        GIVEN,
        /// The task must wait for the leader's permission to run.
        AWAITED,
        /// The task must not start, and can no longer get the leader's permission.
        REFUSED
    }

    /// Returns the tasks' leases (time-limited permissions to run) by task ID, as a read-only map.
    public Map<Id<Task>, Lease> all() {
        return Collections.unmodifiableMap(leases);
    }

    /// Restores a task's lease (time-limited permission to run) after a daemon restart. Marks the lease as
    /// inherited, until the leader grants the lease to the new daemon.
    public void adopt(Id<Task> task, long fence, Duration end) {
        leases.put(task, new Lease(fence, end, false));
    }

    /// Begins a lease (time-limited permission to run) for each assigned task that newly needs split-brain
    /// protection.
    ///
    /// A task that is already running may continue for one lease period without the leader's grant. This is safe
    /// because the leader starts timing the lease only at the first lease request.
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

    /// Builds the request that asks the leader to renew the tasks' leases (time-limited permissions to run); empty
    /// if no task is eligible.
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

    /// Starts requesting longer leases from the leader, so that tasks may keep running during a planned stop of
    /// the daemon.
    public void beginStop(Duration now) {
        stoppingSince = Optional.of(now);
    }

    /// Returns whether the daemon's shutdown may proceed: the leader has responded to the request for longer task
    /// leases ([#beginStop]), or no task needs a lease.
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

    /// Returns whether split-brain protection allows a task that is already starting to finish the start.
    ///
    /// An unexpired lease (time-limited permission to run) suffices, even if the leader has not granted the lease
    /// yet. The protection may have been enabled only after the start began.
    public boolean mayContinueStart(Id<Task> task, Duration now) {
        Lease lease = leases.get(task);
        return lease == null ? !endedTasks.contains(task) : !lease.isExpired(now);
    }

    /// Returns whether a task may start now, must wait for a lease from the leader, or is refused. A task without
    /// split-brain protection needs no lease.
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

    /// Returns the tasks with an expired lease that is no longer being renewed. A lease is the leader's
    /// time-limited permission to run. These tasks are no longer assigned to this node, or their latest assignment
    /// requires no lease.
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
