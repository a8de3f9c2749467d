package io.panal.proxy.haproxy;

import io.panal.core.Hashes;
import io.panal.core.codec.Codec;
import io.panal.core.model.HttpsSettings;
import io.panal.core.model.Route;
import io.panal.kernel.system.CgroupLimits;
import io.panal.kernel.system.OpenFileLimit;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;

/// The files from which HAProxy starts. Only root can read them; HAProxy does so before it gives root up.
///
/// @param directory below the daemon's exec-root, which is in memory: the keys never reach this node's disk
record HaproxyFiles(Path directory) {
    /// gRPC needs HTTP/2 to the task, and all else gets HTTP/1.1. So each target has two backends.
    static final List<Protocol> PROTOCOLS =
            List.of(new Protocol("b", "", "http/1.1"), new Protocol("grpc_b", " proto h2", "h2"));

    /// Without these, HAProxy 2.6 keeps no idle connection to a server that was added while it runs.
    /// The short delay closes an idle connection before its task does, which a request could meet.
    private static final String SERVER_OPTIONS = " pool-max-conn -1 pool-purge-delay 200ms";

    /// A busy connection has four buffers of 48 KB and the state of TLS, and may take a quarter of the host's
    /// memory.
    private static final long MEMORY_BYTES_PER_CONNECTION = 4 * 200_000;

    /// Two, and one to spare: a HAProxy without free descriptors does not even answer the daemon.
    private static final int DESCRIPTORS_PER_CONNECTION = 3;
    /// They all connect to one new task at the same moment.
    private static final int WAITING_REQUESTS_MAX = 4000;

    /// Half of what an nginx takes by default, so that one client cannot fill the application either.
    private static final int DEFAULT_CLIENT_LIMIT_MAX = 500;
    /// Twice the streams that a browser opens on one connection of HTTP/2.
    private static final int DEFAULT_CLIENT_LIMIT_MIN = 200;

    private static final int DETOURS_MAX = 1000;
    private static final int MESSAGE_BYTES_MAX = 1 << 20;
    private static final int THREADS_MAX = 8;
    private static final int NOBODY_UID = 65_534;

    record Protocol(String prefix, String options, String alpn) {
        String backendName(int number) {
            return prefix + number;
        }

        /// `NAME ADDRESS OPTIONS`, the same in the file and at the socket.
        String formatServer(HaproxyLayout.Server server) {
            String tls = server.usesTls() ? " ssl verify none alpn " + alpn : "";
            return server.name() + " " + server.address() + options + tls + SERVER_OPTIONS;
        }
    }

    Path configuration() {
        return directory.resolve("haproxy.cfg");
    }

    Path socket() {
        return directory.resolve("haproxy.sock");
    }

    Path messages() {
        return directory.resolve("haproxy.log");
    }

    /// Inside HAProxy's root directory.
    Path passwordSocket() {
        return directory.resolve("empty/passwords.sock");
    }

    Path waitingSocket() {
        return directory.resolve("empty/waiting.sock");
    }

    Path neighbours() {
        return directory.resolve("neighbours");
    }

    Path certificateList() {
        return directory.resolve("certificates.list");
    }

    /// A host name may be longer than a file's name.
    Path certificate(String host) {
        return directory.resolve(Hashes.hex(host).substring(0, 32) + ".pem");
    }

    private Path layout() {
        return directory.resolve("layout");
    }

    void createDirectories() throws IOException {
        Files.createDirectories(directory);
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx------"));
        Files.setPosixFilePermissions(
                Files.createDirectories(directory.resolve("empty")), PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    /// @param template a digest of the configuration, which another release of Panal may write differently
    private record StoredLayout(String template, HaproxyLayout layout) {}

    /// What an earlier daemon has given to HAProxy; empty if that is unknown.
    Optional<HaproxyLayout> readLayout() {
        try {
            return Optional.of(Codec.BINARY.read(Files.readAllBytes(layout()), StoredLayout.class))
                    .filter(stored -> stored.template().equals(Template.DIGEST))
                    .map(StoredLayout::layout);
        } catch (IOException | Codec.Malformed _) {
            return Optional.empty();
        }
    }

    void writeLayout(HaproxyLayout applied) throws IOException {
        Files.write(layout(), Codec.BINARY.write(new StoredLayout(Template.DIGEST, applied)));
    }

    /// They are in memory, and HAProxy 2.6 writes a line for each client that leaves during a guard's question.
    void limitMessages() throws IOException {
        try (var channel = FileChannel.open(messages(), StandardOpenOption.WRITE, StandardOpenOption.CREATE)) {
            channel.truncate(MESSAGE_BYTES_MAX);
        }
    }

    void deleteLayout() throws IOException {
        Files.deleteIfExists(layout());
    }

    private static String renderTemplate(HttpsSettings settings) throws IOException {
        long connections = Math.clamp(
                Math.min(
                        CgroupLimits.memoryBytes() / MEMORY_BYTES_PER_CONNECTION,
                        OpenFileLimit.read() / DESCRIPTORS_PER_CONNECTION),
                1024,
                50_000);
        boolean hasIpv6 = Files.exists(Path.of("/proc/net/if_inet6"));
        boolean hasUser = Files.readAllLines(Path.of("/etc/passwd"), StandardCharsets.ISO_8859_1).stream()
                .anyMatch(line -> line.startsWith("haproxy:"));
        int clientLimit =
                settings.clientLimit().orElse(Math.clamp(connections / 16, DEFAULT_CLIENT_LIMIT_MIN, DEFAULT_CLIENT_LIMIT_MAX));
        long detours = Math.min(DETOURS_MAX, connections / 8);
        return Template.TEXT
                .replace(
                        "@USER@",
                        hasUser ? "user haproxy\n    group haproxy" : "uid %d\n    gid %d".formatted(NOBODY_UID, NOBODY_UID))
                .replace(
                        "@THREADS@",
                        Integer.toString(
                                Math.min(THREADS_MAX, Runtime.getRuntime().availableProcessors())))
                .replace("@CONNECTIONS@", Long.toString(connections))
                .replace("@PUBLIC_CONNECTIONS@", Long.toString(connections - 2 * detours))
                .replace("@DETOURS@", Long.toString(detours))
                .replace("@OF_ONE_CLIENT@", Integer.toString(clientLimit))
                .replace("@WAITING@", Long.toString(Math.min(WAITING_REQUESTS_MAX, connections / 4)))
                .replace("@HAS_IPV6@", hasIpv6 ? "1" : "0")
                .replace("@HAS_TRUSTED@", settings.trustedProxies().isEmpty() ? "0" : "1")
                .replace("@HAS_PROXY_PROTOCOL@", settings.expectsProxyProtocol() ? "1" : "0");
    }

    /// Writes all but the certificates.
    void write(HaproxyLayout desired) throws IOException {
        var text = new StringBuilder(renderTemplate(desired.settings())
                .replace("@HAS_ANY_HOST@", desired.hasHostlessRoutes() ? "1" : "0")
                .replace("@STRICT_SNI@", desired.hasDefaultCertificate() ? "" : "strict-sni"));
        for (int number = 0; number < desired.backends().size(); number++) {
            for (Protocol protocol : PROTOCOLS) {
                text.append("\nbackend ").append(protocol.backendName(number)).append(" from tasks\n");
                for (HaproxyLayout.Server server : desired.backends().get(number).serversAt(number)) {
                    text.append("    server ").append(protocol.formatServer(server)).append('\n');
                }
            }
        }
        Files.writeString(configuration(), text);
        Files.writeString(directory.resolve(Template.SCRIPT_NAME), Template.SCRIPT);
        for (String map : HaproxyLayout.MAPS) {
            Files.write(
                    directory.resolve(map),
                    desired.map(map).entrySet().stream()
                            .map(entry -> entry.getKey() + " " + entry.getValue())
                            .toList());
        }
        Files.writeString(directory.resolve("contact.map"), "cut-off false\nled-until 0\n");
        Files.write(directory.resolve("trusted.list"), desired.settings().trustedProxies());
        Files.write(
                certificateList(),
                desired.certificates().keySet().stream()
                        // The first certificate is HAProxy's default.
                        .sorted(Comparator.comparing(host -> !host.equals(Route.DEFAULT_CERTIFICATE_HOST)))
                        .map(this::formatCertificateListLine)
                        .toList());
    }

    /// The line that serves a certificate for exactly one name, whatever other names it has.
    String formatCertificateListLine(String host) {
        return certificate(host).getFileName() + " " + host;
    }

    private static final class Template {
        static final String SCRIPT_NAME = "routes.lua";
        static final String TEXT = read("haproxy.cfg")
                .replace("@LAST_STEPS@", read("last-steps.cfg"))
                .replace("@HEADER_NAMES@", formatCaseAdjustments())
                .replace("@GZIP@", read("gzip.cfg"))
                .replace("@DETOUR@", read("detour.cfg"));
        static final String SCRIPT = read(SCRIPT_NAME);
        static final String DIGEST = Hashes.hex(TEXT + SCRIPT);

        /// Returns the lines that make HAProxy capitalise well-known header names in HTTP/1.1, as Traefik does.
        private static String formatCaseAdjustments() {
            return read("header-names.txt")
                    .lines()
                    .map(name -> "    h1-case-adjust %s %s".formatted(name.toLowerCase(Locale.ROOT), name))
                    .collect(Collectors.joining("\n"));
        }

        private static String read(String name) {
            try (InputStream text = Objects.requireNonNull(HaproxyFiles.class.getResourceAsStream(name))) {
                return new String(text.readAllBytes(), StandardCharsets.UTF_8);
            } catch (IOException impossible) {
                throw new IllegalStateException("the program lacks HAProxy's configuration", impossible);
            }
        }
    }
}
