package io.panal.core.manager.dispatcher;

import io.panal.core.manager.endpoints.Endpoints;
import io.panal.core.manager.turn.Limits;
import io.panal.core.manager.turn.Moment;
import io.panal.core.model.Id;
import io.panal.core.model.Network;
import io.panal.core.model.Node;
import io.panal.core.model.Task;
import io.panal.core.store.View;
import java.time.Instant;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/// Decides how long a task that should stop keeps running: until all nodes have acknowledged sending no new
/// connections to the task, or until a timeout.
///
/// Nodes that are down are ignored. A node that is up but has no session counts, because the kernel may still
/// forward connections while the daemon is stopped.
final class ConnectionDraining {
    private final View view;
    private final Endpoints endpoints;
    private final Map<Id<Node>, AgentSession> sessions;
    private final Limits limits;
    /// Caches, per network, the state version that all nodes have applied.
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

    /// Returns true if all nodes have acknowledged orders in which the task receives no new connections.
    boolean isDrained(Task task) {
        return task.networksAttachments().stream()
                .flatMap(attachment -> view.networks().find(attachment.network()).stream())
                .filter(network -> !network.isNodeLocal())
                .allMatch(network ->
                        appliedVersion(network) >= task.meta().version().index());
    }

    /// Returns the state version that the kernels of all ready nodes in a network have applied.
    private long appliedVersion(Network network) {
        return appliedVersions.computeIfAbsent(
                network.id(),
                _ -> endpoints.nodesOf(network, view).stream()
                        .filter(this::isReady)
                        .mapToLong(this::appliedVersion)
                        .min()
                        .orElse(Long.MAX_VALUE));
    }

    private boolean isReady(Id<Node> node) {
        return view.nodes()
                .find(node)
                .filter(known -> known.status().state() == Node.State.READY)
                .isPresent();
    }

    /// Returns the state version that a node's kernel has applied; -1 if the node has no session.
    private long appliedVersion(Id<Node> node) {
        return Optional.ofNullable(sessions.get(node))
                .map(session -> session.appliedVersion(view.version()))
                .orElse(-1L);
    }
}
