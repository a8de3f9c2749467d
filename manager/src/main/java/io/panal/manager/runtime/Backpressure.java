package io.panal.manager.runtime;

import io.panal.consensus.link.NodeSession;
import io.panal.core.model.Id;
import io.panal.core.model.Node;
import io.panal.kernel.time.Deadline;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// Blocks a node's message while the leader has no capacity, without letting the leases of the node's fenced tasks
/// expire.
///
/// A session's lease requests queue behind the blocked message, so a node with fenced tasks waits only briefly.
/// The session is then degraded: only heartbeats and leases are served, and the session ends when the leader has
/// capacity again. The next session begins with the node's full state, which makes up for the dropped messages.
final class Backpressure {
    /// Limits the total wait of consecutive blocked messages from a node that holds leases.
    private static final Duration LEASE_HOLDER_TIMEOUT = Duration.ofSeconds(5);

    private final ClusterState state;
    private final SharedLiveness liveness;
    private final Map<NodeSession, Deadline> deadlines = new ConcurrentHashMap<>();
    private final Set<NodeSession> degraded = ConcurrentHashMap.newKeySet();

    /// A bounded resource, such as the leader's mailbox, that a message needs a share of.
    @FunctionalInterface
    interface Capacity {
        /// Acquires the capacity for one message, and returns false on timeout.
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

    /// Waits for capacity for a session's message. On timeout, degrades or closes the session.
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

    boolean holdsLeases(NodeSession session) {
        return state.view().tasksOn(nodeOf(session)).stream()
                .anyMatch(task -> task.fence().isPresent() && !task.isEnded());
    }

    /// Returns whether the session has dropped a message, and now serves only heartbeats and leases.
    boolean isDegraded(NodeSession session) {
        return degraded.contains(session);
    }

    void onClosed(NodeSession session) {
        deadlines.remove(session);
        degraded.remove(session);
    }

    private static Id<Node> nodeOf(NodeSession session) {
        return new Id<>(session.peer().nodeId());
    }
}
