package io.panal.kernel.disk;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/// Reads directories, and leaves none open.
public final class Directories {
    private Directories() {}

    /// The entries, in the file system's order.
    public static List<Path> list(Path directory) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.toList();
        }
    }

    /// Like [#list], but a path that is no directory has no entries.
    public static List<Path> listIfPresent(Path directory) throws IOException {
        return Files.isDirectory(directory) ? list(directory) : List.of();
    }

    public static boolean isEmpty(Path directory) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.findAny().isEmpty();
        }
    }
}
