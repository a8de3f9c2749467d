package io.panal.cli.task;

import io.panal.api.text.Printable;
import io.panal.images.archive.FileNames;
import io.panal.images.archive.TarEntry;
import io.panal.images.archive.TarReader;
import io.panal.images.archive.TarWriter;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/// Packs files of this computer for a task, and unpacks a task's archive, which is untrusted.
final class LocalArchives {
    private LocalArchives() {}

    /// Writes a file or a directory under a name, and ends the archive.
    static void pack(Path source, String name, TarWriter tar) throws IOException {
        try (Stream<Path> files = Files.walk(source)) {
            for (Path file : (Iterable<Path>) files::iterator) {
                String path = file.equals(source) ? name : name + "/" + source.relativize(file);
                BasicFileAttributes facts =
                        Files.readAttributes(file, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
                int mode = (int) Files.getAttribute(file, "unix:mode", LinkOption.NOFOLLOW_LINKS) & 0777;
                Instant modified = facts.lastModifiedTime().toInstant();
                if (facts.isDirectory()) {
                    tar.add(TarEntry.directory(path, mode, TarEntry.Owner.ROOT, modified));
                } else if (facts.isSymbolicLink()) {
                    tar.add(TarEntry.symbolicLink(
                            path,
                            TarEntry.Owner.ROOT,
                            modified,
                            Files.readSymbolicLink(file).toString()));
                } else if (facts.isRegularFile()) {
                    try (InputStream content = Files.newInputStream(file)) {
                        tar.add(TarEntry.file(path, mode, TarEntry.Owner.ROOT, modified, facts.size()), content);
                    }
                } else {
                    throw new IOException(file + " is a socket, a pipe or a device");
                }
            }
        } catch (UncheckedIOException unreadable) {
            throw new IOException("cannot read " + unreadable.getMessage(), unreadable);
        }
        tar.finish();
    }

    /// Unpacks an archive of one file or directory: into `destination` if that is a directory, and else under
    /// that name. Nothing is written outside, or through a link.
    ///
    /// @param expected the name that the archive's top must have
    /// @return the names of the devices and pipes, which are left out
    static List<String> unpack(TarReader tar, String expected, Path destination) throws IOException {
        Path top = Files.isDirectory(destination)
                ? destination.toRealPath().resolve(expected).normalize()
                : Objects.requireNonNull(destination.toAbsolutePath().getParent())
                        .toRealPath()
                        .resolve(destination.getFileName());
        List<String> skipped = new ArrayList<>();
        for (Optional<TarEntry> next = tar.next(); next.isPresent(); next = tar.next()) {
            TarEntry entry = next.get();
            Path file = resolve(entry.name(), expected, top);
            switch (entry.kind()) {
                case DIRECTORY -> {
                    if (!Files.isDirectory(file, LinkOption.NOFOLLOW_LINKS)) {
                        Files.createDirectory(file);
                    }
                }
                case FILE -> replace(file, tar.content(), entry);
                case HARD_LINK -> {
                    try (InputStream original =
                            Files.newInputStream(resolve(entry.link(), expected, top), LinkOption.NOFOLLOW_LINKS)) {
                        replace(file, original, entry);
                    }
                }
                case SYMBOLIC_LINK -> {
                    Files.deleteIfExists(file);
                    Files.createSymbolicLink(file, FileNames.path(entry.link()));
                }
                case CHARACTER_DEVICE, BLOCK_DEVICE, PIPE -> skipped.add(entry.name());
            }
        }
        return skipped;
    }

    /// Returns the place of an archive's entry.
    ///
    /// @throws IOException if it lies outside `top`, or behind a link
    private static Path resolve(String name, String expected, Path top) throws IOException {
        Path relative = FileNames.path(name).normalize();
        Path start = Path.of(expected).normalize();
        boolean isInside = !relative.isAbsolute()
                && !relative.startsWith("..")
                && (expected.equals(".") || relative.startsWith(start));
        Path file = isInside ? top.resolve(start.relativize(relative)).normalize() : top;
        Path parent = Objects.requireNonNullElse(file.getParent(), file);
        if (!isInside || !file.startsWith(top) || !parent.toRealPath().equals(parent)) {
            throw new IOException(
                    "the task has sent %s, which would lie outside %s".formatted(Printable.line(name), top));
        }
        return file;
    }

    /// Writes a file beside its place first, so that a broken copy keeps what was there.
    private static void replace(Path file, InputStream content, TarEntry entry) throws IOException {
        Path partial = Files.createTempFile(file.getParent(), ".panal-cp", "");
        try (Closeable _ = () -> Files.deleteIfExists(partial)) {
            try (OutputStream out = Files.newOutputStream(partial)) {
                content.transferTo(out);
            }
            if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
                // Otherwise a power cut could leave an empty file in place of the old one.
                try (FileChannel written = FileChannel.open(partial, StandardOpenOption.WRITE)) {
                    written.force(false);
                }
            }
            Files.setAttribute(partial, "unix:mode", entry.mode() & 0777);
            Files.setLastModifiedTime(partial, FileTime.from(entry.modified()));
            Files.move(partial, file, StandardCopyOption.ATOMIC_MOVE);
        }
    }
}
