package io.panal.images.client;

import io.panal.images.client.RegistrySession.Call;
import io.panal.images.manifest.Descriptor;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.http.HttpRequest.BodyPublisher;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;

/// Uploads one blob to a registry: sends the content as one stream, resumes after a broken connection, and commits
/// the upload.
final class BlobUpload {
    /// Limits the attempts to upload a blob after transient failures.
    private static final int ATTEMPTS_MAX = 5;
    /// The `Content-Type` of blob upload requests.
    private static final String BINARY_MEDIA_TYPE = "application/octet-stream";

    /// Sends authenticated requests to the target registry.
    private final RegistrySession session;
    /// The digest and size of the blob to upload.
    private final Descriptor blob;
    /// Opens the blob's content at any offset, for resuming the upload.
    private final BlobSource source;
    /// Receives the total number of the blob's bytes sent so far.
    private final LongConsumer progressListener;
    /// The URL for the upload's next request, from the registry's latest `Location` header.
    private String location;

    /// Prepares to send a blob to an upload that the registry has already opened.
    ///
    /// @param location the upload URL from the registry's response
    /// @param progressListener a callback that receives the number of bytes sent so far
    BlobUpload(
            RegistrySession session,
            String location,
            Descriptor blob,
            BlobSource source,
            LongConsumer progressListener) {
        this.session = session;
        this.location = location;
        this.blob = blob;
        this.source = source;
        this.progressListener = progressListener;
    }

    /// Sends and commits the blob, and resumes at the registry's offset after a transient failure.
    void run() throws IOException {
        long offset = 0;
        for (int attempt = 1; ; attempt++) {
            try {
                if (offset < blob.size()) {
                    sendContentFrom(offset);
                }
                commit();
                return;
            } catch (RegistryException failure) {
                boolean isTransient =
                        failure.kind() == RegistryException.Kind.UNREACHABLE || failure.isUploadOffsetMismatch();
                if (attempt > 1 && !isTransient && failure.kind() != RegistryException.Kind.DENIED) {
                    // GHCR refuses the rest of a blob above 4 MiB, and ECR discards it.
                    throw RegistryException.unreachable("could not resume the upload: " + failure.getMessage())
                            .afterResponse();
                }
                if (!isTransient || attempt == ATTEMPTS_MAX) {
                    throw failure;
                }
                offset = findResumeOffset(failure);
            }
        }
    }

    /// Uploads the blob from the byte `offset` to the end, in a single `PATCH` request.
    private void sendContentFrom(long offset) throws IOException {
        // `Content-Range` makes the body a chunk, whose size registries limit.
        Map<String, String> headers = offset == 0
                ? Map.of("Content-Type", BINARY_MEDIA_TYPE)
                : Map.of("Content-Type", BINARY_MEDIA_TYPE, "Content-Range", offset + "-" + (blob.size() - 1));
        AtomicLong lastProgressNanos = new AtomicLong();
        Call call = new Call("PATCH", location, headers);
        HttpResponse<InputStream> response =
                session.upload(call, () -> body(offset, lastProgressNanos), lastProgressNanos);
        updateLocation(RegistrySession.expect(response, 202, 201, 204));
    }

    /// Creates a request body with the blob's content from `offset`. Each read updates the timestamp
    /// `lastProgressNanos`.
    private BodyPublisher body(long offset, AtomicLong lastProgressNanos) {
        return BodyPublishers.fromPublisher(
                BodyPublishers.ofInputStream(() -> openWithProgress(offset, lastProgressNanos)), blob.size() - offset);
    }

    /// Opens the blob at `offset`, as a stream that reports progress and records the time of each read.
    private InputStream openWithProgress(long offset, AtomicLong lastProgressNanos) {
        try {
            return new ProgressInput(source.open(offset), offset, lastProgressNanos);
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    /// Reports the number of bytes read for an upload, and records the time of the last read to detect a stall.
    private final class ProgressInput extends FilterInputStream {
        /// The `System.nanoTime()` of the last read, for detecting a stalled upload.
        private final AtomicLong lastProgressNanos;
        /// The position reached in the blob, including bytes sent before the upload was resumed.
        private long sentBytes;

        ProgressInput(InputStream from, long offset, AtomicLong lastProgressNanos) {
            super(from);
            this.lastProgressNanos = lastProgressNanos;
            this.sentBytes = offset;
        }

        @Override
        public int read(byte[] into, int offset, int length) throws IOException {
            int count = super.read(into, offset, length);
            if (count > 0) {
                sentBytes += count;
                lastProgressNanos.set(System.nanoTime());
                progressListener.accept(sentBytes);
            }
            return count;
        }
    }

    /// Returns the offset at which to resume after `failure`. If the registry has dropped the upload, rethrows
    /// `failure`, which names the original cause.
    private long findResumeOffset(RegistryException failure) throws IOException {
        try {
            return queryReceivedBytes();
        } catch (RegistryException dropped) {
            failure.addSuppressed(dropped);
            throw failure;
        }
    }

    /// Asks the registry how many bytes of this upload have arrived.
    private long queryReceivedBytes() throws IOException {
        HttpResponse<InputStream> response = RegistrySession.expect(session.send(new Call("GET", location)), 204, 202);
        updateLocation(response);
        String range = response.headers().firstValue("Range").orElse("0-0");
        String end = range.substring(range.indexOf('-') + 1).trim();
        // Some registries report the range 0--1 for an empty upload.
        long last = end.matches("-1|\\d{1,18}") ? Long.parseLong(end) : Long.MAX_VALUE;
        if (last >= Math.max(1, blob.size())) {
            throw RegistryException.invalid("the registry reports an impossible range of an upload: " + range);
        }
        // Registries report 0-0 both for no bytes and for one byte; this client never sends a single byte first.
        return last == 0 ? 0 : last + 1;
    }

    /// Completes the upload with a `PUT` request that names the blob's digest.
    private void commit() throws IOException {
        String joint = location.contains("?") ? "&" : "?";
        Call call = new Call(
                "PUT", location + joint + "digest=" + blob.digest(), Map.of("Content-Type", BINARY_MEDIA_TYPE));
        RegistrySession.expect(session.send(call), 201, 204).body().close();
    }

    /// Closes the response, and takes the upload's next URL from the `Location` header.
    private void updateLocation(HttpResponse<InputStream> response) throws IOException {
        response.body().close();
        location = WebAddresses.resolve(
                        response.uri(),
                        response.headers().firstValue("Location").orElse(location))
                .toString();
    }
}
