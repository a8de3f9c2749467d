package io.panal.tidy;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.panal.api.address.Ipv6Subnet;
import io.panal.api.address.Subnet;
import io.panal.api.codec.Codec;
import io.panal.api.model.HttpsSettings;
import io.panal.api.model.Label;
import io.panal.api.model.RouteClaim;
import io.panal.api.model.ServiceSpec;
import io.panal.api.request.ApiRefusal;
import io.panal.api.request.Constraint;
import io.panal.api.request.Query;
import io.panal.api.route.RouteResolver;
import io.panal.api.schedule.Cron;
import io.panal.api.template.GoTemplate;
import io.panal.api.template.Row;
import io.panal.api.template.TemplateFailure;
import io.panal.api.template.WorkBudget;
import io.panal.api.text.Durations;
import io.panal.api.text.Glob;
import io.panal.api.text.IgnoreFile;
import io.panal.api.text.ShellWords;
import io.panal.api.text.Sizes;
import io.panal.compose.reading.FileSource;
import io.panal.compose.reading.Projects;
import io.panal.compose.reading.Request;
import io.panal.consensus.identity.JoinToken;
import io.panal.containers.store.Accounts;
import io.panal.core.engine.Filters;
import io.panal.core.engine.HostRequests;
import io.panal.images.archive.ContextDelta;
import io.panal.images.archive.FileNames;
import io.panal.images.archive.ListBudget;
import io.panal.images.archive.TarReader;
import io.panal.images.manifest.Manifest;
import io.panal.images.outside.AddressRanges;
import io.panal.images.reference.Reference;
import io.panal.network.names.DnsMessage;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.lang.reflect.Method;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.platform.commons.support.ReflectionSupport;

/// Lists Panal's own parsers of untrusted input as fuzzing targets. A parser may throw only checked
/// exceptions and the unchecked exceptions that the parser's entry lists.
public final class FuzzTargets {
    private static final String DOCKERFILE = """
            # escape=\\
            FROM --platform=linux/amd64 a AS b
            RUN --mount=type=cache,target=/c <<-E
            x
            E
            COPY --chmod=644 ["a", "b"]
            """;
    private static final String COMPOSE = """
            services:
              a: &a
                image: ${A:-b}
                command: a 'b c'
                ports: ["[::1]:80-81:80-81/udp"]
                volumes: [./a:/b:ro]
                mem_limit: 1.5g
                stop_grace_period: 1m3s
              b: {<<: *a, extends: a}
            """;

    static final List<Target> ALL = List.of(
            target(
                    tarHeader("14", 'x') + "12 mtime=.5\n" + "\0".repeat(500) + tarHeader("0", '0'),
                    FuzzTargets::parseTar),
            target("a/../\377", in -> FileNames.text(FileNames.path(FileNames.text(in.bytes())))),
            target(
                    "=a.test/a*:80\n.allow=::1,10.0.0.0/8\n.rate-limit=5/2m\n.auth=a:1/\n.redirect-from=b.test",
                    in -> parseRouteLabels("io.panal.https", in.text())),
            target("""
                    enable=1
                    http.services.s.loadbalancer.server.port=80
                    http.routers.r.rule=Host(`a.test`) && (Path(`/a`) || PathPrefix(`/b`))
                    http.routers.r.middlewares=a,b,c
                    http.middlewares.a.redirectregex.regex=^https://a.test/(.*)
                    http.middlewares.a.redirectregex.replacement=https://b.test/${1}
                    http.middlewares.b.headers.customrequestheaders.x=y
                    http.middlewares.c.ratelimit.average=5""", in -> parseRouteLabels("traefik.", in.text())),
            target("\0\0\0\0\0\1S\0\1a" + "\0".repeat(10) + "0" + "\0".repeat(16), in -> {
                try (var budget = new ListBudget()) {
                    var _ = ContextDelta.read(new DataInputStream(new ByteArrayInputStream(in.bytes())), budget);
                }
            }),
            target("/a/../b/.", in -> FileNames.clean(in.text())),
            target(DOCKERFILE, in -> invokeStatic("builder.dockerfile.Dockerfile#read", in.text())),
            target("\"${A:-b}\" ${A%%a*} ${A//a/b} '$A'", FuzzTargets::splitDockerfileWords),
            target("linux/arm/v7", in -> invokeStatic("builder.dockerfile.BuildPlatform#parse", in.text())),
            target("git@a:b.git#c:d", in -> invokeStatic("builder.dockerfile.Repositories#parseAddress", in.text())),
            target("# a\n!b/../c", in -> IgnoreFile.patterns(in.text())),
            target("**/[^a-c]?\\*", in -> Glob.compileForPath(in.text()).matchesPathOrParent("a/b/de*")),
            target(COMPOSE, in -> parseCompose(in.bytes(), new byte[0])),
            target("export A=\"b\\n${C:-d}\" # e\nF='g'", in -> parseCompose(COMPOSE.getBytes(UTF_8), in.bytes())),
            target(
                    "{{if eq .A 1}}{{printf \"%5s\" (index .B 0)}}{{end}}",
                    FuzzTargets::renderTemplate, TemplateFailure.class),
            target("*/5 1-3 * jan,3 mon", in -> Cron.of(in.text(), "UTC").next(Instant.EPOCH), Cron.Malformed.class),
            target("1d2h3.5s", in -> Durations.parseWithDays(in.text())),
            target("1.5GiB", in -> Sizes.parse(in.text())),
            target("a 'b' \"c\\\"\"", in -> ShellWords.split(in.text())),
            target("node.labels.a != b", in -> Constraint.parse(in.text())),
            target("10.0.0.0/24", in -> Subnet.parse(in.text())),
            target("fd00::/64", in -> Ipv6Subnet.parse(in.text())),
            target("127.0.0.0/8", in -> AddressRanges.contains(in.text(), InetAddress.getLoopbackAddress())),
            target("a=%20&filters={\"b\":[\"c\"]}", in -> Filters.of(Query.parse(in.text())), ApiRefusal.class),
            target(
                    "{\"Cmd\":\"a\",\"HostConfig\":{\"Memory\":1}}",
                    in -> HostRequests.readContainerCreate(in.text(), 44),
                    ApiRefusal.class),
            target("1700000000.5", in -> invokeStatic("node.engine.formats.Times#parse", in.text())),
            target("ctrl-p,q", in -> invokeStatic("node.engine.containers.DetachKeys#parse", in.text())),
            target("/a:/b:ro,rshared", in -> invokeStatic("node.host.MountRules#parse", in.text())),
            target("[::1]:2377", in -> invokeStatic("node.swarm.NodeAddresses#split", in.text(), 1)),
            target("eyJhdXRoIjoiWVRwaSJ9", in -> invokeStatic("node.images.RegistryAuth#read", in.text())),
            target("SIGRTMIN+3", in -> invokeStatic("containers.lifecycle.Signals#parse", in.text())),
            target("a:x:1:2:a:/:/b\nc:x:3:a", in -> new Accounts(in.text(), in.text()).resolve("a", List.of())),
            target("a.b:5/c:d@sha256:" + "0".repeat(64), in -> Reference.parse(in.text())),
            target("{\"schemaVersion\":2,\"manifests\":[]}", in -> Manifest.parse(in.bytes(), "")),
            target(
                    "Bearer realm=\"a\",b=c",
                    in -> invokeStatic("images.client.LoginChallenge#parse", List.of(in.text()))),
            target("http://a:b%20@c:1", in -> invokeStatic("images.outside.ProxyServer#parse", in.text())),
            target("SWMTKN-1-" + "1".repeat(50) + "-" + "2".repeat(25), in -> JoinToken.parse(in.text())),
            target("\0\1\1\0\0\1\0\0\0\0\0\0\1a\0\0\1\0\1", FuzzTargets::parseDnsQuery),
            target("\1" + "\0".repeat(32), in -> invokeStatic("consensus.link.Frame#decode", in.bytes())),
            target("\0".repeat(32), in -> invokeStatic("node.sharing.SharingProtocol$Request#read", in.stream())),
            target("\0\1a" + "\0".repeat(80), in -> invokeStatic("volumes.transfer.FileEntry#read", in.stream())),
            target("GET / HTTP/1.1\r\na: b\r\n\r\n", in -> invokeStatic("web.server.MessageHead#read", in.stream())));

    private FuzzTargets() {}

    /// A parser to fuzz, with a seed input.
    ///
    /// @param example the seed input, with a character for each byte
    /// @param refusals the unchecked exception types that the parser may throw
    record Target(String example, Parser parser, List<Class<?>> refusals) {}

    interface Parser {
        void read(Input input) throws Throwable;
    }

    record Input(byte[] bytes) {
        String text() {
            return new String(bytes, UTF_8);
        }

        DataInputStream stream() {
            return new DataInputStream(new ByteArrayInputStream(bytes));
        }
    }

    private static Target target(String example, Parser parser, Class<?>... refusals) {
        return new Target(example, parser, List.of(refusals));
    }

    /// Runs a parser on a fuzzing input, as Jazzer's entry point. The first byte selects the parser.
    public static void fuzzerTestOneInput(byte[] bytes) throws Throwable {
        if (bytes.length == 0) {
            return;
        }
        Target target = ALL.get(Math.floorMod(bytes[0], ALL.size()));
        try {
            target.parser().read(new Input(Arrays.copyOfRange(bytes, 1, bytes.length)));
        } catch (Exception thrown) {
            if (thrown instanceof RuntimeException && !target.refusals().contains(thrown.getClass())) {
                throw thrown;
            }
        }
    }

    /// Invokes a non-public static method by reflection.
    ///
    /// @param name the method as `package.Class#method`, without the prefix `io.panal.`
    private static void invokeStatic(String name, Object... arguments) throws Throwable {
        String[] parts = name.split("#");
        Method method = Arrays.stream(type(parts[0]).getDeclaredMethods())
                .filter(candidate ->
                        candidate.getName().equals(parts[1]) && candidate.getParameterCount() == arguments.length)
                .findFirst()
                .orElseThrow();
        ReflectionSupport.invokeMethod(method, null, arguments);
    }

    private static Class<?> type(String name) {
        return ReflectionSupport.tryToLoadClass("io.panal." + name).getOrThrow(IllegalStateException::new);
    }

    private static String tarHeader(String octalSize, char kind) {
        return "%-124s%-32s%-356s".formatted("a", octalSize, kind).replace(' ', '\0');
    }

    /// Parses the input as a tar archive, after fixing the header checksums, which a fuzzer would rarely guess.
    private static void parseTar(Input input) throws IOException {
        byte[] bytes = input.bytes();
        for (int block = 0; block + 512 <= bytes.length; block += 512) {
            Arrays.fill(bytes, block + 148, block + 156, (byte) ' ');
            int checksum = 0;
            for (int at = block; at < block + 512; at++) {
                checksum += bytes[at] & 0xff;
            }
            System.arraycopy("%06o".formatted(checksum).getBytes(UTF_8), 0, bytes, block + 148, 6);
        }
        var reader = new TarReader(input.stream());
        while (reader.next().isPresent()) {
            reader.content().readAllBytes();
        }
    }

    private static void splitDockerfileWords(Input input) throws Throwable {
        Object budget = ReflectionSupport.newInstance(type("builder.dockerfile.TextBudget"));
        invokeStatic("builder.dockerfile.WordSplitter#split", input.text(), Map.of("A", "a b"), '\\', budget);
    }

    private static void parseCompose(byte[] file, byte[] variables) {
        Projects.read(
                new Request("/a", List.of("compose.yaml"), List.of(), List.of(), Optional.empty(), new TreeMap<>()),
                (path, _) -> new FileSource.Result.Content(path.endsWith(".env") ? variables : file));
    }

    private static void renderTemplate(Input input) {
        GoTemplate.renderUntrusted(
                input.text(), Map.of(), new Row("row", Map.of("A", 1L, "B", List.of("b"))), new WorkBudget(1 << 20));
    }

    private static void parseDnsQuery(Input input) {
        DnsMessage.parseQuery(ByteBuffer.wrap(input.bytes()))
                .ifPresent(query -> query.response(List.of(InetAddress.getLoopbackAddress()), true));
    }

    /// Parses `key=value` lines as a service's route labels. Every manager parses these labels while applying a
    /// Raft entry, so the parser must never throw.
    private static RouteClaim parseRouteLabels(String prefix, String lines) {
        Map<String, String> labels = new TreeMap<>();
        lines.lines()
                .map(line -> line.split("=", 2))
                .forEach(pair -> labels.put(prefix + pair[0], pair[pair.length - 1]));
        ServiceSpec spec = Codec.JSON.bind(
                Codec.JSON.tree(Map.of("Name", "a", "Labels", labels, "TaskTemplate", Map.of())), ServiceSpec.class);
        return RouteResolver.forServices(
                        List.of(spec), new HttpsSettings(Map.of(Label.HTTPS_TRAEFIK_LABELS.key(), "true")))
                .resolve(spec, List.of());
    }
}
