package io.panal.core.manager.dispatcher;

import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.Task;
import io.panal.core.fence.Fences;
import io.panal.core.fence.LeaseGrant;
import io.panal.core.fence.LeaseRequest;
import io.panal.core.manager.ManagerEffect.Grant;
import io.panal.core.manager.ManagerEvent.LeasesRequested;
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

/// Keeps nodes and tasks from timing out while the leader's reconciliation loop is slow. Records heartbeats on
/// arrival, and renews task leases (permissions to run) in the loop's place.
///
/// Such a renewal changes no stored object, and so never confirms, lifts or extends a task's stored split-brain
/// protection (fence). An instance outlives Raft terms, and is not thread-safe. Each cluster state passed in must
/// be committed, and no older than the previous state.
public final class LivenessLedger implements Liveness {
    /// The longest time that a task may keep running on a lease (permission to run) that was renewed while the
    /// leader's loop was stalled. Includes the safety margin.
    static final Duration RENEWAL_VALIDITY = Fences.LEASE.plus(Fences.MARGIN);
    /// The longest time for which a node's request to renew task leases (permissions to run) waits for the
    /// leader's reconciliation loop. Afterwards the leases are renewed outside the loop.
    private static final Duration TURN_TIMEOUT = Duration.ofSeconds(1);

    /// The manager's monotonic clock.
    private final Supplier<Duration> uptime;
    /// The manager's uptime at the arrival of each node's last heartbeat.
    private final Map<Id<Node>, Duration> heartbeats = new TreeMap<>();
    /// The time of each task's last lease renewal outside the reconciliation loop, measured as the manager's
    /// uptime.
    private final Map<Id<Task>, Duration> renewals = new TreeMap<>();
    /// The tasks that the leader is marking as ended. Their leases (time-limited permissions to run) must not be
    /// renewed.
    private final Set<Id<Task>> unrenewableTasks = new TreeSet<>();
    /// The newest unanswered lease request, by session ID.
    private final Map<String, PendingRequest> pendingBySession = new TreeMap<>();
    /// Detects out-of-order renewals of tasks' leases (time-limited permissions to run). Maps each node's session
    /// ID to the send time of the newest request that was granted.
    private final Map<String, Duration> newestGrantBySession = new TreeMap<>();

    /// A node's latest unanswered request to renew task leases (time-limited permissions to run).
    ///
    /// @param since the uptime at which the node's session began to wait for a grant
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

    /// Remembers a node's lease request, to renew the leases directly if the reconciliation loop does not respond
    /// in time. Ignores requests for extended leases.
    public void onRequest(LeasesRequested event, View view) {
        PendingRequest previous = pendingBySession.remove(event.session());
        // A stopping daemon would interpret an interim grant as a rejection of the extended lease.
        if (!event.request().isExtended()) {
            Duration since = previous == null ? uptime.get() : previous.since();
            LeaseGrants.validate(event, view)
                    .ifPresent(valid -> pendingBySession.put(event.session(), new PendingRequest(valid, since)));
        }
    }

    /// Renews task leases (time-limited permissions to run) directly, if the requests have waited too long for the
    /// leader's reconciliation loop.
    ///
    /// Before sending the grants, the caller must propose a new Raft entry, and that entry must commit in the
    /// view's term. The commit confirms the leadership, and makes the next leader measure the leases from that
    /// time.
    ///
    /// @return the grants to send to the nodes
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

    /// Renews the leases (time-limited permissions to run) that a node has requested for tasks. Returns the
    /// response for the node; empty if no lease may be renewed, or the node was removed.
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

    /// Returns the message that renews a node's task leases (time-limited permissions to run), and records the
    /// message as sent.
    ///
    /// Strips the renewals if a newer grant was already sent. A node counts a lease from the last received grant,
    /// so stale renewals could expire the leases at once.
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
