package io.panal.node.work;

import io.panal.api.codec.PackedFiles;
import io.panal.containers.lifecycle.FileArchive;
import io.panal.images.archive.FileNames;
import io.panal.images.archive.TarEntry;
import io.panal.kernel.system.PrivateRoot;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;

/// Unpacks a config or secret that contains a file tree. The files are untrusted, so the target directory is the
/// file system root during the extraction.
final class PackedTrees {
    /// The subdirectory into which a multi-file config or secret is extracted.
    private static final String TOP_DIRECTORY = "files";

    private PackedTrees() {}

    /// A file to unpack, as a tar header with the content.
    private record ArchiveMember(TarEntry entry, InputStream content) {}

    /// Extracts the files into a new directory.
    ///
    /// @param directory a path that must not exist yet
    /// @return the root of the extracted tree, inside the directory
    static Path unpack(PackedFiles files, Path directory) throws IOException {
        Instant now = Instant.now();
        ArchiveMember[] pieces = files.entries().stream()
                .map(entry -> new ArchiveMember(header(entry, now), new ByteArrayInputStream(entry.content())))
                .toArray(ArchiveMember[]::new);
        FileArchive.loadClasses();
        Files.createDirectory(directory);
        return PrivateRoot.run(directory, List.of(), () -> {
            for (ArchiveMember piece : pieces) {
                FileArchive.unpack(piece.entry(), piece.content(), Path.of("/"), false);
            }
            return directory.resolve(TOP_DIRECTORY);
        });
    }

    /// Converts an entry of a multi-file config or secret to a tar header.
    private static TarEntry header(PackedFiles.Entry entry, Instant now) {
        String name = TOP_DIRECTORY + "/" + entry.path();
        var owner = new TarEntry.Owner(
                Integer.toUnsignedLong(entry.owner().user()),
                Integer.toUnsignedLong(entry.owner().group()));
        return switch (entry.kind()) {
            case DIRECTORY -> TarEntry.directory(name, entry.mode(), owner, now);
            case FILE -> TarEntry.file(name, entry.mode(), owner, now, entry.content().length);
            case LINK -> TarEntry.symbolicLink(name, owner, now, FileNames.text(entry.content()));
        };
    }
}
