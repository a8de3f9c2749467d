package io.panal.node.swarm;

import io.panal.core.agent.Upward;
import io.panal.core.codec.Codec;
import java.util.ArrayDeque;
import java.util.Queue;

/// The messages that wait to be sent to the leader; adding one never waits.
///
/// If the leader reads too slowly, the session is given up with all that waits. That loses nothing, because each
/// session begins with the node's full state, whereas a session with one message missing would stay wrong.
final class Outbox {
    /// The smallest daemon has 128 MB, and a message has at most 8 MB.
    static final int BYTES_MAX = 16 << 20;
    /// What the queue needs for each message beside its content.
    private static final int OVERHEAD_BYTES = 64;

    private final Runnable endSession;
    private final Queue<byte[]> waiting = new ArrayDeque<>();
    private long bytes;
    private boolean hasOverflowed;

    /// @param endSession must not block
    Outbox(Runnable endSession) {
        this.endSession = endSession;
    }

    /// Begins a session with its first message, and drops those of the former one.
    synchronized void beginSession(Upward hello) {
        clear();
        hasOverflowed = false;
        add(hello);
    }

    void add(Upward message) {
        if (enqueueOrOverflow(Codec.BINARY.write(message))) {
            endSession.run();
        }
    }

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

    /// Waits for the next message, and returns it encoded.
    synchronized byte[] take() throws InterruptedException {
        while (waiting.isEmpty()) {
            wait();
        }
        byte[] message = waiting.remove();
        bytes -= message.length + OVERHEAD_BYTES;
        return message;
    }
}
