package io.panal.images.client;

import io.panal.api.reason.PullText;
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

/// Pulls and pushes the manifests and blobs of one registry repository, with one set of credentials. Thread-safe.
///
/// Every method throws [RegistryException] if the registry rejects the request or cannot be reached.
public final class Repository {
    /// Limits how often a blob's upload is started from the beginning.
    private static final int PUSH_ATTEMPTS_MAX = 3;
    /// The amount by which the delay grows after each failed blob upload.
    private static final Duration RETRY_BACKOFF_STEP = Duration.ofSeconds(1);
    /// The `Accept` header with all supported manifest and index media types.
    private static final Map<String, String> ACCEPT_ANY_MANIFEST =
            Map.of("Accept", String.join(", ", MediaType.MANIFESTS));

    /// Sends authenticated requests to the repository's registry.
    private final RegistrySession session;
    /// The registry host and repository path, without tag or digest.
    private final Reference name;
    /// The HTTP headers for downloading manifests: `Accept`, and `Prefer` for a mirror.
    private final Map<String, String> manifestHeaders;

    private final ManifestCache cache;

    Repository(RegistrySession session, Reference name, ManifestCache cache) {
        this(session, name, cache, ACCEPT_ANY_MANIFEST);
    }

    private Repository(
            RegistrySession session, Reference name, ManifestCache cache, Map<String, String> manifestHeaders) {
        this.cache = cache;
        this.session = session;
        this.name = name;
        this.manifestHeaders = manifestHeaders;
    }

    /// Returns a copy that sends `Prefer: wait=3` with manifest requests. A mirror that is still fetching the
    /// image then responds within seconds, so that the pull can report the reason for the delay.
    Repository asMirror() {
        var headers = new HashMap<>(ACCEPT_ANY_MANIFEST);
        headers.put("Prefer", "wait=3");
        return new Repository(session, name, cache, headers);
    }

    /// Returns the reference of this repository, without a tag.
    public Reference name() {
        return name;
    }

    /// Resolves a tag or digest to a manifest's descriptor with a HEAD request, without downloading the manifest.
    ///
    /// @return empty if the manifest does not exist, or the response lacks the needed headers
    public Optional<Descriptor> resolve(String selector) throws IOException {
        HttpResponse<InputStream> response =
                session.send(new Call("HEAD", manifestPath(selector), ACCEPT_ANY_MANIFEST));
        response.body().close();
        if (response.statusCode() != 200) {
            return Optional.empty();
        }
        String type = response.headers().firstValue("Content-Type").orElse("").split(";", 2)[0];
        long size = response.headers().firstValueAsLong("Content-Length").orElse(-1);
        String digest = response.headers().firstValue("Docker-Content-Digest").orElse("");
        try {
            boolean isWhole = size > 0 && MediaType.MANIFESTS.contains(type);
            return isWhole ? Optional.of(new Descriptor(type, Digest.parse(digest), size)) : Optional.empty();
        } catch (InvalidReferenceException unusable) {
            return Optional.empty();
        }
    }

    /// Returns the manifest or index for a tag or digest. A digest that was downloaded recently costs only a HEAD
    /// request, which checks the caller's rights.
    ///
    /// @throws RegistryException if the manifest is missing, malformed, larger than 4 MiB, or does not match the
    ///     requested digest
    public Manifest manifest(String selector) throws IOException {
        Optional<Manifest> cached = cache.find(name, selector);
        if (cached.isPresent() && resolve(selector).isPresent()) {
            return cached.get();
        }
        Manifest downloaded = download(selector);
        cache.add(name, downloaded);
        return downloaded;
    }

    /// Like [#manifest], but first asks which digest a tag has, so that an unchanged tag costs no download either.
    public Manifest currentManifest(String selector) throws IOException {
        Optional<Manifest> cached = Digest.isDigest(selector)
                ? Optional.empty()
                : resolve(selector)
                        .flatMap(found -> cache.find(name, found.digest().toString()));
        return cached.isPresent() ? cached.get() : manifest(selector);
    }

    private Manifest download(String selector) throws IOException {
        HttpResponse<InputStream> response =
                RegistrySession.expect(session.send(new Call("GET", manifestPath(selector), manifestHeaders)), 200);
        byte[] bytes;
        try (InputStream body = response.body()) {
            bytes = body.readNBytes(Manifest.LARGEST_BYTES + 1);
        }
        if (bytes.length > Manifest.LARGEST_BYTES) {
            throw RegistryException.invalid(PullText.MANIFEST_TOO_LARGE.format(name.familiar()));
        }
        if (Digest.isDigest(selector)
                && !selector.equals(digest(selector, bytes).toString())) {
            throw RegistryException.invalid(PullText.MANIFEST_DIGEST_DIFFERS.format(selector));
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

    /// Computes the digest of downloaded bytes, for verification against the requested digest `selector`. Returns
    /// the requested digest if the bytes match, and otherwise the actual digest.
    private static Digest digest(String selector, byte[] bytes) {
        try {
            Digest expected = Digest.parse(selector);
            return expected.matches(expected.hasher().digest(bytes)) ? expected : Digest.of(bytes);
        } catch (InvalidReferenceException impossible) {
            throw new IllegalStateException("a valid digest cannot be parsed: " + selector, impossible);
        }
    }

    /// Opens a download of a blob, starting at the byte `offset`. The caller must verify the digest.
    public InputStream blob(Descriptor blob, long offset) throws IOException {
        Map<String, String> range = offset == 0 ? Map.of() : Map.of("Range", "bytes=" + offset + "-");
        HttpResponse<InputStream> response =
                RegistrySession.expect(session.send(new Call("GET", blobPath(blob.digest()), range)), 200, 206);
        if (offset > 0 && response.statusCode() == 200) {
            response.body().skipNBytes(offset);
        }
        return response.body();
    }

    /// Returns whether the repository contains a blob, according to a HEAD request.
    public boolean hasBlob(Digest blob) throws IOException {
        HttpResponse<InputStream> response = session.send(new Call("HEAD", blobPath(blob)));
        // ECR Public refuses this request even with a valid token. If a right is missing, the upload says so.
        if (List.of(401, 403, 404).contains(response.statusCode())) {
            response.body().close();
            return false;
        }
        RegistrySession.expect(response, 200).body().close();
        return true;
    }

    /// Uploads a blob as one stream, and resumes or restarts the upload after a broken connection.
    ///
    /// @param progressListener a callback that receives the number of bytes sent so far
    public void push(Descriptor blob, BlobSource source, LongConsumer progressListener) throws IOException {
        for (int attempt = 1; ; attempt++) {
            try {
                if (attempt > 1 && hasBlob(blob.digest())) {
                    // The previous attempt succeeded, and only the response was lost.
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

    /// Mounts a blob from another repository of the same registry, or uploads the blob if the registry declines
    /// the mount.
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

    /// Closes the response that opened a blob upload, and returns the absolute upload URL from `Location`.
    private static String uploadLocation(HttpResponse<InputStream> opened) throws IOException {
        opened.body().close();
        String location = opened.headers()
                .firstValue("Location")
                .orElseThrow(() -> RegistryException.invalid("the registry opened an upload without saying where"));
        return WebAddresses.resolve(opened.uri(), location).toString();
    }

    /// Uploads a manifest to the repository.
    ///
    /// @param selector a tag, or the manifest's own digest
    public void put(Manifest manifest, String selector) throws IOException {
        Map<String, String> type = Map.of("Content-Type", manifest.descriptor().mediaType());
        Call call = new Call("PUT", manifestPath(selector), type);
        RegistrySession.expect(session.send(call, manifest.bytes().toArray()), 201, 200, 202)
                .body()
                .close();
    }

    /// Returns all tags of the repository, in the registry's order.
    public List<String> tags() throws IOException {
        List<String> tags = ResultPages.fetchAll(session, path() + "/tags/list?n=1000", "tags");
        if (!tags.stream().allMatch(Reference::isTag)) {
            throw RegistryException.invalid("the registry lists an invalid tag of " + name.familiarName());
        }
        return tags;
    }

    /// Returns the repository's base path in the registry API, such as `/v2/library/nginx`.
    private String path() {
        return "/v2/" + name.path();
    }

    /// Returns the registry API path of the manifest with this tag or digest.
    private String manifestPath(String selector) {
        return path() + "/manifests/" + selector;
    }

    /// Returns the registry API path of a blob.
    private String blobPath(Digest digest) {
        return path() + "/blobs/" + digest;
    }

    /// Returns the registry API path at which a blob upload is started.
    private String uploadsPath() {
        return path() + "/blobs/uploads/";
    }
}
