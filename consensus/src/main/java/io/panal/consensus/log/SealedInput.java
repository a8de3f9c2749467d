package io.panal.consensus.log;

import io.panal.kernel.system.BlockInput;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;

/// Decrypts a stream written by [SealedOutput]. Corrupt or truncated data causes an `IOException`, never an early
/// end of the stream.
final class SealedInput extends BlockInput {
    private static final int SEALED_BYTES_MAX = SealedOutput.CHUNK_BYTES + 64;

    private final DataKeys keys;
    private final DataInputStream in;
    private final Runnable progress;
    private byte[] chunk = new byte[0];
    private int position;
    private long chunkNumber;
    private boolean isLastChunk;

    /// Creates a stream that decrypts the input chunk by chunk.
    ///
    /// @param progress the callback that runs after each chunk
    SealedInput(DataKeys keys, InputStream in, Runnable progress) {
        this.progress = progress;
        this.keys = keys;
        this.in = new DataInputStream(in);
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
        while (position == chunk.length) {
            if (isLastChunk) {
                return -1;
            }
            nextChunk();
        }
        int part = Math.min(length, chunk.length - position);
        System.arraycopy(chunk, position, bytes, offset, part);
        position += part;
        return part;
    }

    @Override
    public void close() throws IOException {
        in.close();
    }

    private void nextChunk() throws IOException {
        isLastChunk = in.readBoolean();
        int length = in.readInt();
        if (length < 0 || length > SEALED_BYTES_MAX) {
            throw new IOException("a snapshot's chunk has the impossible length " + length);
        }
        chunk = keys.open(in.readNBytes(length), SealedOutput.associatedData(chunkNumber++, isLastChunk));
        position = 0;
        progress.run();
    }
}
