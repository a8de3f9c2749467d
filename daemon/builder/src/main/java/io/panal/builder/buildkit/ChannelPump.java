package io.panal.builder.buildkit;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.panal.http.Duplex;
import io.panal.kernel.system.Interrupts;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/// Copies bytes between a client's upgraded connection and a single in-process Netty channel, on which gRPC runs
/// HTTP/2.
///
/// HTTP/2 flow control bounds the buffered data: a sender pauses until the receiver has read.
final class ChannelPump extends ChannelInboundHandlerAdapter {
    private static final Logger LOG = System.getLogger(ChannelPump.class.getName());
    /// The buffer size for copying between the client's connection and the Netty channel.
    private static final int CHUNK_BYTES = 1 << 16;
    /// Limits the bytes written to the channel before waiting for completion. Waiting after every write would cost
    /// more than the write.
    private static final int UNCONFIRMED_BYTES_MAX = 1 << 20;

    /// Passes the Netty channel to [#run] once the channel is active.
    private final BlockingQueue<Channel> connected = new ArrayBlockingQueue<>(1);
    /// The buffers waiting to be sent to the client. An empty element marks the end of the stream.
    private final BlockingQueue<Optional<ByteBuf>> outbound = new LinkedBlockingQueue<>();

    @Override
    public void channelActive(ChannelHandlerContext context) {
        connected.add(context.channel());
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        outbound.add(Optional.of((ByteBuf) message));
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        outbound.add(Optional.empty());
    }

    /// Copies bytes in both directions until either side ends. Both sides are then closed.
    void run(Duplex client) throws IOException {
        try {
            Channel inside = connected.take();
            Thread input = Thread.ofVirtual().name("buildkit-input").start(() -> copyFromClient(client, inside));
            try {
                copyToClient(client.output());
            } finally {
                input.interrupt();
                var _ = inside.close();
            }
        } catch (InterruptedException _) {
            throw Interrupts.failure("the client has left");
        }
    }

    /// Writes the Netty channel's output to the client's connection until the channel closes.
    private void copyToClient(OutputStream client) throws IOException, InterruptedException {
        byte[] piece = new byte[CHUNK_BYTES];
        for (Optional<ByteBuf> next = outbound.take(); next.isPresent(); next = outbound.take()) {
            ByteBuf bytes = next.get();
            try {
                while (bytes.isReadable()) {
                    int count = Math.min(piece.length, bytes.readableBytes());
                    bytes.readBytes(piece, 0, count);
                    client.write(piece, 0, count);
                }
            } finally {
                bytes.release();
            }
            if (outbound.isEmpty()) {
                client.flush();
            }
        }
    }

    /// Writes the client's bytes to the Netty channel until the connection ends, then closes the channel.
    private static void copyFromClient(Duplex client, Channel channel) {
        byte[] piece = new byte[CHUNK_BYTES];
        int unconfirmedBytes = 0;
        try {
            for (int count = client.input().read(piece);
                    count >= 0;
                    count = client.input().read(piece)) {
                ChannelFuture written = channel.writeAndFlush(Unpooled.copiedBuffer(piece, 0, count));
                unconfirmedBytes += count;
                if (unconfirmedBytes > UNCONFIRMED_BYTES_MAX) {
                    var _ = written.sync();
                    unconfirmedBytes = 0;
                }
            }
        } catch (IOException | InterruptedException gone) {
            LOG.log(Level.DEBUG, () -> "a client's connection ended reason=" + gone.getMessage());
        } finally {
            var _ = channel.close();
        }
    }
}
