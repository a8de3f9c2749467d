package io.panal.manager.runtime;

import io.panal.consensus.link.NodeSession;
import io.panal.core.model.Id;
import io.panal.core.model.Node;
import io.panal.kernel.time.Deadline;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// Makes a node's message wait while the leader has no room for it, without costing the node its leases.
///
/// A session's requests for leases stand behind its waiting message. So a node with fenced tasks waits only briefly.
/// Then its session is degraded: it serves only heartbeats and leases, and ends when the leader has room again. The
/// next session begins with the node's full state, which makes up for the dropped messages.
final class Backpressure {
    /// Limits the time for all messages in a row that have to wait.
    private static final Duration LEASE_HOLDER_TIMEOUT = Duration.ofSeconds(5);

    private final ClusterState state;
    private final SharedLiveness liveness;
    private final Map<NodeSession, Deadline> deadlines = new ConcurrentHashMap<>();
    private final Set<NodeSession> degraded = ConcurrentHashMap.newKeySet();

    /// Takes the room for one message.
    @FunctionalInterface
    interface Capacity {
        boolean tryAcquire(Duration timeout) throws InterruptedException;
    }

    Backpressure(ClusterState state, SharedLiveness liveness) {
        this.state = state;
        this.liveness = liveness;
    }

    /// Passes a message to the manager's mailbox, and returns false if it is dropped instead.
    boolean enqueue(NodeSession session, Capacity mailbox) throws InterruptedException {
        if (!isDegraded(session) && mailbox.tryAcquire(Duration.ZERO)) {
            deadlines.remove(session);
            return true;
        }
        return await(session, mailbox);
    }

    /// Waits for room, and returns false if the session is closed or degraded instead.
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
