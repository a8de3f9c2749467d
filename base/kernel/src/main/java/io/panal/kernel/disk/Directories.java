package io.panal.kernel.disk;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/// Lists directories eagerly, so that no directory stream is left open.
public final class Directories {
    private Directories() {}

    /// Returns the entries of a directory, in the file system's order.
    public static List<Path> list(Path directory) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.toList();
        }
    }

    /// Returns the entries of a directory, or an empty list if the path is missing or is not a directory.
    public static List<Path> listIfPresent(Path directory) throws IOException {
        return Files.isDirectory(directory) ? list(directory) : List.of();
    }

    /// Returns whether a directory has no entries.
    ///
    /// @throws IOException if the directory does not exist
    public static boolean isEmpty(Path directory) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.findAny().isEmpty();
        }
    }
}
