package io.panal.builder.buildkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests that a restarted daemon deletes leftover build contexts.
class ContextStoreTest {
    @Test
    void theNextDaemonDeletesContextsBeforeAnyBuild(@TempDir Path directory) throws IOException {
        Files.writeString(new ContextStore(directory).begin().archive(), "files");

        var _ = new ContextStore(directory);

        assertThat(directory).doesNotExist();
    }
}
