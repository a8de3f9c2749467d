package io.panal.containers.store;

import io.panal.kernel.system.BlockOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;

/// Writes a layer directly into the store, without a temporary file.
///
/// The writing thread may have another root than the daemon, so another thread calls containerd. Only one thread
/// may write.
public final class LayerOutput extends BlockOutput {
    private static final int PIECE_BYTES = 1 << 20;
    private static final int MOST_WAITING = 4;
    private static final byte[] END = {};

    private final BlockingQueue<byte[]> pieces = new ArrayBlockingQueue<>(MOST_WAITING);
    private final FutureTask<ImageLayer> upload;
    private byte[] piece = new byte[PIECE_BYTES];
    private int filled;

    LayerOutput(BlobFile blob) {
        upload = new FutureTask<>(() -> storeQueuedChunks(blob));
        // Not virtual, because the writer wakes it; see `PrivateRoot`.
        var _ = Thread.ofPlatform().daemon().name("layer").start(upload);
    }

    private ImageLayer storeQueuedChunks(BlobFile blob) throws IOException, InterruptedException {
        try (blob) {
            for (byte[] next = pieces.take(); next.length > 0; next = pieces.take()) {
                blob.write(ByteBuffer.wrap(next));
            }
            long size = blob.offset();
            String digest = blob.commitUnverified();
            return new ImageLayer("application/vnd.oci.image.layer.v1.tar", digest, digest, size);
        }
    }

    @Override
    public void write(byte[] bytes, int start, int length) throws IOException {
        int done = 0;
        while (done < length) {
            int count = Math.min(length - done, piece.length - filled);
            System.arraycopy(bytes, start + done, piece, filled, count);
            filled += count;
            done += count;
            if (filled == piece.length) {
                enqueue(piece);
                piece = new byte[PIECE_BYTES];
                filled = 0;
            }
        }
    }

    private void enqueue(byte[] next) throws IOException {
        try {
            while (!pieces.offer(next, 1, TimeUnit.SECONDS)) {
                if (upload.isDone()) {
                    throw failure(upload.exceptionNow());
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while a layer was written");
        }
    }

    /// Completes the layer, and waits until it is in the store.
    ImageLayer finish() throws IOException, InterruptedException {
        if (filled > 0) {
            enqueue(Arrays.copyOf(piece, filled));
        }
        enqueue(END);
        try {
            return upload.get();
        } catch (ExecutionException _) {
            throw failure(upload.exceptionNow());
        }
    }

    private static IOException failure(Throwable cause) {
        return cause instanceof IOException known ? known : new IOException(cause);
    }

    /// Discards the layer if [#finish] has not completed it.
    @Override
    public void close() {
        if (!upload.isDone()) {
            boolean _ = upload.cancel(true);
        }
    }
}
