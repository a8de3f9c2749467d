package io.panal.node.sharing;

import io.panal.kernel.system.HeldLock;
import io.panal.kernel.time.Deadline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/// Holds the leader's single-use permits that allow other nodes to download image blobs from this node.
final class FetchPermits {
    /// The lifetime of an unused permit to download an image blob.
    private static final Duration VALIDITY = Duration.ofMinutes(1);
    /// Limits the unused permits to download image blobs that are kept for each other node. Beyond the limit, the
    /// oldest permit is dropped.
    private static final int PERMITS_PER_NODE_MAX = 200;

    /// Guards the list of download permits.
    private final ReentrantLock lock = new ReentrantLock();
    /// Wakes the download requests that arrived before the leader's permit.
    private final Condition permitAdded = lock.newCondition();
    /// The unused permits for other nodes to download image blobs, oldest first.
    private final List<Permit> permits = new ArrayList<>();

    /// Allows a node to download an image blob (`piece`) once, before a deadline.
    private record Permit(String node, String piece, Deadline end) {}

    /// Allows a node to download an image blob from this node once, within a minute.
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

    /// Checks that the leader has allowed a node to download an image blob from this node, and uses up the
    /// single-use permit. Returns false if there is no permit.
    ///
    /// Waits for a missing permit until the timeout, because the node's request may arrive before the leader's
    /// message.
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
