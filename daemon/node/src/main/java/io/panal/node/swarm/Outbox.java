package io.panal.node.swarm;

import io.panal.api.codec.Codec;
import io.panal.core.agent.Upward;
import java.util.ArrayDeque;
import java.util.Queue;

/// Queues this node's messages to the leader. Adding a message never blocks.
///
/// If the leader reads too slowly, the session is aborted and the queue is dropped. Nothing is lost, because each
/// session begins with the node's full state, whereas a session with one missing message would stay inconsistent.
final class Outbox {
    /// Limits the memory of the queued messages. The smallest daemon has 128 MB, and a message has at most 8 MB.
    static final int BYTES_MAX = 16 << 20;
    /// The memory that the queue needs for each message, in addition to the content.
    private static final int OVERHEAD_BYTES = 64;

    /// Aborts the session with the leader when the queue overflows.
    private final Runnable endSession;
    /// The serialized messages not yet sent to the leader.
    private final Queue<byte[]> waiting = new ArrayDeque<>();
    /// The memory used by the queued messages, including overhead.
    private long bytes;
    /// Indicates that the size limit was exceeded, so that messages are dropped until the next session.
    private boolean hasOverflowed;

    /// Creates an empty queue.
    ///
    /// @param endSession the callback that aborts the session on overflow; must not block
    Outbox(Runnable endSession) {
        this.endSession = endSession;
    }

    /// Drops the messages of the previous session, and queues the first message of a new session.
    synchronized void beginSession(Upward hello) {
        clear();
        hasOverflowed = false;
        add(hello);
    }

    /// Queues a message for the leader without blocking, and aborts the session on overflow.
    void add(Upward message) {
        if (enqueueOrOverflow(Codec.BINARY.write(message))) {
            endSession.run();
        }
    }

    /// Queues a message, or drops the whole queue if the limit is exceeded. Returns true only for the message that
    /// causes the overflow.
    private synchronized boolean enqueueOrOverflow(byte[] message) {
        if (hasOverflowed) {
            return false;
        }
        bytes += message.length + OVERHEAD_BYTES;
        if (bytes > BYTES_MAX) {
            clear();
            hasOverflowed = true;
            return true;
        }
        waiting.add(message);
        notifyAll();
        return false;
    }

    private void clear() {
        waiting.clear();
        bytes = 0;
    }

    /// Waits for the next message, and returns the serialized bytes.
    synchronized byte[] take() throws InterruptedException {
        while (waiting.isEmpty()) {
            wait();
        }
        byte[] message = waiting.remove();
        bytes -= message.length + OVERHEAD_BYTES;
        return message;
    }
}
