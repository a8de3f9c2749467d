package io.panal.program.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Locates the built Panal program, including the class caches, for tests.
public final class Distribution {
    /// The directory with the packages; empty until they are made, unless `-Dpanal.packages=DIRECTORY` names one.
    private static String packages = System.getProperty("panal.packages", "");

    private Distribution() {}

    /// Returns the directory with the files of `panal package`, which runs once for all tests of this process.
    static synchronized Path packages() throws IOException {
        if (packages.isEmpty()) {
            packages = pack().toString();
        }
        return Path.of(packages);
    }

    /// Returns a directory with the client's archive, and makes only that archive if there are no packages yet.
    static synchronized Path client() throws IOException {
        return packages.isEmpty() ? pack("--client") : Path.of(packages);
    }

    private static Path pack(String... options) throws IOException {
        Path directory = Scratch.createDirectory("packages-");
        List<String> words = new ArrayList<>(List.of("../panal", "package", directory.toString()));
        words.addAll(List.of(options));
        Commands.run(Map.of("JAVA_HOME", System.getProperty("java.home")), words, Duration.ofMinutes(15))
                .requireSuccess();
        return directory;
    }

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
