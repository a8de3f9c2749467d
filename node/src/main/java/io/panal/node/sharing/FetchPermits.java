package io.panal.node.sharing;

import io.panal.kernel.system.HeldLock;
import io.panal.kernel.time.Deadline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/// Holds the leader's single-use permits that allow other nodes to fetch image pieces from this node.
final class FetchPermits {
    private static final Duration VALIDITY = Duration.ofMinutes(1);
    /// Limits the unused permits of one node. Beyond the limit, the oldest permit is dropped.
    private static final int PERMITS_PER_NODE_MAX = 200;

    private final ReentrantLock lock = new ReentrantLock();
    private final Condition permitAdded = lock.newCondition();
    private final List<Permit> permits = new ArrayList<>();

    /// Allows one node to fetch one image piece once, before a deadline.
    private record Permit(String node, String piece, Deadline end) {}

    void grant(String node, String piece) {
        try (var _ = HeldLock.lock(lock)) {
            permits.removeIf(permit -> permit.end().isOver());
            List<Permit> ofNode = permits.stream()
                    .filter(permit -> permit.node().equals(node))
                    .toList();
            if (ofNode.size() >= PERMITS_PER_NODE_MAX) {
                permits.remove(ofNode.getFirst());
            }
            permits.add(new Permit(node, piece, Deadline.after(VALIDITY)));
            permitAdded.signalAll();
        }
    }

    /// Uses up a node's permit for a piece, and returns false if there is no permit. Waits for a missing permit
    /// until the timeout, because the node may be faster than the leader's message.
    boolean consume(String node, String piece, Duration timeout) throws InterruptedException {
        Deadline deadline = Deadline.after(timeout);
        try (var _ = HeldLock.lockInterruptibly(lock)) {
            while (true) {
                for (Permit permit : permits) {
                    if (permit.node().equals(node)
                            && permit.piece().equals(piece)
                            && !permit.end().isOver()) {
                        return permits.remove(permit);
                    }
                }
                if (!permitAdded.await(deadline.remaining().toNanos(), TimeUnit.NANOSECONDS)) {
                    return false;
                }
            }
        }
    }
}
