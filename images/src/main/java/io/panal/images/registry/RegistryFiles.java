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

/// Writes files atomically and durably, even if the host loses power.
final class RegistryFiles {
    private RegistryFiles() {}

    /// Writes a small file through a temporary one.
    static void write(Path target, byte[] content, Path temporary) throws IOException {
        publish(writeTemporary(content, temporary), target);
    }

    /// Writes a small file that will be moved to its place later.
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

    /// Moves a durably written file to its place.
    static void publish(Path draft, Path target) throws IOException {
        Path directory = parent(target);
        createDirectories(directory);
        Files.move(draft, target, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        fsyncDirectory(directory);
    }

    /// Makes a directory's entries durable.
    static void fsyncDirectory(Path directory) throws IOException {
        try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    private static void createDirectories(Path directory) throws IOException {
        if (Files.isDirectory(directory)) {
            return;
        }
        createDirectories(parent(directory));
        Files.createDirectories(directory);
        fsyncDirectory(parent(directory));
    }

    private static Path parent(Path path) {
        return Objects.requireNonNull(path.toAbsolutePath().getParent(), "the root directory is always there");
    }

    /// The names in a directory, sorted; empty if it does not exist.
    static List<String> listNames(Path directory) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.map(entry -> entry.getFileName().toString()).sorted().toList();
        } catch (NoSuchFileException none) {
            return List.of();
        }
    }
}
