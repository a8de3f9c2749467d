package io.panal.images.transfer;

import io.panal.images.client.RegistryException;
import io.panal.images.client.Repository;
import io.panal.images.manifest.Descriptor;
import io.panal.images.manifest.Manifest;
import io.panal.kernel.system.HeldLock;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// Provides an image's content from the image's registry or a mirror, and connects lazily at the first use.
final class RegistryOrigin implements Origin {
    /// Limits the attempts to download a blob after transient failures.
    private static final int ATTEMPTS_MAX = 5;
    /// The delay before the first retry of a blob download; doubles with each failure.
    private static final Duration INITIAL_BACKOFF = Duration.ofMillis(500);

    /// Chooses between the image's mirrors and the registry.
    private final ImageSources sources;
    /// Ensures that only a single thread chooses the mirror or registry.
    private final ReentrantLock repositoryLock = new ReentrantLock();
    /// The mirror's or registry's repository used for this pull; null before the first use.
    private @Nullable Repository chosenRepository;

    RegistryOrigin(ImageSources sources) {
        this.sources = sources;
    }

    /// Returns the repository to pull from, choosing a mirror or the registry on the first call.
    private Repository repository() throws IOException {
        try (var _ = HeldLock.lock(repositoryLock)) {
            Repository repository = chosenRepository;
            if (repository == null) {
                repository = sources.chooseRepository();
                chosenRepository = repository;
            }
            return repository;
        }
    }

    @Override
    public Optional<Descriptor> resolve(String selector) throws IOException {
        return repository().resolve(selector);
    }

    @Override
    public Manifest manifest(String selector) throws IOException {
        return repository().manifest(selector);
    }

    @Override
    public InputStream blob(Descriptor blob, long offset) throws IOException {
        return repository().blob(blob, offset);
    }

    @Override
    public void onStored(Descriptor part) {
        // Registries need no notification.
    }

    /// Returns an exponential backoff, for up to five attempts. Returns empty at once if the registry rejected the
    /// request, because a retry would be rejected too.
    @Override
    public Optional<Duration> retryDelay(Descriptor blob, int failures, IOException reason) {
        boolean isFinal =
                reason instanceof RegistryException refusal && refusal.kind() != RegistryException.Kind.UNREACHABLE;
        return isFinal || failures >= ATTEMPTS_MAX
                ? Optional.empty()
                : Optional.of(INITIAL_BACKOFF.multipliedBy(1L << (failures - 1)));
    }
}
