package io.panal.images.debian;

import io.panal.kernel.disk.Directories;
import io.panal.kernel.system.FileTrees;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/// A change to an image's root file system after unpacking the packages: either a change that a package's
/// maintainer script would make, or a change that the image needs.
sealed interface PackageStep {
    /// Copies a file within the image's root file system; does nothing if the source is missing.
    record Copy(String from, String to) implements PackageStep {}

    /// Creates a symlink at the path `at` with the target `to`, and replaces an existing file or empty directory.
    record Link(String at, String to) implements PackageStep {}

    /// Creates a symlink in the directory `at` to each file whose path matches `glob`.
    record LinkAll(String at, String glob) implements PackageStep {}

    /// Moves the files whose paths match `glob` to the path `to`, or into that directory if `to` ends with a
    /// slash.
    record Move(String glob, String to) implements PackageStep {}

    /// Removes files and directories from the image's root file system.
    ///
    /// @param glob the pattern of the paths to remove
    record Remove(String glob) implements PackageStep {}

    /// Creates a directory in the image's root file system.
    ///
    /// @param mode the permissions, such as `rwxr-xr-x`; a leading `t` adds the sticky bit
    record Directory(String at, String mode) implements PackageStep {}

    /// Sets both the UID and the GID of a file or directory to `id`; does nothing unless root builds the image.
    record Owner(String at, int id) implements PackageStep {}

    /// Writes a text file at the path `at`, and creates missing parent directories.
    record Text(String at, String content) implements PackageStep {}

    /// Appends a line to the existing text file at the path `at`.
    record Line(String at, String line) implements PackageStep {}

    /// Concatenates all files of the directory `from` into the file `to`, sorted by name.
    record Join(String from, String to) implements PackageStep {}

    /// Installs an executable script from Panal's resources at the path `at`.
    ///
    /// @param name the name of the resource, relative to this class
    record Script(String at, String name) implements PackageStep {
        /// Reads the script's content from the classpath.
        String text() throws IOException {
            try (InputStream text = Objects.requireNonNull(PackageStep.class.getResourceAsStream(name), name)) {
                return new String(text.readAllBytes(), StandardCharsets.UTF_8);
            }
        }
    }

    /// Installs a copy of a JDK of this host at the path `at`.
    ///
    /// @param isWhole whether to include the compiler and all other JDK tools
    record Java(String at, HostJdk jdk, boolean isWhole) implements PackageStep {}

    /// Creates a symlink to `/bin/busybox` for each of its applets.
    ///
    /// @param isFlat whether all links go into `/bin`, instead of each into the applet's usual directory
    record Applets(boolean isFlat) implements PackageStep {}

    /// Applies this step to the unpacked root file system at `root`.
    default void run(Path root) throws IOException {
        switch (this) {
            case Copy(String from, String to) -> copy(root.resolve(from), root.resolve(to));
            case Link(String at, String to) -> link(root.resolve(at), to);
            case LinkAll(String at, String glob) -> linkAll(root, at, glob);
            case Move(String glob, String to) -> move(root, glob, to);
            case Remove(String glob) -> RootDirectory.remove(root, glob);
            case Directory(String at, String mode) -> createDirectory(root.resolve(at), mode);
            case Owner(String at, int id) -> setOwner(root.resolve(at), id);
            case Text(String at, String content) -> {
                Files.createDirectories(root.resolve(at).resolveSibling("."));
                Files.writeString(root.resolve(at), content);
            }
            case Line(String at, String line) ->
                Files.writeString(root.resolve(at), line + "\n", StandardOpenOption.APPEND);
            case Join(String from, String to) -> concatenateFiles(root.resolve(from), root.resolve(to));
            case Script script -> writeScript(root.resolve(script.at()), script.text());
            case Java(String at, HostJdk jdk, boolean isWhole) -> installJava(jdk.home(), root.resolve(at), isWhole);
            case Applets(boolean isFlat) -> linkBusyboxApplets(root, isFlat);
        }
    }

    /// Copies a file with attributes, creating parent directories; does nothing if the source is missing.
    private static void copy(Path from, Path to) throws IOException {
        if (Files.exists(from)) {
            Files.createDirectories(to.resolveSibling("."));
            Files.copy(from, to, StandardCopyOption.REPLACE_EXISTING, StandardCopyOption.COPY_ATTRIBUTES);
        }
    }

    /// Creates or replaces the symlink `at` with the target `to`, creating parent directories.
    private static void link(Path at, String to) throws IOException {
        Files.createDirectories(at.resolveSibling("."));
        Files.deleteIfExists(at);
        Files.createSymbolicLink(at, Path.of(to));
    }

    /// Creates a symlink in the image's directory `at` to each file under `root` that matches `glob`.
    private static void linkAll(Path root, String at, String glob) throws IOException {
        for (Path file : RootDirectory.find(root, glob)) {
            link(root.resolve(at + "/" + file.getFileName()), "/" + root.relativize(file));
        }
    }

    /// Moves each file under `root` that matches `glob` to `to`, creating parent directories.
    private static void move(Path root, String glob, String to) throws IOException {
        for (Path file : RootDirectory.find(root, glob)) {
            Path target = root.resolve(to.endsWith("/") ? to + file.getFileName() : to);
            Files.createDirectories(target.resolveSibling("."));
            Files.move(file, target);
        }
    }

    /// Creates a directory with permissions such as `rwxr-xr-x`; a leading `t` adds the sticky bit.
    private static void createDirectory(Path at, String mode) throws IOException {
        Files.createDirectories(at);
        boolean isSticky = mode.startsWith("t");
        Files.setPosixFilePermissions(at, PosixFilePermissions.fromString(isSticky ? mode.substring(1) : mode));
        if (isSticky) {
            HostProgram.of("chmod", "+t", at.toString()).run();
        }
    }

    /// Sets a file's UID and GID to `id`, but only if root owns the file.
    private static void setOwner(Path at, int id) throws IOException {
        if (Integer.valueOf(0).equals(Files.getAttribute(at, "unix:uid"))) {
            Files.setAttribute(at, "unix:uid", id);
            Files.setAttribute(at, "unix:gid", id);
        }
    }

    /// Joins the text files of the directory `from`, sorted by name, into the file `to`.
    private static void concatenateFiles(Path from, Path to) throws IOException {
        StringBuilder text = new StringBuilder();
        for (Path file : Directories.list(from).stream().sorted().toList()) {
            text.append(Files.readString(file).strip()).append('\n');
        }
        Files.createDirectories(to.resolveSibling("."));
        Files.writeString(to, text);
    }

    /// Writes an executable text file, creating parent directories.
    private static void writeScript(Path at, String text) throws IOException {
        Files.createDirectories(at.resolveSibling("."));
        Files.writeString(at, text);
        Files.setPosixFilePermissions(at, PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    /// Copies the JDK in `home` to `at`, or builds a reduced runtime with jlink unless `isWhole`.
    private static void installJava(Path home, Path at, boolean isWhole) throws IOException {
        Files.createDirectories(at.resolveSibling("."));
        if (isWhole) {
            copyWithLinkedFiles(home, at);
            // Omits Java's sources, and modules that only jlink needs.
            Files.deleteIfExists(at.resolve("lib/src.zip"));
            FileTrees.delete(at.resolve("jmods"));
            return;
        }
        HostProgram.of(
                        home.resolve("bin/jlink").toString(),
                        // jlink exits before the C2 JIT compiler pays off.
                        "-J-XX:TieredStopAtLevel=1",
                        "--add-modules",
                        "java.se,jdk.crypto.ec,jdk.unsupported,jdk.zipfs,jdk.httpserver,jdk.net,jdk.charsets,jdk.localedata,jdk.jdwp.agent,jdk.management.agent,jdk.naming.dns",
                        "--strip-java-debug-attributes",
                        "--no-header-files",
                        "--no-man-pages",
                        "--output",
                        at.toString())
                .run();
    }

    /// Copies a directory, and replaces symlinks with the files that the links point to. Debian's JDK links to
    /// configuration files in `/etc`.
    static void copyWithLinkedFiles(Path from, Path to) throws IOException {
        HostProgram.of("cp", "-a", from.toString(), to.toString()).run();
        try (Stream<Path> files = Files.walk(to)) {
            for (Path link : files.filter(Files::isSymbolicLink).toList()) {
                Path original = from.resolve(to.relativize(link));
                Files.delete(link);
                if (Files.isRegularFile(original)) {
                    copy(original, link);
                }
            }
        }
    }

    /// Creates a symlink to `/bin/busybox` for each applet that the image's root file system lacks.
    private static void linkBusyboxApplets(Path root, boolean isFlat) throws IOException {
        List<String> names = HostProgram.ofAnyArchitecture(
                        root.resolve("bin/busybox"), isFlat ? "--list" : "--list-full")
                .output()
                .lines()
                .toList();
        for (String name : names) {
            Path at = root.resolve(isFlat ? "bin/" + name : name);
            if (!Files.exists(at, LinkOption.NOFOLLOW_LINKS)) {
                link(at, "/bin/busybox");
            }
        }
    }
}
