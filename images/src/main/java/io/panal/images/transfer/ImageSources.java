package io.panal.images.transfer;

import io.panal.images.client.Access;
import io.panal.images.client.RetryDelays;
import io.panal.images.client.RegistryClient;
import io.panal.images.client.RegistryException;
import io.panal.images.client.Repository;
import io.panal.images.manifest.Manifest;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.function.Consumer;

/// The places that may have an image: first the mirrors of its registry, then the registry.
///
/// @param progress gets a line whenever a mirror answers that it is still fetching the image
record ImageSources(RegistryClient client, Puller.Order order, Consumer<PullProgress> progress) {
    private static final System.Logger LOG = System.getLogger(ImageSources.class.getName());
    /// A mirror that is fetching an image holds each request for longer than this; one that limits its rate
    /// does not.
    private static final Duration HOLD_THRESHOLD = Duration.ofSeconds(2);
    /// How long to wait for a mirror that is fetching.
    private static final Duration FETCH_TIMEOUT = Duration.ofMinutes(15);
    /// How often to ask a mirror that refuses at once.
    private static final int RATE_LIMITED_ATTEMPTS_MAX = 15;
    private static final Duration RETRY_DELAY = Duration.ofMillis(500);

    ImageSources(RegistryClient client, Puller.Order order) {
        this(client, order, _ -> {});
    }

    /// The work to do with the repository.
    interface RepositoryOperation<T> {
        T apply(Repository repository) throws IOException;
    }

    /// The result from the first source that has the image. If none has it, the registry's own error.
    <T> T tryInOrder(RepositoryOperation<T> operation) throws IOException {
        for (Repository mirror : client.mirrors(order.name())) {
            try {
                return retryWhileBusy(mirror, operation);
            } catch (RegistryException failure) {
                logSkippedMirror(mirror, failure);
            }
        }
        return operation.apply(client.repository(order.name(), order.credentials(), Access.PULL));
    }

    /// The first mirror that has the image, or the registry, whether it has it or not.
    Repository chooseRepository() throws IOException {
        for (Repository mirror : client.mirrors(order.name())) {
            try {
                Manifest _ = retryWhileBusy(
                        mirror, repository -> repository.manifest(order.name().selector()));
                return mirror;
            } catch (RegistryException failure) {
                logSkippedMirror(mirror, failure);
            }
        }
        return client.repository(order.name(), order.credentials(), Access.PULL);
    }

    private void logSkippedMirror(Repository mirror, RegistryException reason) {
        LOG.log(
                Level.DEBUG,
                () -> "mirror passed reference=%s mirror=%s reason=%s"
                        .formatted(order.name(), mirror.name().domain(), reason.getMessage()));
    }

    private <T> T retryWhileBusy(Repository mirror, RepositoryOperation<T> operation) throws IOException {
        long startNanos = System.nanoTime();
        for (int refusals = 0; ; ) {
            long attemptStartNanos = System.nanoTime();
            try {
                return operation.apply(mirror);
            } catch (RegistryException busy) {
                boolean isFetching = System.nanoTime() - attemptStartNanos > HOLD_THRESHOLD.toNanos();
                var waited = Duration.ofNanos(System.nanoTime() - startNanos);
                refusals += isFetching ? 0 : 1;
                if (!busy.isRateLimited() || refusals == RATE_LIMITED_ATTEMPTS_MAX || waited.compareTo(FETCH_TIMEOUT) > 0) {
                    throw busy;
                }
                if (isFetching) {
                    progress.accept(PullProgress.step(
                            order.name().selector(),
                            "Waiting for the mirror to fetch or make this image (%d s)".formatted(waited.toSeconds())));
                }
            }
            RetryDelays.sleep(RETRY_DELAY);
        }
    }
}
