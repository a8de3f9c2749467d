package io.panal.program.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// The built program, with its class caches.
public final class Distribution {
    private Distribution() {}

    /// The launcher, by a path that stays the same when the program is built again.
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
