package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests HTTPS routes on three managers, with real HAProxy, Pebble, curl and Chromium. Machine `c` runs HAProxy
/// 3.0, and the other machines run this host's version.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class HttpsIT {
    private static final List<String> MACHINES = List.of("a", "b", "c");
    private static final String HAPROXY = "pgrep -f '[-]db -f /run/panal/https/haproxy'";
    private static final String UNAVAILABLE = "This site is not available right now";

    private final MachineFixture place = MachineFixture.make();
    private final Path rootCaFile = place.storage().resolve("root.pem");
    private Path programs;

    @BeforeAll
    void makeSwarm() throws IOException {
        programs = Path.of(Commands.run("sh", "-c", ". ../setup/host.sh && panal_https_programs")
                .requireSuccess());
        place.create(MACHINES.toArray(String[]::new));
        place.runInside("c", "mkdir -p /usr/local/sbin && cp %s/haproxy /usr/local/sbin/".formatted(programs))
                .requireSuccess();
        // Beside other tests a killed daemon is away for 20 s. A node that is down loses its tasks, and their
        // WebSockets.
        docker("swarm init --dispatcher-heartbeat 15s --advertise-addr " + place.address("a"))
                .requireSuccess();
        String token = docker("swarm join-token -q manager").requireSuccess();
        Path archive = place.storage().resolve("web.tar");
        Commands.run("sh", "-ec", """
                mkdir "$0.d"; cp src/test/resources/web.js "$0.d"; cd "$0.d"; ln -s usr/lib usr/lib64 .; tar -cf "$0" *""", archive.toString()).requireSuccess();
        for (String machine : MACHINES) {
            if (!machine.equals("a")) {
                place.docker(machine, "swarm", "join", "--token", token, place.address("a") + ":2377")
                        .requireSuccess();
            }
            place.docker(machine, "import", archive.toString(), "web").requireSuccess();
            assertThat(place.runInside(machine, HAPROXY).out())
                    .as("without routes")
                    .isEmpty();
        }
        create("web", "--replicas=2 --label=io.panal.https=web.test:8080").requireSuccess();
        Files.writeString(
                rootCaFile,
                Eventually.awaitMatch("the root", () -> panal("route ca"), ProcessResult::isSuccess)
                        .out());
        awaitResponse("web.test", "/", "\"name\":\"web\"");
        assertThat(curl("a", rootCaFile, "https://web.test/cut").isSuccess()).isFalse();
        // From here on the tests use HTTP/2 with both versions of HAProxy.
        panal("route settings --always-http2").requireSuccess();
        for (String machine : MACHINES) {
            Eventually.awaitEqual(
                    machine,
                    "2",
                    () -> curl(machine, rootCaFile, "https://web.test/", "-o", "/dev/null", "-w", "%{http_version}")
                            .out());
        }
    }

    @AfterAll
    void leaveSwarm() {
        try (place) {
            docker("service rm " + docker("service ls -q").requireSuccess().replace('\n', ' '))
                    .requireSuccess();
            for (String machine : MACHINES) {
                Eventually.awaitEqual(
                        "HAProxy and keys without routes",
                        "",
                        () -> place.runInside(machine, HAPROXY + "; ls /run/panal/https")
                                .out());
            }
        }
    }

    private ProcessResult docker(String line) {
        return place.docker("a", line.split(" "));
    }

    private ProcessResult panal(String line) {
        return place.panal("a", line.split(" "));
    }

    private ProcessResult create(String name, String options) {
        return docker(
                "service create -d --no-resolve-image --name=%1$s --env=NAME=%1$s --mount=type=bind,src=/usr,dst=/usr,ro %2$s web %3$s /web.js"
                        .formatted(name, options, Commands.require("node")));
    }

    private ProcessResult curl(String machine, Path caFile, String url, String... options) {
        List<String> words = new ArrayList<>(List.of(
                "curl",
                "-sS",
                "--max-time",
                "30",
                "--cacert",
                caFile.toString(),
                "--connect-to",
                "::%s:".formatted(place.address(machine)),
                url));
        words.addAll(List.of(options));
        return Commands.run(Map.of(), words);
    }

    private void awaitResponse(String host, String path, String part) {
        awaitResponse(rootCaFile, "https://" + host + path, part);
    }

    private void awaitResponse(Path caFile, String url, String part) {
        for (String machine : MACHINES) {
            Eventually.untilAsserted(() ->
                    assertThat(curl(machine, caFile, url).output()).as(machine).contains(part));
        }
    }

    private void awaitListed(String pattern) {
        Eventually.untilAsserted(() -> assertThat(panal("route ls").output()).containsPattern(pattern));
    }

    @Test
    void everyNodeRedirectsToHttpsAndForwardsTheClientAddress() {
        for (String machine : MACHINES) {
            assertThat(curl(machine, rootCaFile, "http://web.test/a?b", "-w", "%{http_code} %{redirect_url}")
                            .requireSuccess())
                    .isEqualTo("308 https://web.test/a?b");
            assertThat(curl(
                                    machine,
                                    rootCaFile,
                                    "https://web.test/seen?token=1",
                                    "-w",
                                    " HTTP/%{http_version}",
                                    "-H",
                                    "X-Forwarded-For: 203.0.113.9",
                                    "-H",
                                    "X_Forwarded_For: 203.0.113.9",
                                    "-H",
                                    "Forwarded: for=203.0.113.9",
                                    "-H",
                                    "X-Real-IP: 203.0.113.9",
                                    "-H",
                                    "X.Forwarded.For: 203.0.113.9")
                            .requireSuccess())
                    .contains("\"x-forwarded-for\":\"%s\"".formatted(place.host()), "\"x-forwarded-proto\":\"https\"")
                    .doesNotContain("203.0.113.9")
                    .endsWith("HTTP/2");
            assertThat(curl(machine, rootCaFile, "https://other.test/").isSuccess())
                    .isFalse();
            assertThat(curl(machine, rootCaFile, "http://other.test/").requireSuccess())
                    .isEqualTo("No route has this name.");
            assertThat(place.runInside(machine, "ps -o user= -p $(%s -n)".formatted(HAPROXY))
                            .requireSuccess())
                    .isEqualTo("haproxy");
        }
        assertThat(panal("route logs").requireSuccess())
                .containsPattern("Z c %s 200 .* \"web.test\" \"/seen\"".formatted(place.host()))
                .doesNotContain("token");
        assertThat(Wire.to(place.socket("b")).get("/metrics").text())
                .contains("panal_route_ready_tasks{route=\"web.test\",service=\"web\"}");
    }

    @Test
    void streamsAndGrpcPass() throws IOException {
        Path sent = place.storage().resolve("sent");
        Path received = place.storage().resolve("received");
        byte[] noise = new byte[20 << 20];
        new Random(1).nextBytes(noise);
        Files.write(sent, noise);
        for (String machine : List.of("a", "c")) {
            for (String type : List.of("application/octet-stream", "application/grpc")) {
                String head = curl(
                                machine,
                                rootCaFile,
                                "https://web.test/echo",
                                "--data-binary",
                                "@" + sent,
                                "-H",
                                "Content-Type: " + type,
                                "-H",
                                "TE: trailers",
                                "-H",
                                "Expect: 100-continue",
                                "-D-",
                                "-o",
                                received.toString())
                        .requireSuccess();
                assertThat(Files.mismatch(sent, received)).isEqualTo(-1);
                assertThat(head).startsWith("HTTP/2 100");
                assertThat(head.contains("grpc-status: 0")).isEqualTo(type.endsWith("grpc"));
            }
            // A distant client begins its body some time after the 100 Continue.
            String heads = Commands.run(
                            "sh",
                            "-c",
                            "{ sleep 0.2; cat \"$0\"; } | curl -sS --http1.1 -T- -D- -o \"$1\" --cacert \"$2\" --connect-to ::$3: https://web.test/echo",
                            sent.toString(),
                            received.toString(),
                            rootCaFile.toString(),
                            place.address(machine))
                    .requireSuccess();
            assertThat(heads).startsWith("HTTP/1.1 100").contains("HTTP/1.1 200");
            assertThat(Files.mismatch(sent, received)).isEqualTo(-1);
            try (var client = new TlsClient(place.address(machine), "web.test", rootCaFile)) {
                client.send("GET", "/endless", "");
                assertThat(client.read(13)).endsWith("first line");
            }
        }
    }

    @Test
    void aPostWithoutAResponseIsNotRetriedAndACrashGives503() {
        create("pay", "--restart-delay=1h --label=io.panal.https=pay.test:8080").requireSuccess();
        awaitResponse("pay.test", "/", "pay");
        for (String machine : MACHINES) {
            assertThat(curl(
                                    machine,
                                    rootCaFile,
                                    "https://pay.test/drop",
                                    "-d",
                                    "x",
                                    "-w",
                                    "%{http_code} HTTP/%{http_version}")
                            .requireSuccess())
                    .endsWith("502 HTTP/2");
        }
        assertThat(curl("a", rootCaFile, "https://pay.test/drops").requireSuccess())
                .isEqualTo("3");

        MACHINES.forEach(machine -> place.docker(machine, "ps", "-q", "-f", "name=pay")
                .requireSuccess()
                .lines()
                .forEach(id -> place.docker(machine, "kill", id).requireSuccess()));
        for (String machine : MACHINES) {
            assertThat(curl(machine, rootCaFile, "https://pay.test/").requireSuccess())
                    .contains(UNAVAILABLE);
        }
        docker("service rm pay").requireSuccess();
    }

    /// Verifies that the proxy propagates a disconnect from the task to the client, and from the client to the
    /// task. HAProxy 2.6 does neither.
    @Test
    void aDisconnectPropagatesBetweenClientAndTask() throws Exception {
        create("poll", "--label=io.panal.https=poll.test:8080").requireSuccess();
        awaitResponse("poll.test", "/held", "held 0");
        assertThat(curl("c", rootCaFile, "https://poll.test/cut").err()).contains("was not closed cleanly");

        Process client = new ProcessBuilder(
                        "curl",
                        "-d",
                        "x",
                        "--cacert",
                        rootCaFile.toString(),
                        "--connect-to",
                        "::%s:".formatted(place.address("c")),
                        "https://poll.test/hold")
                .start();
        awaitResponse("poll.test", "/held", "held 1");
        client.destroy();

        awaitResponse("poll.test", "/held", "held 0");
        docker("service rm poll").requireSuccess();
    }

    @Test
    void chromiumTrustsTheSwarmsRoot() {
        create("page", "--label=io.panal.https=page.internal:8080").requireSuccess();
        awaitResponse("page.internal", "/", "page");
        assertThat(Commands.run(
                                "sh",
                                "-ec",
                                """
                        export HOME="$0"; mkdir -p "$0/.pki/nssdb"; certutil -d "sql:$0/.pki/nssdb" -N --empty-password
                        certutil -d "sql:$0/.pki/nssdb" -A -t C -n panal -i "$1"
                        chromium --headless --no-sandbox --disable-gpu --disable-background-networking --no-proxy-server \
                        --host-resolver-rules="MAP page.internal $2" --dump-dom http://page.internal/page""",
                                place.storage().resolve("browser").toString(),
                                rootCaFile.toString(),
                                place.address("b"))
                        .requireSuccess())
                .contains("<body>echo true h2</body>");
    }

    @Test
    void theLongestPathWinsAndHasOneOwner() {
        create("api", "--label=io.panal.https=web.test/api:8080,*.any.test:8080")
                .requireSuccess();
        awaitResponse("web.test", "/api/x", "\"name\":\"api\",\"url\":\"/api/x\"");
        awaitResponse("web.test", "/apiary", "\"name\":\"web\"");
        awaitResponse("x.any.test", "/", "\"name\":\"api\"");
        assertThat(curl("a", rootCaFile, "https://web.test/api/../x", "--path-as-is")
                        .requireSuccess())
                .contains("two dots");
        assertThat(create("second", "--label=io.panal.https=WEB.test/api/:80").err())
                .contains("route web.test/api is already in use by service 'api'");

        docker("service scale -d api=0").requireSuccess();
        awaitResponse("web.test", "/api", UNAVAILABLE);
        awaitListed("web.test/api +api +8080 +0 +this swarm .* no task is ready");
        docker("service rm api").requireSuccess();
        awaitResponse("web.test", "/api", "\"name\":\"web\"");
    }

    @Test
    void aMisplacedLabelAndAWrongPortAreNamed() {
        assertThat(create("astray", "--container-label=io.panal.https=typo.test:80")
                        .err())
                .contains("no effect here", "deploy.labels");
        create("typo", "--constraint=node.hostname==b --label=io.panal.https=typo.test:80")
                .requireSuccess();
        awaitListed("typo.test +typo +80 +1 .* task typo.1 listens on 8080, not on the label's port 80\n");
        Eventually.untilAsserted(() ->
                assertThat(panal("doctor").out()).contains("WRONG  routes: typo.test: task typo.1 listens on 8080"));
        assertThat(panal("route settings --traefik-labels").requireSuccess())
                .contains("leads to typo (but task typo.1 listens");
        panal("route settings --traefik-labels=false").requireSuccess();

        docker("service update -d --no-resolve-image --label-add=io.panal.https=typo.test:8080 typo")
                .requireSuccess();
        awaitListed("typo.test +typo +8080 +1 .* ok\n");
        docker("service rm typo").requireSuccess();
    }

    /// Continuously sends POST requests to all nodes, over keep-alive and new connections, and asserts on close
    /// that no request failed. Some requests take a second.
    private final class LoadGenerator implements AutoCloseable {
        private final List<Thread> threads = new ArrayList<>();
        private final List<String> failures = new CopyOnWriteArrayList<>();
        private final AtomicInteger responseCount = new AtomicInteger();
        private volatile boolean isOver;

        LoadGenerator() {
            for (String machine : MACHINES) {
                String address = place.address(machine);
                threads.add(Thread.startVirtualThread(() -> sendRequests(address, "/slow=10", 50)));
                threads.add(Thread.startVirtualThread(() -> sendRequests(address, "/slow=1000", 5)));
            }
        }

        private void sendRequests(String address, String path, int requestsPerConnection) {
            while (!isOver && failures.size() < 20) {
                try (var client = new TlsClient(address, "web.test", rootCaFile)) {
                    for (int i = 0; i < requestsPerConnection && !isOver && !client.isClosedByServer(); i++) {
                        client.post(path);
                        responseCount.incrementAndGet();
                    }
                } catch (IOException failed) {
                    failures.add("%s %s %s: %s".formatted(Instant.now(), address, path, failed));
                }
            }
        }

        @Override
        public void close() {
            isOver = true;
            Eventually.awaitMatch("the load ends", () -> threads.stream().noneMatch(Thread::isAlive), ended -> ended);
            assertThat(failures).isEmpty();
            assertThat(responseCount).hasValueGreaterThan(100);
        }
    }

    private void awaitUpdate(String state) {
        Eventually.awaitEqual(
                "the update",
                state,
                () -> panal("service inspect -f {{.UpdateStatus.State}} web")
                        .out()
                        .strip());
    }

    /// Verifies that no request fails during an update, a rollback and a drain. With a single replica, the proxy
    /// must hold requests until the next task is ready.
    @ParameterizedTest(name = "replicas: {0}")
    @ValueSource(ints = {1, 2})
    void noRequestFailsWhileTasksAreReplaced(int replicas) {
        docker("service scale -d web=" + replicas).requireSuccess();
        Eventually.awaitEqual(
                "the tasks",
                replicas + "/" + replicas,
                () -> panal("service ls -f name=web --format {{.Replicas}}").requireSuccess());
        try (var _ = new LoadGenerator()) {
            // The new tasks use another port. A single replica takes longer to start than HAProxy retries a
            // refused connection.
            docker(
                            "service update -d --no-resolve-image --env-add=START=%d --env-add=PORT=9090 --label-add=io.panal.https=web.test:9090 --update-monitor=1s --rollback-monitor=1s web"
                                    .formatted(replicas == 1 ? 4000 : 500))
                    .requireSuccess();
            awaitUpdate("completed");
            docker("service rollback -d web").requireSuccess();
            awaitUpdate("rollback_completed");
            String tasks = "service ps --format {{.Node}}={{.CurrentState}} web";
            String node = docker("service ps --filter desired-state=running --format {{.Node}} web")
                    .requireSuccess()
                    .lines()
                    .findFirst()
                    .orElseThrow();
            docker("node update --availability drain " + node).requireSuccess();
            Eventually.awaitMatch(
                    "all tasks elsewhere",
                    () -> panal(tasks).out(),
                    now -> !now.contains(node + "=Running")
                            && now.lines()
                                            .filter(line -> line.contains("=Running"))
                                            .count()
                                    == replicas);
            docker("node update --availability active " + node).requireSuccess();
        }
    }

    @Test
    void webSocketsSurviveNewRoutesARenewalAndRestartsOfDaemons() throws IOException {
        try (var _ = new LoadGenerator();
                var older = new TlsClient(place.address("b"), "web.test", rootCaFile).upgradeToWebSocket();
                var newer = new TlsClient(place.address("c"), "web.test", rootCaFile).upgradeToWebSocket()) {
            Supplier<List<String>> processes = () -> MACHINES.stream()
                    .map(machine -> place.runInside(machine, HAPROXY + " -n").requireSuccess())
                    .toList();
            List<String> first = processes.get();
            create("one", "--replicas=0 --label=io.panal.https=one.test:80").requireSuccess();
            awaitResponse("one.test", "/", UNAVAILABLE);
            X509Certificate previous = TlsClient.certificate(place.address("a"), "web.test", rootCaFile);
            panal("route renew https://web.test/").requireSuccess();
            for (String machine : MACHINES) {
                Eventually.untilAsserted(
                        () -> assertThat(TlsClient.certificate(place.address(machine), "web.test", rootCaFile))
                                .isNotEqualTo(previous));
            }
            restartDaemon("b", "KILL");
            restartDaemon("c", "TERM");
            docker("service update -d --no-resolve-image --label-add=io.panal.https=two.test:80 one")
                    .requireSuccess();
            awaitResponse("two.test", "/", UNAVAILABLE);
            assertThat(processes.get()).as("none of this needs a reload").isEqualTo(first);

            List<TlsClient> kept = List.of(
                    new TlsClient(place.address("b"), "web.test", rootCaFile),
                    new TlsClient(place.address("c"), "web.test", rootCaFile));
            for (TlsClient client : kept) {
                client.post("/slow=0");
            }
            create("long", "--label=io.panal.https=long.test:8080").requireSuccess();
            awaitResponse("long.test", "/held", "held 0");
            Map<String, CompletableFuture<ProcessResult>> held = Stream.of("b", "c")
                    .collect(Collectors.toMap(
                            machine -> machine,
                            machine -> CompletableFuture.supplyAsync(
                                    () -> curl(machine, rootCaFile, "https://long.test/hold", "-d", "x", "-m", "120"),
                                    Thread::startVirtualThread)));
            awaitResponse("long.test", "/held", "held 2");
            // These are more than the spare backends.
            create(
                            "many",
                            "--replicas=0 --label=io.panal.https="
                                    + IntStream.rangeClosed(1, 60)
                                            .mapToObj(n -> "many.test/%d:%d".formatted(n, n))
                                            .collect(Collectors.joining(",")))
                    .requireSuccess();
            awaitResponse("many.test", "/60", UNAVAILABLE);
            assertThat(processes.get()).isNotEqualTo(first);
            docker("service update -d --no-resolve-image --label-add=io.panal.https=web.test/moved:80 one")
                    .requireSuccess();
            awaitResponse("web.test", "/moved", UNAVAILABLE);
            for (TlsClient client : kept) {
                try (client) {
                    assertThat(client.send("GET", "/moved", ""))
                            .as("on a connection to the former process")
                            .startsWith("http/1.1 503");
                }
            }
            curl("a", rootCaFile, "https://long.test/release=4000").requireSuccess();
            docker("service scale -d long=0").requireSuccess();
            held.forEach((machine, response) -> assertThat(response.join().output())
                    .as("a request in the former process of %s, to a task that must stop", machine)
                    .contains("released"));
            assertThat(place.runInside("b", "cat /var/lib/panal/https/access.log")
                            .requireSuccess()
                            .lines())
                    .as("two processes append")
                    .allMatch(line -> line.matches("(20[0-9T:-]+Z [0-9.]+|Proxy) .*"));
            older.assertEcho();
            newer.assertEcho();
        } finally {
            docker("service rm one many long");
        }
    }

    private void restartDaemon(String machine, String signal) {
        place.restartDaemon(machine, signal);
        Eventually.awaitEqual(
                "all nodes",
                "Ready\nReady\nReady",
                () -> place.panal(machine, "node", "ls", "--format", "{{.Status}}")
                        .out()
                        .strip());
    }

    @Test
    void haproxyIsRestartedAndAPortConflictNamesTheProcess() {
        place.runInside("c", "rm /run/panal/https/*.pem; kill -KILL $(%s)".formatted(HAPROXY))
                .requireSuccess();
        place.runInside("a", "kill -STOP $(%s)".formatted(HAPROXY)).requireSuccess();
        awaitResponse("web.test", "/", "web");

        place.runInside("b", """
                daemon=$(pgrep -o -x java); kill -STOP $daemon; kill -KILL $(%s)
                until busybox httpd -p 80 2>/dev/null; do sleep 0.05; done; kill -CONT $daemon""".formatted(HAPROXY)).requireSuccess();
        awaitListed("Warning: node b: .* port 80/tcp is in use by busybox");
        Eventually.untilAsserted(() -> assertThat(panal("doctor").out()).contains("WRONG  routes: node b"));
        place.runInside("b", "pkill -x busybox").requireSuccess();
        awaitResponse("web.test", "/", "web");

        place.runInside("b", "pkill -f '^cat /proc/'").requireSuccess();
        Eventually.untilAsserted(() -> {
            curl("b", rootCaFile, "https://web.test/logged-again").requireSuccess();
            assertThat(panal("route logs").requireSuccess()).contains("/logged-again");
        });
    }

    @Test
    void aCustomCertificateIsValidatedAndCannotBreakOtherRoutes() {
        Path files = place.storage();
        Commands.run("sh", "-ec", """
                cd "$0"; make() { openssl req -x509 -newkey $2 -nodes -subj /CN=$1 -addext subjectAltName=DNS:*.example.com -keyout $1.key -out $1.crt; }
                make own rsa:2048; make other rsa:2048; make weak rsa:1024
                cat own.crt own.key >own; cat own.crt other.key >unfit; cat own.crt weak.crt own.key >weak
                cat weak.crt weak.key >short""", files.toString()).requireSuccess();
        Stream.of("own", "unfit", "weak", "short")
                .forEach(name -> docker("secret create %s %s".formatted(name, files.resolve(name)))
                        .requireSuccess());
        String labels = "--replicas=0 --label=io.panal.https=%s:80 --label=io.panal.https.certificate=%s";

        assertThat(create("unfit", labels.formatted("a.example.com", "unfit")).err())
                .contains("the key does not belong");
        assertThat(create("other", labels.formatted("example.org", "own")).err())
                .contains("is for *.example.com, not for example.org");
        assertThat(create("short", labels.formatted("a.example.com", "short")).err())
                .contains("2048 bits or more");
        create("weak", labels.formatted("weak.example.com", "weak")).requireSuccess();
        awaitListed("HAProxy cannot load the certificate of weak.example.com");
        Commands.run("sh", "-ec", """
                cd "$0"; echo 'secrets: {tls: {file: own}}
                services: {a: {image: web, x-ports: [a.example.com:80], deploy: {replicas: 0, labels: {io.panal.https.certificate: tls}}}}' >own.yaml
                """, files.toString()).requireSuccess();
        assertThat(panal("stack deploy --resolve-image never -c %s own".formatted(files.resolve("own.yaml")))
                        .requireSuccess())
                .contains("https://a.example.com leads to own_a");

        awaitResponse(files.resolve("own.crt"), "https://a.example.com/", UNAVAILABLE);
        awaitResponse("web.test", "/", "web");
        assertThat(docker("secret rm own_tls").err()).contains("in use by the following service: own_a");

        create("star", labels.formatted("*.example.com", "own")).requireSuccess();
        create("below", "--replicas=0 --label=io.panal.https=below.example.com:80")
                .requireSuccess();
        awaitListed("below.example.com +below +80 +0 +own ");
        awaitResponse(files.resolve("own.crt"), "https://below.example.com/", UNAVAILABLE);
        docker("service rm own_a weak star below").requireSuccess();
    }

    /// Verifies that every node receives a route's passwords and reaches the route's auth service. `GuardsTest`
    /// covers the behaviour of the guards.
    @Test
    void everyNodeGetsThePasswordsAndFindsTheAuthService() {
        Path users = place.storage().resolve("users");
        Commands.run("htpasswd", "-cbB", users.toString(), "ana", "secret").requireSuccess();
        docker("secret create users " + users).requireSuccess();
        create(
                        "staff",
                        "-l io.panal.https=staff.test:8080 -l io.panal.https.users=users -l io.panal.https.auth=login:8080/auth -l io.panal.https.auth.headers=X-User")
                .requireSuccess();
        awaitListed("staff.test .* the auth service login is not found");
        create("login", "--replicas=1").requireSuccess();
        awaitResponse("staff.test", "/", "needs a password");
        awaitResponse("ana:secret@staff.test", "/", "sign in");
        Eventually.untilAsserted(
                () -> assertThat(curl("c", rootCaFile, "https://ana:secret@staff.test/", "-b", "user=ana")
                                .out())
                        .contains("\"x-user\":\"ana\""));
        docker("service update -d --no-resolve-image --label-add=io.panal.https.auth=login staff")
                .requireSuccess();
        awaitListed("staff.test .* task login.1 listens on 8080, not on the label's port 80\n");
        assertThat(docker("secret rm users").err()).contains("in use by the following service: staff");
        docker("service rm staff login").requireSuccess();
    }

    @Test
    void traefikLabelsTakeEffectOnceEnabled() {
        String labels =
                "-l traefik.enable=true -l traefik.http.routers.r.rule=Host(`%s`) -l traefik.http.services.s.loadbalancer.server.port=8080";
        create("blog", labels.formatted("blog.test")).requireSuccess();
        create(
                        "admin",
                        labels.formatted("admin.test")
                                + " --replicas=0 -l traefik.http.routers.r.middlewares=password -l traefik.http.routers.p.rule=Host(`blog.test`)&&PathPrefix(`/admin`)")
                .requireSuccess();
        create("inner", "--replicas=0 --container-label=traefik.enable=true").requireSuccess();
        Eventually.awaitEqual(
                "blog",
                "1/1",
                () -> panal("service ls -f name=blog --format {{.Replicas}}").requireSuccess());
        assertThat(panal("route ls").requireSuccess()).doesNotContain("blog", "admin", "inner");
        assertThat(panal("route preview").requireSuccess())
                .containsPattern("blog +blog.test +8080 +ok")
                .containsPattern("admin +\\(no route\\) +no service defines");

        panal("route settings --traefik-labels").requireSuccess();

        awaitResponse("blog.test", "/", "\"name\":\"blog\"");
        awaitListed("\\(no route\\) +admin .*no service defines the middleware password");
        awaitListed("\\(no route\\) +inner .*under deploy.labels");
        assertThat(curl("a", rootCaFile, "http://admin.test/").requireSuccess()).contains("No route");
        awaitResponse("blog.test", "/admin", UNAVAILABLE);

        create("any", labels.replace("Host(`%s`)", "PathPrefix(`/anywhere`)")).requireSuccess();
        awaitResponse("blog.test", "/anywhere", "\"name\":\"any\"");
        awaitResponse("default.panal.internal", "/anywhere", "\"name\":\"any\"");
        assertThat(curl("a", rootCaFile, "http://unknown.test/anywhere").requireSuccess())
                .contains("\"name\":\"any\"");
        docker("service rm blog admin inner any").requireSuccess();
    }

    @Test
    void traefiksFilesGuardRoutesAfterTraefikIsGone() throws IOException {
        String user = Commands.run("htpasswd", "-nbB", "ana", "secret")
                .requireSuccess()
                .strip();
        Path rules = Files.writeString(place.storage().resolve("rules.toml"), """
                http.middlewares.password.basicAuth.users = ["%s"]
                http.middlewares.sso.forwardAuth.address = "http://judge:8080/auth"
                """.formatted(user));
        docker("config create rules " + rules).requireSuccess();
        docker("service create -d --no-resolve-image --name=edge --replicas=0 --network=host"
                        + " --mount=type=bind,src=/run,dst=/run --config=src=rules,target=/rules/a.toml traefik:v3"
                        + " --providers.swarm --providers.file.directory=/rules --entrypoints.safe.address=:443"
                        + " --entrypoints.safe.http.tls.domains[0].main=*.example.org"
                        + " --entrypoints.safe.http.middlewares=password@file")
                .requireSuccess();
        create("judge", "--replicas=1").requireSuccess();
        create(
                        "wiki",
                        "-l traefik.http.routers.r.rule=Host(`wiki.test`) -l traefik.http.routers.r.middlewares=sso@file"
                                + " -l traefik.http.services.s.loadbalancer.server.port=8080")
                .requireSuccess();
        assertThat(panal("route preview").requireSuccess()).containsPattern("wiki.test +8080 +users, auth +ok");

        assertThat(place.runInside(
                                "a",
                                "panal route settings --traefik-labels --traefik-from unix:///run/panal/docker.sock")
                        .requireSuccess())
                .contains("wiki.test leads to wiki");
        panal("route settings --traefik-labels=false").requireSuccess();
        assertThat(panal("route settings --traefik-service=edge").requireSuccess())
                .containsPattern("labels: +no")
                .containsPattern("Wildcards: +\\*.example.org");
        docker("service rm edge").requireSuccess();
        panal("route settings --traefik-labels").requireSuccess();

        awaitResponse("wiki.test", "/", "needs a password");
        Eventually.untilAsserted(
                () -> assertThat(curl("b", rootCaFile, "https://wiki.test/", "-u", "ana:secret", "-b", "user=ana")
                                .output())
                        .contains("\"name\":\"wiki\""));
        assertThat(curl("b", rootCaFile, "https://wiki.test/", "-u", "ana:secret")
                        .requireSuccess())
                .contains("sign in");
        assertThat(docker("info --format json").requireSuccess())
                .contains("traefik-files")
                .doesNotContain(user, "traefik-labels");
        String secret =
                docker("secret ls -q -f name=panal-traefik").requireSuccess().strip();
        assertThat(secret).hasLineCount(1);
        assertThat(docker("secret rm " + secret).err()).contains("in use by `panal route settings`");
        assertThat(panal("route settings --traefik-file=" + rules).err()).contains("static file too");

        docker("service rm wiki judge").requireSuccess();
        assertThat(panal("route settings --traefik-file=").requireSuccess()).containsPattern("labels: +no");
        assertThat(docker("secret ls").requireSuccess()).doesNotContain("panal-traefik");
    }

    @Test
    void aNewLeaderCompletesTheAcmeOrderWithoutADuplicate() throws IOException {
        String leader = docker("node ls --format {{.Hostname}}={{.ManagerStatus}}")
                .requireSuccess()
                .replaceFirst("(?s).*?(\\w+)=Leader.*", "$1");
        String validated = leader.equals("c") ? "b" : "c";
        for (String machine : MACHINES) {
            place.runInside(
                            machine,
                            "printf '%s shop.example.net\\n%s stray.example.net\\n' >>/etc/hosts"
                                    .formatted(place.address(leader), place.host()))
                    .requireSuccess();
        }
        create("shop", "--replicas=0 --label=io.panal.https=shop.example.net:80,stray.example.net:80,lost.invalid:80")
                .requireSuccess();
        awaitListed("shop.example.net .* accept the CA's terms");
        // Nothing listens on this port.
        panal("route settings --accept-terms --directory https://%s:14001/dir".formatted(place.host()))
                .requireSuccess();
        awaitListed("shop.example.net .* does not respond");
        awaitListed("stray.example.net points to %s, which is no node".formatted(place.host()));
        awaitListed("lost.invalid does not resolve");

        try (var pebble =
                new Pebble(programs, place.storage().resolve("pebble"), place.host(), place.address(validated))) {
            // The validation waits for this node, so the leader dies in the middle of the order.
            place.runInside(
                            validated,
                            "nft 'table ip slow { chain in { type filter hook input priority 0; ip saddr %s tcp dport 80 drop; }; }'"
                                    .formatted(place.host()))
                    .requireSuccess();
            panal("route settings --accept-terms --directory %s --directory-ca %s"
                            .formatted(pebble.url(), pebble.certificate()))
                    .requireSuccess();
            Eventually.awaitMatch(
                    "a validation", () -> pebble.countLogLines("Attempting to validate"), count -> count > 0);
            place.runInside(leader, "pkill -KILL -x java").requireSuccess();
            place.runInside(validated, "nft delete table ip slow").requireSuccess();

            awaitResponse(pebble.root(), "https://shop.example.net/", UNAVAILABLE);
            assertThat(pebble.countLogLines("Added order")).isEqualTo(1);
            assertThat(pebble.countLogLines("Issued certificate")).isEqualTo(1);
            assertThat(pebble.countLogLines("renewalInfo")).isPositive();

            Eventually.untilAsserted(() -> panal("route ls").requireSuccess());
            X509Certificate previous = TlsClient.certificate(place.address("a"), "shop.example.net", pebble.root());
            panal("route renew shop.example.net").requireSuccess();
            Eventually.untilAsserted(
                    () -> assertThat(TlsClient.certificate(place.address("a"), "shop.example.net", pebble.root()))
                            .isNotEqualTo(previous));

            docker("service rm shop").requireSuccess();
            create("shop", "--replicas=0 --label=io.panal.https=shop.example.net:80")
                    .requireSuccess();
            awaitResponse(pebble.root(), "https://shop.example.net/", UNAVAILABLE);
            assertThat(pebble.countLogLines("Issued certificate")).isEqualTo(2);

            // Like a CDN, this front sends the leader's test to HTTPS, where a node serves the token.
            HttpServer front = HttpServer.create(new InetSocketAddress(place.host(), 80), 0, "/", exchange -> {
                exchange.getResponseHeaders().add("Location", "https://shop.example.net" + exchange.getRequestURI());
                exchange.sendResponseHeaders(301, -1);
            });
            front.start();
            try {
                docker("service update -d --label-add=io.panal.https=shop.example.net:80,stray.example.net:80 shop")
                        .requireSuccess();
                awaitResponse(pebble.root(), "https://stray.example.net/", UNAVAILABLE);
            } finally {
                front.stop(0);
            }
        } finally {
            docker("service rm shop");
        }
    }

    @Test
    void aServiceSleepsWakesAndScalesAndKeepsItsCountThroughDeployments() throws IOException {
        Path file = Files.writeString(place.storage().resolve("lazy.yaml"), """
            services:
              web:
                image: web
                command: [%s, /web.js]
                volumes: ["/usr:/usr:ro"]
                deploy:
                  labels: {io.panal.https: "lazy.test:8080", io.panal.scale.min: 0, io.panal.scale.max: 3, io.panal.scale.requests: 1, io.panal.scale.idle: 2s}
            """.formatted(Commands.require("node")));
        String deploy = "stack deploy --detach --resolve-image=never -c %s lazy".formatted(file);
        Supplier<String> replicas =
                () -> docker("service ls -f name=lazy --format {{.Replicas}}").requireSuccess();
        panal(deploy).requireSuccess();
        awaitResponse("lazy.test", "/", "url");
        Eventually.awaitEqual(
                "its tasks", "", () -> docker("service ps -q lazy_web").requireSuccess());
        awaitListed("lazy.test .* asleep");
        assertThat(panal("stack diff --resolve-image=never -c %s lazy".formatted(file))
                        .requireSuccess())
                .doesNotContain("replicas");

        assertThat(curl("c", rootCaFile, "https://lazy.test/echo", "-d", "awake")
                        .requireSuccess())
                .isEqualTo("awake");

        Process clients = new ProcessBuilder(
                        "curl",
                        "-skZ",
                        "--connect-to",
                        "::%s:".formatted(place.address("b")),
                        "https://lazy.test/slow=99999[1-3]")
                .start();
        try {
            Eventually.awaitEqual("its count", "3/3", replicas::get);
            docker(deploy).requireSuccess();
            assertThat(replicas.get()).endsWith("/3");
            assertThat(place.panal("b", "service", "why", "lazy_web").requireSuccess())
                    .contains("open requests, 1 for each task: 3", "a request waits");
        } finally {
            clients.destroy();
            docker("stack rm lazy").requireSuccess();
        }
    }
}
