package io.panal.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.DefaultByteBufHolder;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/// Makes each write one chunk of HTTP/1.1 (RFC 9112, 7.1). Many chunks share a buffer and a system call.
final class ChunkedOutput extends FilterOutputStream {
    private static final byte[] LINE_END = {'\r', '\n'};

    /// Bytes that have their chunks' framing already, so they pass Netty's encoder unchanged.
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
