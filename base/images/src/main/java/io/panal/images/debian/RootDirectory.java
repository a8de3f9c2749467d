package io.panal.images.debian;

import static java.nio.file.StandardCopyOption.COPY_ATTRIBUTES;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;

import io.panal.images.debian.Packages.Archive;
import io.panal.images.transfer.Parallel;
import io.panal.kernel.system.FileTrees;
import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Assembles an image's root file system from Debian packages, and emulates the changes of the maintainer scripts.
///
/// The scripts are not executed, because that would require running the packages' programs inside the new root.
final class RootDirectory {
    /// The top-level directories that are symlinks into `/usr` in the image.
    private static final List<String> USR_MERGED_DIRECTORIES = List.of("bin", "sbin", "lib", "lib64");
    /// The documentation, locale and cache directories that are deleted from built images.
    private static final List<String> EXCLUDED_DIRECTORIES =
            List.of("usr/share/locale", "usr/share/man", "usr/share/info", "usr/share/lintian", "var/cache/ldconfig");

    /// Matches the programs in the directories of the default `PATH`.
    private static final String PROGRAMS_GLOB = "{,usr/,usr/local/}{bin,sbin}/*";

    /// The host directory in which the image's root file system is assembled.
    private final Path root;

    private RootDirectory(Path root) {
        this.root = root;
    }

    /// Creates the directory `root` with a merged `/usr`, and extracts the packages there.
    static RootDirectory unpack(List<Archive> archives, Path root) throws IOException {
        for (String name : USR_MERGED_DIRECTORIES) {
            Files.createDirectories(root.resolve("usr").resolve(name));
            Files.createSymbolicLink(root.resolve(name), Path.of("usr/" + name));
        }
        // Decompression dominates the time, so all cores are used. The files are extracted in order, so that equal
        // packages give equal images.
        Path tars = Files.createTempDirectory(root.resolveSibling("."), "tars");
        List<Parallel.Job> jobs = new ArrayList<>();
        for (Archive archive : archives) {
            var decompress =
                    HostProgram.of("dpkg-deb", "--fsys-tarfile", archive.file().toString());
            jobs.add(() -> decompress.runInto(tars.resolve(archive.file().getFileName())));
        }
        Parallel.run(Runtime.getRuntime().availableProcessors(), jobs);
        for (Archive archive : archives) {
            Path tar = tars.resolve(archive.file().getFileName());
            // dpkg-deb --extract would replace the links from /bin to /usr/bin by directories.
            HostProgram.of(
                            "tar",
                            "-x",
                            "-p",
                            "--keep-directory-symlink",
                            "--warning=no-timestamp",
                            "--force-local",
                            "-C",
                            root.toString(),
                            "-f",
                            tar.toString())
                    .run();
            Files.delete(tar);
        }
        Files.delete(tars);
        return new RootDirectory(root);
    }

    /// Finishes an image's root file system. Runs the steps that emulate Debian's maintainer scripts, runs
    /// `ldconfig` if this process is root, and removes documentation and the programs that the original lacks.
    void configure(List<PackageStep> steps, Original original) throws IOException {
        for (PackageStep step : steps) {
            step.run(root);
        }
        keepProgramsOf(original);
        if (isRootUser() && Files.exists(root.resolve("usr/sbin/ldconfig"))) {
            HostProgram.of("ldconfig", "-r", root.toString()).run();
        }
        for (String unwanted : EXCLUDED_DIRECTORIES) {
            FileTrees.delete(root.resolve(unwanted));
        }
        keepCopyrightsOnly();
    }

    /// Removes the programs that the original lacks. A kept symlink to such a program, as from `socat` to
    /// `socat1`, becomes a copy.
    private void keepProgramsOf(Original original) throws IOException {
        List<Path> programs = find(root, PROGRAMS_GLOB);
        List<Path> surplus = programs.stream()
                .filter(program -> !original.hasProgram(String.valueOf(program.getFileName())))
                .toList();
        for (Path program : programs) {
            if (Files.isSymbolicLink(program) && !surplus.contains(program)) {
                Path target =
                        program.resolveSibling(Files.readSymbolicLink(program)).normalize();
                if (surplus.contains(target)) {
                    Files.copy(target, program, REPLACE_EXISTING, COPY_ATTRIBUTES, LinkOption.NOFOLLOW_LINKS);
                }
            }
        }
        for (Path program : surplus) {
            FileTrees.delete(program);
        }
    }

    /// Removes the files and directories whose paths, relative to `root`, match `glob`.
    static void remove(Path root, String glob) throws IOException {
        for (Path file : find(root, glob)) {
            FileTrees.delete(file);
        }
    }

    /// Returns the files and directories whose paths, relative to `root`, match `glob`. Follows no symlink.
    static List<Path> find(Path root, String glob) throws IOException {
        PathMatcher matcher = root.getFileSystem().getPathMatcher("glob:" + glob);
        try (Stream<Path> files = Files.walk(root)) {
            return files.filter(file -> matcher.matches(root.relativize(file))).toList();
        }
    }

    /// Returns the latest modification time of the unpacked files, in seconds since 1970.
    long latestModificationSeconds() throws IOException {
        LatestModificationVisitor newest = new LatestModificationVisitor();
        Files.walkFileTree(root, newest);
        return newest.seconds;
    }

    /// Finds the latest modification time of the regular files in a directory tree.
    private static final class LatestModificationVisitor extends SimpleFileVisitor<Path> {
        /// The latest modification time seen so far, in seconds since 1970.
        private long seconds;

        @Override
        public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
            if (attributes.isRegularFile()) {
                seconds = Math.max(seconds, attributes.lastModifiedTime().toMillis() / 1000);
            }
            return FileVisitResult.CONTINUE;
        }
    }

    /// Streams the root file system to `reader` as a reproducible tar archive, sorted by name.
    ///
    /// @param newest the time, in seconds since 1970, to which later modification times are clamped
    void pack(long newest, HostProgram.Reader reader) throws IOException {
        List<String> words = new ArrayList<>(List.of(
                "tar", "-c", "--format=gnu", "--sort=name", "--numeric-owner", "--mtime=@" + newest, "--clamp-mtime"));
        if (!isRootUser()) {
            words.addAll(List.of("--owner=0", "--group=0"));
        }
        words.addAll(List.of("-C", root.toString(), "."));
        new HostProgram(words).run(reader);
    }

    /// Returns whether this process runs as root, judging by the owner of the unpacked directory.
    private boolean isRootUser() throws IOException {
        return Integer.valueOf(0).equals(Files.getAttribute(root, "unix:uid"));
    }

    /// Deletes all files in the image's `/usr/share/doc` except the `copyright` files.
    private void keepCopyrightsOnly() throws IOException {
        Path documents = root.resolve("usr/share/doc");
        if (!Files.exists(documents)) {
            return;
        }
        try (Stream<Path> files = Files.walk(documents)) {
            for (Path file : files.toList()) {
                boolean isDirectory = Files.isDirectory(file, LinkOption.NOFOLLOW_LINKS);
                if (!isDirectory && !file.endsWith("copyright")) {
                    Files.delete(file);
                }
            }
        }
    }
}
