package io.panal.tidy;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/// Lists and reads the project's hand-written files, for tests that check source text.
final class Sources {
    /// The project's root directory.
    static final Path ROOT = root();

    private static final List<String> EXCLUDED_DIRECTORIES =
            List.of("target", ".git", "node_modules", "generated", "examples");
    private static final List<Path> FILES =
            listRecursively(ROOT).filter(Files::isRegularFile).sorted().toList();

    private Sources() {}

    private static Path root() {
        Path here = Path.of("").toAbsolutePath();
        while (!Files.exists(here.resolve("CONTRIBUTING.md"))) {
            here = here.getParent();
        }
        return here;
    }

    static boolean exists(Path path) {
        return Files.exists(path);
    }

    /// Returns the project's files whose names have the suffix, sorted by path. Excludes generated and downloaded
    /// files.
    static List<Path> filesEndingWith(String suffix) {
        return FILES.stream()
                .filter(path -> path.getFileName().toString().endsWith(suffix))
                .toList();
    }

    /// Lists the files below a directory, without entering the excluded directories, where other tests create and
    /// delete files concurrently.
    private static Stream<Path> listRecursively(Path directory) {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries
                    .filter(path ->
                            !EXCLUDED_DIRECTORIES.contains(path.getFileName().toString()))
                    .flatMap(path -> Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)
                            ? listRecursively(path)
                            : Stream.of(path))
                    .toList()
                    .stream();
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    static List<String> lines(Path path) {
        try {
            return Files.readAllLines(path);
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    /// Formats a file and a zero-based line index as a source location, such as `core/src/main/...:12`.
    static String formatLocation(Path path, int index) {
        return ROOT.relativize(path) + ":" + (index + 1);
    }
}
