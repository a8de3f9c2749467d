package io.panal.node.engine.system;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.stream.Stream;

/// The commit and the time from which this program was built, as recorded beside the program's jars.
///
/// @param commit the abbreviated commit ID; empty if the program was not built in a repository
/// @param time the build time in RFC 3339; empty if the program runs from class files
public record BuildFacts(String commit, String time) {
    /// The empty commit and build time of a program that does not run from a jar.
    private static final BuildFacts UNKNOWN = new BuildFacts("", "");

    /// Reads the commit and build time of the running Panal installation, located through the class path.
    ///
    /// A class's code source cannot be used instead. With a class cache of JDK 25, the code source is the place
    /// where the cache was made, or is missing if that place is gone.
    public static BuildFacts read() throws IOException {
        Optional<Path> jar = Stream.of(System.getProperty("java.class.path").split(":"))
                .map(Path::of)
                .filter(entry -> entry.endsWith("panal-node.jar"))
                .findFirst();
        return jar.isEmpty() ? UNKNOWN : of(jar.get());
    }

    /// Reads the installation's `commit` file, and takes the jar's modification time as the build time.
    static BuildFacts of(Path jar) throws IOException {
        Path commit = jar.resolveSibling("..").resolve("commit");
        Instant built = Files.getLastModifiedTime(jar).toInstant();
        return new BuildFacts(
                Files.exists(commit) ? Files.readString(commit).strip() : "",
                built.truncatedTo(ChronoUnit.SECONDS).toString());
    }
}
