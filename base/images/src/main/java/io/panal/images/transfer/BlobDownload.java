package io.panal.images.transfer;

import io.panal.images.client.RegistryException;
import io.panal.images.client.RetryDelays;
import io.panal.images.manifest.Descriptor;
import io.panal.images.transfer.ContentSink.Writer;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;
import java.util.function.LongConsumer;

/// Downloads one blob from an [Origin] into a [ContentSink], and resumes after a broken connection.
final class BlobDownload {
    /// The largest buffer for copying a downloaded blob into the local store.
    private static final int BUFFER_BYTES = 128 << 10;

    /// The source of the download, such as a registry, which also decides about retries.
    private final Origin origin;
    /// The expected digest and size of the blob to download.
    private final Descriptor blob;
    /// Receives the total number of the blob's bytes stored so far.
    private final LongConsumer progressListener;

    BlobDownload(Origin origin, Descriptor blob, LongConsumer progressListener) {
        this.origin = origin;
        this.blob = blob;
        this.progressListener = progressListener;
    }

    /// Downloads the blob, and stores the blob in `sink`. A storage failure is final; a download failure is
    /// retried according to the source's retry policy.
    void downloadInto(ContentSink sink) throws IOException {
        for (int failures = 1; ; failures++) {
            try (Writer writer = sink.open(blob)) {
                copy(writer);
                commitOrReset(writer);
                return;
            } catch (OriginFailure broken) {
                Optional<Duration> pause = origin.retryDelay(blob, failures, broken.reason);
                if (pause.isEmpty()) {
                    throw broken.reason;
                }
                RetryDelays.sleep(pause.get());
            }
        }
    }

    /// Wraps a failure of the origin, which may be retried, unlike a failure of the sink.
    private static final class OriginFailure extends Exception {
        private static final long serialVersionUID = 1;
        /// The download error, which is rethrown if no retry follows.
        private final IOException reason;

        OriginFailure(IOException reason) {
            super(reason);
            this.reason = reason;
        }
    }

    /// Downloads the rest of the blob, resuming at the writer's offset, and verifies the total size.
    private void copy(Writer writer) throws IOException, OriginFailure {
        long offset = writer.offset();
        if (offset > blob.size()) {
            writer.reset();
            offset = 0;
        }
        if (offset == blob.size()) {
            return;
        }
        try (InputStream body = open(offset)) {
            byte[] chunk = new byte[Math.clamp(blob.size(), 1, BUFFER_BYTES)];
            for (int count; (count = read(body, chunk)) >= 0; ) {
                if (offset + count > blob.size()) {
                    writer.reset();
                    throw new OriginFailure(verificationFailure());
                }
                writer.write(ByteBuffer.wrap(chunk, 0, count));
                offset += count;
                progressListener.accept(offset);
            }
        }
        if (offset < blob.size()) {
            throw new OriginFailure(new IOException("unexpected EOF"));
        }
    }

    /// Starts downloading the blob at the byte `offset`, and marks errors other than interrupts as retryable.
    private InputStream open(long offset) throws IOException, OriginFailure {
        try {
            return origin.blob(blob, offset);
        } catch (InterruptedIOException stopped) {
            throw stopped;
        } catch (IOException failure) {
            throw new OriginFailure(failure);
        }
    }

    /// Reads the next bytes of the download, and marks errors other than interrupts as retryable.
    private static int read(InputStream body, byte[] chunk) throws IOException, OriginFailure {
        try {
            return body.read(chunk);
        } catch (InterruptedIOException stopped) {
            throw stopped;
        } catch (IOException broken) {
            throw new OriginFailure(broken);
        }
    }

    /// Commits the downloaded blob. On a digest mismatch, discards the data and reports a download failure.
    private void commitOrReset(Writer writer) throws IOException, OriginFailure {
        try {
            writer.commit();
        } catch (ContentSink.DigestMismatchException _) {
            writer.reset();
            throw new OriginFailure(verificationFailure());
        }
    }

    /// Creates docker's error for a blob that does not match the expected digest or size.
    private IOException verificationFailure() {
        return RegistryException.invalid("filesystem layer verification failed for digest " + blob.digest());
    }
}
