package io.panal.consensus.log;

import io.panal.kernel.system.BlockInput;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;

/// Decrypts a stream written by [SealedOutput]. Corrupt or truncated data causes an `IOException`, never an early
/// end of the stream.
final class SealedInput extends BlockInput {
    /// The largest valid size of an encrypted chunk, including the key ID, nonce and tag.
    private static final int SEALED_BYTES_MAX = SealedOutput.CHUNK_BYTES + 64;

    /// The keys that decrypt the snapshot's chunks.
    private final DataKeys keys;
    /// The underlying encrypted stream.
    private final DataInputStream in;
    /// The callback that runs after each decrypted chunk.
    private final Runnable progress;
    /// The decrypted bytes of the current chunk.
    private byte[] chunk = new byte[0];
    /// The index of the next unread byte in the current chunk.
    private int position;
    /// The sequence number of the next chunk, authenticated to detect reordering.
    private long chunkNumber;
    /// Indicates that the current chunk ends the encrypted stream.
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

    /// Reads, authenticates and decrypts the next chunk.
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
