package io.panal.builder.dockerfile;

import io.panal.containers.plan.ContainersException;
import io.panal.containers.store.Accounts;
import io.panal.images.archive.FileNames;
import io.panal.images.archive.TarEntry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Resolves symlinks in an image's paths. The calling thread's root directory must be the image's root.
///
/// If `/bin` is a symlink, a layer must not contain `/bin/x`, because a directory would then replace the symlink.
final class ImagePaths {

    private static final int SYMLINK_HOPS_MAX = 40;
    /// The length of the longest path that Linux accepts.
    static final int PATH_LENGTH_MAX = 4096;
    /// Limits the memory for the recorded directories, because one deep path implies thousands of them.
    private static final int CREATED_CHARACTERS_MAX = 1 << 20;

    /// The implied directories already added to the new layer, to avoid duplicate entries.
    private final Set<String> createdPaths = new HashSet<>();
    /// The total length of the recorded directories.
    private int createdCharacters;

    /// The most recently resolved directory, cached because the files of a directory mostly arrive together.
    private Path cachedDirectory = Path.of("/");

    /// The result of resolving the symlinks in `cachedDirectory`.
    private Path cachedRealPath = cachedDirectory;

    /// Records that the layer creates a path, and returns false if the path was already recorded.
    boolean markCreated(String path) {
        if (createdCharacters > CREATED_CHARACTERS_MAX) {
            // The sources are sorted, so only the parents of this path are likely to come again.
            createdPaths.removeIf(created -> !path.startsWith(created));
            createdCharacters = 0;
        }
        boolean isNew = createdPaths.add(path);
        createdCharacters += isNew ? path.length() : 0;
        return isNew;
    }

    /// Resolves the symlinks in a path's parent directories, but not in the last component.
    String resolveParent(String path) throws IOException {
        Path whole = FileNames.path(path).normalize();
        Path parent = whole.getParent();
        return FileNames.text(parent == null ? whole : resolveCached(parent).resolve(whole.getFileName()));
    }

    /// Resolves all symlinks in a directory path. The result has no trailing slash, so the root is the empty
    /// string.
    String resolveDirectory(String path) throws IOException {
        String real = FileNames.text(resolveCached(FileNames.path(path).normalize()));
        return real.equals("/") ? "" : real;
    }

    /// Resolves the symlinks in a directory path, reusing the previous result for the same directory.
    private Path resolveCached(Path directory) throws IOException {
        if (!directory.equals(cachedDirectory)) {
            cachedRealPath = resolveSymlinks(directory, 0);
            cachedDirectory = directory;
        }
        return cachedRealPath;
    }

    /// Resolves all symlinks in a path, including a dangling symlink, as Docker does.
    private static Path resolveSymlinks(Path path, int links) throws IOException {
        if (links > SYMLINK_HOPS_MAX || path.toString().length() > PATH_LENGTH_MAX) {
            throw new BuildException("a path in the image is too long, or has too many levels of symbolic links");
        }
        Path done = Path.of("/");
        for (int i = 0; i < path.getNameCount(); i++) {
            Path here = done.resolve(path.getName(i)).normalize();
            if (Files.isSymbolicLink(here)) {
                Path target = done.resolve(Files.readSymbolicLink(here));
                int count = path.getNameCount();
                return resolveSymlinks(i + 1 == count ? target : target.resolve(path.subpath(i + 1, count)), links + 1);
            }
            done = here;
        }
        return done;
    }

    /// Resolves a `--chown` value to a UID and GID, using the image's accounts.
    ///
    /// @param text the owner as `user[:group]`, with names or numbers; empty for root. A UID alone is also the GID
    TarEntry.Owner resolveOwner(String text) throws IOException {
        if (text.isEmpty()) {
            return TarEntry.Owner.ROOT;
        }
        try {
            var identity =
                    Accounts.readFromRoot(Path.of("/")).resolve(text.replaceFirst("^[0-9]+$", "$0:$0"), List.of());
            return new TarEntry.Owner(identity.uid(), identity.gid());
        } catch (ContainersException unknown) {
            throw new BuildException("unable to convert uid/gid chown string to host mapping: " + unknown.text());
        }
    }
}
