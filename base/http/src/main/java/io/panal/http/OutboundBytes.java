package io.panal.http;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.WriteBufferWaterMark;
import io.panal.kernel.system.Interrupts;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Passes a response's bytes from a blocking writer to Netty's event loop. Applies backpressure: a write blocks
/// while the client does not read.
final class OutboundBytes extends OutputStream {
    /// The size of the buffer that collects small writes, and of the chunks into which large writes are split.
    static final int BUFFER_BYTES = 1 << 15;

    /// The write buffer limits for a bulk response to a trusted client.
    ///
    /// With Netty's default of 64 KiB, the writer and the event loop wake each other for every chunk, which costs
    /// more than the copying.
    private static final WriteBufferWaterMark BULK_WATER_MARK = new WriteBufferWaterMark(128 << 10, 512 << 10);

    /// The client's socket, to which the response is written.
    private final Channel channel;
    /// Indicates a client with root's rights, which may get larger write buffers.
    private final boolean isTrusted;
    /// Wraps each buffer in the Netty message to write, such as HTTP content.
    private final Function<ByteBuf, Object> framing;
    /// Collects small writes until the next flush; allocated on first use.
    private byte[] buffer = new byte[0];
    /// The number of bytes in `buffer` that have not been passed to the channel yet.
    private int bufferedBytes;
    /// Indicates that the response stream is closed, so that further writes fail.
    private boolean closed;
    /// The future of the latest write to the channel, which [#close] awaits; null before the first write.
    private @Nullable ChannelFuture lastWrite;

    /// Creates the output stream for one response.
    ///
    /// @param isTrusted whether the client may get larger write buffers
    /// @param framing a function that wraps each buffer in the message to write to the channel
    OutboundBytes(Channel channel, boolean isTrusted, Function<ByteBuf, Object> framing) {
        this.isTrusted = isTrusted;
        this.channel = channel;
        this.framing = framing;
    }

    /// Wakes a blocked writer. Must be called when the socket becomes writable again or is closed.
    synchronized void wake() {
        notifyAll();
    }

    @Override
    public synchronized void write(int one) throws IOException {
        write(new byte[] {(byte) one}, 0, 1);
    }

    @Override
    public synchronized void write(byte[] source, int offset, int length) throws IOException {
        Objects.checkFromIndexSize(offset, length, source.length);
        if (closed) {
            throw new IOException("the response was already complete");
        }
        if (length >= BUFFER_BYTES) {
            if (isTrusted) {
                channel.config().setWriteBufferWaterMark(BULK_WATER_MARK);
            }
            queueBuffer();
            for (int done = 0; done < length; done += BUFFER_BYTES) {
                queue(source, offset + done, Math.min(BUFFER_BYTES, length - done));
            }
            channel.flush();
            return;
        }
        if (bufferedBytes + length > BUFFER_BYTES) {
            flush();
        }
        if (buffer.length == 0) {
            buffer = new byte[BUFFER_BYTES];
        }
        System.arraycopy(source, offset, buffer, bufferedBytes, length);
        bufferedBytes += length;
    }

    @Override
    public synchronized void flush() throws IOException {
        if (bufferedBytes > 0) {
            queueBuffer();
            channel.flush();
        }
    }

    /// Moves the buffered bytes to the channel's write queue, without flushing.
    private void queueBuffer() throws IOException {
        int length = bufferedBytes;
        bufferedBytes = 0;
        if (length > 0) {
            queue(buffer, 0, length);
        }
    }

    /// Queues bytes on the channel without flushing, so that the event loop is not woken. If the channel's buffer
    /// is full, first flushes and waits for space.
    private void queue(byte[] source, int offset, int length) throws IOException {
        if (!channel.isWritable()) {
            channel.flush();
            await(channel::isWritable);
        }
        if (!channel.isActive()) {
            throw new ClientGoneException();
        }
        ByteBuf bytes = channel.alloc().directBuffer(length).writeBytes(source, offset, length);
        lastWrite = channel.write(framing.apply(bytes)).addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
    }

    /// Blocks the writer until `isReady` is true or the connection is closed.
    private synchronized void await(BooleanSupplier isReady) throws IOException {
        while (channel.isActive() && !isReady.getAsBoolean()) {
            try {
                wait();
            } catch (InterruptedException _) {
                throw Interrupts.failure("interrupted while the client was slow");
            }
        }
    }

    /// Flushes the stream, and blocks until the kernel has the last byte or the client has disconnected. The
    /// connection may then be closed safely.
    @Override
    public synchronized void close() throws IOException {
        if (closed) {
            return;
        }
        try {
            flush();
        } finally {
            closed = true;
        }
        ChannelFuture last = lastWrite;
        if (last != null) {
            last.addListener(_ -> wake());
            await(last::isDone);
        }
    }
}
