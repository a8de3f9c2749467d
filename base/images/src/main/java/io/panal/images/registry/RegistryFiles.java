package io.panal.images.registry;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Stream;

/// Writes the registry's files atomically and with fsync, so that the files survive a power failure.
final class RegistryFiles {
    private RegistryFiles() {}

    /// Writes a small file atomically and durably, by renaming a temporary file.
    ///
    /// @param temporary the directory for the temporary file
    static void write(Path target, byte[] content, Path temporary) throws IOException {
        publish(writeTemporary(content, temporary), target);
    }

    /// Writes and fsyncs a new file in the directory `temporary`, and returns the path for a later rename.
    static Path writeTemporary(byte[] content, Path temporary) throws IOException {
        Path draft = temporary.resolve(UUID.randomUUID().toString());
        try (FileChannel channel = FileChannel.open(draft, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
            ByteBuffer bytes = ByteBuffer.wrap(content);
            while (bytes.hasRemaining()) {
                channel.write(bytes);
            }
            channel.force(true);
        }
        return draft;
    }

    /// Atomically renames an already fsynced file to `target`, and fsyncs the target's directory.
    static void publish(Path draft, Path target) throws IOException {
        Path directory = parent(target);
        createDirectories(directory);
        Files.move(draft, target, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        fsyncDirectory(directory);
    }

    /// Fsyncs a directory, so that created and renamed entries survive a power failure.
    static void fsyncDirectory(Path directory) throws IOException {
        try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    /// Creates a directory and missing parents durably, with an fsync of each changed parent.
    private static void createDirectories(Path directory) throws IOException {
        if (Files.isDirectory(directory)) {
            return;
        }
        createDirectories(parent(directory));
        Files.createDirectories(directory);
        fsyncDirectory(parent(directory));
    }

    /// Returns the absolute path of the containing directory.
    private static Path parent(Path path) {
        return Objects.requireNonNull(path.toAbsolutePath().getParent(), "the root directory is always there");
    }

    /// Returns the sorted file names in a directory; empty if the directory does not exist.
    static List<String> listNames(Path directory) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.map(entry -> entry.getFileName().toString()).sorted().toList();
        } catch (NoSuchFileException none) {
            return List.of();
        }
    }
}
