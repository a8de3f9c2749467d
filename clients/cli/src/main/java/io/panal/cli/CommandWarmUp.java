package io.panal.cli;

import io.panal.api.model.Label;
import io.panal.cli.command.Session.Streams;
import io.panal.cli.command.Subcommand;
import io.panal.images.archive.ContextListing;
import io.panal.kernel.crypto.OpenSslClient;
import io.panal.machines.tls.RehearsalServer;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import jdk.net.ExtendedSocketOptions;

/// Runs frequent commands once against a fake daemon, so that the JVM's class cache contains the classes involved.
/// The results are discarded.
public final class CommandWarmUp {
    /// The node JSON that the fake daemon returns while the JVM's class cache is trained.
    private static final String SAMPLE_NODE = """
            {"ID":"a1","Version":{"Index":1},"CreatedAt":"2026-01-01T00:00:00.5Z","UpdatedAt":"2026-01-01T00:00:00Z",
            "Spec":{"Labels":{"a":"b"},"Role":"manager","Availability":"active"},"Description":{"Hostname":"h",
            "Platform":{"Architecture":"x86_64","OS":"linux"},"Resources":{"NanoCPUs":2000000000,"MemoryBytes":1024},
            "Engine":{"EngineVersion":"1"}},"Status":{"State":"ready","Addr":"10.0.0.1"},
            "ManagerStatus":{"Leader":true,"Reachability":"reachable","Addr":"10.0.0.1:2377"}}""";
    /// The service JSON that the fake daemon returns while the JVM's class cache is trained.
    private static final String SAMPLE_SERVICE = """
            {"ID":"s1","Version":{"Index":1},"CreatedAt":"2026-01-01T00:00:00.5Z","UpdatedAt":"2026-01-01T00:00:00Z",
            "Spec":{"Name":"web","Labels":{},"TaskTemplate":{"ContainerSpec":{"Image":"nginx:1@sha256:0",
            "Env":["A=B"]},"Resources":{},"ForceUpdate":0},"Mode":{"Replicated":{"Replicas":1}},
            "EndpointSpec":{"Mode":"vip","Ports":[{"Protocol":"tcp","TargetPort":80,"PublishedPort":8000,
            "PublishMode":"ingress"}]}},"Endpoint":{"Spec":{"Mode":"vip"},"Ports":[{"Protocol":"tcp","TargetPort":80,
            "PublishedPort":8000,"PublishMode":"ingress"}]},
            "ServiceStatus":{"RunningTasks":1,"DesiredTasks":1,"CompletedTasks":0}}""";
    /// The task JSON that the fake daemon returns while the JVM's class cache is trained.
    private static final String SAMPLE_TASK = """
            {"ID":"t1","Version":{"Index":1},"CreatedAt":"2026-01-01T00:00:00Z","UpdatedAt":"2026-01-01T00:00:00Z",
            "Spec":{"ContainerSpec":{"Image":"nginx:1@sha256:0"}},"ServiceID":"s1","Slot":1,"NodeID":"a1",
            "Status":{"Timestamp":"2026-01-01T00:00:00.5Z","State":"running","Message":"started",
            "PortStatus":{}},"DesiredState":"running"}""";
    /// The input of the `stack` commands that train the JVM's class cache.
    private static final String SAMPLE_COMPOSE_FILE = """
            x-base: &base
              restart: always
            services:
              web:
                <<: *base
                image: nginx:${VERSION:-1}
                command: ["a", b]
                ports: ["8000:80"]
                environment: {A: 1}
                configs: [page]
                secrets: [{source: password, target: p}]
                networks: [back]
                volumes: ["data:/data"]
                healthcheck: {test: "true", interval: 5s}
                depends_on: [db]
                deploy: {replicas: 2, resources: {limits: {memory: 64M}}}
              db:
                image: db
            networks: {back: {}}
            volumes: {data: {}}
            configs: {page: {content: a}}
            secrets: {password: {environment: HOME}}
            """;
    /// The frequent command lines that are run to train the JVM's class cache.
    private static final List<List<String>> COMMANDS = List.of(
            List.of("version"),
            List.of("info"),
            List.of("node", "ls"),
            List.of("node", "ls", "--format", "{{json .}}"),
            List.of("node", "ls", "-q"),
            List.of("node", "inspect", "a1"),
            List.of("node", "inspect", "--pretty", "a1"),
            List.of("node", "ps", "a1"),
            List.of("node", "update", "--label-add", "x=y", "a1"),
            List.of("service", "ls"),
            List.of("service", "ps", "web"),
            List.of("service", "inspect", "web"),
            List.of("service", "inspect", "--pretty", "web"),
            List.of("service", "create", "-d", "--name", "web", "--replicas", "2", "-p", "8000:80", "nginx", "a"),
            List.of("service", "scale", "-d", "web=3"),
            List.of("service", "update", "-d", "--env-add", "A=C", "web"),
            List.of("service", "rm", "web"),
            List.of("service", "logs", "web"),
            List.of("stack", "ps", "shop"),
            List.of("swarm", "join-token", "worker"),
            List.of("swarm", "--help"),
            List.of("service", "create", "--help"),
            List.of("no-such-command"));

    private CommandWarmUp() {}

    /// Runs the frequent commands against a fake daemon, and blocks until all have finished.
    ///
    /// @param extraCommands the commands of other modules, which are looked up but not run
    public static void run(List<Subcommand> extraCommands) throws IOException {
        run(extraCommands, COMMANDS, "");
    }

    /// Loads the classes of `stack config`, `diff` and `deploy` for the JVM's class cache, by running these
    /// commands against a fake daemon.
    public static void runComposeCommands(List<Subcommand> extraCommands) throws IOException {
        run(
                extraCommands,
                List.of(
                        List.of("stack", "config", "-f", "-", "shop"),
                        List.of("stack", "diff", "-f", "-", "shop"),
                        List.of("stack", "deploy", "-f", "-", "shop")),
                SAMPLE_COMPOSE_FILE);
        Path context = Files.createTempDirectory("panal-rehearsal");
        Path dockerfile = Files.writeString(context.resolve("Dockerfile"), "FROM scratch");
        try {
            run(
                    extraCommands,
                    List.of(List.of("stack", "deploy", "-d", "-f", "-", "built")),
                    "services: {web: {build: '%s', deploy: {labels: {%s: 'a.test:80'}}}}"
                            .formatted(context, Label.HTTPS.key()));
        } finally {
            Files.delete(dockerfile);
            Files.delete(context);
        }
    }

    /// Runs each command line against a fake daemon on a temporary socket, with `input` as stdin. Discards the
    /// output.
    private static void run(List<Subcommand> extraCommands, List<List<String>> commands, String input)
            throws IOException {
        Path directory = Files.createTempDirectory("panal-rehearsal");
        Path socket = directory.resolve("docker.sock");
        try (ServerSocketChannel server = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            server.bind(UnixDomainSocketAddress.of(socket));
            Thread.ofPlatform().daemon().start(() -> serve(server));
            for (List<String> command : commands) {
                var words = new ArrayList<String>(List.of("-H", "unix://" + socket));
                words.addAll(command);
                var in = new ByteArrayInputStream(input.getBytes(StandardCharsets.UTF_8));
                var out = new PrintStream(new ByteArrayOutputStream(), false, StandardCharsets.UTF_8);
                new Cli(extraCommands).run(words, Map.of("HOME", "/nowhere"), new Streams(in, out, out, false));
            }
        } finally {
            Files.deleteIfExists(socket);
            Files.deleteIfExists(directory);
        }
    }

    /// Loads the classes of a command over TLS: by a handshake of OpenSSL, or without that library by `node ls`
    /// against a fake daemon.
    ///
    /// @param certificates a machine's certificate directory
    public static void runOverTls(Path certificates) throws IOException {
        if (OpenSslClient.isInstalled()) {
            beginHandshake(certificates);
            return;
        }
        try (var server = RehearsalServer.start(certificates, CommandWarmUp::serveRequests)) {
            var variables = Map.of(
                    "DOCKER_HOST",
                    "tcp://127.0.0.1:" + server.address().getPort(),
                    "DOCKER_TLS_VERIFY",
                    "1",
                    "DOCKER_CERT_PATH",
                    certificates.toString());
            var out = new PrintStream(new ByteArrayOutputStream(), false, StandardCharsets.UTF_8);
            new Cli(List.of())
                    .run(List.of("node", "ls"), variables, new Streams(InputStream.nullInputStream(), out, out, false));
        }
    }

    /// Begins a handshake with a server that ends it. A real one would fill the cache with the JDK's TLS, which
    /// every command would then load.
    private static void beginHandshake(Path certificates) throws IOException {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        try (var server = new ServerSocket(0, 1, loopback);
                var plain = new Socket()) {
            plain.setOption(ExtendedSocketOptions.TCP_KEEPIDLE, 10);
            plain.connect(new InetSocketAddress(loopback, server.getLocalPort()), 30_000);
            try (Socket accepted = server.accept()) {
                accepted.shutdownOutput();
                var _ = new OpenSslClient(
                                certificates.resolve("ca.pem"),
                                certificates.resolve("cert.pem"),
                                certificates.resolve("key.pem"))
                        .connect(plain, loopback.getHostAddress());
            }
        }
    }

    /// Accepts connections for the fake daemon until the socket is closed.
    private static void serve(ServerSocketChannel server) {
        try {
            while (server.isOpen()) {
                SocketChannel client = server.accept();
                Thread.ofPlatform().daemon().start(() -> serveConnection(client));
            }
        } catch (IOException closed) {
            // All commands have run.
            return;
        }
    }

    /// Serves one connection of the fake daemon with canned responses.
    private static void serveConnection(SocketChannel client) {
        try (client) {
            serveRequests(Channels.newInputStream(client), Channels.newOutputStream(client));
        } catch (IOException closed) {
            // The command has closed the connection.
            return;
        }
    }

    /// Responds to each HTTP request with canned JSON, until the input ends.
    private static void serveRequests(InputStream in, OutputStream out) throws IOException {
        for (String head = readRequestHead(in); !head.isEmpty(); head = readRequestHead(in)) {
            boolean headOnly = head.startsWith("HEAD");
            byte[] body =
                    (headOnly ? "" : respond(head.substring(0, head.indexOf('\r')))).getBytes(StandardCharsets.UTF_8);
            String type = head.contains("/build/context") ? ContextListing.MEDIA_TYPE : "application/json";
            String start = "HTTP/1.1 200 OK\r\nApi-Version: 1.41\r\nContent-Type: " + type + "\r\nContent-Length: "
                    + body.length + "\r\n\r\n";
            out.write(start.getBytes(StandardCharsets.US_ASCII));
            out.write(body);
            out.flush();
        }
    }

    /// Reads an HTTP request's line and headers, and discards the body. Returns an empty string at the end of the
    /// stream.
    private static String readRequestHead(InputStream in) throws IOException {
        String head = readThrough(in, "\r\n\r\n");
        if (head.contains("Transfer-Encoding: chunked")) {
            String _ = readThrough(in, "\r\n0\r\n\r\n");
        }
        int at = head.indexOf("Content-Length: ");
        if (at >= 0) {
            String length = head.substring(at + 16, head.indexOf("\r", at));
            in.readNBytes(Integer.parseInt(length));
        }
        return head;
    }

    /// Reads text up to and including a delimiter. Returns an empty string if the stream ends before.
    private static String readThrough(InputStream in, String delimiter) throws IOException {
        var text = new StringBuilder();
        while (text.indexOf(delimiter) < 0) {
            int next = in.read();
            if (next < 0) {
                return "";
            }
            text.append((char) next);
        }
        return text.toString();
    }

    /// Returns the fake daemon's JSON body for an HTTP request line.
    private static String respond(String request) {
        if (request.contains("/build/context")) {
            // A listing without an ID, and with one empty file.
            return "\0\0\0\0\0\1" + "\0".repeat(48);
        }
        if (request.contains("/build?")) {
            return "{\"aux\":{\"Digest\":\"sha256:%s\"}}".formatted("0".repeat(64));
        }
        if (request.contains("/services?") && request.contains("built")) {
            return "[" + SAMPLE_SERVICE.replace("web", "built_web") + "]";
        }
        if (request.contains("/nodes/")) {
            return SAMPLE_NODE;
        }
        if (request.contains("/nodes")) {
            return "[" + SAMPLE_NODE + "]";
        }
        if (request.contains("/tasks")) {
            return "[" + SAMPLE_TASK + "]";
        }
        if (request.contains("/services?")) {
            return "[" + SAMPLE_SERVICE + "]";
        }
        if (request.contains("/services/")) {
            return SAMPLE_SERVICE;
        }
        return "{\"Swarm\":{\"NodeID\":\"a1\",\"LocalNodeState\":\"active\"},\"ID\":\"x\",\"Components\":[]}";
    }
}
