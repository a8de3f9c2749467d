package io.panal.client.engine;

import io.panal.kernel.system.BlockInput;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;

/// Reads the body of an HTTP response: with a known length, chunked, or until the connection closes.
final class ResponseBody extends BlockInput {
    /// The placeholder length of a body with chunked transfer encoding.
    static final long CHUNKED = -1;
    /// The placeholder length of a body that ends when the connection closes.
    static final long UNTIL_CLOSE = -2;

    /// The connection's input stream, positioned after the response headers.
    private final InputStream in;
    /// The content length in bytes, or [#CHUNKED], or [#UNTIL_CLOSE].
    private final long framing;
    /// The unread bytes of the current chunk, or of a body with a known length.
    private long remainingBytes;
    /// Records whether a chunk has been read, so that a line break precedes the next chunk's header.
    private boolean started;
    /// Records whether the end of the body has been reached.
    private boolean ended;

    ResponseBody(InputStream in, long framing) {
        this.in = in;
        this.framing = framing;
        this.remainingBytes = Math.max(framing, 0);
        this.ended = framing == 0;
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
        if (length == 0) {
            return 0;
        }
        if (framing == CHUNKED && remainingBytes == 0 && !ended) {
            nextChunk();
        }
        if (ended) {
            return -1;
        }
        int most = framing == UNTIL_CLOSE ? length : (int) Math.min(length, remainingBytes);
        int count = in.read(bytes, offset, most);
        if (count < 0) {
            ended = true;
            if (framing != UNTIL_CLOSE) {
                throw new EOFException("unexpected EOF");
            }
            return -1;
        }
        if (framing != UNTIL_CLOSE) {
            remainingBytes -= count;
            ended = framing != CHUNKED && remainingBytes == 0;
        }
        return count;
    }

    /// Reads the size of the next HTTP chunk. After the last chunk, skips the trailers and ends the body.
    private void nextChunk() throws IOException {
        if (started) {
            HttpConnection.readLine(in);
        }
        started = true;
        String size = HttpConnection.readLine(in);
        int extension = size.indexOf(';');
        remainingBytes = Long.parseLong((extension < 0 ? size : size.substring(0, extension)).strip(), 16);
        if (remainingBytes == 0) {
            ended = true;
            // Trailers end with an empty line.
            String trailer = HttpConnection.readLine(in);
            while (!trailer.isEmpty()) {
                trailer = HttpConnection.readLine(in);
            }
        }
    }
}
