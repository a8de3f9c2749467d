package io.panal.proxy.haproxy;

import io.panal.api.Hashes;
import io.panal.api.codec.Codec;
import io.panal.api.model.HttpsSettings;
import io.panal.api.model.Route;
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

/// Locates and writes the configuration, maps and other files from which HAProxy starts. Only root can read the
/// files; HAProxy reads them before dropping privileges.
///
/// @param directory the directory below the daemon's exec-root, which is in memory, so private keys never reach
///     this node's disk
record HaproxyFiles(Path directory) {
    /// The two protocols in which HAProxy talks to tasks: HTTP/2 for gRPC, and HTTP/1.1 for everything else. Each
    /// target has a backend for each protocol.
    static final List<Protocol> PROTOCOLS =
            List.of(new Protocol("b", "", "http/1.1"), new Protocol("grpc_b", " proto h2", "h2"));

    /// The connection pool options of each backend server.
    ///
    /// Without these options, HAProxy 2.6 keeps no idle connection to a server that was added at runtime. The
    /// short purge delay closes an idle connection before the task does, which could race with a request.
    private static final String SERVER_OPTIONS = " pool-max-conn -1 pool-purge-delay 200ms";

    /// The divisor that derives HAProxy's connection limit from the host's memory. A busy connection has four
    /// buffers of 48 KB and the TLS state. The value is four times that size, so that connections take at most a
    /// quarter of the memory.
    private static final long MEMORY_BYTES_PER_CONNECTION = 4 * 200_000;

    /// The file descriptors that are budgeted for each connection: two, plus a spare. A HAProxy without free
    /// descriptors does not even respond to the daemon.
    private static final int DESCRIPTORS_PER_CONNECTION = 3;
    /// Limits the requests that HAProxy holds while a service has no ready task. All of these requests connect to
    /// the new task at the same moment.
    private static final int WAITING_REQUESTS_MAX = 4000;

    /// The upper bound of the default concurrency limit for a single client. This is half of what nginx accepts by
    /// default, so that a single client cannot exhaust the application either.
    private static final int DEFAULT_CLIENT_LIMIT_MAX = 500;
    /// The lower bound of the default concurrency limit for a single client: twice the streams that a browser
    /// opens on an HTTP/2 connection.
    private static final int DEFAULT_CLIENT_LIMIT_MIN = 200;

    /// Limits the requests that take a second hop through HAProxy's internal frontend `predecessors`, because each
    /// hop takes two more file descriptors.
    private static final int DETOURS_MAX = 1000;
    /// The size limit of the file with HAProxy's stderr.
    private static final int MESSAGE_BYTES_MAX = 1 << 20;
    /// The upper bound of HAProxy's thread count, which otherwise equals the CPU count.
    private static final int THREADS_MAX = 8;
    /// The UID and GID under which HAProxy runs on a host without the user `haproxy`.
    private static final int NOBODY_UID = 65_534;

    /// A protocol between HAProxy and tasks, with the naming and options of the protocol's backends.
    ///
    /// @param prefix the part of a backend's name before the number
    /// @param options the additional options of each server, with a leading space, or empty
    record Protocol(String prefix, String options, String alpn) {
        /// Returns the HAProxy backend's name for this protocol, such as `b3` or `grpc_b3`.
        String backendName(int number) {
            return prefix + number;
        }

        /// Formats a backend server as `NAME ADDRESS OPTIONS`, for both HAProxy's configuration file and the
        /// runtime API socket.
        String formatServer(HaproxyLayout.Server server) {
            String tls = server.usesTls() ? " ssl verify none alpn " + alpn : "";
            return server.name() + " " + server.address() + options + tls + SERVER_OPTIONS;
        }
    }

    /// Returns the path of `haproxy.cfg`.
    Path configuration() {
        return directory.resolve("haproxy.cfg");
    }

    /// Returns the path of HAProxy's runtime API socket.
    Path socket() {
        return directory.resolve("haproxy.sock");
    }

    /// Returns the path of the file that receives HAProxy's stderr.
    Path messages() {
        return directory.resolve("haproxy.log");
    }

    /// Returns the path of the Unix socket on which [PasswordChecker] listens, inside HAProxy's chroot directory.
    Path passwordSocket() {
        return directory.resolve("empty/passwords.sock");
    }

    /// Returns the path of the Unix socket on which HAProxy reports waiting requests to [RequestCounter].
    Path waitingSocket() {
        return directory.resolve("empty/waiting.sock");
    }

    /// Returns the file in which [IsolationMonitor] saves the nodes to probe for detecting a network partition.
    Path neighbours() {
        return directory.resolve("neighbours");
    }

    /// Returns the path of HAProxy's `crt-list`, which maps certificates to hostnames.
    Path certificateList() {
        return directory.resolve("certificates.list");
    }

    /// Returns the path of a host's certificate file. The file is named by a hash, because a host name may be too
    /// long for a file name.
    Path certificate(String host) {
        return directory.resolve(Hashes.hex(host).substring(0, 32) + ".pem");
    }

    /// Returns the file that records HAProxy's loaded configuration for the next daemon.
    private Path layout() {
        return directory.resolve("layout");
    }

    /// Creates HAProxy's private directory and chroot directory.
    void createDirectories() throws IOException {
        Files.createDirectories(directory);
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx------"));
        Files.setPosixFilePermissions(
                Files.createDirectories(directory.resolve("empty")), PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    /// The content of the layout file, from which the next daemon learns the state of a running HAProxy.
    ///
    /// @param template the digest of the configuration template, which may differ between releases of Panal
    private record StoredLayout(String template, HaproxyLayout layout) {}

    /// Reads the routes and backends that a previous daemon configured in HAProxy. Returns empty if the file is
    /// missing, malformed or written for another configuration template.
    Optional<HaproxyLayout> readLayout() {
        try {
            return Optional.of(Codec.BINARY.read(Files.readAllBytes(layout()), StoredLayout.class))
                    .filter(stored -> stored.template().equals(Template.DIGEST))
                    .map(StoredLayout::layout);
        } catch (IOException | Codec.Malformed _) {
            return Optional.empty();
        }
    }

    /// Records HAProxy's loaded configuration, so that a restarted daemon can adopt the process.
    void writeLayout(HaproxyLayout applied) throws IOException {
        Files.write(layout(), Codec.BINARY.write(new StoredLayout(Template.DIGEST, applied)));
    }

    /// Truncates HAProxy's stderr file to [#MESSAGE_BYTES_MAX].
    ///
    /// The file is in memory, and HAProxy 2.6 writes a line for each client that disconnects during an access
    /// check.
    void limitMessages() throws IOException {
        try (var channel = FileChannel.open(messages(), StandardOpenOption.WRITE, StandardOpenOption.CREATE)) {
            channel.truncate(MESSAGE_BYTES_MAX);
        }
    }

    /// Deletes the record of HAProxy's loaded configuration, before that configuration changes.
    void deleteLayout() throws IOException {
        Files.deleteIfExists(layout());
    }

    /// Returns the part of `haproxy.cfg` before the backends, with limits that are derived from this host's
    /// memory, CPUs and file descriptors.
    private static String renderTemplate(HaproxyLayout layout) throws IOException {
        HttpsSettings settings = layout.settings();
        long connections = Math.clamp(
                Math.min(
                        CgroupLimits.memoryBytes() / MEMORY_BYTES_PER_CONNECTION,
                        OpenFileLimit.read() / DESCRIPTORS_PER_CONNECTION),
                1024,
                50_000);
        boolean hasIpv6 = Files.exists(Path.of("/proc/net/if_inet6"));
        boolean hasUser = Files.readAllLines(Path.of("/etc/passwd"), StandardCharsets.ISO_8859_1).stream()
                .anyMatch(line -> line.startsWith("haproxy:"));
        int clientLimit = settings.clientLimit()
                .orElse(Math.clamp(connections / 16, DEFAULT_CLIENT_LIMIT_MIN, DEFAULT_CLIENT_LIMIT_MAX));
        long detours = Math.min(DETOURS_MAX, connections / 8);
        return Template.TEXT
                .replace(
                        "@USER@",
                        hasUser
                                ? "user haproxy\n    group haproxy"
                                : "uid %d\n    gid %d".formatted(NOBODY_UID, NOBODY_UID))
                .replace(
                        "@THREADS@",
                        Integer.toString(
                                Math.min(THREADS_MAX, Runtime.getRuntime().availableProcessors())))
                .replace("@CONNECTIONS@", Long.toString(connections))
                .replace("@PUBLIC_CONNECTIONS@", Long.toString(connections - 2 * detours))
                .replace("@DETOURS@", Long.toString(detours))
                .replace("@OF_ONE_CLIENT@", Integer.toString(clientLimit))
                .replace("@WAITING@", Long.toString(Math.min(WAITING_REQUESTS_MAX, connections / 4)))
                .replace("@HAS_ANY_HOST@", layout.hasHostlessRoutes() ? "1" : "0")
                .replace("@STRICT_SNI@", layout.hasDefaultCertificate() ? "" : "strict-sni")
                .replace("@ALWAYS_HTTP2@", settings.alwaysPrefersHttp2() ? "1" : "0")
                .replace("@HAS_IPV6@", hasIpv6 ? "1" : "0")
                .replace("@HAS_TRUSTED@", settings.trustedProxies().isEmpty() ? "0" : "1")
                .replace("@HAS_PROXY_PROTOCOL@", settings.expectsProxyProtocol() ? "1" : "0");
    }

    /// Returns whether the configuration and the Lua script on disk are those that this release writes for a layout.
    boolean areCurrent(HaproxyLayout layout) throws IOException {
        Path script = directory.resolve(Template.SCRIPT_NAME);
        return Files.exists(configuration())
                && Files.exists(script)
                && Files.readString(configuration()).startsWith(renderTemplate(layout))
                && Files.readString(script).equals(Template.SCRIPT);
    }

    /// Writes HAProxy's configuration, Lua script, maps and lists for a layout. Does not write the certificate
    /// files.
    void write(HaproxyLayout desired) throws IOException {
        var text = new StringBuilder(renderTemplate(desired));
        for (int number = 0; number < desired.backends().size(); number++) {
            for (Protocol protocol : PROTOCOLS) {
                text.append("\nbackend ").append(protocol.backendName(number)).append(" from tasks\n");
                for (HaproxyLayout.Server server :
                        desired.backends().get(number).serversAt(number)) {
                    text.append("    server ")
                            .append(protocol.formatServer(server))
                            .append('\n');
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

    /// Returns the `crt-list` line that serves a host's certificate for exactly that host name, whatever other
    /// names the certificate covers.
    String formatCertificateListLine(String host) {
        return certificate(host).getFileName() + " " + host;
    }

    /// Holds the template of `haproxy.cfg` and the Lua script, which are loaded from the class path on first use.
    private static final class Template {
        /// The file name of HAProxy's Lua script.
        static final String SCRIPT_NAME = "routes.lua";
        /// The template of `haproxy.cfg`, with placeholders for host-specific values.
        static final String TEXT = read("haproxy.cfg")
                .replace("@LAST_STEPS@", read("last-steps.cfg"))
                .replace("@HEADER_NAMES@", formatCaseAdjustments())
                .replace("@GZIP@", read("gzip.cfg"))
                .replace("@DETOUR@", read("detour.cfg"));
        /// The source of HAProxy's Lua script.
        static final String SCRIPT = read(SCRIPT_NAME);
        /// The hash of the configuration template and the script, for detecting a HAProxy started by another
        /// release.
        static final String DIGEST = Hashes.hex(TEXT + SCRIPT);

        /// Returns the lines that make HAProxy capitalise well-known header names in HTTP/1.1, as Traefik does.
        private static String formatCaseAdjustments() {
            return read("header-names.txt")
                    .lines()
                    .map(name -> "    h1-case-adjust %s %s".formatted(name.toLowerCase(Locale.ROOT), name))
                    .collect(Collectors.joining("\n"));
        }

        /// Reads a bundled HAProxy configuration file from the class path.
        private static String read(String name) {
            try (InputStream text = Objects.requireNonNull(HaproxyFiles.class.getResourceAsStream(name))) {
                return new String(text.readAllBytes(), StandardCharsets.UTF_8);
            } catch (IOException impossible) {
                throw new IllegalStateException("the program lacks HAProxy's configuration", impossible);
            }
        }
    }
}
