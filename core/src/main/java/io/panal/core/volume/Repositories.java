package io.panal.core.volume;

import io.panal.core.Hashes;
import io.panal.core.model.Cluster;
import io.panal.core.model.Secret;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/// Derives the repositories of volumes and of the swarm's state from the one file that a user keeps. A node that
/// has one of them can open no other.
///
/// Each is a path below `RESTIC_REPOSITORY`. Its password is the HMAC-SHA256 of that path, with `RESTIC_PASSWORD`
/// as the key, in hexadecimal digits.
public final class Repositories {
    public static final String LOCATION = "RESTIC_REPOSITORY";
    public static final String PASSWORD = "RESTIC_PASSWORD";

    /// Other variables would let a secret run programs, as `RESTIC_PASSWORD_COMMAND` and `LD_PRELOAD` do.
    public static final List<String> KEYS = List.of(
            LOCATION,
            PASSWORD,
            "AWS_ACCESS_KEY_ID",
            "AWS_SECRET_ACCESS_KEY",
            "AWS_SESSION_TOKEN",
            "AWS_DEFAULT_REGION",
            "CA_CERTIFICATE",
            "SFTP_PRIVATE_KEY",
            "SFTP_HOST_KEY");

    /// The path of the swarm's state and its built images.
    public static final String STATE = "state";

    private Repositories() {}

    public static String pathOf(String volume) {
        return "volumes/" + volume;
    }

    /// The file for one path. It keeps the numbers and the mistakes of the lines for messages, but no comment and no
    /// unknown line.
    public static String deriveSettings(String file, String path) {
        return file.lines().map(line -> deriveLine(line, path) + "\n").collect(Collectors.joining());
    }

    /// The derived file for one volume, from a secret, in base 64.
    public static String ofVolume(Secret secret, String volume) {
        String file = new String(Base64.getDecoder().decode(secret.spec().data()), StandardCharsets.UTF_8);
        return Base64.getEncoder().encodeToString(deriveSettings(file, pathOf(volume)).getBytes(StandardCharsets.UTF_8));
    }

    /// Returns the repository's location in a secret; empty if it has none.
    static Optional<String> location(Secret secret) {
        return new String(Base64.getDecoder().decode(secret.spec().data()), StandardCharsets.UTF_8)
                .lines()
                .filter(line -> line.startsWith(LOCATION + "="))
                .map(line -> line.substring(LOCATION.length() + 1).strip())
                .reduce((_, last) -> last);
    }

    private static String deriveLine(String line, String path) {
        String[] parts = line.split("=", 2);
        if (line.isBlank() || line.startsWith("#")) {
            return "";
        }
        if (parts.length < 2 || !KEYS.contains(parts[0])) {
            return "?";
        }
        if (parts[1].matches("\".*\"|'.*'")) {
            return parts[0] + "=''";
        }
        return parts[1].isEmpty()
                ? line
                : switch (parts[0]) {
                    case LOCATION -> line.replaceFirst("/+$", "") + "/" + path;
                    case PASSWORD -> PASSWORD + "=" + Hashes.hmacHex(parts[1], path);
                    default -> line;
                };
    }

    /// The name under which a swarm signs its snapshots. A restored swarm continues that of its backup with a dot and
    /// a number, because the original may still run.
    public static String author(Cluster cluster) {
        String author = cluster.backups().author();
        return author.isEmpty() ? cluster.id().value() : author;
    }

    /// Whether a snapshot is the swarm's own, or that of a swarm from which it was restored. One without an author
    /// counts too, because `restic copy` adds none.
    public static boolean isAncestor(String author, String descendant) {
        return author.isEmpty() || (descendant + ".").startsWith(author + ".");
    }
}
