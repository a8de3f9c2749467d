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

/// Follows links in an image's paths. The calling thread's root must be that of the image.
///
/// If `/bin` is a link, a layer must not contain `/bin/x`, because a directory would then replace the link.
final class ImagePaths {

    private static final int SYMLINK_HOPS_MAX = 40;
    private static final int PATH_LENGTH_MAX = 4096;

    private final Set<String> createdPaths = new HashSet<>();

    /// The files of one directory mostly follow each other.
    private Path cachedDirectory = Path.of("/");

    private Path cachedRealPath = cachedDirectory;

    /// Whether this is the first call for a path.
    boolean markCreated(String path) {
        return createdPaths.add(path);
    }

    /// The path after links of its directories were followed, but not the last part.
    String resolveParent(String path) throws IOException {
        Path whole = FileNames.path(path).normalize();
        Path parent = whole.getParent();
        return FileNames.text(parent == null ? whole : resolveCached(parent).resolve(whole.getFileName()));
    }

    /// The path after all links were followed, without a slash at its end.
    String resolveDirectory(String path) throws IOException {
        String real = FileNames.text(resolveCached(FileNames.path(path).normalize()));
        return real.equals("/") ? "" : real;
    }

    private Path resolveCached(Path directory) throws IOException {
        if (!directory.equals(cachedDirectory)) {
            cachedRealPath = resolveSymlinks(directory, 0);
            cachedDirectory = directory;
        }
        return cachedRealPath;
    }

    /// Also follows a link whose target does not exist yet, as Docker does.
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

    /// @param text `user[:group]`, names or numbers; empty for root. A number alone is also the group
    TarEntry.Owner resolveOwner(String text) throws IOException {
        if (text.isEmpty()) {
            return TarEntry.Owner.ROOT;
        }
        try {
            var identity = Accounts.readFromRoot(Path.of("/")).resolve(text.replaceFirst("^[0-9]+$", "$0:$0"), List.of());
            return new TarEntry.Owner(identity.uid(), identity.gid());
        } catch (ContainersException unknown) {
            throw new BuildException("unable to convert uid/gid chown string to host mapping: " + unknown.text());
        }
    }
}
