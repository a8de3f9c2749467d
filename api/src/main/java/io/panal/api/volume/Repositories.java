package io.panal.api.volume;

import io.panal.api.Hashes;
import io.panal.api.model.Cluster;
import io.panal.api.model.Secret;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/// Derives a separate restic repository for each volume and for the swarm's state from the user's single settings
/// file. A node with a derived password cannot open any other repository.
///
/// Each repository is a path below `RESTIC_REPOSITORY`. The password is the hexadecimal HMAC-SHA256 of that path,
/// with `RESTIC_PASSWORD` as the key.
public final class Repositories {
    /// The name of restic's environment variable for the repository's path or URL.
    public static final String LOCATION = "RESTIC_REPOSITORY";
    /// The name of restic's environment variable for the repository's password.
    public static final String PASSWORD = "RESTIC_PASSWORD";

    /// The allowlist of variables in a repository's settings file. Other variables, such as
    /// `RESTIC_PASSWORD_COMMAND` and `LD_PRELOAD`, would let a secret run programs.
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

    /// The variable that only the leader adds: the route of a permit in JSON.
    public static final String RELAY = "PANAL_RELAY";

    /// The repository path for backups of the swarm's state and built images.
    public static final String STATE = "state";

    private Repositories() {}

    /// Returns the path of a volume's repository, relative to `RESTIC_REPOSITORY`.
    public static String pathOf(String volume) {
        return "volumes/" + volume;
    }

    /// Converts the user's shared backup settings to the settings of one restic repository, with a location and
    /// password derived from `path`.
    ///
    /// Line numbers and syntax errors are preserved for error messages, but the content of comments and unknown
    /// lines is dropped.
    public static String deriveSettings(String file, String path) {
        return file.lines().map(line -> deriveLine(line, path) + "\n").collect(Collectors.joining());
    }

    /// Returns the settings file of one volume's restic backup repository, in Base64. The settings are derived
    /// from the user's secret.
    public static String ofVolume(Secret secret, String volume) {
        return encode(deriveSettings(decode(secret), pathOf(volume)));
    }

    /// Returns the text of a secret.
    public static String decode(Secret secret) {
        return new String(Base64.getDecoder().decode(secret.spec().data()), StandardCharsets.UTF_8);
    }

    /// Returns settings in Base64, as an order carries them.
    public static String encode(String settings) {
        return Base64.getEncoder().encodeToString(settings.getBytes(StandardCharsets.UTF_8));
    }

    /// Returns the value of `RESTIC_REPOSITORY` in a secret; empty if the variable is missing.
    public static Optional<String> location(Secret secret) {
        return findValue(secret, LOCATION).map(String::strip);
    }

    /// Returns whether two secrets have the same repository and password.
    public static boolean opensSameBackups(Secret one, Secret other) {
        return location(one).equals(location(other)) && findValue(one, PASSWORD).equals(findValue(other, PASSWORD));
    }

    /// Returns the last value of a variable in a secret; empty if the variable is missing.
    private static Optional<String> findValue(Secret secret, String key) {
        return decode(secret)
                .lines()
                .filter(line -> line.startsWith(key + "="))
                .map(line -> line.substring(key.length() + 1))
                .reduce((_, last) -> last);
    }

    /// Rewrites a `KEY=value` line of restic's settings for the sub-repository at `path`. Derives the location and
    /// password, and redacts comments and invalid lines.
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

    /// Returns the name with which this swarm tags backup snapshots, by default the cluster id.
    ///
    /// A swarm restored from a backup uses the original name plus `.N`, because the original swarm may still run.
    public static String author(Cluster cluster) {
        String author = cluster.backups().author();
        return author.isEmpty() ? cluster.id().value() : author;
    }

    /// Returns whether a backup snapshot was written by the swarm `descendant`, or by a swarm from which
    /// `descendant` was restored. A snapshot without an author also matches, because `restic copy` records none.
    public static boolean isAncestor(String author, String descendant) {
        return author.isEmpty() || (descendant + ".").startsWith(author + ".");
    }
}
