package io.panal.images.debian;

import io.panal.kernel.system.FileTrees;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// Provides a reference program for comparisons in tests: from `PATH`, or unpacked from the Debian package without
/// installation.
public final class DebianTool {
    private static final Path TOOLS_DIRECTORY = Path.of("target/tools").toAbsolutePath();
    private static final List<String> EXCLUDED_PACKAGES =
            List.of("libc6", "libc-bin", "dpkg", "debconf", "tar", "base-files");

    private DebianTool() {}

    /// Returns a process builder for the program, with empty stdin and with stderr merged into stdout. Unpacks the
    /// Debian package of the same name if the program is not on `PATH`.
    public static ProcessBuilder process(String name, String... arguments) throws IOException {
        List<String> words = new ArrayList<>(List.of(name));
        words.addAll(List.of(arguments));
        ProcessBuilder builder = new ProcessBuilder(words).redirectErrorStream(true);
        builder.redirectInput(Path.of("/dev/null").toFile());
        boolean isOnPath = Objects.requireNonNull(System.getenv("PATH"))
                .lines()
                .flatMap(path -> List.of(path.split(File.pathSeparator)).stream())
                .anyMatch(directory -> Files.isExecutable(Path.of(directory, name)));
        if (!isOnPath) {
            Path root = ensureUnpacked(name);
            words.set(0, root.resolve("usr/bin").resolve(name).toString());
            builder.environment().put("LD_LIBRARY_PATH", libraryPath(root));
        }
        return builder;
    }

    private static synchronized Path ensureUnpacked(String name) throws IOException {
        Path root = TOOLS_DIRECTORY.resolve(name);
        if (!Files.exists(root)) {
            Recipe.Run none = Recipe.Run.of(List.of(), Map.of());
            Recipe recipe = new Recipe(name, Original.NONE, name, List.of(), EXCLUDED_PACKAGES, List.of(), none, "");
            Path draft = TOOLS_DIRECTORY.resolve(name + ".draft");
            FileTrees.delete(draft);
            RootDirectory.unpack(new Packages(TOOLS_DIRECTORY.resolve("packages")).fetch(recipe, _ -> {}), draft);
            Files.move(draft, root);
        }
        return root;
    }

    private static String libraryPath(Path root) throws IOException {
        try (var directories = Files.list(root.resolve("usr/lib"))) {
            List<String> found = directories
                    .filter(directory -> directory.getFileName().toString().endsWith("-linux-gnu"))
                    .map(Path::toString)
                    .toList();
            return String.join(":", found);
        }
    }
}
