package io.panal.program.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Runs Pebble, the ACME test server of Let's Encrypt, with a DNS server that resolves every name to the same
/// address.
final class Pebble implements AutoCloseable {
    private final String host;
    private final Path directory;
    private final List<Process> processes = new ArrayList<>();

    /// Starts Pebble and the DNS server, and waits until Pebble's root certificate is available.
    ///
    /// @param host the address on which both servers listen
    /// @param resolved the address to which all names resolve, where Pebble validates challenges
    Pebble(Path programs, Path directory, String host, String resolved) throws IOException {
        this.host = host;
        this.directory = Files.createDirectories(directory);
        Commands.run("sh", "-ec", """
                cd "$0"; openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=pebble \
                -addext subjectAltName=IP:$1 -keyout key.pem -out own.pem""", directory.toString(), host).requireSuccess();
        Files.writeString(directory.resolve("pebble.json"), """
                {"pebble": {"listenAddress": "%1$s:14000", "managementListenAddress": "%1$s:15000", "certificate": "own.pem",
                "privateKey": "key.pem", "httpPort": 80, "tlsPort": 443, "retryAfter": {"authz": 1, "order": 1}}}""".formatted(host));
        start(
                programs.resolve("usr/bin/pebble-challtestsrv").toString(),
                "-dns01",
                host + ":8053",
                "-management",
                host + ":8055",
                "-http01=",
                "-https01=",
                "-tlsalpn01=",
                "-doh=",
                "-defaultIPv6=",
                "-defaultIPv4=" + resolved);
        start(programs.resolve("usr/bin/pebble").toString(), "-config", "pebble.json", "-dnsserver", host + ":8053");
        Eventually.untilAsserted(
                () -> Commands.run("curl", "-skf", "-o", root().toString(), "https://%s:15000/roots/0".formatted(host))
                        .requireSuccess());
    }

    private void start(String... words) throws IOException {
        var builder = new ProcessBuilder(words)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(
                        directory.resolve("log").toFile()));
        builder.environment()
                .putAll(Map.of("PEBBLE_VA_NOSLEEP", "1", "PEBBLE_AUTHZREUSE", "0", "PEBBLE_WFE_NONCEREJECT", "0"));
        processes.add(builder.start());
    }

    String url() {
        return "https://%s:14000/dir".formatted(host);
    }

    /// Returns the file with the TLS server certificate of Pebble's ACME directory.
    Path certificate() {
        return directory.resolve("own.pem");
    }

    /// Returns the file with the root CA of the certificates that Pebble issues.
    Path root() {
        return directory.resolve("root.pem");
    }

    /// Counts the lines of Pebble's log that contain the text.
    long countLogLines(String text) {
        try {
            return Files.readAllLines(directory.resolve("log")).stream()
                    .filter(line -> line.contains(text))
                    .count();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    @Override
    public void close() {
        processes.forEach(Process::destroyForcibly);
    }
}
