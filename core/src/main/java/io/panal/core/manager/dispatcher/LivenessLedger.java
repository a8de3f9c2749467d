package io.panal.core.manager.dispatcher;

import io.panal.core.fence.Fences;
import io.panal.core.fence.LeaseGrant;
import io.panal.core.fence.LeaseRequest;
import io.panal.core.manager.ManagerEffect.Grant;
import io.panal.core.manager.ManagerEvent.LeasesRequested;
import io.panal.core.model.Id;
import io.panal.core.model.Node;
import io.panal.core.model.Task;
import io.panal.core.store.View;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// Records heartbeats on arrival, and renews the leases of fenced tasks when the leader's turn is too slow to do
/// so (interim renewals).
///
/// An interim renewal changes no stored object, and so never confirms, lifts or extends a fence. The ledger
/// outlives terms, and is not thread-safe. Each view passed in must be committed, and no older than the previous
/// view.
public final class LivenessLedger implements Liveness {
    /// The time for which a task may still be running after an interim lease renewal, including the safety margin.
    static final Duration RENEWAL_VALIDITY = Fences.LEASE.plus(Fences.MARGIN);
    /// The time that a lease request waits for a regular turn before getting an interim renewal.
    private static final Duration TURN_TIMEOUT = Duration.ofSeconds(1);

    private final Supplier<Duration> uptime;
    private final Map<Id<Node>, Duration> heartbeats = new TreeMap<>();
    private final Map<Id<Task>, Duration> renewals = new TreeMap<>();
    private final Set<Id<Task>> unrenewableTasks = new TreeSet<>();
    private final Map<String, PendingRequest> pendingBySession = new TreeMap<>();
    private final Map<String, Duration> newestGrantBySession = new TreeMap<>();

    /// A session's newest lease request.
    ///
    /// @param since the uptime at which the session began to wait for a grant
    private record PendingRequest(LeasesRequested event, Duration since) {}

    /// Creates an empty ledger.
    ///
    /// @param uptime the manager's monotonic clock
    public LivenessLedger(Supplier<Duration> uptime) {
        this.uptime = uptime;
    }

    /// Records the arrival time of a node's heartbeat.
    public void onHeartbeat(Id<Node> node) {
        heartbeats.put(node, uptime.get());
    }

    /// Remembers a lease request, for an interim renewal in case no turn responds in time. Ignores requests for
    /// extended leases.
    public void onRequest(LeasesRequested event, View view) {
        PendingRequest previous = pendingBySession.remove(event.session());
        // A stopping daemon would interpret an interim grant as a rejection of the extended lease.
        if (!event.request().isExtended()) {
            Duration since = previous == null ? uptime.get() : previous.since();
            LeaseGrants.validate(event, view)
                    .ifPresent(valid -> pendingBySession.put(event.session(), new PendingRequest(valid, since)));
        }
    }

    /// Renews the leases whose requests have waited too long for a turn.
    ///
    /// @return the grants, which may be sent only once a Raft entry proposed after this call is committed in the
    ///     view's term. That commit confirms the leadership, and makes the next leader count the leases from then
    public List<Grant> renewOverdue(View view) {
        Duration now = uptime.get();
        List<Grant> grants = new ArrayList<>();
        for (PendingRequest pending : List.copyOf(pendingBySession.values())) {
            if (now.minus(pending.since()).compareTo(TURN_TIMEOUT) >= 0) {
                pendingBySession.remove(pending.event().session());
                LeaseGrants.validate(pending.event(), view)
                        .flatMap(event -> renew(event, view, now))
                        .ifPresent(grants::add);
            }
        }
        return grants;
    }

    private Optional<Grant> renew(LeasesRequested event, View view, Duration now) {
        List<Id<Task>> tasks = event.request().holders().stream()
                .map(LeaseRequest.Holder::task)
                .filter(task -> !unrenewableTasks.contains(task))
                .filter(task -> !LeaseGrants.isEvicted(view.tasks().require(task), view))
                .toList();
        if (tasks.isEmpty() || view.nodes().find(event.node()).isEmpty()) {
            return Optional.empty();
        }
        tasks.forEach(task -> renewals.put(task, now));
        var leases = new LeaseGrant(event.request().sentAt(), tasks, List.of(), List.of());
        return Optional.of(new Grant(event.session(), leases));
    }

    /// Records a regular or interim grant, and returns the message to send.
    ///
    /// A node counts a lease from the last received grant. A grant that a newer grant has overtaken is therefore
    /// sent without renewals: after a long turn, the stale renewals would expire the leases at once.
    public LeaseGrant prepareToSend(Grant grant) {
        LeaseGrant leases = grant.leases();
        Duration newest = newestGrantBySession.getOrDefault(grant.session(), leases.sentAt());
        if (leases.sentAt().compareTo(newest) < 0) {
            return new LeaseGrant(leases.sentAt(), List.of(), leases.released(), List.of());
        }
        newestGrantBySession.put(grant.session(), leases.sentAt());
        PendingRequest pending = pendingBySession.get(grant.session());
        if (pending != null && pending.event().request().sentAt().compareTo(leases.sentAt()) <= 0) {
            pendingBySession.remove(grant.session());
        }
        return leases;
    }

    /// Removes the entries for ended tasks, removed nodes and closed sessions.
    public void prune(View view, Predicate<String> isSessionOpen) {
        Predicate<Id<Task>> hasEnded =
                id -> view.tasks().find(id).map(Task::isEnded).orElse(true);
        renewals.keySet().removeIf(hasEnded);
        unrenewableTasks.removeIf(hasEnded);
        heartbeats.keySet().removeIf(node -> view.nodes().find(node).isEmpty());
        pendingBySession.keySet().removeIf(isSessionOpen.negate());
        newestGrantBySession.keySet().removeIf(isSessionOpen.negate());
    }

    @Override
    public Optional<Duration> heartbeatAge(Id<Node> node) {
        return Optional.ofNullable(heartbeats.get(node)).map(uptime.get()::minus);
    }

    @Override
    public Optional<Duration> stopRenewalsIfExpired(Id<Task> task) {
        Optional<Duration> age = Optional.ofNullable(renewals.get(task)).map(uptime.get()::minus);
        if (age.isEmpty() || age.get().compareTo(RENEWAL_VALIDITY) >= 0) {
            unrenewableTasks.add(task);
        }
        return age;
    }

    @Override
    public void resumeRenewals(Id<Task> task) {
        unrenewableTasks.remove(task);
    }
}
