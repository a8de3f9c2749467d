package io.panal.node.engine.cluster;

import io.panal.node.engine.formats.LogFrames;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/// Passes another node's HTTP answer to a client.
///
/// An upgraded stream of [LogFrames] passes in whole frames, so that an error can follow if the node is lost.
final class RelayedAnswer {
    private static final int HEADER_BYTES = 8;
    private static final int LENGTH_AT = 4;

    /// A node's frames have at most 64 KiB; the limit protects the manager's memory from a compromised node.
    private static final int MOST_FRAME_BYTES = 1 << 20;

    private final OutputStream client;
    private byte[] held = new byte[0];
    private boolean isBegun;
    private boolean isFramed;

    RelayedAnswer(OutputStream client) {
        this.client = client;
    }

    /// @param piece the node sends the whole head in the first one
    void pass(byte[] piece) throws IOException {
        byte[] bytes = Arrays.copyOf(held, held.length + piece.length);
        System.arraycopy(piece, 0, bytes, held.length, piece.length);
        int start = isBegun ? 0 : readHead(bytes);
        int end = isFramed ? endOfWholeFrames(bytes, start) : bytes.length;
        client.write(bytes, 0, end);
        client.flush();
        held = Arrays.copyOfRange(bytes, end, bytes.length);
    }

    /// @return the position after the head, if frames follow it
    private int readHead(byte[] bytes) {
        String text = new String(bytes, StandardCharsets.ISO_8859_1);
        int end = text.indexOf("\r\n\r\n");
        isBegun = true;
        isFramed = end >= 0
                && RemoteTasks.acceptsUpgrade(bytes)
                && text.substring(0, end).contains(LogFrames.MULTIPLEXED);
        return end + "\r\n\r\n".length();
    }

    private static int endOfWholeFrames(byte[] bytes, int start) throws IOException {
        int end = start;
        while (bytes.length - end >= HEADER_BYTES) {
            int length = ByteBuffer.wrap(bytes).getInt(end + LENGTH_AT);
            if (length < 0 || length > MOST_FRAME_BYTES) {
                throw new IOException("it sent a frame of %s bytes".formatted(Integer.toUnsignedString(length)));
            }
            if (bytes.length - end < HEADER_BYTES + length) {
                break;
            }
            end += HEADER_BYTES + length;
        }
        return end;
    }

    /// Call this when the node has ended its answer.
    ///
    /// @throws IOException if the last frame is incomplete
    void end() throws IOException {
        if (held.length > 0) {
            throw new IOException("its answer ended within a frame");
        }
    }

    /// Tells the client that the answer is incomplete, if the answer has frames. A client notices this itself in an
    /// answer with a length or with chunks; a terminal's stream cannot say it.
    void fail(String why) throws IOException {
        if (isFramed) {
            new LogFrames(client, false).fail(why);
        }
    }
}
