package io.panal.core.manager.dispatcher;

import io.panal.core.fence.Fences;
import io.panal.core.fence.LeaseGrant;
import io.panal.core.fence.LeaseRequest;
import io.panal.core.manager.ManagerEffect;
import io.panal.core.manager.ManagerEvent;
import io.panal.core.manager.turn.Turn;
import io.panal.core.model.Handover;
import io.panal.core.model.Id;
import io.panal.core.model.Node;
import io.panal.core.model.Task;
import io.panal.core.model.TaskStatus;
import io.panal.core.model.Volume;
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

/// Grants the leases without which fenced tasks may not run, and marks a task as ended once the lease has
/// certainly expired on the task's host.
///
/// A grant is sent only after the turn that processed the request is committed, which proves that a quorum
/// followed this leader after the request was sent. A new leader may therefore count each lease from the last
/// append to the Raft log.
public final class LeaseGrants {
    /// The interval at which lease requests are batched, so that one Raft log entry serves all requests of the
    /// interval.
    private static final Duration GRANT_INTERVAL = Duration.ofMillis(500);

    /// Limits how much leaderless time counts towards the expiry of leases, so that nodes have most of a lease
    /// period to find the new leader after a long outage.
    private static final Duration ELECTION_CREDIT_MAX = Duration.ofSeconds(6);

    private final NavigableMap<Id<Node>, ManagerEvent.LeasesRequested> requests = new TreeMap<>();
    private final NavigableMap<Id<Task>, LeaseEnd> leaseEnds = new TreeMap<>();
    private final List<ManagerEffect> uncommittedGrants = new ArrayList<>();
    private final Liveness liveness;
    private Instant nextGrantAt = Instant.EPOCH;
    private Instant nextExpiryCheck = Instant.EPOCH;
    /// The leaderless time before this term that counts towards the expiry of inherited leases.
    private Duration electionCredit = Duration.ZERO;

    /// The expiry of a lease, without and with a safety margin.
    ///
    /// @param expected the time at which the task stops if all clocks are right; lost writes are counted up to
    ///     this time
    /// @param certain the time from which a successor may safely start
    private record LeaseEnd(Instant expected, Instant certain) {
        /// Computes the expiry of a task's lease from the estimated grant time and the latest possible grant
        /// time.
        static LeaseEnd of(Task task, Instant grantedAt, Instant grantedBefore) {
            Duration lease = task.hasExtendedLease() ? Fences.PLANNED_STOP_GRACE : Fences.LEASE;
            Duration margin = task.hasExtendedLease() ? Fences.EXTENDED_MARGIN : Fences.MARGIN;
            return new LeaseEnd(grantedAt.plus(lease), grantedBefore.plus(lease).plus(margin));
        }

        /// Returns the expiry after an interim renewal, which happens outside a turn and always has the normal
        /// lease length.
        LeaseEnd renewedAt(Instant at) {
            return new LeaseEnd(
                    Collections.max(List.of(expected, at.plus(Fences.LEASE))),
                    Collections.max(List.of(certain, at.plus(LivenessLedger.RENEWAL_VALIDITY))));
        }

        LeaseEnd plus(Duration shift) {
            return new LeaseEnd(expected.plus(shift), certain.plus(shift));
        }
    }

    LeaseGrants(Liveness liveness) {
        this.liveness = liveness;
    }

    /// Validates a node's lease request, and queues the request for a turn in place of the node's previous
    /// request.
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

    /// Counts the duration of the election towards the expiry of leases that earlier leaders granted. Must be
    /// called before the first turn.
    public void creditElection(Duration idleTime) {
        electionCredit = Collections.min(List.of(idleTime, ELECTION_CREDIT_MAX));
    }

    void onClockJumped(Duration offset) {
        leaseEnds.replaceAll((_, end) -> end.plus(offset));
    }

    /// Returns when a turn must next grant or expire leases; empty if there are no requests and no fenced tasks.
    public Optional<Instant> wakeAt(View view) {
        if (view.tasksFenced().isEmpty()) {
            return requests.isEmpty() ? Optional.empty() : Optional.of(nextGrantAt);
        }
        return Optional.of(requests.isEmpty() || nextExpiryCheck.isBefore(nextGrantAt) ? nextExpiryCheck : nextGrantAt);
    }

    /// Grants the queued lease requests, and ends the tasks whose leases have expired, as far as either is due.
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

    /// Renews the leases in one node's request, and prepares the grant to send after the commit.
    private void grant(ManagerEvent.LeasesRequested event, Turn turn) {
        View view = turn.view();
        List<Id<Task>> renewed = new ArrayList<>();
        List<Id<Task>> extended = new ArrayList<>();
        List<LeaseRequest.Holder> released = new ArrayList<>();
        for (LeaseRequest.Holder holder : event.request().holders()) {
            Optional<Task> task = view.tasks().find(holder.task()).filter(found -> !found.isEnded());
            Optional<Task.Fence> fence = task.flatMap(Task::fence);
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

    /// Returns true if the task's lease must not be renewed, because a volume handover needs the task to end even
    /// if the node cannot stop the task.
    static boolean isEvicted(Task task, View view) {
        return !task.isDesired()
                && VolumeClaims.of(task, view).stream()
                        .filter(Volume::isHeld)
                        .flatMap(volume -> volume.handover().stream())
                        .anyMatch(handover -> handover.cause() != Handover.Cause.DRAIN);
    }

    /// Returns the next value of [Task.Fence#extendedAt]: the send time of the request for an extended lease, or
    /// empty for a normal lease.
    ///
    /// Only a task with a pinned volume gets an extended lease, because any other task can start elsewhere without
    /// data loss.
    private static Optional<Duration> findExtension(Task task, LeaseRequest request, View view) {
        Optional<Duration> stored = task.fence().flatMap(Task.Fence::extendedAt);
        if (stored.filter(at -> at.compareTo(request.sentAt()) >= 0).isPresent()) {
            return stored;
        }
        boolean isExtended = request.isExtended()
                && (stored.isPresent()
                        || (task.isDesired()
                                && task.isLeased()
                                && !VolumeClaims.of(task, view).isEmpty()
                                && Fences.supportsHandovers(view, List.of())));
        return isExtended ? Optional.of(request.sentAt()) : Optional.empty();
    }

    /// Ends each fenced task whose lease has certainly expired, and schedules the next check.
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

    /// Returns the expiry of a task's lease. If the lease seems expired, either extends the expiry by a recent
    /// interim renewal, or stops further interim renewals.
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

    /// Starts tracking a lease that a previous leader granted. Each grant follows a commit, so after a total
    /// outage the last commit bounds how long the task can have written.
    private void trackInheritedLease(Task task, Turn turn) {
        Instant grantedAt =
                turn.draft().base().committedAt().filter(turn.now()::isAfter).orElse(turn.now());
        LeaseEnd end = LeaseEnd.of(task, grantedAt, turn.now().minus(electionCredit));
        leaseEnds.put(task.id(), end);
        if (end.expected().isBefore(turn.now()) && !turn.isFull()) {
            turn.put(task.withFence(task.fence().map(fence -> fence.withLeaseExpired(end.expected()))));
        }
    }

    /// Marks a fenced task as ended, because the task's lease has certainly expired.
    public static void endExpiredTask(Task task, View view, Turn turn) {
        TaskStatus lapsed = Fences.leaseExpiredStatus(turn.now());
        TaskStatus last =
                task.status().containerStatus().map(lapsed::withContainer).orElse(lapsed);
        turn.put(task.withReportedStatus(Inbox.failIfNotRestartable(last, task, view)));
        // Rewrites the node, because the volume steps react to node changes.
        task.nodeId().flatMap(view.nodes()::find).ifPresent(turn::put);
    }

    /// Returns true if grants await a commit, so that the turn must propose even an empty batch.
    public boolean needsCommit() {
        return !uncommittedGrants.isEmpty();
    }

    /// Returns the effects that send the last turn's lease grants. Must be called only after that turn's batch is
    /// committed.
    public List<ManagerEffect> grantsToSend() {
        return List.copyOf(uncommittedGrants);
    }
}
