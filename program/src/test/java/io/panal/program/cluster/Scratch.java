package io.panal.program.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// Directories for tests that make machines.
final class Scratch {
    private Scratch() {}

    /// A new directory, which `setup/clean-run` finds by the run's name. It is not in /tmp, because a machine's own
    /// /tmp would hide a storage that should not be visible.
    ///
    /// @param purpose a part of its name
    static Path directory(String purpose) throws IOException {
        String run = System.getenv().getOrDefault("PANAL_TEST_RUN", "");
        return Files.createTempDirectory(Path.of("/var/tmp"), "panal-it-" + run + purpose);
    }
}
