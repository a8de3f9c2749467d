package io.panal.manager.runtime;

import io.panal.api.codec.Codec;
import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.Task;
import io.panal.consensus.link.NodeSession;
import io.panal.core.agent.Downward;
import io.panal.core.manager.ManagerEffect.Grant;
import io.panal.core.manager.ManagerEvent.LeasesRequested;
import io.panal.core.manager.dispatcher.Liveness;
import io.panal.core.manager.dispatcher.LivenessLedger;
import io.panal.kernel.time.Stopwatch;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/// Synchronizes the [LivenessLedger] of heartbeats and leases between the manager's actor, the sessions' threads
/// and the [TurnWatchdog].
final class SharedLiveness implements Liveness {
    /// The record of the nodes' heartbeats and lease requests; guarded by this object's monitor.
    private final LivenessLedger ledger = new LivenessLedger(Stopwatch.start()::elapsed);
    /// The cluster state against which the nodes' lease requests are checked.
    private final ClusterState state;
    /// Looks up a node's open connection by session ID.
    private final Function<String, Optional<NodeSession>> sessions;
    /// The nodes whose sessions are blocked by backpressure. These nodes count as alive, because the leader is not
    /// reading the heartbeats.
    private final Set<Id<Node>> blocked = new HashSet<>();

    SharedLiveness(ClusterState state, Function<String, Optional<NodeSession>> sessions) {
        this.state = state;
        this.sessions = sessions;
    }

    /// Records that a node has just shown a sign of life.
    synchronized void onHeartbeat(Id<Node> node) {
        ledger.onHeartbeat(node);
    }

    /// Treats a node as alive while the overloaded leader does not read the node's messages.
    synchronized void onBlocked(Id<Node> node) {
        blocked.add(node);
    }

    /// Restarts a node's heartbeat timeout when the leader resumes reading the node's messages.
    synchronized void onUnblocked(Id<Node> node) {
        blocked.remove(node);
        ledger.onHeartbeat(node);
    }

    /// Records a node's request to renew leases, the time-limited permissions to run tasks that must never run
    /// twice.
    synchronized void onRequest(LeasesRequested event) {
        ledger.onRequest(event, state.view());
    }

    /// Returns interim lease renewals, which keep nodes' tasks running while the leader's turn is late. See
    /// [LivenessLedger#renewOverdue].
    synchronized List<Grant> renewOverdue() {
        ledger.prune(state.view(), session -> sessions.apply(session).isPresent());
        return ledger.renewOverdue(state.view());
    }

    /// Sends a node a lease renewal (a time-limited permission to keep running tasks), without blocking. The lock
    /// keeps the renewals in order.
    synchronized void send(Grant grant) {
        sessions.apply(grant.session())
                .ifPresent(to -> to.send(Codec.BINARY.write(new Downward.OfLeases(ledger.prepareToSend(grant)))));
    }

    @Override
    public synchronized Optional<Duration> heartbeatAge(Id<Node> node) {
        return blocked.contains(node) ? Optional.of(Duration.ZERO) : ledger.heartbeatAge(node);
    }

    @Override
    public synchronized Optional<Duration> stopRenewalsIfExpired(Id<Task> task) {
        return ledger.stopRenewalsIfExpired(task);
    }

    @Override
    public synchronized void resumeRenewals(Id<Task> task) {
        ledger.resumeRenewals(task);
    }
}
