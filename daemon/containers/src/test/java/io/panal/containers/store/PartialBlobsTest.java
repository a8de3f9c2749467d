package io.panal.containers.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Verifies which partially written blobs [PartialBlobs] keeps for resuming a pull, and which blobs are deleted.
class PartialBlobsTest {
    @TempDir
    private Path directory;

    @Test
    void onlyResumableBlobsSurviveTheirWriterAndADaemonRestart() throws IOException {
        var blobs = new PartialBlobs(directory);
        Path pulled = Files.writeString(blobs.acquire("sha256:aa"), "half");
        Path failed = Files.writeString(blobs.acquireTemporary(), "half");
        Path killed = Files.writeString(blobs.acquireTemporary(), "half");

        blobs.release(pulled);
        blobs.release(failed);
        assertThat(failed).doesNotExist();
        var next = new PartialBlobs(directory);

        assertThat(killed).doesNotExist();
        assertThat(next.acquire("sha256:aa")).hasContent("half");
    }

    @Test
    void pruningSparesRunningPulls() throws IOException {
        var blobs = new PartialBlobs(directory);
        Path running = Files.writeString(blobs.acquire("sha256:aa"), "half");
        Path failed = Files.writeString(blobs.acquire("sha256:bb"), "a third");
        blobs.release(failed);

        assertThat(blobs.prune()).isEqualTo(7);

        assertThat(running).exists();
        assertThat(failed).doesNotExist();
    }
}
