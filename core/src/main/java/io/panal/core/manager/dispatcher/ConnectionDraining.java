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

/// Decides how long tasks that should stop keep running: until no node sends them new connections, or until a node
/// has not acknowledged this for too long.
///
/// Nodes that are down do not matter. A node without a session does if it is not down, because its kernel may
/// still send connections while its daemon is stopped.
final class ConnectionDraining {
    private final View view;
    private final Endpoints endpoints;
    private final Map<Id<Node>, AgentSession> sessions;
    private final Limits limits;
    private final NavigableMap<Id<Network>, Long> appliedVersions = new TreeMap<>();

    /// For one state and its acknowledgements. Create a new instance for each use.
    ConnectionDraining(View view, Endpoints endpoints, Map<Id<Node>, AgentSession> sessions, Limits limits) {
        this.view = view;
        this.endpoints = endpoints;
        this.sessions = sessions;
        this.limits = limits;
    }

    /// @param session the session of the task's node
    Instant stopTime(Task task, AgentSession session, Moment moment) {
        Instant latest = moment.adjustForClockJumps(task.meta().updatedAt()).plus(limits.drainTimeout());
        if (!isDrained(task)) {
            return latest;
        }
        Instant settled = session.markDrained(task.id(), moment.now()).plus(limits.drainGrace());
        return settled.isBefore(latest) ? settled : latest;
    }

    /// Whether all nodes have acknowledged orders in which the task gets no new connections.
    boolean isDrained(Task task) {
        return task.networksAttachments().stream()
                .flatMap(attachment -> view.networks().find(attachment.network()).stream())
                .filter(network -> !network.isNodeLocal())
                .allMatch(
                        network -> appliedVersion(network) >= task.meta().version().index());
    }

    /// The version of the state that the kernels of all nodes in a network match.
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

    private long appliedVersion(Id<Node> node) {
        return Optional.ofNullable(sessions.get(node))
                .map(session -> session.appliedVersion(view.version()))
                .orElse(-1L);
    }
}
