package io.panal.cli.stack;

import io.panal.compose.stack.ImageBuild;
import io.panal.core.text.Glob;
import io.panal.core.text.IgnoreFile;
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
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/// Packs a build context directory into a tar archive, omitting the files that `.dockerignore` excludes.
final class BuildContext {
    /// The reserved name under which the Dockerfile is added to the archive, because the original may be outside
    /// the directory, ignored or inline.
    static final String DOCKERFILE = ".panal.Dockerfile";

    private static final String DOCKERIGNORE = ".dockerignore";

    /// The tar stream into which the build context is packed.
    private final TarWriter archive;
    /// The `.dockerignore` patterns, in file order. The last match wins.
    private final List<Rule> rules;

    /// One pattern of a `.dockerignore`.
    ///
    /// @param excludes whether matching paths are excluded; false for a `!` pattern
    private record Rule(Glob pattern, boolean excludes) {}

    private BuildContext(TarWriter archive, List<Rule> rules) {
        this.archive = archive;
        this.rules = rules;
    }

    /// Writes a build's context directory and Dockerfile as a tar archive, honouring `.dockerignore`.
    static void write(ImageBuild build, OutputStream out) throws IOException {
        var context = new BuildContext(new TarWriter(out), readIgnoreRules(build));
        context.addBelow(Path.of(build.context()), "");
        context.add(
                DOCKERFILE,
                build.inline().isPresent()
                        ? build.inline().get().getBytes(StandardCharsets.UTF_8)
                        : Files.readAllBytes(Path.of(build.dockerfilePath())));
        context.add(DOCKERFILE + DOCKERIGNORE, (DOCKERFILE + "*").getBytes(StandardCharsets.UTF_8));
        context.archive.finish();
    }

    private static List<Rule> readIgnoreRules(ImageBuild build) throws IOException {
        Path specific = Path.of(build.dockerfilePath() + DOCKERIGNORE);
        Path file = Files.exists(specific) ? specific : Path.of(build.context(), DOCKERIGNORE);
        String text = Files.exists(file) ? FileNames.text(Files.readAllBytes(file)) : "";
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

    /// Returns whether `.dockerignore` excludes this path, relative to the build context.
    private boolean isExcluded(String name) {
        return rules.reversed().stream()
                .filter(rule -> rule.pattern().matchesPathOrParent(name))
                .findFirst()
                .filter(Rule::excludes)
                .isPresent();
    }

    /// Adds a directory's files to the archive recursively, except for ignored files.
    ///
    /// @param above the directory's prefix in the archive
    private void addBelow(Path directory, String above) throws IOException {
        List<Path> files = Directories.list(directory).stream().sorted().toList();
        for (Path file : files) {
            String name = above + FileNames.text(file.getFileName());
            boolean isIncluded = !isExcluded(name);
            if (isIncluded) {
                add(file, name);
            }
            // An excluded directory often holds a container's data, which this user may not read.
            if (Files.isDirectory(file, LinkOption.NOFOLLOW_LINKS)
                    && (isIncluded || (hasNegatedRules() && Files.isReadable(file)))) {
                addBelow(file, name + "/");
            }
        }
    }

    /// Returns whether `.dockerignore` has a `!` pattern, which may include files of an excluded directory.
    private boolean hasNegatedRules() {
        return rules.stream().anyMatch(rule -> !rule.excludes());
    }

    /// Adds a directory entry, symlink or regular file to the archive, owned by root. Sockets, pipes and devices
    /// are skipped.
    private void add(Path file, String name) throws IOException {
        var facts = Files.readAttributes(file, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
        int mode = (int) Files.getAttribute(file, "unix:mode", LinkOption.NOFOLLOW_LINKS) & 07777;
        Instant modified = facts.lastModifiedTime().toInstant();
        if (facts.isDirectory()) {
            archive.add(TarEntry.directory(name, mode, Owner.ROOT, modified));
        } else if (facts.isSymbolicLink()) {
            String target = FileNames.text(Files.readSymbolicLink(file));
            archive.add(TarEntry.symbolicLink(name, Owner.ROOT, modified, target));
        } else if (facts.isRegularFile()) {
            try (InputStream content = Files.newInputStream(file, LinkOption.NOFOLLOW_LINKS)) {
                archive.add(TarEntry.file(name, mode, Owner.ROOT, modified, facts.size()), content);
            }
        }
    }

    /// Adds a file with this content to the archive, owned by root.
    private void add(String name, byte[] content) throws IOException {
        archive.add(
                TarEntry.file(name, 0600, Owner.ROOT, Instant.EPOCH, content.length),
                new ByteArrayInputStream(content));
    }
}
