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
    private static final int MOST_OF_ONE_NODE = 200;

    private final ReentrantLock lock = new ReentrantLock();
    private final Condition news = lock.newCondition();
    private final List<Permit> open = new ArrayList<>();

    private record Permit(String node, String piece, Deadline end) {}

    void grant(String node, String piece) {
        try (var _ = HeldLock.lock(lock)) {
            open.removeIf(permit -> permit.end().isOver());
            List<Permit> ofNode =
                    open.stream().filter(permit -> permit.node().equals(node)).toList();
            if (ofNode.size() >= MOST_OF_ONE_NODE) {
                open.remove(ofNode.getFirst());
            }
            open.add(new Permit(node, piece, Deadline.after(VALIDITY)));
            news.signalAll();
        }
    }

    /// Waits a little for a missing permit, because the node may be faster than the leader's message.
    ///
    /// @return whether there was a permit; it is used up now
    boolean consume(String node, String piece, Duration timeout) throws InterruptedException {
        Deadline deadline = Deadline.after(timeout);
        try (var _ = HeldLock.lockInterruptibly(lock)) {
            while (true) {
                for (Permit permit : open) {
                    if (permit.node().equals(node)
                            && permit.piece().equals(piece)
                            && !permit.end().isOver()) {
                        return open.remove(permit);
                    }
                }
                if (!news.await(deadline.remaining().toNanos(), TimeUnit.NANOSECONDS)) {
                    return false;
                }
            }
        }
    }
}
