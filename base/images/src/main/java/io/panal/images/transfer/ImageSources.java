package io.panal.images.transfer;

import io.panal.images.client.Access;
import io.panal.images.client.RegistryClient;
import io.panal.images.client.RegistryException;
import io.panal.images.client.Repository;
import io.panal.images.client.RetryDelays;
import io.panal.images.manifest.Manifest;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/// Looks for an image first in the registry's mirrors, and then in the registry.
///
/// @param order the pull request, with the image's name and the credentials
/// @param progress a callback that receives a line whenever a mirror responds that the image is still being
///     fetched
record ImageSources(RegistryClient client, Puller.Order order, Consumer<PullProgress> progress) {
    private static final System.Logger LOG = System.getLogger(ImageSources.class.getName());
    /// The response time above which a mirror's status 429 means that the mirror is still fetching the image. A
    /// faster 429 means rate limiting.
    private static final Duration HOLD_THRESHOLD = Duration.ofSeconds(2);
    /// The longest total wait for a mirror that is still fetching the image.
    private static final Duration FETCH_TIMEOUT = Duration.ofMinutes(15);
    /// The maximum number of attempts at a mirror that rejects requests immediately with status 429.
    private static final int RATE_LIMITED_ATTEMPTS_MAX = 15;
    /// The pause before retrying a mirror that has responded with 429.
    private static final Duration RETRY_DELAY = Duration.ofMillis(500);

    ImageSources(RegistryClient client, Puller.Order order) {
        this(client, order, _ -> {});
    }

    /// An operation to try on the image's repository in each source.
    interface RepositoryOperation<T> {
        /// Runs the operation against the repository of one mirror or registry, and returns the result.
        T apply(Repository repository) throws IOException;
    }

    /// Runs an operation against each mirror and then the registry, and returns the first success. If all sources
    /// fail, throws the registry's error.
    <T> T tryInOrder(RepositoryOperation<T> operation) throws IOException {
        return tryInOrder(operation, operation);
    }

    /// Returns the repository of the first mirror that has the image. Falls back to the registry, which need not
    /// have the image.
    Repository chooseRepository() throws IOException {
        String selector = order.name().selector();
        boolean hasMirrors = !client.mirrorsOf(order.name()).isEmpty();
        return tryInOrder(
                mirror -> {
                    Manifest _ = mirror.manifest(selector);
                    return mirror;
                },
                registry -> {
                    if (hasMirrors) {
                        // If the registry is silent, the error must include what the mirrors have responded.
                        var _ = registry.resolve(selector);
                    }
                    return registry;
                });
    }

    private <T> T tryInOrder(RepositoryOperation<T> onMirror, RepositoryOperation<T> onRegistry) throws IOException {
        Optional<RegistryException> mirrorResponse = Optional.empty();
        for (String host : client.mirrorsOf(order.name())) {
            try {
                return retryWhileBusy(client.mirror(host, order.name()), onMirror);
            } catch (RegistryException failure) {
                LOG.log(
                        Level.DEBUG,
                        () -> "mirror passed reference=%s mirror=%s reason=%s"
                                .formatted(order.name(), host, failure.getMessage()));
                mirrorResponse = failure.isSilent() ? mirrorResponse : Optional.of(failure);
            }
        }
        try {
            return onRegistry.apply(client.repository(order.name(), order.credentials(), Access.PULL));
        } catch (RegistryException failure) {
            if (mirrorResponse.isEmpty() || !failure.isSilent()) {
                throw failure;
            }
            throw mirrorResponse.get().kind() == RegistryException.Kind.MISSING
                    ? failure.afterResponse()
                    : failure.afterResponse()
                            .withAdvice("the mirror responds: "
                                    + mirrorResponse.get().getMessage());
        }
    }

    /// Runs an operation against a mirror, and retries while the mirror responds with 429 because of a running
    /// fetch or a rate limit.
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
                if (!busy.isRateLimited()
                        || refusals == RATE_LIMITED_ATTEMPTS_MAX
                        || waited.compareTo(FETCH_TIMEOUT) > 0) {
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
