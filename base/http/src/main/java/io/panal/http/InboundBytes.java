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

/// Passes a request's bytes from Netty's event loop to a blocking reader. Applies backpressure by pausing the
/// socket while too much is buffered.
final class InboundBytes extends BlockInput {
    /// The unread bytes from a trusted client above which reading from the socket pauses.
    private static final int TRUSTED_BUFFER_BYTES_MAX = 1 << 20;
    /// The unread bytes from an untrusted client above which reading from the socket pauses.
    private static final int UNTRUSTED_BUFFER_BYTES_MAX = 1 << 17;
    /// Limits the number of queued buffers, because a client that sends single bytes would fill the memory with
    /// buffer overhead.
    private static final int QUEUED_BUFFERS_MAX = 256;

    /// The batch size in which a trusted client's continuous upload is passed to the reading thread. The reader
    /// wakes when this many bytes are buffered, or else after a millisecond.
    private static final int BATCH_BYTES = 1 << 18;

    /// Detects a client that sends continuously, so that the reader can be woken in batches.
    private final BurstDetector pace = new BurstDetector();
    /// Indicates that the reader waits for a batch of bytes, instead of waking for each buffer.
    private boolean isBatching;
    /// Indicates a client with root's rights, which gets larger buffers and batched reads.
    private final boolean isTrusted;
    /// The unread bytes above which reading from the socket pauses.
    private final int bufferBytesMax;
    /// The client's socket, which is paused and resumed for backpressure.
    private final Channel channel;
    /// The received buffers that the request's handler has not read yet, oldest first.
    private final ArrayDeque<ByteBuf> queuedBuffers = new ArrayDeque<>();
    /// The callback that runs once when the handler starts reading the body, to send `100 Continue`.
    private final Runnable onFirstRead;
    /// The number of bytes received and buffered, but not yet read by the handler.
    private long waitingBytes;
    /// Indicates that reading from the socket is suspended, because the queue is full.
    private boolean paused;
    /// Indicates that no more bytes will arrive; queued bytes may remain.
    private boolean ended;
    /// Indicates that the handler has read at least once, so that the first-read callback is not repeated.
    private boolean hasStartedReading;
    /// The longest time that a read waits for data before failing with 408; 0 means no limit.
    private long timeoutNanos;
    /// The exception that all further reads throw; null if the stream has not failed.
    private @Nullable IOException failure;

    /// Creates the input stream for one request body.
    ///
    /// @param limits the client limits; a read fails with 408 after the longest allowed pause within a body
    /// @param onFirstRead a callback that runs once, before the reader first waits
    InboundBytes(Channel channel, ClientLimits limits, Runnable onFirstRead) {
        this.channel = channel;
        this.timeoutNanos = limits.timeouts().body().toNanos();
        this.isTrusted = limits.connections().areTrusted();
        this.bufferBytesMax = isTrusted ? TRUSTED_BUFFER_BYTES_MAX : UNTRUSTED_BUFFER_BYTES_MAX;
        this.onFirstRead = onFirstRead;
    }

    /// Queues received bytes for the reader, and takes ownership of the buffer. Pauses the socket if the queue is
    /// full.
    synchronized void enqueue(ByteBuf bytes) {
        if (failure != null || ended || !bytes.isReadable()) {
            bytes.release();
            return;
        }
        waitingBytes += bytes.readableBytes();
        // A slice of one byte would keep its whole buffer.
        queuedBuffers.add(isTrusted ? bytes : copyToUnpooled(bytes));
        if (waitingBytes > bufferBytesMax || queuedBuffers.size() > QUEUED_BUFFERS_MAX) {
            paused = true;
            channel.config().setAutoRead(false);
        }
        pace.recordArrival();
        if (!isBatching || paused || waitingBytes >= BATCH_BYTES) {
            notifyAll();
        }
    }

    /// Marks the end of the input, which the reader reaches after the queued bytes.
    synchronized void end() {
        ended = true;
        notifyAll();
    }

    /// Ends the stream but keeps the queued bytes readable after a disconnect.
    ///
    /// Copies the bytes to unpooled buffers, which need no release, because there may be no reader left.
    synchronized void detachFromConnection() {
        for (int left = queuedBuffers.size(); left > 0; left--) {
            queuedBuffers.add(copyToUnpooled(queuedBuffers.remove()));
        }
        end();
    }

    /// Copies the bytes to an unpooled heap buffer, and releases `pooled`.
    private static ByteBuf copyToUnpooled(ByteBuf pooled) {
        ByteBuf copy = Unpooled.wrappedBuffer(ByteBufUtil.getBytes(pooled));
        pooled.release();
        return copy;
    }

    /// Reopens the stream after the end of the request body for the raw bytes of an upgraded connection, and
    /// disables the read timeout.
    synchronized void switchToRaw() {
        ended = false;
        timeoutNanos = 0;
    }

    /// Returns whether the whole request body has arrived, even if bytes remain unread.
    synchronized boolean hasEnded() {
        return ended;
    }

    /// Discards the queued bytes, and makes later reads fail with `reason`.
    synchronized void fail(IOException reason) {
        if (failure == null) {
            failure = reason;
        }
        discardQueuedBytes();
        notifyAll();
    }

    /// Returns the estimated memory of the queued buffers in bytes, including overhead.
    synchronized long heldBytes() {
        return waitingBytes + queuedBuffers.size() * 128L;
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
            if (queuedBuffers.isEmpty()) {
                return -1;
            }
            int count = 0;
            for (ByteBuf head = queuedBuffers.peek(); head != null && count < length; head = queuedBuffers.peek()) {
                int part = Math.min(length - count, head.readableBytes());
                head.readBytes(target, offset + count, part);
                count += part;
                if (!head.isReadable()) {
                    queuedBuffers.remove().release();
                }
            }
            waitingBytes -= count;
            if (paused && waitingBytes < bufferBytesMax / 4 && queuedBuffers.size() < QUEUED_BUFFERS_MAX / 4) {
                paused = false;
                Connection.resumeReading(channel);
            }
            return count;
        }
    }

    /// Runs the `onFirstRead` callback outside the lock, on the first call only.
    private void announceFirstRead() {
        boolean first;
        synchronized (this) {
            first = !hasStartedReading;
            hasStartedReading = true;
        }
        if (first) {
            onFirstRead.run();
        }
    }

    /// Blocks until bytes arrive or the stream ends or fails; throws status 408 after the body timeout.
    private synchronized void awaitInput() throws IOException {
        long deadline = System.nanoTime() + timeoutNanos;
        while (queuedBuffers.isEmpty() && !ended && failure == null) {
            long left = deadline - System.nanoTime();
            if (timeoutNanos > 0 && left <= 0) {
                throw new HttpRefusal(408, "the request's body did not arrive in time");
            }
            try {
                isBatching = isTrusted && pace.isBurst();
                wait(isBatching ? BurstDetector.BATCH_DELAY.toMillis() : timeoutNanos > 0 ? left / 1_000_000 + 1 : 0);
            } catch (InterruptedException _) {
                throw Interrupts.failure("interrupted while reading the request");
            }
        }
    }

    /// Releases all unread buffers, and resumes reading from a paused socket.
    private void discardQueuedBytes() {
        queuedBuffers.forEach(ByteBuf::release);
        queuedBuffers.clear();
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
