package io.panal.program.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// Locates the built Panal program, including the class caches, for tests.
public final class Distribution {
    private Distribution() {}

    /// Returns the real path of the built launcher, which is unaffected by a later rebuild.
    ///
    /// @throws AssertionError if the program is not built
    public static Path launcher() throws IOException {
        Path home = Path.of("target", "panal");
        if (!Files.exists(home.resolve("built"))) {
            throw new AssertionError("Panal is not built: run this test by ./test, or run ./panal build first");
        }
        return home.toRealPath().resolve("panal");
    }
}
