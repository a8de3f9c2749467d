package io.panal.node.sharing;

import io.panal.kernel.system.HeldLock;
import io.panal.kernel.time.Deadline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/// The leader's permits for other nodes to fetch pieces from this one; each can be used once.
final class FetchPermits {
    private static final Duration VALIDITY = Duration.ofMinutes(1);
    /// If a node requests more permits than it uses, it loses the oldest.
    private static final int PERMITS_PER_NODE_MAX = 200;

    private final ReentrantLock lock = new ReentrantLock();
    private final Condition permitAdded = lock.newCondition();
    private final List<Permit> permits = new ArrayList<>();

    private record Permit(String node, String piece, Deadline end) {}

    void grant(String node, String piece) {
        try (var _ = HeldLock.lock(lock)) {
            permits.removeIf(permit -> permit.end().isOver());
            List<Permit> ofNode =
                    permits.stream().filter(permit -> permit.node().equals(node)).toList();
            if (ofNode.size() >= PERMITS_PER_NODE_MAX) {
                permits.remove(ofNode.getFirst());
            }
            permits.add(new Permit(node, piece, Deadline.after(VALIDITY)));
            permitAdded.signalAll();
        }
    }

    /// Waits a little for a missing permit, because the node may be faster than the leader's message.
    ///
    /// @return whether there was a permit; it is used up now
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
