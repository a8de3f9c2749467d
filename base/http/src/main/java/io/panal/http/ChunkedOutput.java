package io.panal.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.DefaultByteBufHolder;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/// Encodes each write as one HTTP/1.1 chunk (RFC 9112, 7.1). Many chunks can share a buffer and a system call.
final class ChunkedOutput extends FilterOutputStream {
    /// The CRLF that follows an HTTP chunk's size and data.
    private static final byte[] LINE_END = {'\r', '\n'};

    /// Wraps bytes that already have chunk framing, so that Netty's HTTP encoder passes the bytes through
    /// unchanged.
    static final class Encoded extends DefaultByteBufHolder {
        Encoded(ByteBuf bytes) {
            super(bytes);
        }
    }

    ChunkedOutput(OutputStream encoded) {
        super(encoded);
    }

    @Override
    public void write(int one) throws IOException {
        write(new byte[] {(byte) one}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int start, int length) throws IOException {
        // An empty chunk would end the response.
        if (length > 0) {
            byte[] size = Integer.toHexString(length).getBytes(StandardCharsets.US_ASCII);
            byte[] chunk = Arrays.copyOf(size, size.length + length + 2 * LINE_END.length);
            System.arraycopy(LINE_END, 0, chunk, size.length, LINE_END.length);
            System.arraycopy(bytes, start, chunk, size.length + LINE_END.length, length);
            System.arraycopy(LINE_END, 0, chunk, chunk.length - LINE_END.length, LINE_END.length);
            out.write(chunk);
        }
    }
}
