package io.panal.volumes.backup;

import io.panal.api.codec.Codec;
import io.panal.api.model.Secret;
import io.panal.api.volume.Repositories;
import io.panal.core.volume.RepositoryPermit;
import io.panal.kernel.crypto.Pem;
import io.panal.volumes.relay.Gateway;
import io.panal.volumes.relay.Managers;
import io.panal.volumes.relay.S3Gateway;
import io.panal.volumes.relay.SftpGateway;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// The location and the credentials of a restic repository, parsed from the `KEY=VALUE` lines of a secret or a
/// file.
public final class Repository {
    /// The name of the file that receives ssh's error messages, because restic often exits before passing these
    /// messages on.
    static final String SSH_LOG = "ssh.log";

    /// The name of the setting with the restic repository's URL or directory.
    private static final String LOCATION = Repositories.LOCATION;
    /// The name of the setting with the password that encrypts the backups.
    private static final String PASSWORD = Repositories.PASSWORD;
    /// The name of the setting with the Base64-encoded SSH key for the SFTP login.
    private static final String PRIVATE_KEY = "SFTP_PRIVATE_KEY";
    /// The name of the setting with the SFTP server's public key.
    private static final String HOST_KEY = "SFTP_HOST_KEY";
    /// The name of the setting with the Base64-encoded CA certificate of the backup server.
    private static final String CERTIFICATE = "CA_CERTIFICATE";

    /// Matches a repository location of the form `sftp://USER@HOST[:PORT]/PATH`.
    private static final Pattern SFTP = Pattern.compile(
            "sftp://(?<user>\\w[\\w.-]*)@(?<host>\\w[\\w.-]*|\\[[0-9a-fA-F:]+])(:(?<port>\\d{1,5}))?/(?<path>.+)");
    /// Matches a repository location of the form `sftp:USER@HOST:PATH`.
    private static final Pattern SHORT_SFTP = Pattern.compile("sftp:([^/:]+):(.+)");
    /// Extracts the key type and the key from a line of `ssh-keyscan`.
    private static final Pattern PUBLIC_KEY = Pattern.compile("(?:^|\\s)((?:ssh|ecdsa)-\\S+ [A-Za-z0-9+/=]+)");

    /// The source of the settings, as error messages name it: `secret backups`, or `the file`.
    private final String origin;
    /// The backup repository's settings by name, such as `RESTIC_PASSWORD`.
    private final Map<String, String> values;

    /// The way to the managers, if they keep the server's key.
    private final Optional<RepositoryPermit.Route> route;

    private Repository(String origin, Map<String, String> values, Optional<RepositoryPermit.Route> route) {
        this.route = route;
        this.origin = origin;
        this.values = values;
    }

    /// Parses the repository settings in a swarm secret.
    ///
    /// @throws IOException if the settings are invalid
    public static Repository of(Secret secret) throws IOException {
        return fromBase64("secret " + secret.spec().name(), secret.spec().data());
    }

    /// Parses repository settings from Base64-encoded text, as [#of(String, String)] does for plain text.
    public static Repository fromBase64(String origin, String base64) throws IOException {
        return of(origin, new String(Base64.getDecoder().decode(base64), StandardCharsets.UTF_8));
    }

    /// Parses the Base64-encoded settings in an order of the leader, which may end with a permit.
    static Repository ofOrder(String origin, String base64) throws IOException {
        String[] parts = new String(Base64.getDecoder().decode(base64), StandardCharsets.UTF_8)
                .split("\n" + Repositories.RELAY + "=", 2);
        return new Repository(
                origin,
                of(origin, parts[0]).values,
                parts.length == 1
                        ? Optional.empty()
                        : Optional.of(Codec.JSON.read(
                                parts[1].getBytes(StandardCharsets.UTF_8), RepositoryPermit.Route.class)));
    }

    /// Parses and validates repository settings from `KEY=VALUE` lines. Ignores blank lines and `#` comments.
    ///
    /// @param origin the source of the text, for messages: `secret backups`, or `the file`
    /// @throws IOException if the settings are invalid; the message quotes no value
    public static Repository of(String origin, String text) throws IOException {
        Map<String, String> values = new TreeMap<>();
        int number = 0;
        for (String line : text.lines().toList()) {
            number++;
            if (line.isBlank() || line.startsWith("#")) {
                continue;
            }
            String[] parts = line.split("=", 2);
            if (parts.length < 2 || !Repositories.KEYS.contains(parts[0]) || line.contains("\0")) {
                throw new IOException("line %d of %s is not KEY=VALUE with a known key: use only %s"
                        .formatted(number, origin, String.join(", ", Repositories.KEYS)));
            }
            if (parts[1].matches("\".*\"|'.*'")) {
                throw new IOException("%s in %s is in quotes, which would become a part of it: remove them"
                        .formatted(parts[0], origin));
            }
            values.put(parts[0], parts[1]);
        }
        values.computeIfPresent(
                LOCATION, (_, place) -> SHORT_SFTP.matcher(place).replaceFirst("sftp://$1/$2"));
        var repository = new Repository(origin, values, Optional.empty());
        repository.validate();
        return repository;
    }

    /// Checks that the backup location is supported, and that the password and the required credentials are set.
    private void validate() throws IOException {
        require(LOCATION, "a directory, sftp:USER@HOST:PATH or s3:https://HOST/BUCKET");
        require(PASSWORD, "the password that encrypts the backups");
        if (SFTP.matcher(value(LOCATION)).matches()) {
            require(PRIVATE_KEY, "the output of base64 -w0 KEY_FILE");
            if (!PUBLIC_KEY.matcher(value(HOST_KEY)).find()) {
                throw new IOException("%s lacks the server's key: add a line %s= with one line of ssh-keyscan HOST"
                        .formatted(origin, HOST_KEY));
            }
        } else if (value(LOCATION).matches("s3:[^@]+")) {
            require("AWS_ACCESS_KEY_ID", "the access key");
            require("AWS_SECRET_ACCESS_KEY", "the secret key");
        } else if (!isDirectory()) {
            throw new IOException(
                    "%s in %s is not supported: give an absolute directory, sftp:USER@HOST:PATH, sftp://USER@HOST:PORT//PATH or s3:https://HOST/BUCKET"
                            .formatted(LOCATION, origin));
        }
    }

    /// Throws if a repository setting is missing or empty.
    ///
    /// @param meaning the description of the expected value, for the message
    private void require(String key, String meaning) throws IOException {
        if (value(key).isEmpty()) {
            throw new IOException("%s lacks %s: add a line %s= with %s".formatted(origin, key, key, meaning));
        }
    }

    /// Returns a repository setting, or an empty string if unset.
    private String value(String key) {
        return values.getOrDefault(key, "");
    }

    /// Returns the repository at a path below this repository, with a derived password; see [Repositories].
    public Repository derive(String path) throws IOException {
        return of(
                origin,
                Repositories.deriveSettings(
                        values.entrySet().stream()
                                .map(entry -> entry.getKey() + "=" + entry.getValue())
                                .collect(Collectors.joining("\n")),
                        path));
    }

    /// Returns a separate backup repository for an additional swarm that has the same backup settings. The
    /// location gets a suffix: `LOCATION+NUMBER`.
    ///
    /// @param number the repository's number from 1, where 1 is this repository
    Repository withNumber(int number) {
        Map<String, String> other = new TreeMap<>(values);
        other.put(LOCATION, value(LOCATION) + (number == 1 ? "" : "+" + number));
        return new Repository(origin, other, route);
    }

    /// Returns whether the repository's password has fewer than 20 characters. A node could recover such a
    /// password from a derived password by brute force.
    public boolean hasWeakPassword() {
        return value(PASSWORD).length() < 20;
    }

    /// Returns whether the repository is a local directory on the node that runs restic.
    public boolean isDirectory() {
        return value(LOCATION).startsWith("/");
    }

    /// Returns whether the repository is on an SFTP server.
    boolean isSftp() {
        return value(LOCATION).startsWith("sftp:");
    }

    /// Returns the environment variables for restic: all settings except the SSH keys and the CA certificate.
    Map<String, String> environment() {
        Map<String, String> variables = new TreeMap<>(values);
        variables.keySet().removeAll(List.of(PRIVATE_KEY, HOST_KEY, CERTIFICATE));
        return variables;
    }

    /// Returns the directory on the SFTP server, which is absolute or relative to the login's.
    String sftpPath() {
        return matchSftp().group("path");
    }

    private Matcher matchSftp() {
        Matcher sftp = SFTP.matcher(value(LOCATION));
        if (!sftp.matches()) {
            throw new IllegalStateException(this + " is not on an SFTP server");
        }
        return sftp;
    }

    /// Writes ssh's files into a directory that only root can read, and returns the command that speaks SFTP.
    List<String> prepareSsh(Path directory) throws IOException {
        return List.of(
                "ssh",
                "-F",
                writeSshConfig(matchSftp(), directory).toString(),
                "-E",
                directory.resolve(SSH_LOG).toString(),
                "-s",
                "repository",
                "sftp");
    }

    /// Starts the gateway for restic; empty if this node has the server's key itself.
    ///
    /// @param directory a directory that only root can read
    Optional<Gateway> openGateway(Managers.Connector connector, Path directory) throws IOException {
        if (route.isEmpty() || isDirectory()) {
            return Optional.empty();
        }
        var managers = new Managers(connector, route.get());
        if (isSftp()) {
            return Optional.of(new SftpGateway(managers, directory.resolve(SSH_LOG)));
        }
        List<X509Certificate> cas =
                value(CERTIFICATE).isEmpty() ? List.of() : Pem.certificates(decodeBase64Value(CERTIFICATE));
        return Optional.of(new S3Gateway(managers, value(LOCATION), cas, directory));
    }

    /// Writes the SSH configuration and keys, or the CA certificate, that restic needs for this repository.
    ///
    /// @param directory a directory that only root can read
    /// @return the options that make restic use the files
    List<String> writeCredentialFiles(Path directory) throws IOException {
        if (isSftp()) {
            return List.of(
                    "--option",
                    prepareSsh(directory).stream()
                            .map(word -> word.startsWith("/") ? "'" + word + "'" : word)
                            .collect(Collectors.joining(" ", "sftp.command=", "")));
        }
        return value(CERTIFICATE).isEmpty()
                ? List.of()
                : List.of(
                        "--cacert",
                        writePrivateFile(directory, decodeBase64Value(CERTIFICATE))
                                .toString());
    }

    /// Writes an SSH configuration and the key files for the SFTP server, and returns the configuration's path.
    private Path writeSshConfig(Matcher sftp, Path directory) throws IOException {
        String hostKey = PUBLIC_KEY
                .matcher(value(HOST_KEY))
                .results()
                .findFirst()
                .orElseThrow()
                .group(1);
        return writePrivateFile(directory, """
                HostName %s
                Port %s
                User %s
                IdentityFile "%s"
                IdentitiesOnly yes
                HostKeyAlias repository
                UserKnownHostsFile "%s"
                GlobalKnownHostsFile /dev/null
                StrictHostKeyChecking yes
                UpdateHostKeys no
                BatchMode yes
                ConnectTimeout 20
                ServerAliveInterval 15
                """.formatted(
                        sftp.group("host").replaceAll("[\\[\\]]", ""),
                        sftp.group("port") == null ? "22" : sftp.group("port"),
                        sftp.group("user"),
                        writePrivateFile(directory, decodeBase64Value(PRIVATE_KEY)),
                        writePrivateFile(directory, "repository " + hostKey + "\n")));
    }

    /// Returns the decoded text of a Base64-encoded repository setting.
    private String decodeBase64Value(String key) throws IOException {
        try {
            return new String(Base64.getDecoder().decode(value(key).strip()), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException _) {
            throw new IOException("%s in %s is not base 64: give the output of base64 -w0 FILE".formatted(key, origin));
        }
    }

    /// Writes text to a new temporary file, which has the mode 0600 that ssh demands, and returns the path.
    private static Path writePrivateFile(Path directory, String content) throws IOException {
        return Files.writeString(Files.createTempFile(directory, "", ""), content);
    }

    /// Replaces the repository's password and AWS secrets with `***` in the output of a program or a server.
    String redactSecrets(String output) {
        String clean = output;
        for (String key : List.of(PASSWORD, "AWS_SECRET_ACCESS_KEY", "AWS_SESSION_TOKEN")) {
            // Redacting a very short secret would reveal the secret, by the gaps in known words.
            clean = value(key).length() < 6 ? clean : clean.replace(value(key), "***");
        }
        return clean;
    }

    @Override
    public String toString() {
        return origin.startsWith("secret ") ? "the repository of " + origin : "the repository";
    }
}
