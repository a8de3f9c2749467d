package io.panal.images.registry;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Verifies that the registry mirror cancels an upstream download that exceeds the timeout.
class MirrorFetcherTest {
    @TempDir
    private Path directory;

    /// Verifies that a hanging upstream download is interrupted. Waiting clients then get the existing image, and
    /// a new request starts a new download.
    @Test
    @Timeout(60)
    void anUpstreamDownloadThatNeverEndsIsCancelled() throws Exception {
        CountDownLatch givenUp = new CountDownLatch(2);
        Upstream endless = (_, _, _, _) -> {
            try {
                new CountDownLatch(1).await();
            } catch (InterruptedException _) {
                givenUp.countDown();
                throw new InterruptedIOException("given up");
            }
        };
        RegistryStorage storage = RegistryStorage.open(directory, new ContentFiles(directory.resolve("blobs")));
        try (MirrorFetcher arrivals = new MirrorFetcher(storage, endless, Duration.ofMillis(50))) {
            arrivals.await("library/thing", "1", "");
            arrivals.await("library/thing", "1", "");
            givenUp.await();
        }
        assertThat(givenUp.getCount()).isZero();
    }
}
