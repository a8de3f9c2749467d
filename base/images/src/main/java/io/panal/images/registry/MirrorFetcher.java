package io.panal.images.registry;

import io.panal.images.client.RegistryException;
import io.panal.images.reference.Digest;
import io.panal.kernel.system.Interrupts;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// Fetches images from the [Upstream] for a registry that acts as a mirror. Concurrent requests for the same tag
/// share one download.
final class MirrorFetcher implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(MirrorFetcher.class.getName());
    /// The longest time that a request waits for a download. Clients wait at least 30 s for the beginning of a
    /// response.
    private static final Duration REQUEST_WAIT_MAX = Duration.ofSeconds(20);
    /// The longest time for downloading one image, even if the download still makes progress.
    private static final Duration DOWNLOAD_TIMEOUT = Duration.ofHours(1);

    /// Limits the images that the mirror fetches at once; further requests get 429.
    private static final int CONCURRENT_DOWNLOADS_MAX = 20;

    /// The mirror's local storage, checked for tags that are already present.
    private final RegistryStorage storage;
    /// The source that fills the mirror with images, such as Docker Hub.
    private final Upstream upstream;
    /// The longest total time for fetching an image from the upstream.
    private final Duration downloadTimeout;
    /// The running image downloads by `path:tag`, which concurrent requests share.
    private final Map<String, Future<Optional<String>>> activeDownloads = new ConcurrentHashMap<>();
    /// Runs the image downloads, independently of the requests that wait.
    private final ExecutorService threads = Executors.newThreadPerTaskExecutor(
            Thread.ofVirtual().name("mirror-", 0).factory());
    /// This mirror's own `ip:port`, to which fetched images are pushed.
    private volatile String registryAddress = "";

    MirrorFetcher(RegistryStorage storage, Upstream upstream) {
        this(storage, upstream, DOWNLOAD_TIMEOUT);
    }

    MirrorFetcher(RegistryStorage storage, Upstream upstream, Duration downloadTimeout) {
        this.downloadTimeout = downloadTimeout;
        this.storage = storage;
        this.upstream = upstream;
    }

    /// Records the address of this registry, to which the upstream pushes fetched images.
    void setRegistryAddress(InetSocketAddress address) {
        registryAddress = address.getAddress().getHostAddress() + ":" + address.getPort();
    }

    /// Starts or joins a download of a tag from the upstream, and waits until the download has succeeded or
    /// failed.
    ///
    /// @param preference the request's `Prefer` header, which may ask for a shorter wait (RFC 7240, section 4.3)
    /// @throws RegistryFailure 429 if the download takes too long or too many downloads are running; the client
    ///     should retry. 502 with the upstream's reason if the mirror lacks an image that may exist
    void await(String path, String tag, String preference) throws IOException, RegistryFailure {
        if (upstream.equals(Upstream.NONE)) {
            return;
        }
        String key = path + ":" + tag;
        if (activeDownloads.size() >= CONCURRENT_DOWNLOADS_MAX && !activeDownloads.containsKey(key)) {
            throw new RegistryFailure(
                    RegistryFailure.Code.TOOMANYREQUESTS,
                    "%d images are being fetched: try again".formatted(CONCURRENT_DOWNLOADS_MAX));
        }
        Future<Optional<String>> download =
                activeDownloads.computeIfAbsent(key, _ -> threads.submit(() -> fetchWithTimeout(path, tag)));
        long seconds = preference.matches("wait=\\d")
                ? Long.parseLong(preference.substring("wait=".length()))
                : REQUEST_WAIT_MAX.toSeconds();
        try {
            Optional<String> refusal = download.get(seconds, TimeUnit.SECONDS);
            if (refusal.isPresent() && findStored(path, tag).isEmpty()) {
                throw new RegistryFailure(RegistryFailure.Code.UNAVAILABLE, refusal.get());
            }
        } catch (TimeoutException _) {
            throw new RegistryFailure(RegistryFailure.Code.TOOMANYREQUESTS, key + " is being fetched: try again");
        } catch (ExecutionException failed) {
            throw new IllegalStateException("a mirror's download failed", failed);
        } catch (InterruptedException _) {
            throw Interrupts.failure("the registry is stopping");
        }
    }

    /// Fetches an image from the upstream into the mirror, and logs a failure or timeout.
    ///
    /// @return why the upstream could not deliver an image that may exist; otherwise empty
    private Optional<String> fetchWithTimeout(String path, String tag) {
        Future<?> download = threads.submit(() -> {
            fetchUnlessPushed(path, tag);
            return path;
        });
        try {
            download.get(downloadTimeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException failed) {
            logFetchFailure(path, tag, String.valueOf(failed.getCause()));
            boolean isMissing = failed.getCause() instanceof RegistryException refusal
                    && List.of(RegistryException.Kind.MISSING, RegistryException.Kind.DENIED)
                            .contains(refusal.kind());
            if (failed.getCause() instanceof IOException cause && !isMissing) {
                return Optional.ofNullable(cause.getMessage());
            }
        } catch (TimeoutException _) {
            logFetchFailure(path, tag, "it did not arrive within %d s".formatted(downloadTimeout.toSeconds()));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } finally {
            download.cancel(true);
            // Remove the entry even if no request waits any more; otherwise untrusted clients could fill the map
            // with names.
            activeDownloads.remove(path + ":" + tag);
        }
        return Optional.empty();
    }

    /// Fetches or refreshes a tag. An image that a user has pushed stays, except under an official image's name.
    private void fetchUnlessPushed(String path, String tag) throws IOException {
        Optional<Digest> before = findStored(path, tag);
        if (before.isPresent() && !path.startsWith("library/") && !storage.isFetched(path, tag, before.get())) {
            return;
        }
        upstream.fetchInto(registryAddress, path, tag, before.isPresent());
        Optional<Digest> after = findStored(path, tag);
        if (after.isPresent() && !after.equals(before)) {
            storage.markFetched(path, tag, after.get());
        }
    }

    /// Logs why an image could not be mirrored.
    private static void logFetchFailure(String path, String tag, String reason) {
        LOG.log(Level.INFO, () -> "image not mirrored path=%s tag=%s reason=%s".formatted(path, tag, reason));
    }

    /// Returns the digest of the manifest that the mirror has for this repository and tag.
    private Optional<Digest> findStored(String path, String tag) throws IOException {
        try {
            return Optional.of(storage.manifest(path, tag).descriptor().digest());
        } catch (RegistryFailure _) {
            return Optional.empty();
        }
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
