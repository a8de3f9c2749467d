package io.panal.images.registry;

import io.panal.images.reference.Digest;
import io.panal.images.reference.InvalidReferenceException;
import io.panal.images.reference.Reference;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Serves the registry's HTTP endpoints for blobs: monolithic and chunked uploads, downloads, and mounts from
/// other repositories.
final class BlobEndpoints {
    /// Captures the first and last byte offsets in the `Content-Range` of an uploaded chunk.
    private static final Pattern CONTENT_RANGE_HEADER =
            Pattern.compile("(?:bytes[ =])?([0-9]{1,18})-([0-9]{1,18})(?:/.*)?");
    /// Captures the optional start and end in the `Range` header of a blob download.
    private static final Pattern RANGE_HEADER = Pattern.compile("bytes=([0-9]{0,18})-([0-9]{0,18})");

    /// The registry's stored blobs and open uploads.
    private final RegistryStorage storage;

    BlobEndpoints(RegistryStorage storage) {
        this.storage = storage;
    }

    /// Handles the POST that starts an upload: mounts a blob from another repository, stores a blob sent in one
    /// request, or opens a chunked upload.
    void begin(RegistryExchange exchange, String name) throws IOException, RegistryFailure {
        String mounted = exchange.parameter("mount");
        String from = exchange.parameter("from");
        if (!mounted.isEmpty() && Reference.isPath(from)) {
            Digest digest = parseDigest(mounted);
            if (storage.mount(name, from, digest)) {
                respondCreated(exchange, name, digest);
                return;
            }
        }
        String whole = exchange.parameter("digest");
        String id = storage.uploads().begin();
        if (whole.isEmpty()) {
            respondWithUploadStatus(exchange, 202, name, id);
        } else {
            commit(exchange, name, id, parseDigest(whole));
        }
    }

    /// Responds with 204 and the byte range received so far, for the upload `id` in the repository `name`.
    void reportUploadProgress(RegistryExchange exchange, String name, String id) throws IOException, RegistryFailure {
        respondWithUploadStatus(exchange, 204, name, id);
    }

    /// Appends the request's body to an open upload, and responds with the received range.
    void append(RegistryExchange exchange, String name, String id) throws IOException, RegistryFailure {
        storage.uploads().append(id, contentRangeStart(exchange), exchange.body());
        respondWithUploadStatus(exchange, 202, name, id);
    }

    /// Completes an upload: appends the last chunk, if any, verifies the whole blob against `digest`, and stores
    /// the blob.
    void commit(RegistryExchange exchange, String name, String id, Digest digest) throws IOException, RegistryFailure {
        storage.uploads().append(id, contentRangeStart(exchange), exchange.body());
        storage.commit(name, id, digest);
        respondCreated(exchange, name, digest);
    }

    /// Returns the first offset of the request's `Content-Range`, or -1 without the header.
    private static long contentRangeStart(RegistryExchange exchange) throws RegistryFailure {
        String range = exchange.header("Content-Range");
        if (range.isEmpty()) {
            return -1;
        }
        Matcher match = CONTENT_RANGE_HEADER.matcher(range);
        if (!match.matches()) {
            throw new RegistryFailure(RegistryFailure.Code.BLOB_UPLOAD_INVALID, range);
        }
        return Long.parseLong(match.group(1));
    }

    /// Responds with a blob, or with the part that the `Range` header requests.
    void read(RegistryExchange exchange, String name, Digest digest) throws IOException, RegistryFailure {
        Path file = storage.blob(name, digest);
        long size = Files.size(file);
        Map<String, String> headers = Map.of(
                "Docker-Content-Digest",
                digest.toString(),
                "ETag",
                "\"" + digest + "\"",
                "Accept-Ranges",
                "bytes",
                "Cache-Control",
                "max-age=31536000");
        Matcher requestedRange = RANGE_HEADER.matcher(exchange.header("Range"));
        if (!requestedRange.matches()
                || (requestedRange.group(1).isEmpty() && requestedRange.group(2).isEmpty())) {
            exchange.respondWithFile(200, headers, file, 0, size);
            return;
        }
        boolean isTail = requestedRange.group(1).isEmpty();
        long from = isTail
                ? Math.max(0, size - Long.parseLong(requestedRange.group(2)))
                : Long.parseLong(requestedRange.group(1));
        boolean isOpen = isTail || requestedRange.group(2).isEmpty();
        long last = isOpen ? size - 1 : Math.min(size - 1, Long.parseLong(requestedRange.group(2)));
        if (from > last) {
            throw new RegistryFailure(RegistryFailure.Code.RANGE_INVALID, exchange.header("Range"));
        }
        Map<String, String> ranged = new HashMap<>(headers);
        ranged.put("Content-Range", "bytes %d-%d/%d".formatted(from, last, size));
        exchange.respondWithFile(206, ranged, file, from, last - from + 1);
    }

    /// Responds with the URL, id and received byte range of an open blob upload.
    private void respondWithUploadStatus(RegistryExchange exchange, int status, String name, String id)
            throws IOException, RegistryFailure {
        long length = storage.uploads().length(id);
        String location = "/v2/" + name + "/blobs/uploads/" + id;
        exchange.respond(
                status,
                Map.of("Location", location, "Docker-Upload-UUID", id, "Range", "0-" + Math.max(0, length - 1)));
    }

    /// Responds with 201 and the URL of the blob stored in the repository `name`.
    private static void respondCreated(RegistryExchange exchange, String name, Digest digest) throws IOException {
        exchange.respond(
                201,
                Map.of("Location", "/v2/" + name + "/blobs/" + digest, "Docker-Content-Digest", digest.toString()));
    }

    /// Parses a digest from a request; throws `DIGEST_INVALID` if malformed.
    static Digest parseDigest(String text) throws RegistryFailure {
        try {
            return Digest.parse(text);
        } catch (InvalidReferenceException wrong) {
            throw new RegistryFailure(RegistryFailure.Code.DIGEST_INVALID, text);
        }
    }
}
