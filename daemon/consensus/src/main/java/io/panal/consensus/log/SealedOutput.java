package io.panal.consensus.log;

import io.panal.kernel.system.BlockOutput;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;

/// Encrypts a stream in chunks. Each chunk's number and a last-chunk flag are authenticated, so that chunks cannot
/// be reordered or removed.
final class SealedOutput extends BlockOutput {
    /// The plain-text size of each separately encrypted chunk.
    static final int CHUNK_BYTES = 1 << 20;

    /// The key set whose active key encrypts the chunks.
    private final DataKeys keys;
    /// Receives the encrypted chunks.
    private final DataOutputStream out;
    /// Buffers the plain text that is not encrypted yet.
    private final ByteBuffer chunk = ByteBuffer.allocate(CHUNK_BYTES);
    /// The sequence number of the next chunk, authenticated to detect reordering.
    private long chunkNumber;

    SealedOutput(DataKeys keys, OutputStream out) {
        this.keys = keys;
        this.out = new DataOutputStream(out);
    }

    /// Returns the additional data that the cipher authenticates with a chunk.
    static byte[] associatedData(long number, boolean last) {
        return ByteBuffer.allocate(Long.BYTES + 1)
                .putLong(number)
                .put((byte) (last ? 1 : 0))
                .array();
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        int from = offset;
        while (from < offset + length) {
            if (!chunk.hasRemaining()) {
                writeChunk(false);
            }
            int part = Math.min(chunk.remaining(), offset + length - from);
            chunk.put(bytes, from, part);
            from += part;
        }
    }

    /// Writes the last chunk and flushes. A stream without the last chunk is rejected as truncated.
    void finish() throws IOException {
        writeChunk(true);
        out.flush();
    }

    /// Encrypts the buffered bytes, and writes the result after the last-chunk flag and the length.
    private void writeChunk(boolean last) throws IOException {
        chunk.flip();
        var content = new byte[chunk.remaining()];
        chunk.get(content);
        chunk.clear();
        byte[] sealed = keys.seal(content, associatedData(chunkNumber++, last));
        out.writeBoolean(last);
        out.writeInt(sealed.length);
        out.write(sealed);
    }
}
