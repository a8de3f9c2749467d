package io.panal.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpMessage;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseDecoder;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.ReferenceCountUtil;
import io.panal.kernel.system.BlockInput;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Parses the HTTP response of an untrusted server in bounded memory.
///
/// The stream yields the body, or the raw bytes after an upgrade. Reading fails if the body is malformed or
/// incomplete.
public final class ParsedResponse extends BlockInput {
    /// Limits the total size of an untrusted server's response headers.
    private static final int HEADER_BYTES_MAX = 16 << 10;
    /// Limits the size of each block of raw bytes accepted from the server.
    private static final int CHUNK_BYTES_MAX = 64 << 10;

    /// Supplies the raw bytes of the server's HTTP response.
    private final Source source;
    /// The in-memory Netty pipeline that parses raw bytes into the response's head and body chunks.
    private final EmbeddedChannel decoder;
    /// The response's status line and headers.
    private final HttpResponse head;
    /// The rest of the current decoded body chunk.
    private ByteBuffer unreadBytes = ByteBuffer.allocate(0);
    /// Indicates that the last part of the response body has been decoded.
    private boolean hasEnded;

    /// Supplies the raw bytes of the server's response, in chunks of at most 64 KiB.
    @FunctionalInterface
    public interface Source {
        /// Returns the next chunk of the server's response, or empty at the end of the stream.
        Optional<byte[]> next() throws IOException;
    }

    /// Reads and parses the status line and headers of a response.
    ///
    /// @param method the HTTP method of the request, because a response to `HEAD` has no body
    /// @throws IOException if the source ends early, the data is not HTTP, or the headers exceed 16 KiB
    public ParsedResponse(Source source, String method) throws IOException {
        this.source = source;
        var limits = new HttpDecoderConfig().setMaxHeaderSize(HEADER_BYTES_MAX).setMaxChunkSize(CHUNK_BYTES_MAX);
        decoder = new EmbeddedChannel(new HttpResponseDecoder(limits) {
            @Override
            protected boolean isContentAlwaysEmpty(HttpMessage message) {
                return method.equals("HEAD") || super.isContentAlwaysEmpty(message);
            }
        });
        try {
            if (!(decodeNext() instanceof HttpResponse response)) {
                throw new EOFException("it ended without a response");
            }
            head = response;
        } catch (IOException failed) {
            close();
            throw failed;
        }
    }

    /// Returns the HTTP status code of the response.
    public int status() {
        return head.status().code();
    }

    /// Returns the first value of a response header, or an empty string if the header is absent.
    public String header(String name) {
        return head.headers().get(name, "");
    }

    /// Returns the next decoded part of the response: the head, a body chunk or raw bytes. Returns null at the end
    /// of the source.
    private @Nullable Object decodeNext() throws IOException {
        while (decoder.inboundMessages().isEmpty() && decoder.isOpen()) {
            Optional<byte[]> piece = source.next();
            if (piece.isEmpty()) {
                boolean _ = decoder.finish();
            } else if (piece.get().length > CHUNK_BYTES_MAX) {
                throw new IOException("it sent a piece of %d bytes".formatted(piece.get().length));
            } else {
                boolean _ = decoder.writeInbound(Unpooled.wrappedBuffer(piece.get()));
            }
        }
        Object part = decoder.readInbound();
        if (part instanceof HttpObject parsed && parsed.decoderResult().isFailure()) {
            ReferenceCountUtil.release(part);
            throw new IOException("its response is not HTTP, or its head is too long");
        }
        return part;
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
        while (!unreadBytes.hasRemaining() && !hasEnded) {
            Object part = decodeNext();
            if (part == null && status() != 101) {
                throw new EOFException("its response ended early");
            }
            hasEnded = part == null || (part instanceof LastHttpContent && status() != 101);
            if ((part instanceof HttpContent content ? content.content() : part) instanceof ByteBuf bytes) {
                unreadBytes = ByteBuffer.wrap(ByteBufUtil.getBytes(bytes));
                bytes.release();
            }
        }
        if (!unreadBytes.hasRemaining()) {
            return -1;
        }
        int count = Math.min(length, unreadBytes.remaining());
        unreadBytes.get(target, offset, count);
        return count;
    }

    /// Returns the number of body bytes that can be read without blocking, including the next decoded HTTP chunk.
    ///
    /// Counting the next chunk avoids a flush after every log line: each line is a separate chunk, and a relay
    /// flushes whenever nothing is available.
    @Override
    public int available() {
        if (decoder.inboundMessages().peek() instanceof HttpContent next) {
            return unreadBytes.remaining() + next.content().readableBytes();
        }
        return unreadBytes.remaining();
    }

    @Override
    public void close() {
        boolean _ = decoder.finishAndReleaseAll();
    }
}
