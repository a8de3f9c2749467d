package io.panal.cli.stack;

import io.panal.api.text.Glob;
import io.panal.api.text.IgnoreFile;
import io.panal.api.text.Utf8;
import io.panal.compose.stack.ImageBuild;
import io.panal.images.archive.FileNames;
import io.panal.images.archive.TarEntry;
import io.panal.images.archive.TarEntry.Owner;
import io.panal.images.archive.TarWriter;
import io.panal.kernel.disk.Directories;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;

/// Lists and reads the files of a build context directory, omitting the files that `.dockerignore` excludes or the
/// Dockerfile does not read.
final class BuildContext {
    /// The reserved name under which the Dockerfile is added to the context, because the original may be outside
    /// the directory, ignored or inline.
    static final String DOCKERFILE = ".panal.Dockerfile";

    private static final String DOCKERIGNORE = ".dockerignore";
    /// The coarsest resolution of file times. A file that has changed within this time can change again without
    /// getting new times.
    private static final Duration TIME_RESOLUTION = Duration.ofSeconds(2);
    /// The bits of a Unix mode that hold the file's type.
    private static final int TYPE_MASK = 0170000;
    private static final int TYPE_DIRECTORY = 0040000;
    private static final int TYPE_FILE = 0100000;
    private static final int TYPE_SYMLINK = 0120000;
    private static final int BUFFER_BYTES = 1 << 18;

    /// The directory of the context.
    private final Path root;
    /// The `.dockerignore` patterns, in file order. The last match wins.
    private final List<Rule> rules;
    /// The files that the build may read.
    private final Selection selection;
    /// Is true if a selected path leads through a symbolic link, whose target may not be selected.
    private boolean hasLinkedSource;
    /// The time before which a file must have last changed for its stamp to identify its content.
    private final Instant settledBefore;
    /// The contents of the files that the client adds to the context, by name.
    private final Map<String, byte[]> generated = new TreeMap<>();
    /// The listed files: those of the directory, and then the generated files.
    private final List<LocalFile> files = new ArrayList<>();
    private final byte[] buffer = new byte[BUFFER_BYTES];

    /// One pattern of a `.dockerignore`.
    ///
    /// @param excludes whether matching paths are excluded; false for a `!` pattern
    private record Rule(Glob pattern, boolean excludes) {}

    /// A file, directory or symlink of the context.
    ///
    /// @param stamp a hash of the name and the metadata, including the inode and its change time, which no program
    ///     can set back
    /// @param isSettled whether any later edit would change the stamp
    record LocalFile(TarEntry entry, long stamp, boolean isSettled) {}

    /// Signals that a file was edited, added or removed while the context was being read.
    static final class ChangedException extends IOException {
        private static final long serialVersionUID = 1L;

        ChangedException(String name) {
            super(("%s changed while the build context was being uploaded: "
                            + "deploy again when nothing writes to it, or add it to .dockerignore")
                    .formatted(FileNames.toDisplayName(name)));
        }
    }

    /// Receives the files of a directory tree.
    private interface Visitor {
        /// Handles a file that is not excluded.
        void visit(LocalFile file) throws IOException;
    }

    private BuildContext(Path root, List<Rule> rules, Selection selection, Instant now) {
        this.selection = selection;
        this.root = root;
        this.rules = rules;
        this.settledBefore = now.minus(TIME_RESOLUTION);
    }

    /// Lists a build's context directory and Dockerfile, without reading the directory's contents.
    static BuildContext scan(ImageBuild build, Selection selection, Instant now) throws IOException {
        return scan(new Source(Path.of(build.context()), findIgnoreFile(build), selection), readDockerfile(build), now);
    }

    /// Returns the Dockerfile of a build whose context is on this host.
    static byte[] readDockerfile(ImageBuild build) throws IOException {
        return build.inline().isPresent()
                ? build.inline().get().getBytes(StandardCharsets.UTF_8)
                : Files.readAllBytes(Path.of(build.dockerfilePath()));
    }

    /// A directory, and what decides which of its files a build gets.
    record Source(Path root, Path ignoreFile, Selection selection) {}

    /// Lists a directory, and adds the Dockerfile.
    static BuildContext scan(Source source, byte[] dockerfile, Instant now) throws IOException {
        var context = new BuildContext(source.root(), readIgnoreRules(source.ignoreFile()), source.selection(), now);
        context.walk(source.root(), "", source.selection(), context.files::add);
        if (context.hasLinkedSource) {
            return scan(new Source(source.root(), source.ignoreFile(), Selection.ALL), dockerfile, now);
        }
        context.generate(DOCKERFILE, dockerfile);
        context.generate(DOCKERFILE + DOCKERIGNORE, (DOCKERFILE + "*").getBytes(StandardCharsets.UTF_8));
        return context;
    }

    /// Returns whether two builds have the same files, except for their Dockerfiles.
    static boolean isShared(ImageBuild build, ImageBuild other) {
        return build.context().equals(other.context()) && findIgnoreFile(build).equals(findIgnoreFile(other));
    }

    List<LocalFile> files() {
        return Collections.unmodifiableList(files);
    }

    /// Returns the total size of the files' contents.
    long sizeBytes() {
        return files.stream().mapToLong(file -> file.entry().sizeBytes()).sum();
    }

    /// Writes the listed number of bytes of a regular file.
    ///
    /// @throws ChangedException if the file has become shorter or is gone
    void writeContent(TarEntry entry, OutputStream out) throws IOException {
        byte[] content = generated.get(entry.name());
        try (InputStream in = content != null
                ? new ByteArrayInputStream(content)
                : Files.newInputStream(root.resolve(FileNames.path(entry.name())), LinkOption.NOFOLLOW_LINKS)) {
            for (long left = entry.sizeBytes(); left > 0; ) {
                int count = in.read(buffer, 0, (int) Math.min(left, buffer.length));
                if (count < 0) {
                    throw new ChangedException(entry.name());
                }
                out.write(buffer, 0, count);
                left -= count;
            }
        } catch (IOException failed) {
            // The file may have been removed, or replaced by a file of another type.
            requireUnchanged();
            throw failed;
        }
    }

    /// Writes the whole context as a tar archive, for a daemon that stores no contexts.
    void writeArchive(OutputStream out) throws IOException {
        var archive = new TarWriter(out);
        for (LocalFile file : files) {
            archive.writeHeader(file.entry());
            if (file.entry().sizeBytes() > 0) {
                writeContent(file.entry(), out);
                archive.padToBlock(file.entry().sizeBytes());
            }
        }
        requireUnchanged();
        archive.finish();
    }

    /// Lists the directory again, so that no image is built from a mixture of two versions.
    ///
    /// @throws ChangedException if a file differs from the first list
    void requireUnchanged() throws IOException {
        Map<String, LocalFile> expected = new HashMap<>();
        for (LocalFile file : files.subList(0, files.size() - generated.size())) {
            expected.put(file.entry().name(), file);
        }
        walk(root, "", selection, file -> {
            LocalFile before = expected.remove(file.entry().name());
            // The times of a directory also change with its ignored files.
            if (before == null || (before.stamp() != file.stamp() && !(isDirectory(before) && isDirectory(file)))) {
                throw new ChangedException(file.entry().name());
            }
        });
        if (!expected.isEmpty()) {
            throw new ChangedException(Collections.min(expected.keySet()));
        }
    }

    private static boolean isDirectory(LocalFile file) {
        return file.entry().kind() == TarEntry.Kind.DIRECTORY;
    }

    /// Returns the path of the `.dockerignore` that applies to a build. The file need not exist.
    private static Path findIgnoreFile(ImageBuild build) {
        Path specific = Path.of(build.dockerfilePath() + DOCKERIGNORE);
        return Files.exists(specific) ? specific : Path.of(build.context(), DOCKERIGNORE);
    }

    private static List<Rule> readIgnoreRules(Path file) throws IOException {
        String text = Files.exists(file) ? FileNames.text(Files.readAllBytes(file)) : "";
        // Such a file would exclude nothing, and so put secrets into the image.
        if (text.indexOf(0) >= 0) {
            throw new IOException(file + ": " + Utf8.ADVICE);
        }
        List<Rule> rules = new ArrayList<>();
        for (String pattern : IgnoreFile.patterns(text)) {
            boolean excludes = !pattern.startsWith("!");
            try {
                rules.add(new Rule(Glob.compileForPath(pattern.substring(excludes ? 0 : 1)), excludes));
            } catch (Glob.Malformed wrong) {
                throw new IOException(file + ": " + wrong.getMessage(), wrong);
            }
        }
        return rules;
    }

    /// Returns whether this path, relative to the build context, is reserved or excluded by `.dockerignore`.
    private boolean isExcluded(String name) {
        if (name.startsWith(DOCKERFILE)) {
            return true;
        }
        for (Rule rule : rules.reversed()) {
            if (rule.pattern().matchesPathOrParent(name)) {
                return rule.excludes();
            }
        }
        return false;
    }

    /// Visits a directory's files recursively and in order, except for ignored files.
    ///
    /// @param above the directory's prefix in the context
    private void walk(Path directory, String above, Selection selected, Visitor visitor) throws IOException {
        for (Path path : Directories.list(directory).stream().sorted().toList()) {
            String name = above + FileNames.text(path.getFileName());
            Selection below = selected.enter(FileNames.text(path.getFileName()));
            if (below.isEmpty()) {
                continue;
            }
            boolean isExcluded = isExcluded(name);
            try {
                Optional<LocalFile> file = isExcluded ? Optional.empty() : describe(path, name);
                if (file.isPresent()) {
                    hasLinkedSource |= file.get().entry().kind() == TarEntry.Kind.SYMBOLIC_LINK
                            && selected.isNamed(FileNames.text(path.getFileName()));
                    visitor.visit(file.get());
                }
                if (file.isPresent() ? isDirectory(file.get()) : mayHaveIncludedFiles(path)) {
                    walk(path, name + "/", below, visitor);
                }
            } catch (NoSuchFileException _) {
                if (!isExcluded) {
                    throw new ChangedException(name);
                }
            }
        }
    }

    /// Returns whether an excluded path is a directory in which a `!` pattern may include files.
    private boolean mayHaveIncludedFiles(Path path) {
        // An excluded directory often holds a container's data, which this user may not read.
        return rules.stream().anyMatch(rule -> !rule.excludes())
                && Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)
                && Files.isReadable(path);
    }

    /// Describes a directory, symlink or regular file as owned by root. Returns empty for sockets, pipes and
    /// devices.
    private Optional<LocalFile> describe(Path path, String name) throws IOException {
        Map<String, Object> stat =
                Files.readAttributes(path, "unix:mode,size,ino,ctime,lastModifiedTime", LinkOption.NOFOLLOW_LINKS);
        int mode = (int) Objects.requireNonNull(stat.get("mode"));
        long size = (long) Objects.requireNonNull(stat.get("size"));
        long inode = (long) Objects.requireNonNull(stat.get("ino"));
        Instant changed = ((FileTime) Objects.requireNonNull(stat.get("ctime"))).toInstant();
        Instant modified = ((FileTime) Objects.requireNonNull(stat.get("lastModifiedTime"))).toInstant();
        Optional<TarEntry> entry = switch (mode & TYPE_MASK) {
            case TYPE_DIRECTORY -> Optional.of(TarEntry.directory(name, mode & 07777, Owner.ROOT, modified));
            case TYPE_FILE -> Optional.of(TarEntry.file(name, mode & 07777, Owner.ROOT, modified, size));
            case TYPE_SYMLINK ->
                Optional.of(TarEntry.symbolicLink(
                        name, Owner.ROOT, modified, FileNames.text(Files.readSymbolicLink(path))));
            default -> Optional.empty();
        };
        long stamp = hash(
                name,
                mode,
                size,
                inode,
                changed.getEpochSecond(),
                changed.getNano(),
                modified.getEpochSecond(),
                modified.getNano());
        // Some file systems keep no change time, and report 1970.
        boolean isSettled = changed.isBefore(settledBefore) && changed.getEpochSecond() > 1;
        return entry.map(header -> new LocalFile(header, stamp, isSettled));
    }

    /// Returns a 64-bit hash of a name and numbers. SHA-256 would cost a new JVM more than the system calls do.
    private static long hash(String name, long... numbers) {
        long hash = 0;
        for (long number : numbers) {
            hash = new SplittableRandom(hash ^ number).nextLong();
        }
        for (int i = 0; i < name.length(); i++) {
            hash = new SplittableRandom(hash ^ name.charAt(i)).nextLong();
        }
        return hash;
    }

    /// Adds a file with this content to the context, owned by root.
    private void generate(String name, byte[] content) {
        generated.put(name, content);
        files.add(new LocalFile(TarEntry.file(name, 0600, Owner.ROOT, Instant.EPOCH, content.length), 0, false));
    }
}
