package io.panal.manager.runtime;

import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.consensus.link.NodeSession;
import io.panal.kernel.time.Deadline;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// Throttles the nodes' messages while the leader is overloaded, without letting task leases expire. A lease is a
/// time-limited permission to run, without which a task with split-brain protection (a fenced task) must stop.
///
/// A session's lease requests queue behind a blocked message, so a node with fenced tasks is blocked only briefly.
/// The session is then degraded: only heartbeats and leases are served, and the session ends when the leader has
/// capacity again. The next session begins with the node's full state, which makes up for the dropped messages.
final class Backpressure {
    /// Limits how long an overloaded leader continuously blocks the messages of a node that holds task leases. The
    /// node must stop these tasks if the leases are not renewed in time.
    private static final Duration LEASE_HOLDER_TIMEOUT = Duration.ofSeconds(5);

    /// The cluster state, which shows whether a node's tasks depend on lease renewals.
    private final ClusterState state;
    /// The tracker of nodes' heartbeats, which is notified while the leader blocks a node's messages.
    private final SharedLiveness liveness;
    /// Limits how long each node's message may wait for the overloaded leader. At the deadline the message is
    /// dropped, so that the node's requests to renew task leases (permissions to run) get through.
    private final Map<NodeSession, Deadline> deadlines = new ConcurrentHashMap<>();
    /// The sessions that have dropped a message under overload, and now serve only heartbeats and lease renewals.
    private final Set<NodeSession> degraded = ConcurrentHashMap.newKeySet();

    /// A bounded resource, such as the leader's mailbox, in which an incoming message must acquire space before
    /// being processed.
    @FunctionalInterface
    interface Capacity {
        /// Waits until the leader has room to process one more message from a node, and reserves that room.
        /// Returns false on timeout.
        boolean tryAcquire(Duration timeout) throws InterruptedException;
    }

    Backpressure(ClusterState state, SharedLiveness liveness) {
        this.state = state;
        this.liveness = liveness;
    }

    /// Adds a message to the manager's mailbox, waiting if the mailbox is full. Returns false if the message was
    /// dropped.
    boolean enqueue(NodeSession session, Capacity mailbox) throws InterruptedException {
        if (!isDegraded(session) && mailbox.tryAcquire(Duration.ZERO)) {
            deadlines.remove(session);
            return true;
        }
        return await(session, mailbox);
    }

    /// Waits until the overloaded leader can accept a node's message. On timeout, closes the session, or restricts
    /// the session to heartbeats and lease renewals.
    ///
    /// @return false if the message must be dropped
    boolean await(NodeSession session, Capacity capacity) throws InterruptedException {
        if (isDegraded(session)) {
            return false;
        }
        boolean holdsLeases = holdsLeases(session);
        Duration timeout = holdsLeases
                ? deadlines
                        .computeIfAbsent(session, _ -> Deadline.after(LEASE_HOLDER_TIMEOUT))
                        .remaining()
                : ManagerRuntime.MAILBOX_TIMEOUT;
        liveness.onBlocked(nodeOf(session));
        try {
            if (capacity.tryAcquire(timeout)) {
                return true;
            }
        } finally {
            liveness.onUnblocked(nodeOf(session));
        }
        if (holdsLeases) {
            degraded.add(session);
        } else {
            session.close(ManagerRuntime.OVERLOADED);
        }
        return false;
    }

    /// Returns whether the session's node runs a fenced task, which must stop unless the leader renews the node's
    /// lease.
    boolean holdsLeases(NodeSession session) {
        return state.view().tasksOn(nodeOf(session)).stream()
                .anyMatch(task -> task.fence().isPresent() && !task.isHeld() && !task.isEnded());
    }

    /// Returns whether the overloaded leader has dropped a message from this node's session. Such a session
    /// handles only heartbeats and task leases.
    boolean isDegraded(NodeSession session) {
        return degraded.contains(session);
    }

    /// Discards the overload state of a node's closed session.
    void onClosed(NodeSession session) {
        deadlines.remove(session);
        degraded.remove(session);
    }

    private static Id<Node> nodeOf(NodeSession session) {
        return new Id<>(session.peer().nodeId());
    }
}
