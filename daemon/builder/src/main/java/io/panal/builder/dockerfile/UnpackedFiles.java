package io.panal.builder.dockerfile;

import io.panal.containers.lifecycle.FileArchive;
import io.panal.images.archive.FileNames;
import io.panal.images.archive.TarEntry;
import io.panal.kernel.system.PrivateRoot;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Extracts files into an empty directory of this host, as the source of a `RUN --mount`.
final class UnpackedFiles {
    /// The calling thread's root directory, against which the names of extracted files are resolved.
    private static final Path ROOT = Path.of("/");

    private UnpackedFiles() {}

    /// Extracts the content of a directory into `target`, or a single file as `target`.
    ///
    /// @param keepsOwners whether to preserve owners; otherwise root owns the files
    static void write(FileSet files, String path, Path target, boolean keepsOwners, BuildScope scope)
            throws IOException {
        String real = files.resolve(path)
                .orElseThrow(() -> new BuildException(
                        "failed to compute cache key: \"/%s\": not found".formatted(FileNames.clean(path))));
        Optional<FileSet.IndexedEntry> itself = files.find(real);
        if (!files.isDirectory(real)) {
            // The runtime would follow a symlink on the host. The archive's root can be one, even after resolving.
            if (files.standaloneEntry(itself.orElseThrow()).kind() != TarEntry.Kind.FILE) {
                throw new BuildException("cannot mount \"/%s\": it is neither a regular file nor a directory"
                        .formatted(FileNames.clean(path)));
            }
            write(files, itself.orElseThrow(), target.toAbsolutePath().toString(), keepsOwners);
            return;
        }
        FileArchive.loadClasses();
        boolean _ = PrivateRoot.run(Files.createDirectories(target), List.of(), () -> {
            for (Map.Entry<String, FileSet.IndexedEntry> file :
                    files.listBelow(real).entrySet()) {
                scope.requireRunning();
                write(files, file.getValue(), file.getKey(), keepsOwners);
            }
            if (itself.isPresent()) {
                write(files, itself.get(), "", keepsOwners);
            }
            return true;
        });
    }

    /// Extracts one directory, regular file or symlink. Other types are skipped, because the meaning of a device
    /// depends on the host.
    private static void write(FileSet files, FileSet.IndexedEntry file, String name, boolean keepsOwners)
            throws IOException {
        TarEntry entry = files.standaloneEntry(file).withName(name);
        if (List.of(TarEntry.Kind.DIRECTORY, TarEntry.Kind.FILE, TarEntry.Kind.SYMBOLIC_LINK)
                .contains(entry.kind())) {
            try (InputStream content = files.content(file)) {
                FileArchive.unpack(keepsOwners ? entry : entry.withOwner(TarEntry.Owner.ROOT), content, ROOT, false);
            }
        }
    }
}
