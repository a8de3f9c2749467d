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
    private static final int BUFFER_BYTES = 128 << 10;

    private final Origin origin;
    private final Descriptor blob;
    private final LongConsumer progressListener;

    BlobDownload(Origin origin, Descriptor blob, LongConsumer progressListener) {
        this.origin = origin;
        this.blob = blob;
        this.progressListener = progressListener;
    }

    /// Downloads and commits the blob. A failure of the sink is final; after a failure of the origin, the origin
    /// decides whether to retry.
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
        private final IOException reason;

        OriginFailure(IOException reason) {
            super(reason);
            this.reason = reason;
        }
    }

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

    private InputStream open(long offset) throws IOException, OriginFailure {
        try {
            return origin.blob(blob, offset);
        } catch (InterruptedIOException stopped) {
            throw stopped;
        } catch (IOException failure) {
            throw new OriginFailure(failure);
        }
    }

    private static int read(InputStream body, byte[] chunk) throws IOException, OriginFailure {
        try {
            return body.read(chunk);
        } catch (InterruptedIOException stopped) {
            throw stopped;
        } catch (IOException broken) {
            throw new OriginFailure(broken);
        }
    }

    private void commitOrReset(Writer writer) throws IOException, OriginFailure {
        try {
            writer.commit();
        } catch (ContentSink.DigestMismatchException _) {
            writer.reset();
            throw new OriginFailure(verificationFailure());
        }
    }

    private IOException verificationFailure() {
        return RegistryException.invalid("filesystem layer verification failed for digest " + blob.digest());
    }
}
