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

/// Streams a layer directly into the store, without a temporary file.
///
/// The writing thread may have a different root directory than the daemon, so a separate thread calls containerd.
/// Only a single thread may write.
public final class LayerOutput extends BlockOutput {
    /// The size of each buffer passed to the background thread that stores the layer.
    private static final int CHUNK_BYTES = 1 << 18;
    /// The number of full buffers that may await storage before a write blocks.
    private static final int QUEUED_CHUNKS_MAX = 4;
    /// The sentinel in the chunk queue that marks the end of the layer.
    private static final byte[] END_OF_STREAM = {};

    /// The filled buffers that the background thread has yet to write to the blob.
    private final BlockingQueue<byte[]> chunks = new ArrayBlockingQueue<>(QUEUED_CHUNKS_MAX);
    /// The background task that stores the queued chunks, and yields the finished layer.
    private final FutureTask<ImageLayer> upload;
    /// The buffers that the background thread has stored. New buffers would keep the garbage collector busy.
    private final BlockingQueue<byte[]> freeChunks = new ArrayBlockingQueue<>(QUEUED_CHUNKS_MAX + 1);

    /// The buffer being filled, which is queued for storage when full.
    private byte[] currentChunk = new byte[CHUNK_BYTES];
    /// The number of bytes written to the current buffer.
    private int filledBytes;

    LayerOutput(BlobFile blob) {
        upload = new FutureTask<>(() -> storeQueuedChunks(blob));
        // Not virtual, because the writer wakes it; see `PrivateRoot`.
        var _ = Thread.ofPlatform().daemon().name("layer").start(upload);
    }

    /// Writes queued chunks to the blob until the stream ends, then commits the blob as an uncompressed layer.
    private ImageLayer storeQueuedChunks(BlobFile blob) throws IOException, InterruptedException {
        try (blob) {
            for (byte[] next = chunks.take(); next.length > 0; next = chunks.take()) {
                blob.write(ByteBuffer.wrap(next));
                boolean _ = freeChunks.offer(next);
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
            int count = Math.min(length - done, currentChunk.length - filledBytes);
            System.arraycopy(bytes, start + done, currentChunk, filledBytes, count);
            filledBytes += count;
            done += count;
            if (filledBytes == currentChunk.length) {
                enqueue(currentChunk);
                byte[] free = freeChunks.poll();
                currentChunk = free == null ? new byte[CHUNK_BYTES] : free;
                filledBytes = 0;
            }
        }
    }

    /// Passes a chunk to the background thread. Blocks while the queue is full, unless that thread has failed.
    private void enqueue(byte[] chunk) throws IOException {
        try {
            while (!chunks.offer(chunk, 1, TimeUnit.SECONDS)) {
                if (upload.isDone()) {
                    throw failure(upload.exceptionNow());
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while a layer was written");
        }
    }

    /// Completes the layer, and waits until the blob is in the store.
    ImageLayer finish() throws IOException, InterruptedException {
        if (filledBytes > 0) {
            enqueue(Arrays.copyOf(currentChunk, filledBytes));
        }
        enqueue(END_OF_STREAM);
        try {
            return upload.get();
        } catch (ExecutionException _) {
            throw failure(upload.exceptionNow());
        }
    }

    /// Wraps the background thread's error in an `IOException`, if necessary.
    private static IOException failure(Throwable cause) {
        return cause instanceof IOException known ? known : new IOException(cause);
    }

    /// Discards the layer unless [#finish] has succeeded.
    @Override
    public void close() {
        if (!upload.isDone()) {
            boolean _ = upload.cancel(true);
        }
    }
}
