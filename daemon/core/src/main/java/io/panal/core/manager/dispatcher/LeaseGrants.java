package io.panal.core.manager.dispatcher;

import io.panal.api.model.Handover;
import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.Task;
import io.panal.api.model.TaskStatus;
import io.panal.api.model.Volume;
import io.panal.core.fence.Fences;
import io.panal.core.fence.LeaseGrant;
import io.panal.core.fence.LeaseRequest;
import io.panal.core.manager.ManagerEffect;
import io.panal.core.manager.ManagerEvent;
import io.panal.core.manager.turn.Turn;
import io.panal.core.store.View;
import io.panal.core.volume.VolumeClaims;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/// Grants leases: time-limited permissions to run tasks that are protected against split brain (fenced). Marks a
/// task as ended once the lease has certainly expired on the task's host.
///
/// A grant is sent only after the next Raft commit, which proves that a quorum followed this leader after the
/// request was sent. A new leader may therefore count each lease from the last append to the Raft log.
public final class LeaseGrants {
    /// The interval at which lease requests are batched, so that one Raft log entry serves all requests of the
    /// interval.
    private static final Duration GRANT_INTERVAL = Duration.ofMillis(500);

    /// The most time without a leader that a new leader deducts from tasks' leases (time-limited permissions to
    /// run). The cap leaves nodes most of a lease period to find the new leader after a long outage.
    private static final Duration ELECTION_CREDIT_MAX = Duration.ofSeconds(6);

    /// Each node's latest request to renew task leases, waiting for the next batch of grants.
    private final NavigableMap<Id<Node>, ManagerEvent.LeasesRequested> requests = new TreeMap<>();
    /// The expiry of each task's lease (permission to run), on the leader's clock.
    private final NavigableMap<Id<Task>, LeaseEnd> leaseEnds = new TreeMap<>();
    /// The messages that grant tasks a time-limited permission to run (a lease), held back until the current Raft
    /// batch is committed.
    private final List<ManagerEffect> uncommittedGrants = new ArrayList<>();
    /// Tracks the task leases that were renewed outside the reconciliation loop while the loop was too slow. These
    /// renewals postpone a lease's expiry.
    private final Liveness liveness;
    /// The earliest time at which the leader grants the next batch of task leases, the time-limited permissions to
    /// run that prevent split brain.
    private Instant nextGrantAt = Instant.EPOCH;
    /// The time of the next search for expired leases, the time-limited permissions to run tasks.
    private Instant nextExpiryCheck = Instant.EPOCH;
    /// Shortens a new leader's wait for the previous leader's task leases to expire. The value is the time that
    /// has already passed without a leader.
    private Duration electionCredit = Duration.ZERO;

    /// The time at which a task's permission to run (lease) expires, both as expected and with a safety margin.
    ///
    /// @param expected the time at which the task stops if all clocks are right; lost writes are counted up to
    ///     this time
    /// @param certain the earliest time at which a replacement task may safely start
    private record LeaseEnd(Instant expected, Instant certain) {
        /// Computes when a task's lease (permission to run) probably expires, and when the lease has certainly
        /// expired. `grantedAt` is the estimated time of the grant, and `grantedBefore` the latest possible
        /// time.
        static LeaseEnd of(Task task, Instant grantedAt, Instant grantedBefore) {
            Duration lease = task.hasExtendedLease() ? Fences.PLANNED_STOP_GRACE : Fences.LEASE;
            Duration margin = task.hasExtendedLease() ? Fences.EXTENDED_MARGIN : Fences.MARGIN;
            return new LeaseEnd(grantedAt.plus(lease), grantedBefore.plus(lease).plus(margin));
        }

        /// Returns the lease's expiry after a renewal at `at` for the normal lease length. Used for renewals
        /// granted outside the reconciliation loop, which always have that length.
        LeaseEnd renewedAt(Instant at) {
            return new LeaseEnd(
                    Collections.max(List.of(expected, at.plus(Fences.LEASE))),
                    Collections.max(List.of(certain, at.plus(LivenessLedger.RENEWAL_VALIDITY))));
        }

        /// Returns a copy with the lease's expected and certain expiry times shifted, to compensate for a
        /// clock jump.
        LeaseEnd plus(Duration shift) {
            return new LeaseEnd(expected.plus(shift), certain.plus(shift));
        }
    }

    LeaseGrants(Liveness liveness) {
        this.liveness = liveness;
    }

    /// Validates and queues a node's request to renew task leases (time-limited permissions to run). The next turn
    /// handles only the node's latest request.
    public void onRequest(ManagerEvent.LeasesRequested event, View view) {
        validate(event, view).ifPresent(valid -> requests.put(event.node(), valid));
    }

    /// Reduces an untrusted lease request to the tasks that are assigned to the requesting node and have not
    /// ended. Returns empty if no task remains.
    static Optional<ManagerEvent.LeasesRequested> validate(ManagerEvent.LeasesRequested event, View view) {
        NavigableMap<Id<Task>, LeaseRequest.Holder> holders = new TreeMap<>();
        for (LeaseRequest.Holder holder : event.request().holders()) {
            view.tasks()
                    .find(holder.task())
                    .filter(task -> task.isAssigned()
                            && !task.isEnded()
                            && task.nodeId().equals(Optional.of(event.node())))
                    .ifPresent(task -> holders.put(task.id(), holder));
        }
        if (holders.isEmpty()) {
            return Optional.empty();
        }
        var vetted = new LeaseRequest(
                event.request().sentAt(),
                List.copyOf(holders.values()),
                event.request().isExtended());
        return Optional.of(new ManagerEvent.LeasesRequested(event.node(), event.session(), vetted));
    }

    /// Shortens a new leader's wait for the expiry of earlier leaders' task leases, by the time that the election
    /// took. Must be called before the first turn.
    public void creditElection(Duration idleTime) {
        electionCredit = Collections.min(List.of(idleTime, ELECTION_CREDIT_MAX));
    }

    /// Shifts all lease expiry times after a jump of the leader's clock.
    void onClockJumped(Duration offset) {
        leaseEnds.replaceAll((_, end) -> end.plus(offset));
    }

    /// Returns when the leader must next grant or expire task leases; empty if there is no request, and no task
    /// needs a lease.
    public Optional<Instant> wakeAt(View view) {
        if (view.tasksFenced().isEmpty()) {
            return requests.isEmpty() ? Optional.empty() : Optional.of(nextGrantAt);
        }
        return Optional.of(requests.isEmpty() || nextExpiryCheck.isBefore(nextGrantAt) ? nextExpiryCheck : nextGrantAt);
    }

    /// Grants the nodes' queued requests for task leases (time-limited permissions to run), and marks tasks with
    /// expired leases as ended. Each of the two steps runs only when due.
    void reconcile(Turn turn) {
        uncommittedGrants.clear();
        if (!requests.isEmpty() && !nextGrantAt.isAfter(turn.now())) {
            requests.values().stream()
                    .filter(event -> turn.view().nodes().find(event.node()).isPresent())
                    .forEach(event -> grant(event, turn));
            requests.clear();
            nextGrantAt = turn.now().plus(GRANT_INTERVAL);
        }
        if (!nextExpiryCheck.isAfter(turn.now())) {
            expireLeases(turn);
            electionCredit = Duration.ZERO;
        }
    }

    /// Renews the task leases (time-limited permissions to run) that a node has requested. Prepares the response,
    /// which is sent after the Raft commit.
    private void grant(ManagerEvent.LeasesRequested event, Turn turn) {
        View view = turn.view();
        List<Id<Task>> renewed = new ArrayList<>();
        List<Id<Task>> extended = new ArrayList<>();
        List<LeaseRequest.Holder> released = new ArrayList<>();
        for (LeaseRequest.Holder holder : event.request().holders()) {
            Optional<Task> task = view.tasks().find(holder.task()).filter(found -> !found.isEnded());
            Optional<Task.Fence> fence = task.flatMap(Task::fence).filter(Task.Fence::needsLease);
            if (fence.isEmpty()) {
                task.ifPresent(_ -> released.add(holder));
                continue;
            }
            if (isEvicted(task.orElseThrow(), view)) {
                continue;
            }
            Task.Fence next = fence.get().withLeaseRenewed(findExtension(task.get(), event.request(), view));
            Task leased = task.get();
            if (!turn.isFull()) {
                leased = leased.withFence(Optional.of(next.number() == holder.fence() ? next.markEnforced() : next));
            }
            if (!leased.equals(task.get())) {
                turn.put(leased);
            }
            renewed.add(holder.task());
            liveness.resumeRenewals(holder.task());
            leaseEnds.put(holder.task(), LeaseEnd.of(leased, turn.now(), turn.now()));
            if (leased.fence()
                    .flatMap(Task.Fence::extendedAt)
                    .equals(Optional.of(event.request().sentAt()))) {
                extended.add(holder.task());
            }
        }
        uncommittedGrants.add(new ManagerEffect.Grant(
                event.session(), new LeaseGrant(event.request().sentAt(), renewed, released, extended)));
    }

    /// Returns whether the leader must force a task to end by no longer renewing the task's lease (permission to
    /// run). Switching the task's volume to another node requires the task to end, even if the node cannot stop
    /// the task.
    static boolean isEvicted(Task task, View view) {
        return !task.isDesired()
                && VolumeClaims.of(task, view).stream()
                        .filter(Volume::isHeld)
                        .flatMap(volume -> volume.handover().stream())
                        .anyMatch(handover -> handover.cause() != Handover.Cause.DRAIN);
    }

    /// Decides whether a task gets the longer lease that covers a planned daemon stop.
    ///
    /// Only a task with a node-pinned volume qualifies, because any other task can start elsewhere without data
    /// loss.
    ///
    /// @return the next value of [Task.Fence#extendedAt]: the request's send time, or empty for a normal lease
    private static Optional<Duration> findExtension(Task task, LeaseRequest request, View view) {
        Optional<Duration> stored = task.fence().flatMap(Task.Fence::extendedAt);
        if (stored.filter(at -> at.compareTo(request.sentAt()) >= 0).isPresent()) {
            return stored;
        }
        boolean isExtended = request.isExtended()
                && (stored.isPresent()
                        || (task.isDesired()
                                && task.isLeased()
                                && !VolumeClaims.of(task, view).isEmpty()));
        return isExtended ? Optional.of(request.sentAt()) : Optional.empty();
    }

    /// Marks each task as ended whose lease (permission to run) has certainly expired, and schedules the next
    /// check.
    private void expireLeases(Turn turn) {
        View view = turn.view();
        leaseEnds
                .keySet()
                .removeIf(id -> turn.draft()
                        .base()
                        .tasks()
                        .find(id)
                        .filter(task -> !task.isEnded())
                        .isEmpty());
        nextExpiryCheck = turn.now().plus(Fences.RENEWAL_INTERVAL);
        for (Task task : view.tasksFenced()) {
            if (!task.isLeased()) {
                continue;
            }
            if (!leaseEnds.containsKey(task.id())) {
                trackInheritedLease(task, turn);
            }
            LeaseEnd end = updateEnd(task.id(), turn);
            if (end.certain().isAfter(turn.now()) || turn.isFull()) {
                nextExpiryCheck = end.certain().isBefore(nextExpiryCheck) ? end.certain() : nextExpiryCheck;
                continue;
            }
            endExpiredTask(
                    task.withFence(task.fence().map(fence -> fence.withLeaseExpired(end.expected()))), view, turn);
        }
    }

    /// Returns the up-to-date expiry of a task's lease (time-limited permission to run). A lease that seems
    /// expired may have been renewed outside the reconciliation loop. Such a renewal extends the expiry; otherwise
    /// further renewals are blocked.
    private LeaseEnd updateEnd(Id<Task> task, Turn turn) {
        LeaseEnd known = Objects.requireNonNull(leaseEnds.get(task));
        if (known.certain().isAfter(turn.now())) {
            return known;
        }
        // In a slow turn this end is too early, which only makes a later turn ask again.
        LeaseEnd end = liveness.stopRenewalsIfExpired(task)
                .map(age -> known.renewedAt(turn.now().minus(age)))
                .orElse(known);
        leaseEnds.put(task, end);
        return end;
    }

    /// Starts tracking the expiry of a task's lease (permission to run) that a previous leader granted.
    ///
    /// The grant time is estimated from the last Raft commit, because each grant follows a commit. After a total
    /// outage, this estimate bounds how long the task can have kept writing.
    private void trackInheritedLease(Task task, Turn turn) {
        Instant grantedAt =
                turn.draft().base().committedAt().filter(turn.now()::isAfter).orElse(turn.now());
        LeaseEnd end = LeaseEnd.of(task, grantedAt, turn.now().minus(electionCredit));
        leaseEnds.put(task.id(), end);
        if (end.expected().isBefore(turn.now()) && !turn.isFull()) {
            turn.put(task.withFence(task.fence().map(fence -> fence.withLeaseExpired(end.expected()))));
        }
    }

    /// Marks a task as ended, because the task's lease (permission to run) has certainly expired.
    public static void endExpiredTask(Task task, View view, Turn turn) {
        TaskStatus lapsed = Fences.leaseExpiredStatus(turn.now());
        TaskStatus last =
                task.status().containerStatus().map(lapsed::withContainer).orElse(lapsed);
        turn.put(task.withReportedStatus(Inbox.failIfNotRestartable(last, task, view)));
        // Rewrites the node, because the volume steps react to node changes.
        task.nodeId().flatMap(view.nodes()::find).ifPresent(turn::put);
    }

    /// Returns true if lease grants are waiting for a Raft commit, so that the leader must propose even an empty
    /// batch.
    public boolean needsCommit() {
        return !uncommittedGrants.isEmpty();
    }

    /// Returns the lease grant messages of the last turn. Must be called only after that pass is committed.
    public List<ManagerEffect> grantsToSend() {
        return List.copyOf(uncommittedGrants);
    }
}
