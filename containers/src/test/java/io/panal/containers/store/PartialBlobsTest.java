package io.panal.containers.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PartialBlobsTest {
    @TempDir
    private Path directory;

    @Test
    void onlyWhatAPullCanContinueOutlivesItsWriterAndTheDaemon() throws IOException {
        var blobs = new PartialBlobs(directory);
        Path pulled = Files.writeString(blobs.take("sha256:aa"), "half");
        Path failed = Files.writeString(blobs.takeNew(), "half");
        Path killed = Files.writeString(blobs.takeNew(), "half");

        blobs.release(pulled);
        blobs.release(failed);
        assertThat(failed).doesNotExist();
        var next = new PartialBlobs(directory);

        assertThat(killed).doesNotExist();
        assertThat(next.take("sha256:aa")).hasContent("half");
    }

    @Test
    void pruningSparesRunningPulls() throws IOException {
        var blobs = new PartialBlobs(directory);
        Path running = Files.writeString(blobs.take("sha256:aa"), "half");
        Path failed = Files.writeString(blobs.take("sha256:bb"), "a third");
        blobs.release(failed);

        assertThat(blobs.prune()).isEqualTo(7);

        assertThat(running).exists();
        assertThat(failed).doesNotExist();
    }
}
