package io.panal.node.engine.system;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.stream.Stream;

/// When and from which commit this program was built, as recorded beside its jars.
///
/// @param commit shortened id; empty if it was not built in a repository
/// @param time RFC 3339; empty if the program runs from class files
public record BuildFacts(String commit, String time) {
    private static final BuildFacts UNKNOWN = new BuildFacts("", "");

    /// Reads the facts about the installed program that this process runs.
    ///
    /// The class path says where it is. A class's own code source does not: for a class from the class cache it is
    /// the place where the cache was made, or none if that is gone
    /// (`findings/java-class-caches-remember-where-jars-were.sh`).
    public static BuildFacts read() throws IOException {
        Optional<Path> jar = Stream.of(System.getProperty("java.class.path").split(":"))
                .map(Path::of)
                .filter(entry -> entry.endsWith("panal-node.jar"))
                .findFirst();
        return jar.isEmpty() ? UNKNOWN : of(jar.get());
    }

    static BuildFacts of(Path jar) throws IOException {
        Path commit = jar.resolveSibling("..").resolve("commit");
        Instant built = Files.getLastModifiedTime(jar).toInstant();
        return new BuildFacts(
                Files.exists(commit) ? Files.readString(commit).strip() : "",
                built.truncatedTo(ChronoUnit.SECONDS).toString());
    }
}
