package io.panal.builder.dockerfile;

import io.panal.api.Hashes;
import io.panal.images.archive.FileNames;
import io.panal.images.archive.TarEntry;
import io.panal.images.archive.TarReader;
import io.panal.images.archive.TarWriter;
import io.panal.kernel.system.Interrupts;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The files that a `COPY` or `ADD` writes into a layer.
///
/// @param sources the sources, in the order of copying
/// @param manner the destination, owner, permissions and exclusions
record CopiedFiles(List<Source> sources, CopyOptions manner) {
    /// A file or directory to copy.
    ///
    /// @param path the path in the file set, with symlinks resolved
    /// @param name the path relative to the destination; empty to copy a directory's content directly into the
    ///     destination
    /// @param unpacks whether a tar archive is extracted instead of copied
    record Source(FileSet files, String path, String name, boolean unpacks) {
        boolean isDirectory() {
            return files.isDirectory(path);
        }

        /// Returns the source's files that are not excluded, keyed by relative path. A single file has the
        /// empty path.
        private Map<String, FileSet.IndexedEntry> listFiles(Globs.Exclusions excluded) {
            Map<String, FileSet.IndexedEntry> tree = files.listBelow(path);
            tree.keySet().removeIf(excluded::excludes);
            if (!isDirectory()) {
                files.find(path).ifPresent(placed -> tree.put("", placed));
            }
            return tree;
        }
    }

    /// The destination and flags of a `COPY` or `ADD`.
    ///
    /// @param destination an absolute path, with a trailing slash if a directory is required
    /// @param chown the owner as `user[:group]`; empty for root
    /// @param excluded the exclusion patterns, relative to the copied directories
    /// @param keepsOwners whether the original owners are preserved, as for files of another stage
    record CopyOptions(
            String destination, String chown, Permissions chmod, Globs.Exclusions excluded, boolean keepsOwners) {}

    /// Returns a SHA-256 hash of the files' names, contents and attributes, for the cache key. Timestamps are
    /// ignored.
    String fingerprint() throws IOException {
        MessageDigest hash = Hashes.sha256();
        for (Source source : sources) {
            if (Thread.currentThread().isInterrupted()) {
                throw Interrupts.failure("context canceled");
            }
            hash.update(FileNames.bytes("%s %b\n".formatted(source.name(), source.isDirectory())));
            FileSet files = source.files();
            for (Map.Entry<String, FileSet.IndexedEntry> file :
                    source.listFiles(manner.excluded()).entrySet()) {
                TarEntry entry = file.getValue().entry();
                hash.update(FileNames.bytes(String.join(
                        " ",
                        file.getKey(),
                        entry.kind().toString(),
                        Integer.toOctalString(entry.mode()),
                        entry.link(),
                        // The suffix keeps a checksum apart from a content with the same bytes.
                        files.size(file.getValue())
                                + (file.getValue().checksum().isPresent() ? " sha256\n" : "\n"))));
                if (manner.keepsOwners()) {
                    hash.update(FileNames.bytes(entry.owner() + "\n"));
                }
                if (isFile(entry)) {
                    hash.update(FileNames.bytes(entry.capabilities()));
                    files.updateHash(hash, file.getValue());
                }
            }
        }
        return HexFormat.of().formatHex(hash.digest());
    }

    /// Returns whether a tar entry is a regular file or a hard link.
    private static boolean isFile(TarEntry entry) {
        return entry.kind() == TarEntry.Kind.FILE || entry.kind() == TarEntry.Kind.HARD_LINK;
    }

    /// Writes the copied files into a layer. The calling thread's root directory must be the root of the previous
    /// image.
    ///
    /// @param archives the result of [#openArchives]
    void write(TarWriter layer, AddedArchives archives) throws IOException {
        ImagePaths paths = new ImagePaths();
        Optional<TarEntry.Owner> owner = manner.chown().isEmpty() && manner.keepsOwners()
                ? Optional.empty()
                : Optional.of(paths.resolveOwner(manner.chown()));
        String destination = manner.destination();
        boolean intoDirectory = destination.endsWith("/") || Files.isDirectory(Path.of(destination));
        if (!intoDirectory
                && sources.stream().filter(source -> !source.isDirectory()).count() > 1) {
            throw new BuildException(
                    "When using COPY with more than one source file, the destination must be a directory and end with a /");
        }
        LayerWriter writer = new LayerWriter(layer, paths, owner, manner.chmod());
        for (Source source : sources) {
            Optional<TarReader> archive = archives.find(source);
            if (archive.isPresent()) {
                unpack(layer, paths, archive.get());
            } else if (source.isDirectory() || intoDirectory) {
                copyIntoDirectory(writer, source);
            } else {
                writer.put(
                        destination,
                        source.files(),
                        source.files().find(source.path()).orElseThrow());
            }
        }
    }

    /// Writes one `COPY` source into the layer below the destination directory, creating missing directories.
    private void copyIntoDirectory(LayerWriter writer, Source source) throws IOException {
        String to = writer.places().resolveDirectory(manner.destination());
        writer.ensureDirectory(to);
        String name = source.name();
        for (int end = name.indexOf('/'); end > 0; end = name.indexOf('/', end + 1)) {
            writer.ensureDirectory(to + "/" + name.substring(0, end));
        }
        String root = name.isEmpty() ? to : to + "/" + name;
        if (source.isDirectory()) {
            writer.ensureDirectory(root);
        }
        for (Map.Entry<String, FileSet.IndexedEntry> file :
                source.listFiles(manner.excluded()).entrySet()) {
            String target = file.getKey().isEmpty() ? root : root + "/" + file.getKey();
            writer.put(target, source.files(), file.getValue());
        }
    }

    /// Writes copied files into a layer, applying `--chown` and `--chmod`.
    ///
    /// @param places the resolver for symlinks in the image's paths
    /// @param owner the new owner; empty to keep each file's owner
    record LayerWriter(TarWriter layer, ImagePaths places, Optional<TarEntry.Owner> owner, Permissions chmod) {
        /// Adds an implied parent directory to the layer, unless the image or the layer already has the
        /// directory.
        void ensureDirectory(String path) throws IOException {
            if (!path.isEmpty() && !Files.isDirectory(FileNames.path(path)) && places.markCreated(path)) {
                TarEntry.Owner newOwner = owner.orElse(TarEntry.Owner.ROOT);
                layer.add(TarEntry.directory(places.resolveParent(path).substring(1), 0755, newOwner, Instant.now()));
            }
        }

        /// Writes one file into the layer at the absolute path `target`, applying `--chown` and `--chmod`.
        void put(String target, FileSet files, FileSet.IndexedEntry file) throws IOException {
            TarEntry source = files.standaloneEntry(file);
            TarEntry entry = chmod.applyTo(owner.map(source::withOwner).orElse(source));
            Path there = FileNames.path(target);
            // Keep the symlink: a new directory would hide the files of the link's target.
            if (entry.kind() == TarEntry.Kind.DIRECTORY && Files.isSymbolicLink(there) && Files.isDirectory(there)) {
                return;
            }
            String name = places.resolveParent(target).substring(1);
            try (InputStream content = files.content(file)) {
                layer.add(entry.withName(name), content);
            }
        }
    }

    /// Opens the sources that are tar archives to be extracted. The caller must close the result.
    AddedArchives openArchives(BuildScope scope) throws IOException {
        var archives = new AddedArchives(scope);
        try {
            for (Source source : sources) {
                if (source.unpacks() && !source.isDirectory()) {
                    FileSet files = source.files();
                    archives.open(
                            source, files.content(files.find(source.path()).orElseThrow()));
                }
            }
            return archives;
        } catch (IOException | RuntimeException failed) {
            archives.close();
            throw failed;
        }
    }

    /// Extracts the tar archive of an `ADD` into the layer, below the destination directory.
    private void unpack(TarWriter layer, ImagePaths places, TarReader tar) throws IOException {
        String to = places.resolveDirectory(manner.destination());
        for (Optional<TarEntry> next = tar.next(); next.isPresent(); next = tar.next()) {
            String path = FileNames.clean(next.get().name());
            if (!path.isEmpty()) {
                TarEntry placed = next.get()
                        .withName(places.resolveParent(to + "/" + path).substring(1));
                boolean link = placed.kind() == TarEntry.Kind.HARD_LINK;
                String target = to + "/" + FileNames.clean(placed.link());
                layer.add(
                        link
                                ? placed.withLinkTarget(
                                        places.resolveParent(target).substring(1))
                                : placed,
                        tar.content());
            }
        }
    }
}
