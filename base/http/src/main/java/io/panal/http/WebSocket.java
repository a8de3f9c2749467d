package io.panal.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.TooLongFrameException;
import io.netty.handler.codec.http.websocketx.BinaryWebSocketFrame;
import io.netty.handler.codec.http.websocketx.CloseWebSocketFrame;
import io.netty.handler.codec.http.websocketx.CorruptedWebSocketFrameException;
import io.netty.handler.codec.http.websocketx.PingWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PongWebSocketFrame;
import io.netty.handler.codec.http.websocketx.TextWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocket13FrameDecoder;
import io.netty.handler.codec.http.websocketx.WebSocket13FrameEncoder;
import io.netty.handler.codec.http.websocketx.WebSocketCloseStatus;
import io.netty.handler.codec.http.websocketx.WebSocketDecoderConfig;
import io.netty.handler.codec.http.websocketx.WebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketFrameAggregator;
import io.netty.util.ReferenceCountUtil;
import io.panal.kernel.system.HeldLock;
import java.io.Closeable;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// Implements the server side of a WebSocket (RFC 6455, version 13). One thread receives; any thread may send.
public final class WebSocket implements Closeable {
    /// The GUID that the WebSocket handshake hashes together with the client's key (RFC 6455, section 1.3).
    private static final String PROTOCOL_ID = "258EAFA5-E914-47DA-95CA-C5AB0DC85B11";
    /// The maximum size of a received message. Typed or pasted text is shorter.
    private static final int MESSAGE_BYTES_MAX = 1 << 20;
    /// The size of the buffer for each read from the socket.
    private static final int CHUNK_BYTES = 1 << 14;
    /// Allocates buffers that the garbage collector frees, because a connection can end in the middle of a frame.
    private static final ByteBufAllocator HEAP = new UnpooledByteBufAllocator(false, true);

    /// The HTTP request that opened this WebSocket. Received messages count toward that request's memory usage.
    private final Exchange exchange;
    /// The upgraded connection's byte streams, which carry the WebSocket frames.
    private final Duplex rawStreams;
    /// Parses received bytes into WebSocket frames, and joins fragmented messages.
    private final EmbeddedChannel decoder = new EmbeddedChannel(
            new WebSocket13FrameDecoder(WebSocketDecoderConfig.newBuilder()
                    .maxFramePayloadLength(MESSAGE_BYTES_MAX)
                    .build()),
            new WebSocketFrameAggregator(MESSAGE_BYTES_MAX));
    /// Serializes outgoing WebSocket frames to bytes.
    private final EmbeddedChannel encoder = new EmbeddedChannel(new WebSocket13FrameEncoder(false));
    /// Keeps the frames of concurrent senders from interleaving.
    private final ReentrantLock sendLock = new ReentrantLock();
    /// Records that the server has sent a close frame, which must be its last frame. Guarded by [#sendLock].
    private boolean hasSentClose;
    /// The `System.nanoTime()` at which the client last sent anything.
    private volatile long lastReceivedNanos = System.nanoTime();
    /// Records that the server has closed this WebSocket.
    private volatile boolean isClosed;

    private WebSocket(Exchange exchange, Duplex rawStreams) {
        this.exchange = exchange;
        this.rawStreams = rawStreams;
        decoder.config().setAllocator(HEAP);
        encoder.config().setAllocator(HEAP);
    }

    /// A complete text or binary message received from the WebSocket client.
    public sealed interface Message {
        /// A WebSocket text message from the client.
        record Text(String text) implements Message {}

        /// A WebSocket binary message from the client.
        @SuppressWarnings("ArrayRecordComponent")
        record Binary(byte[] bytes) implements Message {}
    }

    /// Performs the server's WebSocket handshake, and upgrades the connection.
    ///
    /// @throws HttpRefusal 426 if the request is not an upgrade to WebSocket version 13, 400 if
    ///     `Sec-WebSocket-Key` is missing
    public static WebSocket accept(Exchange exchange) throws IOException {
        boolean isWebSocketUpgrade = exchange.header("Upgrade")
                .map(protocol -> protocol.toLowerCase(Locale.ROOT).equals("websocket"))
                .orElse(false);
        if (!isWebSocketUpgrade
                || !exchange.header("Sec-WebSocket-Version").orElse("").equals("13")) {
            exchange.responseHeader("Sec-WebSocket-Version", "13");
            throw new HttpRefusal(426, "this address needs a websocket: connect to it with version 13 of the protocol");
        }
        String key = exchange.header("Sec-WebSocket-Key")
                .orElseThrow(() -> new HttpRefusal(400, "Sec-WebSocket-Key is missing"));
        exchange.responseHeader("Sec-WebSocket-Accept", computeAcceptKey(key.strip()));
        return new WebSocket(exchange, exchange.upgrade(""));
    }

    /// Computes the header `Sec-WebSocket-Accept` from the client's `Sec-WebSocket-Key`.
    static String computeAcceptKey(String key) {
        try {
            byte[] hash = MessageDigest.getInstance("SHA-1")
                    .digest((key + PROTOCOL_ID).getBytes(StandardCharsets.ISO_8859_1));
            return Base64.getEncoder().encodeToString(hash);
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    /// Blocks until the next message arrives, and responds to pings in the meantime.
    ///
    /// @return empty if the client has closed the connection or violated the protocol
    public Optional<Message> receive() throws IOException {
        byte[] chunk = new byte[CHUNK_BYTES];
        long collected = 0;
        while (true) {
            Object next = decoder.readInbound();
            if (next instanceof WebSocketFrame frame) {
                Optional<Message> message = handleFrame(frame);
                if (message.isPresent() || frame instanceof CloseWebSocketFrame) {
                    return message;
                }
                continue;
            }
            int count = read(chunk);
            if (count < 0) {
                return Optional.empty();
            }
            lastReceivedNanos = System.nanoTime();
            // Pongs also arrive between the fragments of a message.
            collected = Math.min(collected + count, 2 * MESSAGE_BYTES_MAX);
            exchange.chargeMemory(collected);
            try {
                decoder.writeInbound(Unpooled.copiedBuffer(chunk, 0, count));
            } catch (TooLongFrameException _) {
                write(new CloseWebSocketFrame(WebSocketCloseStatus.MESSAGE_TOO_BIG, ""));
                return Optional.empty();
            } catch (CorruptedWebSocketFrameException broken) {
                write(new CloseWebSocketFrame(broken.closeStatus(), ""));
                return Optional.empty();
            }
        }
    }

    /// Reads the client's next bytes; returns -1 if either side has closed the WebSocket.
    private int read(byte[] chunk) throws IOException {
        try {
            return isClosed ? -1 : rawStreams.input().read(chunk);
        } catch (IOException failure) {
            if (isClosed) {
                return -1;
            }
            throw failure;
        }
    }

    /// Converts a data frame to a message, or responds to a control frame and returns empty. Releases the frame.
    private Optional<Message> handleFrame(WebSocketFrame frame) throws IOException {
        try {
            return switch (frame) {
                case TextWebSocketFrame text -> Optional.of(new Message.Text(text.text()));
                case BinaryWebSocketFrame binary ->
                    Optional.of(new Message.Binary(ByteBufUtil.getBytes(binary.content())));
                case PingWebSocketFrame ping -> {
                    write(new PongWebSocketFrame(Unpooled.copiedBuffer(ping.content())));
                    yield Optional.empty();
                }
                case CloseWebSocketFrame _ -> {
                    respondToClose();
                    yield Optional.empty();
                }
                default -> Optional.empty();
            };
        } finally {
            ReferenceCountUtil.release(frame);
        }
    }

    /// Acknowledges the client's close frame, ignoring a failure to send.
    private void respondToClose() {
        try {
            sendClose();
        } catch (IOException _) {
            // The client has sent a close frame, and need not wait for the reply.
        }
    }

    /// Sends a text message, and blocks while the client does not read.
    public void send(String text) throws IOException {
        write(new TextWebSocketFrame(text));
    }

    /// Sends a binary message, and blocks while the client does not read.
    public void send(byte[] bytes, int offset, int length) throws IOException {
        write(new BinaryWebSocketFrame(Unpooled.wrappedBuffer(bytes, offset, length)));
    }

    /// Sends a ping frame; the client's pong resets [#silentNanos].
    public void ping() throws IOException {
        write(new PingWebSocketFrame());
    }

    /// Sends a close frame with the status 1000 (normal closure), which announces that no more messages follow.
    /// Idempotent.
    public void sendClose() throws IOException {
        write(new CloseWebSocketFrame(1000, ""));
    }

    /// Returns the nanoseconds since the client last sent anything, including a pong.
    public long silentNanos() {
        return System.nanoTime() - lastReceivedNanos;
    }

    /// Encodes, sends and flushes a frame. After a close frame, drops pongs and further close frames. Thread-safe.
    ///
    /// @throws ClientGoneException if a message or a ping follows a close frame
    private void write(WebSocketFrame frame) throws IOException {
        try (var _ = HeldLock.lock(sendLock)) {
            if (hasSentClose) {
                frame.release();
                if (frame instanceof CloseWebSocketFrame || frame instanceof PongWebSocketFrame) {
                    return;
                }
                throw new ClientGoneException();
            }
            hasSentClose = frame instanceof CloseWebSocketFrame;
            encoder.writeOutbound(frame);
            for (@Nullable ByteBuf part = encoder.readOutbound(); part != null; part = encoder.readOutbound()) {
                part.readBytes(rawStreams.output(), part.readableBytes());
                part.release();
            }
            rawStreams.output().flush();
        }
    }

    /// Sends the remaining output, and ends [#receive], so that the handler returns even if the client is silent.
    @Override
    public void close() throws IOException {
        try {
            rawStreams.close();
        } finally {
            isClosed = true;
            exchange.inboundBytes().fail(new ClientGoneException());
        }
    }
}
