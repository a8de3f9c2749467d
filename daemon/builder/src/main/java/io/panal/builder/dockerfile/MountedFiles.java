package io.panal.builder.dockerfile;

import io.panal.containers.store.StoredImage;
import io.panal.images.archive.FileNames;
import io.panal.kernel.system.FileTrees;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Extracts the files for `RUN --mount` into temporary directories, which remain on this host until the build
/// ends.
///
/// Read-only files are extracted only once. Thread-safe.
final class MountedFiles implements AutoCloseable {
    /// Exports the files to mount from images and earlier stages.
    private final StepImages images;
    /// The temporary directory into which files are extracted for `RUN --mount`.
    private final Path scratch;
    /// The files of the main build context.
    private final FileSet context;
    /// The host paths of extracted files, for reuse and cleanup. A shared copy is keyed by origin and source path.
    private final Map<String, Path> extractedByKey = new HashMap<>();

    MountedFiles(StepImages images, Path scratch, FileSet context) {
        this.images = images;
        this.scratch = scratch;
        this.context = context;
    }

    /// Extracts a file or directory from the main build context, for `RUN --mount`.
    ///
    /// @param shared whether several commands may use the same copy
    synchronized Path extractFromContext(String path, boolean shared) throws IOException {
        return extract(context, "context\n" + FileNames.clean(path), path, shared, false);
    }

    /// Extracts a file or directory of a tar archive, and returns the path on this host.
    synchronized Path extractFromArchive(Path archive, String path, boolean shared) throws IOException {
        String key = archive + "\n" + FileNames.clean(path);
        if (shared && extractedByKey.containsKey(key)) {
            return extractedByKey.get(key);
        }
        try (FileSet files = FileSet.open(archive)) {
            return extract(files, key, path, shared, false);
        }
    }

    /// Extracts a file or directory of an image, and returns the path on this host.
    synchronized Path extractFromImage(StoredImage image, String path, boolean shared) throws IOException {
        String key = image.digest() + "\n" + FileNames.clean(path);
        if (shared && extractedByKey.containsKey(key)) {
            return extractedByKey.get(key);
        }
        Path archive = Files.createTempFile(scratch, "mounted-", ".tar");
        try {
            images.exportFiles(image, List.of(path), archive);
            try (FileSet files = FileSet.open(archive)) {
                return extract(files, key, path, shared, true);
            }
        } finally {
            Files.delete(archive);
        }
    }

    /// Returns a hash of the files under a path of the main context, for the cache key.
    String fingerprint(String path) throws IOException {
        return fingerprint(context, path);
    }

    /// Returns a hash of the files under a path of a tar archive, for the cache key.
    String fingerprint(Path archive, String path) throws IOException {
        try (FileSet files = FileSet.open(archive)) {
            return fingerprint(files, path);
        }
    }

    /// Returns a hash of the files under a path, for the cache key. Throws if the path is missing.
    private static String fingerprint(FileSet files, String path) throws IOException {
        String real = files.resolve(path)
                .orElseThrow(() -> new BuildException(
                        "failed to compute cache key: \"/%s\": not found".formatted(FileNames.clean(path))));
        var all = new CopiedFiles.Source(files, real, "", false);
        var manner = new CopiedFiles.CopyOptions("/", "", new Permissions(""), Globs.Exclusions.NONE, false);
        return new CopiedFiles(List.of(all), manner).fingerprint();
    }

    /// Extracts a path of an image or archive into the caller's directory, preserving owners.
    void write(Builder.Source source, String path, Path directory) throws IOException {
        Path archive = Files.createTempFile(scratch, "mounted-", ".tar");
        try {
            if (source instanceof Builder.Source.Image(StoredImage image)) {
                images.exportFiles(image, List.of(path), archive);
            }
            Path from = source instanceof Builder.Source.Archive(Path sourceArchive) ? sourceArchive : archive;
            try (FileSet files = FileSet.open(from)) {
                UnpackedFiles.write(files, path, directory, true, images.scope());
            }
        } finally {
            Files.delete(archive);
        }
    }

    /// Extracts a path into a temporary directory, and returns the location on this host.
    ///
    /// @param shared whether the copy is cached under `key` and reused by other commands
    private Path extract(FileSet files, String key, String path, boolean shared, boolean keepsOwners)
            throws IOException {
        if (shared && extractedByKey.containsKey(key)) {
            return extractedByKey.get(key);
        }
        Path place = Files.createTempDirectory(scratch, "mounted-");
        extractedByKey.put(shared ? key : place.toString(), place.resolve("files"));
        UnpackedFiles.write(files, path, place.resolve("files"), keepsOwners, images.scope());
        return place.resolve("files");
    }

    @Override
    public synchronized void close() throws IOException {
        for (Path files : extractedByKey.values()) {
            FileTrees.delete(files.resolveSibling(""));
        }
    }
}
