package io.panal.program.lab;

import io.panal.images.client.Access;
import io.panal.images.client.RegistryClient;
import io.panal.images.client.RegistryCredentials;
import io.panal.images.client.RegistryException;
import io.panal.images.debian.DebianImages;
import io.panal.images.reference.Reference;
import io.panal.kernel.crypto.OpenSsl;
import java.io.IOException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// Builds the lab's nginx image in advance, if the public registry does not respond.
///
/// The launcher runs this program on the CPU core that is idle while the class caches are built. After a failure,
/// the lab's own step retries and reports the reason.
public final class OfflineImage {
    /// The wait after which Docker Hub counts as unreachable.
    private static final int REGISTRY_TIMEOUT_SECONDS = 5;

    private OfflineImage() {}

    /// Builds the nginx image from Debian's packages into the cache, unless Docker Hub is reachable.
    public static void main(String[] args) throws IOException, InterruptedException {
        boolean _ = OpenSsl.use();
        if (isOffline()) {
            var _ = DebianImages.nginx(LabSettings.CACHE, System.out::println);
        }
    }

    /// Returns whether Docker Hub cannot be reached within five seconds.
    private static boolean isOffline() throws InterruptedException {
        var lookup = new FutureTask<>(() -> {
            try (RegistryClient client = new RegistryClient("panal-lab")) {
                return client.repository(Reference.parse("nginx"), RegistryCredentials.anonymous(), Access.PULL)
                        .resolve("latest");
            }
        });
        Thread.ofVirtual().start(lookup);
        try {
            var _ = lookup.get(REGISTRY_TIMEOUT_SECONDS, TimeUnit.SECONDS);
            return false;
        } catch (ExecutionException failed) {
            return failed.getCause() instanceof RegistryException refusal && refusal.isSilent();
        } catch (TimeoutException _) {
            return true;
        }
    }
}
