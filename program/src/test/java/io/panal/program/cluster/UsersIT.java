package io.panal.program.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.panal.api.Hashes;
import io.panal.api.request.Operation;
import io.panal.api.setting.Access;
import io.panal.kernel.crypto.Pem;
import io.panal.kernel.crypto.TlsContexts;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests access control on three real managers: the rights of viewers, deployers and administrators, quotas, key
/// revocation and the audit log.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class UsersIT {
    private static final String FILE = """
            services:
              web:
                image: %s
                command: [sh, -c, "echo hello; exec sleep 9999"]
                environment: [TOKEN=private-value]
                stop_grace_period: 1s
                secrets: [web]
                configs: [web]
                networks: [web]
                volumes: ["web:/data"]
                deploy:
                  placement: {constraints: [node.hostname==three]}
                  labels: {io.panal.scale.max: 1, io.panal.scale.cpu: 1}
            secrets: {web: {file: stack.yml}}
            configs: {web: {file: stack.yml}}
            networks: {web: {}}
            volumes: {web: {}}
            """;
    private ThreeManagers managers;
    private MachineFixture place;
    private Path home;

    @BeforeAll
    void deploy() throws Exception {
        managers = ThreeManagers.create("nginx");
        place = managers.place();
        home = Files.createDirectory(place.storage().resolve("laptop"));
        Files.writeString(home.resolve("stack.yml"), FILE.formatted(managers.image()));
        shell("docker context create root --docker host=unix://%s; docker context use root"
                        .formatted(place.socket("two")))
                .requireSuccess();
        addUser("ana", "--deploy blog");
        addUser("vera", "--view blog");
        addUser("otto", "--deploy bank --grant volume-labels");
        addUser("boss", "--admin");
        shell("docker -c otto stack deploy -c stack.yml bank; panal -c ana stack deploy -c stack.yml blog")
                .requireSuccess();
        Eventually.awaitEqual(
                "both stacks",
                "1/1\n1/1",
                () -> panal("root", "service ls --format {{.Replicas}}").requireSuccess());
    }

    @AfterAll
    void tearDown() {
        Optional.ofNullable(managers).ifPresent(ThreeManagers::close);
    }

    private ProcessResult shell(String script) {
        return Commands.run(
                Map.of(
                        "DOCKER_CONFIG",
                        home.toString(),
                        "PATH",
                        place.launcher().getParent() + ":" + System.getenv("PATH")),
                List.of("env", "-u", "DOCKER_HOST", "-C", home.toString(), "bash", "-ec", script));
    }

    private ProcessResult panal(String context, String words) {
        return MachineFixture.runCliInProcess(
                Map.of("DOCKER_CONFIG", home.toString(), "DOCKER_CONTEXT", context), List.of(words.split(" ")));
    }

    private void addUser(String name, String options) {
        shell("panal user add %1$s %2$s >key.zip; docker context import %1$s key.zip".formatted(name, options))
                .requireSuccess();
    }

    @Test
    void aUsersFiltersTakeOnlySimplePatterns() {
        assertThat(panal("ana", "network ls -f name=^blog.*b$").requireSuccess())
                .contains("blog_web");
        assertThat(panal("ana", "network ls -f name=(blog)").output()).contains("may have no `(`");
        assertThat(panal("root", "network ls -f name=(blog)").requireSuccess()).contains("blog_web");
    }

    private String task() {
        return panal("root", "service ps --no-trunc -f desired-state=running --format {{.Name}}.{{.ID}} blog_web")
                .requireSuccess();
    }

    private HttpClient client(String user) throws IOException {
        Path keys = home.resolve("contexts/tls/%s/docker".formatted(Hashes.hex(user.isEmpty() ? "ana" : user)));
        var clientKey = new TlsContexts.CertifiedKey(
                Pem.certificates(keys.resolve("cert.pem")), Pem.key(Files.readString(keys.resolve("key.pem"))));
        return HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .sslContext(TlsContexts.of(
                        user.isEmpty() ? Optional.empty() : Optional.of(TlsContexts.keys(List.of(clientKey))),
                        TlsContexts.trusting(Pem.certificates(keys.resolve("ca.pem")))))
                .build();
    }

    private HttpResponse<InputStream> send(HttpClient client, String route) throws IOException, InterruptedException {
        String[] words = route.split(" ", 2);
        return client.send(
                HttpRequest.newBuilder(URI.create("https://%s:2386%s".formatted(place.address("two"), words[1])))
                        .timeout(Duration.ofSeconds(60))
                        .header("Content-Type", "application/json")
                        .method(
                                words[0],
                                words[0].startsWith("P")
                                        ? HttpRequest.BodyPublishers.ofString("[")
                                        : HttpRequest.BodyPublishers.noBody())
                        .build(),
                HttpResponse.BodyHandlers.ofInputStream());
    }

    @Test
    void theGuideWorks() throws IOException {
        String output = shell(Guide.script(
                        Guide.read(Guide.page("guides/users.md")).lines().toList(),
                        home,
                        line -> line.replace("image: nginx", "image: " + managers.image())))
                .requireSuccess();
        assertThat(output).containsPattern("luis +[0-9.]+ +service.remove +shop_web +denied");
    }

    @Test
    void aDeployersLargeDocumentsAndLogsPassTheMemoryAccount() {
        String script = """
                seq 100000 | docker -c ana config create -l com.docker.stack.namespace=blog blog_large - >/dev/null
                docker -c ana config inspect --pretty blog_large | grep -x 100000
                docker -c ana config ls --format {{.Name}} | grep large
                docker -c ana config rm blog_large >/dev/null
                docker -c ana service logs --raw blog_web | sort -u
                """;

        assertThat(shell(script).requireSuccess().lines()).containsExactly("100000", "blog_large", "hello");
    }

    @Test
    void aViewerGetsNoExportThatLacksTheValues() {
        assertThat(panal("ana", "stack export blog").requireSuccess()).contains("hello");
        assertThat(panal("vera", "stack export blog").err()).contains("only what you may deploy");
    }

    /// Verifies that every API route admits or rejects each role correctly, and leaks no hidden data. The daemon
    /// supplies the route list, so new routes are covered automatically. Each request names an object of the stack
    /// `blog`, and has a malformed body.
    @ParameterizedTest
    @ValueSource(strings = {"", "vera", "otto", "ana", "boss"})
    void everyApiRouteEnforcesTheRightsOfEachRole(String user) throws Exception {
        List<String> routes =
                List.of(place.runInside("two", "curl -s --unix-socket /run/docker.sock http://x/panal/api")
                        .requireSuccess()
                        .replaceAll("[\\[\\]\"]", "")
                        .split(","));
        assertThat(routes)
                .containsAll(Stream.of(Operation.values())
                        .map(operation -> operation.method() + " " + operation.pattern())
                        .toList());
        String task = task();
        var softly = new SoftAssertions();
        HttpClient client = client(user);
        for (String route : routes) {
            Operation.Subject subject = route.contains("{")
                    ? Operation.of(route).map(Operation::subject).orElse(Operation.Subject.NONE)
                    : Operation.Subject.NONE;
            int refusal = expectedRejectionStatus(
                    user, Operation.of(route).map(Operation::access).orElse(Access.ADMIN), subject);
            // The request names another user, or a new volume outside the user's stacks.
            if (refusal == 0 && route.matches(".*/(link|copy)") && !user.equals("boss")) {
                refusal = 403;
            }
            boolean wouldAct = refusal == 0 && !route.matches("(GET|HEAD) .*|.*/(update|create|exec)");
            if (wouldAct && !route.contains("{")) {
                continue;
            }
            String name = wouldAct
                    ? "absent"
                    : switch (subject) {
                        case NONE -> "Absent";
                        case NODE -> "three";
                        case CONTAINER -> task;
                        case TASK -> task.replaceFirst(".*\\.", "");
                        case SERVICE, SECRET, CONFIG, NETWORK, VOLUME -> "blog_web";
                    };
            var response = send(client, route.replaceAll("\\{[^}]*}", name));
            try (InputStream body = response.body()) {
                if (refusal != 0) {
                    softly.assertThat(response.statusCode()).as(route).isEqualTo(refusal);
                    continue;
                }
                softly.assertThat(response.statusCode())
                        .as(route)
                        .isNotIn(401, 403, wouldAct || subject == Operation.Subject.NONE ? 0 : 404);
                if (!user.equals("boss") && !route.matches(".*/(events|stats|export)")) {
                    softly.assertThat(maskIds(new String(body.readAllBytes(), UTF_8)))
                            .as(route)
                            .doesNotContain(
                                    "SWMTKN",
                                    user.equals("otto") ? "blog" : "bank",
                                    user.equals("vera") ? "private-value" : "PRIVATE KEY");
                }
            }
        }
        client.shutdownNow();
        softly.assertAll();
    }

    /// Masks the random IDs of swarm objects, which can contain a stack's name by chance.
    private static String maskIds(String response) {
        return response.replaceAll("\\b[0-9a-z]{25}\\b", "ID");
    }

    /// Returns the HTTP status with which access control must reject the user's request, or 0 if the request is
    /// permitted.
    private static int expectedRejectionStatus(String user, Access access, Operation.Subject subject) {
        Access.Right right = access.right();
        boolean isUnseen = switch (subject) {
            case NONE, NODE -> false;
            case SECRET, CONFIG -> !user.equals("ana");
            case SERVICE, TASK, CONTAINER, NETWORK, VOLUME -> user.equals("otto");
        };
        if (access == Access.SIGN_IN) {
            return 404;
        }
        if (right == Access.Right.ANYBODY || user.equals("boss")) {
            return 0;
        }
        if (user.isEmpty()) {
            return 401;
        }
        if (right != Access.Right.ADMIN && (isUnseen || right == Access.Right.HIDDEN)) {
            return 404;
        }
        if (!access.grants().isEmpty()) {
            return 403;
        }
        return right == Access.Right.ADMIN || (right == Access.Right.DEPLOY && user.equals("vera")) ? 403 : 0;
    }

    @Test
    void aDeployerUsesATaskOnAnotherNodeAndIsAudited() {
        String task = task();
        assertThat(shell("""
                export DOCKER_CONTEXT=ana
                head -c 5000000 /dev/urandom >big; docker cp big %1$s:/data/; docker exec %1$s cat /data/big | cmp - big
                docker service update -d --label-add note=private-value blog_web
                docker service logs blog_web; docker exec %1$s cat /proc/1/status
                """.formatted(task)).requireSuccess())
                .as("Docker's default set without NET_RAW")
                .contains("hello", "00000000a80405fb");
        assertThat(shell("docker -c ana exec --privileged %s id".formatted(task))
                        .err())
                .contains("may not use Privileged");
        assertThat(panal("root", "audit --user ana").requireSuccess())
                .containsPattern("container.exec +%s +ok".formatted(task))
                .containsPattern("service.update +blog_web +ok +Labels")
                .contains("container.copy-to", place.host());
        assertThat(panal("root", "audit --json -n 5000").requireSuccess()).doesNotContain("private-value");
        assertThat(panal("root", "audit -f from=manager -f action=container.exec")
                        .requireSuccess())
                .contains("ana");
        assertThat(shell("docker -c ana events --since 1h --until 0s").requireSuccess())
                .contains("blog_web")
                .doesNotContain("bank");
    }

    @Test
    void aNodeDoesNotMountAVolumeThatOnlyHasTheRightName() {
        place.docker("three", "volume", "create", "bank_old").requireSuccess();
        shell("""
                docker -c otto service create -d --name bank_old -l %1$s --constraint node.hostname==three --restart-condition none \
                --mount src=bank_old,dst=/data,volume-label=%1$s,volume-label=io.panal.volume.pin=false %2$s
                """.formatted("com.docker.stack.namespace=bank", managers.image()))
                .requireSuccess();
        Eventually.untilAsserted(
                () -> assertThat(panal("otto", "service ps --no-trunc bank_old").requireSuccess())
                        .contains("Rejected", "volume bank_old"));
        panal("otto", "service rm bank_old").requireSuccess();
    }

    /// Starts a service as the user, in the stack that the name's prefix identifies, and returns the name of the
    /// running task.
    private String startService(String user, String name, String options) {
        shell(
                        "docker -c %s service create -d --name %s -l com.docker.stack.namespace=%s --constraint node.hostname==three --stop-grace-period 1s --entrypoint sleep %s %s 9999"
                                .formatted(user, name, name.substring(0, name.indexOf('_')), options, managers.image()))
                .requireSuccess();
        Eventually.untilAsserted(
                () -> assertThat(panal("root", "service ps --no-trunc --format {{.CurrentState}}{{.Error}} " + name)
                                .requireSuccess())
                        .startsWith("Running"));
        return panal("root", "service ps --no-trunc --format {{.Name}}.{{.ID}} " + name)
                .requireSuccess();
    }

    @Test
    void aDeployerCannotAccessATaskWhoseVolumeHasDriverOptions() {
        place.runInside("three", "mkdir -p /srv/bound/marker").requireSuccess();
        place.docker(
                        "three",
                        "volume",
                        "create",
                        "-o",
                        "type=none",
                        "-o",
                        "o=bind",
                        "-o",
                        "device=/srv/bound",
                        "bank_bound")
                .requireSuccess();
        String task = startService(
                "root",
                "bank_bound",
                "--mount src=bank_bound,dst=/data,volume-label=com.docker.stack.namespace=bank,volume-label=io.panal.volume.pin=false");

        assertThat(shell("docker -c otto exec %s ls /data".formatted(task)).err())
                .contains("has driver options");
        assertThat(shell("docker -c otto cp %s:/data - || true".formatted(task)).requireSuccess())
                .doesNotContain("marker");
        assertThat(shell("docker -c boss exec %s ls /data".formatted(task)).requireSuccess())
                .contains("marker");
        panal("root", "service rm bank_bound").requireSuccess();
    }

    @Test
    void aDeployersHostNameAndAliasResolveOnlyInsideTheStack() {
        String posing =
                startService("otto", "bank_posing", "--hostname edge_db --network name=bank_web,alias=edge_api");
        String proxy = startService("root", "edge_proxy", "--network bank_web --dns 127.0.0.1");
        String known =
                "docker exec %s sh -c 'for name in edge_db edge_api bank_posing; do if curl -sv -m 2 $name 2>&1 | grep -q Trying; then echo $name; fi; done'";

        Eventually.awaitEqual(
                "in the stack",
                "edge_db\nedge_api\nbank_posing",
                () -> shell(known.formatted(posing)).requireSuccess());
        assertThat(shell(known.formatted(proxy)).requireSuccess()).isEqualTo("bank_posing");
        panal("root", "service rm bank_posing edge_proxy").requireSuccess();
    }

    @Test
    void neitherManagerNorNodeFollowsADeployersRegistryToItsLoopback() throws IOException {
        shell("""
                openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=registry \
                    -keyout registry.key -out registry.crt -addext subjectAltName=IP:%s
                """.formatted(place.host())).requireSuccess();
        var registry = HttpsServer.create(new InetSocketAddress(place.host(), 0), 0);
        registry.setHttpsConfigurator(new HttpsConfigurator(TlsContexts.of(
                Optional.of(TlsContexts.keys(home.resolve("registry.crt"), home.resolve("registry.key"))),
                TlsContexts.trustingAnyone())));
        registry.createContext("/", exchange -> {
            try (exchange) {
                exchange.getResponseHeaders().set("WWW-Authenticate", "Bearer realm=\"https://127.0.0.1:9/marker\"");
                exchange.sendResponseHeaders(401, -1);
            }
        });
        registry.start();
        try {
            String address = place.host() + ":" + registry.getAddress().getPort();
            for (String machine : ThreeManagers.MACHINES) {
                place.runInside(
                                machine,
                                "mkdir -p /etc/docker/certs.d/%1$s; echo '%2$s' >/etc/docker/certs.d/%1$s/ca.crt"
                                        .formatted(address, Files.readString(home.resolve("registry.crt"))))
                        .requireSuccess();
            }
            assertThat(shell("docker -c otto login -u a -p b " + address).err()).contains("loopback or link-local");
            shell(
                            "docker -c otto service create -d --name bank_led -l com.docker.stack.namespace=bank --restart-condition none %s/web"
                                    .formatted(address))
                    .requireSuccess();
            Eventually.untilAsserted(() -> assertThat(
                            panal("otto", "service ps --no-trunc bank_led").requireSuccess())
                    .contains("loopback or link-local"));
            panal("otto", "service rm bank_led").requireSuccess();
        } finally {
            registry.stop(0);
        }
    }

    private static void awaitStreamAborted(HttpResponse<InputStream> open) {
        assertThat(open.statusCode()).isEqualTo(200);
        assertThat(CompletableFuture.runAsync(
                        () -> assertThatThrownBy(open.body()::readAllBytes).isInstanceOf(IOException.class)))
                .succeedsWithin(Duration.ofSeconds(60));
    }

    @Test
    void aQuotaIsShownEnforcedAndCanBeLifted() {
        addUser("small", "--deploy tiny --max-cpus 0.5 --max-memory 1G");
        assertThat(panal("root", "user update small --max-memory 8").err()).contains("8 bytes", "with a unit");
        assertThat(panal("root", "user ls").requireSuccess()).contains("max-cpus=0.5 max-memory=1GiB");
        String create =
                "service create -d --no-resolve-image --name tiny_a --label com.docker.stack.namespace=tiny --limit-cpu 1 --limit-memory 2G web";
        assertThat(panal("small", create).err()).contains("--max-cpus 1");
        panal("root", "user update small --max-cpus 0").requireSuccess();
        assertThat(panal("small", create).err()).contains("--max-memory 2048MiB");
        panal("root", "user rm small").requireSuccess();
    }

    @Test
    void anInvalidatedKeyClosesItsStreamsAndTheErrorGivesTheReason() throws Exception {
        addUser("temp", "--view blog");
        HttpClient client = client("temp");
        List<HttpResponse<InputStream>> open = new ArrayList<>();
        for (int count = 0; count < 100; count++) {
            open.add(send(client, "GET /events"));
        }
        assertThat(panal("temp", "service ls").err()).contains("100 open requests");
        panal("vera", "service ls").requireSuccess();
        panal("root", "user update temp --expires 1s").requireSuccess();
        open.forEach(UsersIT::awaitStreamAborted);
        Eventually.untilAsserted(
                () -> assertThat(shell("docker -c temp service ls").err()).contains("the key of user temp expired"));
        shell("panal user update temp --new-key >key.zip").requireSuccess();
        assertThat(shell("docker -c temp service ls").err()).contains("unknown to this swarm, or was replaced");
    }

    @Test
    void aManagerThatIsCutOffServesNoRemovedUser() throws Exception {
        addUser("gone", "--view blog");
        var open = send(client("gone"), "GET /events");
        place.runInside(
                        "two",
                        "nft 'table ip cut { chain in { type filter hook input priority -9; ip saddr { %s, %s } drop; }; }'"
                                .formatted(place.address("one"), place.address("three")))
                .requireSuccess();
        try {
            Eventually.untilAsserted(
                    () -> place.panal("one", "user", "rm", "gone").requireSuccess());
            assertThat(panal("gone", "whoami").err()).contains("cannot check a user's key");
            awaitStreamAborted(open);
        } finally {
            place.runInside("two", "nft delete table ip cut").requireSuccess();
        }
        Eventually.untilAsserted(() -> assertThat(panal("gone", "whoami").err()).contains("user gone was removed"));
        managers.awaitHealthy("two");
    }

    @Test
    void aFullDiskLosesNoAuditLine() {
        place.runInside(
                        "two",
                        "mount -t tmpfs -o size=4k full /var/lib/panal/audit && echo >/var/lib/panal/audit/ballast")
                .requireSuccess();
        try {
            panal("boss", "node update --label-add full=yes one").requireSuccess();
            assertThat(panal("ana", "service update -d blog_web").err()).contains("No space left");
            Eventually.untilAsserted(
                    () -> assertThat(panal("boss", "doctor").output()).contains("the audit log"));
        } finally {
            place.runInside("two", "umount -l /var/lib/panal/audit").requireSuccess();
        }
        panal("ana", "service update -d blog_web").requireSuccess();
        assertThat(place.runInside("two", "cat /var/lib/panal/audit/audit.log").requireSuccess())
                .containsPattern("boss.*node.update.*one.*ok");
    }

    @Test
    void bothClientsChooseTheSameSwarm() throws IOException {
        Files.writeString(
                home.resolve("ssh"),
                "#!/bin/bash\nDOCKER_HOST=unix://%s exec docker system dial-stdio\n".formatted(place.socket("three")));
        String one = "unix://" + place.socket("one");
        for (String client : List.of("docker", "panal")) {
            assertThat(shell("""
                    name() { %s "$@" info --format {{.Name}}; }; chmod +x ssh
                    name; DOCKER_HOST=%2$s DOCKER_CONTEXT=ana name; DOCKER_HOST=%2$s name -c ana; PATH=$PWD:$PATH name -H ssh://me@server
                    DOCKER_CONTEXT=absent name || echo refused
                    """.formatted(client, one)).requireSuccess().lines())
                    .containsExactly("two", "one", "two", "three", "refused");
        }
    }

    @TestFactory
    Stream<DynamicTest> theDashboardOffersWhatTheKeyMayDo() throws Exception {
        addUser("mixed", "--deploy blog --view bank");
        try (var server = PageServer.start(
                home.resolve("dashboard.log"),
                Map.of("DOCKER_CONFIG", home.toString()),
                "--context",
                "mixed",
                "dashboard")) {
            return server.runTests("rights.mjs");
        }
    }

    @Test
    void aDeploymentThatWouldBeDeniedChangesNothing() {
        ProcessResult ran = shell(
                "echo 'services: {a: {image: web}, b: {image: web, volumes: [/srv:/srv]}}' | panal -c ana stack deploy --resolve-image never -c - blog");
        assertThat(ran.err()).contains("service blog_b", "Mounts.Type bind");
        assertThat(panal("root", "service ls").requireSuccess()
                        + panal("root", "network ls").requireSuccess())
                .doesNotContain("blog_a", "blog_default");
    }

    @Test
    void aGrantedRepositoryServesAVolumeButCannotBeRead() {
        addUser("saver", "--deploy saved --backup-to backups --grant volume-labels");
        String deploy =
                "echo 'services: {a: {image: web, %s volumes: [a:/a], deploy: {replicas: 0}}}\nsecrets: {backups: {external: true}}\nvolumes: {a: {labels: {io.panal.backup.to: backups}}}' | panal -c saver stack deploy --resolve-image never -c - saved";
        shell("printf 'RESTIC_REPOSITORY=/srv/b\nRESTIC_PASSWORD=x' | docker secret create backups -; "
                        + deploy.formatted(""))
                .requireSuccess();
        assertThat(shell(deploy.formatted("secrets: [backups],")).err()).contains("--secrets backups");
    }

    @Test
    void anAdministratorAddsAndRevokesAGrant() {
        addUser("tess", "--deploy slots");
        String deploy =
                "echo 'services: {a: {image: web, hostname: \"a{{.Task.Slot}}\", deploy: {replicas: 0}}}' | docker -c tess stack deploy --resolve-image never -c - slots";
        assertThat(shell(deploy).err()).contains("`panal user update tess --grant templates`");
        assertThat(panal("root", "user update tess --grant template").err()).contains("choose from templates");
        panal("root", "user update tess --grant templates,move").requireSuccess();
        assertThat(panal("root", "user ls").requireSuccess()).contains("grant=templates,move");
        shell(deploy).requireSuccess();
        panal("root", "user update tess --grant-rm templates,move").requireSuccess();
        assertThat(shell(deploy).err()).contains("--grant templates");
    }

    @Test
    void bothClientsExplainTheRiskOfAPrivilegedServiceInADeployersStack() {
        addUser("max", "--deploy mix");
        String deploy =
                "echo 'services: {a: {image: web, volumes: [/srv:/srv], deploy: {replicas: 0}}}' | %s stack deploy --resolve-image never -c - mix 2>&1";
        ProcessResult refused = shell(deploy.formatted("docker"));
        assertThat(refused.status()).isNotZero();
        assertThat(refused.out()).contains("mix_a is privileged");
        assertThat(shell(deploy.formatted("panal")).requireSuccess()).contains("mix_a is privileged");
        assertThat(shell(deploy.formatted("docker")).requireSuccess()).contains("mix_a is privileged");
        assertThat(shell("panal user add mia --deploy mix >mia.zip").err()).contains("mia may deploy");
    }

    @Test
    void aDeployerListsAndDeletesItsPrunedSecret() {
        addUser("pia", "--deploy keys");
        shell("""
                echo old >key.txt
                deploy() { panal -c pia stack deploy --prune --resolve-image never -c - keys; }
                echo '{services: {a: {image: web, secrets: [a], deploy: {replicas: 0}}}, secrets: {a: {file: key.txt}}}' | deploy
                echo 'services: {a: {image: web, deploy: {replicas: 0}}}' | deploy
                echo 'services: {a: {image: web, user: "1", deploy: {replicas: 0}}}' | deploy
                """).requireSuccess();
        String list = "docker -c %s secret ls -f pruned=true --format {{.Name}}";
        assertThat(shell(list.formatted("pia")).requireSuccess()).isEqualTo("keys_a");
        assertThat(shell(list.formatted("otto")).requireSuccess()).isEmpty();
        assertThat(shell("docker -c otto secret rm keys_a").status()).isNotZero();
        shell("docker -c pia secret rm keys_a").requireSuccess();
        assertThat(panal("pia", "stack rollback keys 1").err()).contains("keys_a was removed");
    }

    @Test
    void aForecastHasOnlyTheStacksThatAUserSees() {
        String node = panal("root", "service ps -f desired-state=running --format {{.Node}} blog_web")
                .requireSuccess();
        ProcessResult ofViewer = panal("vera", "node what-if " + node);
        assertThat(ofViewer.status()).isEqualTo(2);
        assertThat(ofViewer.out())
                .contains("service blog_web", "volume blog_web", "2 of 3 managers", "only the stacks")
                .doesNotContain("bank");
        assertThat(panal("otto", "node what-if").out()).contains("bank_web").doesNotContain("blog");
    }

    @Test
    void aViewerCannotGuessTheValueOfALabel() {
        String guess = "service ls -q -f label=com.docker.stack.image=" + managers.image();
        assertThat(panal("ana", guess).requireSuccess()).isNotEmpty();
        assertThat(panal("vera", guess).requireSuccess()).isEmpty();
    }

    @Test
    void aBodyOfManyValuesIsRefusedAndRefusalsHaveTheirOwnFile() throws Exception {
        addUser("noisy", "--deploy noise");
        try (HttpClient client = client("noisy")) {
            var large = HttpRequest.newBuilder(
                            URI.create("https://%s:2386/services/create".formatted(place.address("two"))))
                    .POST(HttpRequest.BodyPublishers.ofString("[" + "{},".repeat(9_999) + "{}]"));
            assertThat(client.send(large.build(), HttpResponse.BodyHandlers.discarding())
                            .statusCode())
                    .isEqualTo(413);
            send(client, "DELETE /services/absent").body().close();
        }
        assertThat(place.runInside("two", "grep -lr '.User.:.noisy' /var/lib/panal/audit")
                        .requireSuccess())
                .isEqualTo("/var/lib/panal/audit/refused.log");
    }

    @Test
    void afterARotationUsersNeedTheNewCaAndKeepTheirKeys() {
        addUser("far", "--view blog --address " + place.address("three"));
        String previous = panal("root", "user ca").requireSuccess();
        assertThat(panal("ana", "user ca --rotate").err()).contains("only an administrator");
        shell("panal -c boss user ca --rotate >ca.pem").requireSuccess();
        try {
            assertThat(shell("cat ca.pem").requireSuccess())
                    .isEqualTo(panal("root", "user ca").requireSuccess())
                    .isNotEqualTo(previous);
            Eventually.untilAsserted(
                    () -> assertThat(shell("docker -c far service ls").err()).contains("unknown authority"));
            assertThat(panal("far", "service ls").err()).contains("ask for the new ca.pem");
            shell(
                            "cp ca.pem \"$(docker context inspect -f '{{.Storage.TLSPath}}' far)/docker/\"; docker -c far service ls")
                    .requireSuccess();
        } finally {
            shell("for keys in contexts/tls/*/docker; do cp ca.pem $keys; done").requireSuccess();
        }
        assertThat(panal("boss", "audit --user boss").requireSuccess()).containsPattern("user.ca-rotate +ok");
    }

    @Test
    void eachReaderOfTheJoinTokensIsAuditedOnce() {
        addUser("reader", "--admin");
        String lines = "audit --json --user reader --user ana -f action=swarm.join-tokens";
        shell("for _ in 1 2 3; do docker -c reader swarm join-token -q worker; done")
                .requireSuccess();
        panal("ana", "swarm join-token -q worker");
        assertThat(panal("root", lines).requireSuccess())
                .hasLineCount(1)
                .contains("reader")
                .doesNotContain("SWMTKN");

        shell("docker swarm join-token --rotate worker; docker -c reader swarm join-token worker")
                .requireSuccess();
        assertThat(panal("root", lines).requireSuccess()).hasLineCount(2);
        assertThat(panal("root", "audit -f action=swarm.join-tokens").requireSuccess())
                .contains("unix:root");
    }

    @Test
    void aWorkersAuditLinesDoNotCount() {
        String line = panal("root", "audit --json -n 1").requireSuccess().replaceFirst("\"20[0-9]{2}-", "\"2999-");
        place.runInside(
                        "three",
                        "mkdir -p /var/lib/panal/audit; echo '%s' >>/var/lib/panal/audit/audit.log".formatted(line))
                .requireSuccess();
        try {
            assertThat(panal("root", "audit -n 1").requireSuccess()).contains("2999-");
            panal("root", "node demote three").requireSuccess();
            Eventually.awaitEqual("the worker", "Ready", () -> managers.status("two", "three"));
            Eventually.untilAsserted(
                    () -> assertThat(panal("root", "audit -n 1").requireSuccess())
                            .contains("node.update")
                            .doesNotContain("2999-"));
        } finally {
            place.runInside("three", "sed -i /2999-/d /var/lib/panal/audit/audit.log")
                    .requireSuccess();
            panal("root", "node promote three").requireSuccess();
            managers.awaitHealthy("three");
        }
    }

    private String readinessStatus(String machine) {
        return place.runInside(machine, "curl -so /dev/null -w %{http_code} 127.0.0.1/.well-known/panal/ready")
                .out()
                .strip();
    }

    /// Verifies that a partitioned node fails the readiness probe, and that a deployment warns that the node lacks
    /// a new route password. In the second case, the node's neighbours can still report over port 80 that a leader
    /// exists.
    @ParameterizedTest
    @ValueSource(strings = {"", "tcp sport != 80"})
    void aNodeThatMissesANewPasswordIsNamedAndFailsItsProbe(String packets) throws IOException {
        Files.writeString(home.resolve("staff.yml"), """
                services:
                  web:
                    image: %s
                    deploy: {replicas: 0, labels: {io.panal.https: "staff.test:80", io.panal.https.users: staff}}
                secrets: {staff: {file: staff}}
                """.formatted(managers.image()));
        String deploy = "htpasswd -cb staff ana %s; panal stack deploy -d -c staff.yml staff";
        shell(deploy.formatted("first")).requireSuccess();
        Eventually.awaitEqual("the probe", "200", () -> readinessStatus("one"));
        place.runInside(
                        "one",
                        "nft 'table ip cut { chain in { type filter hook input priority -9; ip saddr { %s, %s } %s drop; }; }'"
                                .formatted(place.address("two"), place.address("three"), packets))
                .requireSuccess();
        try {
            Eventually.awaitEqual("the probe", "503", () -> readinessStatus("one"));
            Eventually.untilAsserted(
                    () -> assertThat(managers.status("two", "one")).startsWith("Down"));
            assertThat(shell(deploy.formatted("second")).err()).contains("the new guards do not reach one now");
            assertThat(readinessStatus("two")).isEqualTo("200");
        } finally {
            place.runInside("one", "nft delete table ip cut").requireSuccess();
        }
        managers.awaitHealthy("one");
        Eventually.awaitEqual("the probe", "200", () -> readinessStatus("one"));
        panal("root", "stack rm staff").requireSuccess();
    }
}
