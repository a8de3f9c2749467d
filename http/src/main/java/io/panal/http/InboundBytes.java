package io.panal.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.panal.kernel.system.BlockInput;
import io.panal.kernel.system.Interrupts;
import io.panal.kernel.time.BurstDetector;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Passes bytes from the event loop to a blocking reader. Pauses the socket while too much is waiting.
final class InboundBytes extends BlockInput {
    private static final int TRUSTED_BYTES = 1 << 20;
    private static final int STRANGERS_BYTES = 1 << 17;
    /// A client that sends single bytes fills the memory with their buffers.
    private static final int PIECES_MAX = 256;

    /// While a trusted client sends without a pause, its reader is woken for this much, or after a millisecond.
    private static final int GATHERED_BYTES = 1 << 18;

    private final BurstDetector pace = new BurstDetector();
    private boolean isGathering;
    private final boolean isTrusted;
    private final int mostBytes;
    private final Channel channel;
    private final ArrayDeque<ByteBuf> arrived = new ArrayDeque<>();
    private final Runnable onFirstRead;
    private long waitingBytes;
    private boolean paused;
    private boolean ended;
    private boolean readOnce;
    private long timeoutNanos;
    private @Nullable IOException failure;

    /// @param limits a read fails with 408 after the longest pause within a body
    /// @param onFirstRead called once, before the reader first waits
    InboundBytes(Channel channel, ClientLimits limits, Runnable onFirstRead) {
        this.channel = channel;
        this.timeoutNanos = limits.timeouts().body().toNanos();
        this.isTrusted = limits.connections().areTrusted();
        this.mostBytes = isTrusted ? TRUSTED_BYTES : STRANGERS_BYTES;
        this.onFirstRead = onFirstRead;
    }

    /// Adds bytes and takes their ownership.
    synchronized void enqueue(ByteBuf bytes) {
        if (failure != null || ended || !bytes.isReadable()) {
            bytes.release();
            return;
        }
        waitingBytes += bytes.readableBytes();
        // A slice of one byte would keep its whole buffer.
        arrived.add(isTrusted ? bytes : copyToUnpooled(bytes));
        if (waitingBytes > mostBytes || arrived.size() > PIECES_MAX) {
            paused = true;
            channel.config().setAutoRead(false);
        }
        pace.recordArrival();
        if (!isGathering || paused || waitingBytes >= GATHERED_BYTES) {
            notifyAll();
        }
    }

    synchronized void end() {
        ended = true;
        notifyAll();
    }

    /// Ends the stream after the waiting bytes, which then need no release: nobody may be left to read them.
    synchronized void detachFromConnection() {
        for (int left = arrived.size(); left > 0; left--) {
            arrived.add(copyToUnpooled(arrived.remove()));
        }
        end();
    }

    private static ByteBuf copyToUnpooled(ByteBuf pooled) {
        ByteBuf copy = Unpooled.wrappedBuffer(ByteBufUtil.getBytes(pooled));
        pooled.release();
        return copy;
    }

    /// The request's body has ended, and raw bytes follow; reading them has no time limit.
    synchronized void switchToRaw() {
        ended = false;
        timeoutNanos = 0;
    }

    synchronized boolean hasEnded() {
        return ended;
    }

    /// Drops waiting bytes; later reads fail with `reason`.
    synchronized void fail(IOException reason) {
        if (failure == null) {
            failure = reason;
        }
        discardQueuedBytes();
        notifyAll();
    }

    /// The memory of the waiting bytes.
    synchronized long heldBytes() {
        return waitingBytes + arrived.size() * 128L;
    }

    @Override
    public synchronized int available() {
        return (int) Math.min(Integer.MAX_VALUE, waitingBytes);
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
        Objects.checkFromIndexSize(offset, length, target.length);
        if (length == 0) {
            return 0;
        }
        announceFirstRead();
        synchronized (this) {
            awaitInput();
            if (failure != null) {
                throw failure;
            }
            if (arrived.isEmpty()) {
                return -1;
            }
            int count = 0;
            for (ByteBuf head = arrived.peek(); head != null && count < length; head = arrived.peek()) {
                int part = Math.min(length - count, head.readableBytes());
                head.readBytes(target, offset + count, part);
                count += part;
                if (!head.isReadable()) {
                    arrived.remove().release();
                }
            }
            waitingBytes -= count;
            if (paused && waitingBytes < mostBytes / 4 && arrived.size() < PIECES_MAX / 4) {
                paused = false;
                Connection.resumeReading(channel);
            }
            return count;
        }
    }

    private void announceFirstRead() {
        boolean first;
        synchronized (this) {
            first = !readOnce;
            readOnce = true;
        }
        if (first) {
            onFirstRead.run();
        }
    }

    private synchronized void awaitInput() throws IOException {
        long deadline = System.nanoTime() + timeoutNanos;
        while (arrived.isEmpty() && !ended && failure == null) {
            long left = deadline - System.nanoTime();
            if (timeoutNanos > 0 && left <= 0) {
                throw new HttpRefusal(408, "the request's body did not arrive in time");
            }
            try {
                isGathering = isTrusted && pace.isBurst();
                wait(isGathering ? BurstDetector.GATHERING.toMillis() : timeoutNanos > 0 ? left / 1_000_000 + 1 : 0);
            } catch (InterruptedException _) {
                throw Interrupts.failure("interrupted while reading the request");
            }
        }
    }

    private void discardQueuedBytes() {
        arrived.forEach(ByteBuf::release);
        arrived.clear();
        waitingBytes = 0;
        if (paused) {
            paused = false;
            Connection.resumeReading(channel);
        }
    }

    @Override
    public void close() {
        // The connection owns the source of the bytes, and drops unread ones when the response is complete.
    }
}
