package io.panal.images.client;

import io.panal.images.client.RegistrySession.Call;
import io.panal.images.manifest.Descriptor;
import io.panal.images.manifest.Manifest;
import io.panal.images.manifest.MediaType;
import io.panal.images.reference.Digest;
import io.panal.images.reference.InvalidReferenceException;
import io.panal.images.reference.Reference;
import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongConsumer;

/// One repository of a registry with one login. It is thread-safe.
///
/// Every method throws [RegistryException] if the registry refuses or cannot be reached.
public final class Repository {
    private static final int PUSH_ATTEMPTS_MAX = 3;
    private static final Duration RETRY_BACKOFF_STEP = Duration.ofSeconds(1);
    private static final Map<String, String> ACCEPT_ANY_MANIFEST = Map.of("Accept", String.join(", ", MediaType.MANIFESTS));

    private final RegistrySession session;
    private final Reference name;
    private final Map<String, String> manifestHeaders;

    Repository(RegistrySession session, Reference name) {
        this(session, name, ACCEPT_ANY_MANIFEST);
    }

    private Repository(RegistrySession session, Reference name, Map<String, String> manifestHeaders) {
        this.session = session;
        this.name = name;
        this.manifestHeaders = manifestHeaders;
    }

    /// Asks a mirror to answer within seconds if it is still fetching an image, so that a pull can say why it
    /// waits.
    Repository asMirror() {
        var headers = new HashMap<>(ACCEPT_ANY_MANIFEST);
        headers.put("Prefer", "wait=3");
        return new Repository(session, name, headers);
    }

    /// The repository's name.
    public Reference name() {
        return name;
    }

    /// Resolves a tag or digest without downloading anything.
    ///
    /// @return empty if it does not exist, or the registry does not say
    public Optional<Descriptor> resolve(String selector) throws IOException {
        HttpResponse<InputStream> response = session.send(new Call("HEAD", manifestPath(selector), ACCEPT_ANY_MANIFEST));
        response.body().close();
        if (response.statusCode() != 200) {
            return Optional.empty();
        }
        String type = response.headers().firstValue("Content-Type").orElse("");
        long size = response.headers().firstValueAsLong("Content-Length").orElse(-1);
        String digest = response.headers().firstValue("Docker-Content-Digest").orElse("");
        try {
            boolean isWhole = size > 0 && MediaType.MANIFESTS.contains(type);
            return isWhole ? Optional.of(new Descriptor(type, Digest.parse(digest), size)) : Optional.empty();
        } catch (InvalidReferenceException unusable) {
            return Optional.empty();
        }
    }

    /// The manifest or index for a tag or digest.
    public Manifest manifest(String selector) throws IOException {
        HttpResponse<InputStream> response =
                RegistrySession.expect(session.send(new Call("GET", manifestPath(selector), manifestHeaders)), 200);
        byte[] bytes;
        try (InputStream body = response.body()) {
            bytes = body.readNBytes(Manifest.LARGEST_BYTES + 1);
        }
        if (bytes.length > Manifest.LARGEST_BYTES) {
            throw RegistryException.invalid("manifest of %s is larger than 4 MiB".formatted(name.familiar()));
        }
        if (Digest.isDigest(selector)
                && !selector.equals(digest(selector, bytes).toString())) {
            throw RegistryException.invalid("manifest verification failed for digest " + selector);
        }
        try {
            return Manifest.parse(
                    bytes, response.headers().firstValue("Content-Type").orElse(""));
        } catch (RegistryException registryFailure) {
            throw registryFailure;
        } catch (IOException unreadable) {
            throw RegistryException.invalid(String.valueOf(unreadable.getMessage()));
        }
    }

    private static Digest digest(String selector, byte[] bytes) {
        try {
            Digest expected = Digest.parse(selector);
            return expected.matches(expected.hasher().digest(bytes)) ? expected : Digest.of(bytes);
        } catch (InvalidReferenceException impossible) {
            throw new IllegalStateException("a valid digest cannot be parsed: " + selector, impossible);
        }
    }

    /// A blob's bytes from an offset on. The caller must check the digest.
    public InputStream blob(Descriptor blob, long offset) throws IOException {
        Map<String, String> range = offset == 0 ? Map.of() : Map.of("Range", "bytes=" + offset + "-");
        HttpResponse<InputStream> response =
                RegistrySession.expect(session.send(new Call("GET", blobPath(blob.digest()), range)), 200, 206);
        if (offset > 0 && response.statusCode() == 200) {
            response.body().skipNBytes(offset);
        }
        return response.body();
    }

    /// Whether the repository has a blob.
    public boolean hasBlob(Digest blob) throws IOException {
        HttpResponse<InputStream> response = session.send(new Call("HEAD", blobPath(blob)));
        if (response.statusCode() == 404) {
            response.body().close();
            return false;
        }
        RegistrySession.expect(response, 200).body().close();
        return true;
    }

    /// Uploads a blob as one stream, and continues after a broken connection.
    ///
    /// @param progressListener gets the number of bytes sent so far
    public void push(Descriptor blob, BlobSource source, LongConsumer progressListener) throws IOException {
        for (int attempt = 1; ; attempt++) {
            try {
                if (attempt > 1 && hasBlob(blob.digest())) {
                    // Only the answer was lost.
                    return;
                }
                HttpResponse<InputStream> opened =
                        RegistrySession.expect(session.send(new Call("POST", uploadsPath())), 202);
                new BlobUpload(session, uploadLocation(opened), blob, source, progressListener).run();
                return;
            } catch (RegistryException failure) {
                // Some registries forget an upload after a broken connection, and all forget it when they restart.
                boolean isFinal = failure.kind() == RegistryException.Kind.DENIED
                        || (failure.kind() == RegistryException.Kind.REFUSED && !failure.isUploadOffsetMismatch());
                if (isFinal || attempt == PUSH_ATTEMPTS_MAX) {
                    throw failure;
                }
                RetryDelays.sleep(RETRY_BACKOFF_STEP.multipliedBy(attempt));
            }
        }
    }

    /// Mounts a blob from another repository of the same registry, or uploads it.
    ///
    /// @return whether the mount succeeded
    public boolean mountOrPush(Descriptor blob, Reference from, BlobSource source, LongConsumer progressListener)
            throws IOException {
        String query = "?mount=" + blob.digest() + "&from=" + from.path();
        HttpResponse<InputStream> opened =
                RegistrySession.expect(session.send(new Call("POST", uploadsPath() + query)), 201, 202);
        if (opened.statusCode() == 201) {
            opened.body().close();
            return true;
        }
        new BlobUpload(session, uploadLocation(opened), blob, source, progressListener).run();
        return false;
    }

    private static String uploadLocation(HttpResponse<InputStream> opened) throws IOException {
        opened.body().close();
        String location = opened.headers()
                .firstValue("Location")
                .orElseThrow(() -> RegistryException.invalid("the registry opened an upload without saying where"));
        return WebAddresses.resolve(opened.uri(), location).toString();
    }

    /// Uploads a manifest with a tag or its own digest.
    public void put(Manifest manifest, String selector) throws IOException {
        Map<String, String> type = Map.of("Content-Type", manifest.descriptor().mediaType());
        Call call = new Call("PUT", manifestPath(selector), type);
        RegistrySession.expect(session.send(call, manifest.bytes().toArray()), 201, 200, 202)
                .body()
                .close();
    }

    /// All tags, in the registry's order.
    public List<String> tags() throws IOException {
        List<String> tags = ResultPages.fetchAll(session, path() + "/tags/list?n=1000", "tags");
        if (!tags.stream().allMatch(Reference::isTag)) {
            throw RegistryException.invalid("the registry lists an invalid tag of " + name.familiarName());
        }
        return tags;
    }

    private String path() {
        return "/v2/" + name.path();
    }

    private String manifestPath(String selector) {
        return path() + "/manifests/" + selector;
    }

    private String blobPath(Digest digest) {
        return path() + "/blobs/" + digest;
    }

    private String uploadsPath() {
        return path() + "/blobs/uploads/";
    }
}
