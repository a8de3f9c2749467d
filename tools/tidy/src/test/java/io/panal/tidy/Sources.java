package io.panal.tidy;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Lists and reads the project's source files, for tests that check source text.
final class Sources {
    /// The project's root directory.
    static final Path ROOT = root();

    private static final List<String> EXCLUDED_DIRECTORIES =
            List.of("target", ".git", "node_modules", "generated", "examples");
    private static final Pattern NOT_CODE = Pattern.compile(".*/src/test/resources/.*|.*\\.(md|png|pyc)");
    private static final List<Path> FILES =
            listRecursively(ROOT).filter(Files::isRegularFile).sorted().toList();

    private Sources() {}

    private static Path root() {
        Path here = Path.of("").toAbsolutePath();
        while (!Files.exists(here.resolve("ARCHITECTURE.md"))) {
            here = here.getParent();
        }
        return here;
    }

    /// Returns a module's folder, which is in the top folder or in one of its groups.
    static Path folderOf(String module) {
        return Stream.of("", "base", "base/protocols", "daemon", "clients", "tools")
                .map(group -> ROOT.resolve(group).resolve(module))
                .filter(folder -> Files.exists(folder.resolve("pom.xml")))
                .findFirst()
                .orElseThrow();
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

    /// Returns all text files but the documents and the tests' recorded data, and with the examples.
    static List<Path> codeFiles() {
        return Stream.concat(FILES.stream(), listRecursively(ROOT.resolve("examples")))
                .filter(path ->
                        !NOT_CODE.matcher(ROOT.relativize(path).toString()).matches())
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

    /// Formats a file and a zero-based line index as a source location, such as `daemon/core/src/main/...:12`.
    static String formatLocation(Path path, int index) {
        return ROOT.relativize(path) + ":" + (index + 1);
    }
}
