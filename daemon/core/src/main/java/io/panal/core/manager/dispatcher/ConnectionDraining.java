package io.panal.core.manager.dispatcher;

import io.panal.api.model.Id;
import io.panal.api.model.Network;
import io.panal.api.model.Node;
import io.panal.api.model.Task;
import io.panal.core.manager.endpoints.Endpoints;
import io.panal.core.manager.turn.Limits;
import io.panal.core.manager.turn.Moment;
import io.panal.core.store.View;
import java.time.Instant;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/// Delays a task's stop until all nodes have confirmed that they send no new connections to the task, or until a
/// timeout.
///
/// Nodes that are down are not awaited. A node that is up but disconnected from the leader is awaited, because the
/// kernel may still forward connections while the daemon is stopped.
final class ConnectionDraining {
    /// The snapshot of the cluster state against which tasks are evaluated.
    private final View view;
    /// Supplies the nodes that may send packets into each network.
    private final Endpoints endpoints;
    /// The open session of each node, which records the acknowledged network updates.
    private final Map<Id<Node>, AgentSession> sessions;
    /// Supplies the drain timeout and grace period.
    private final Limits limits;
    /// Caches, per network, the cluster state version that all nodes have applied. The version shows whether a
    /// node may still send new connections to a stopping task.
    private final NavigableMap<Id<Network>, Long> appliedVersions = new TreeMap<>();

    /// Creates an instance for one cluster state and the current acknowledgements. Results are cached, so each use
    /// needs a new instance.
    ConnectionDraining(View view, Endpoints endpoints, Map<Id<Node>, AgentSession> sessions, Limits limits) {
        this.view = view;
        this.endpoints = endpoints;
        this.sessions = sessions;
        this.limits = limits;
    }

    /// Returns when a task may stop: a grace period after the task has left all load balancers, or at the drain
    /// timeout if that is earlier.
    ///
    /// @param session the session of the task's node
    Instant stopTime(Task task, AgentSession session, Moment moment) {
        Instant latest = moment.adjustForClockJumps(task.meta().updatedAt()).plus(limits.drainTimeout());
        if (!isDrained(task)) {
            return latest;
        }
        Instant settled = session.markDrained(task.id(), moment.now()).plus(limits.drainGrace());
        return settled.isBefore(latest) ? settled : latest;
    }

    /// Returns true if all nodes have acknowledged a network configuration that sends no new connections to the
    /// task.
    boolean isDrained(Task task) {
        return task.networksAttachments().stream()
                .flatMap(attachment -> view.networks().find(attachment.network()).stream())
                .filter(network -> !network.isNodeLocal())
                .allMatch(network ->
                        appliedVersion(network) >= task.meta().version().index());
    }

    /// Returns the newest cluster state version whose network configuration is active on every ready node of a
    /// network.
    private long appliedVersion(Network network) {
        return appliedVersions.computeIfAbsent(
                network.id(),
                _ -> endpoints.nodesOf(network, view).stream()
                        .filter(this::isReady)
                        .mapToLong(this::appliedVersion)
                        .min()
                        .orElse(Long.MAX_VALUE));
    }

    /// Returns true if the node exists and has the state `READY`.
    private boolean isReady(Id<Node> node) {
        return view.nodes()
                .find(node)
                .filter(known -> known.status().state() == Node.State.READY)
                .isPresent();
    }

    /// Returns the latest cluster state version whose network configuration a node has applied; -1 if the node is
    /// not connected.
    private long appliedVersion(Id<Node> node) {
        return Optional.ofNullable(sessions.get(node))
                .map(session -> session.appliedVersion(view.version()))
                .orElse(-1L);
    }
}
