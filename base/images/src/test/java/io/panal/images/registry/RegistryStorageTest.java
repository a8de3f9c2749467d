package io.panal.images.registry;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.images.reference.Digest;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Verifies that [RegistryStorage] never stores a blob with a wrong digest when an append races with the commit.
class RegistryStorageTest {
    private static final int ROUNDS = 100;

    @TempDir
    Path directory;

    /// Verifies that a concurrent append cannot corrupt a committed blob. Depending on the race, either result is
    /// correct: the blob without the late bytes, or an error for the wrong digest.
    @Test
    void aBlobMatchesItsDigestDespiteAnAppendDuringTheCommit() throws Exception {
        RegistryStorage storage = RegistryStorage.open(directory, new ContentFiles(directory.resolve("blobs")));
        for (int round = 0; round < ROUNDS; round++) {
            byte[] content = new byte[100_000 + round];
            Digest digest = Digest.of(content);
            String id = storage.uploads().begin();
            storage.uploads().append(id, 0, body(content));
            CountDownLatch together = new CountDownLatch(1);
            try (ExecutorService scope = Executors.newVirtualThreadPerTaskExecutor()) {
                Future<?> late = scope.submit(() -> {
                    together.await();
                    return storage.uploads().append(id, -1, body(new byte[] {1}));
                });
                together.countDown();
                commit(storage, id, digest);
                assertThat(late)
                        .satisfiesAnyOf(
                                added -> assertThat(added).succeedsWithin(Duration.ofSeconds(10)),
                                refused -> assertThat(refused)
                                        .failsWithin(Duration.ofSeconds(10))
                                        .withThrowableOfType(ExecutionException.class)
                                        .withCauseInstanceOf(RegistryFailure.class));
            }
            Path blob = directory
                    .resolve("blobs/sha256")
                    .resolve(digest.hex().substring(0, 2))
                    .resolve(digest.hex());
            if (Files.exists(blob)) {
                assertThat(Digest.of(Files.readAllBytes(blob))).isEqualTo(digest);
            }
        }
    }

    private static void commit(RegistryStorage storage, String id, Digest digest) throws Exception {
        try {
            storage.commit("web", id, digest);
        } catch (RegistryFailure refused) {
            assertThat(refused.code()).isEqualTo(RegistryFailure.Code.DIGEST_INVALID);
        }
    }

    private static InputStream body(byte[] content) {
        return new ByteArrayInputStream(content);
    }
}
