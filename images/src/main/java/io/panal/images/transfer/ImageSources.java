package io.panal.images.transfer;

import io.panal.images.client.Access;
import io.panal.images.client.Pauses;
import io.panal.images.client.RegistryClient;
import io.panal.images.client.RegistryException;
import io.panal.images.client.Repository;
import io.panal.images.manifest.Manifest;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.time.Duration;

/// The places that may have an image: first the mirrors of its registry, then the registry.
record ImageSources(RegistryClient client, Puller.Order order) {
    private static final System.Logger LOG = System.getLogger(ImageSources.class.getName());
    /// A mirror that is still downloading an image answers within this time, before clients give up.
    private static final int ASKED_AGAIN = 15;
    private static final Duration PAUSE = Duration.ofMillis(500);

    /// The work to do with the repository.
    interface Use<T> {
        T of(Repository repository) throws IOException;
    }

    /// The result from the first source that has the image. If none has it, the registry's own error.
    <T> T first(Use<T> use) throws IOException {
        for (Repository mirror : client.mirrors(order.name())) {
            try {
                return patiently(mirror, use);
            } catch (RegistryException passed) {
                passed(mirror, passed);
            }
        }
        return use.of(client.repository(order.name(), order.credentials(), Access.PULL));
    }

    /// The first mirror that has the image, or the registry, whether it has it or not.
    Repository chosen() throws IOException {
        for (Repository mirror : client.mirrors(order.name())) {
            try {
                Manifest _ = patiently(
                        mirror, repository -> repository.manifest(order.name().selector()));
                return mirror;
            } catch (RegistryException passed) {
                passed(mirror, passed);
            }
        }
        return client.repository(order.name(), order.credentials(), Access.PULL);
    }

    private void passed(Repository mirror, RegistryException why) {
        LOG.log(
                Level.DEBUG,
                () -> "mirror passed reference=%s mirror=%s reason=%s"
                        .formatted(order.name(), mirror.name().domain(), why.getMessage()));
    }

    private static <T> T patiently(Repository mirror, Use<T> use) throws IOException {
        for (int asked = 1; ; asked++) {
            try {
                return use.of(mirror);
            } catch (RegistryException busy) {
                if (!busy.isTooMany() || asked == ASKED_AGAIN) {
                    throw busy;
                }
            }
            Pauses.sleep(PAUSE);
        }
    }
}
