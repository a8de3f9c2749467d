package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.images.registry.RegistryServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// Runs six nodes against `setup/strict-registry` under Docker Hub's names. One of them is a server: its daemon
/// does not know that it runs in a local machine.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class DockerHubIT {
    private static final String MANAGER = "manager";
    private static final String SERVER = "server";
    private static final List<String> MACHINES = List.of(MANAGER, "w1", "w2", "w3", "w4");
    private static final List<String> NODES =
            Stream.concat(MACHINES.stream(), Stream.of(SERVER)).toList();
    private static final String SUBSTITUTE_NOTE = "its image is made from Debian's packages";

    private final MachineFixture place = MachineFixture.make();
    private final Path files = place.storage();
    private Process hub;
    private String store;

    @BeforeAll
    void start() throws IOException {
        place.create(MACHINES.toArray(String[]::new));
        place.create("--engine-env", "container=none", SERVER);
        shell("""
                openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=hub -keyout key.pem -out cert.pem \
                    -addext subjectAltName=DNS:registry-1.docker.io,DNS:auth.docker.io,DNS:production.cloudflare.docker.com
                mkdir -p root/bin && cp "$(command -v busybox)" root/bin/ && for name in sh sleep true; do ln -s busybox root/bin/$name; done
                """);
        for (String node : NODES) {
            place.runInside(node, """
                            mkdir -p /etc/docker/certs.d/docker.io && echo '%s' >/etc/docker/certs.d/docker.io/ca.crt
                            """.formatted(Files.readString(files.resolve("cert.pem"))))
                    .requireSuccess();
            setHubAddress(node, place.host());
        }
        hub = new ProcessBuilder(
                        Path.of("../setup/strict-registry").toAbsolutePath().toString(),
                        "hub",
                        "hub",
                        "--address=" + place.host(),
                        "--port=443",
                        "--certificate=cert.pem",
                        "--key=key.pem")
                .directory(files.toFile())
                .redirectError(files.resolve("hub.log").toFile())
                .start();
        store = Objects.requireNonNull(hub.inputReader().readLine(), "the registry did not start")
                .split(" ")[1];
        docker("swarm", "init", "--advertise-addr", place.address(MANAGER));
        String token = docker("swarm", "join-token", "-q", "worker");
        for (String node : NODES.subList(1, NODES.size())) {
            place.docker(node, "swarm", "join", "--token", token, place.address(MANAGER))
                    .requireSuccess();
        }
    }

    @AfterEach
    void removeServices() {
        control("limit?pulls=100");
        docker("service", "ls", "-q").lines().forEach(service -> docker("service", "rm", service));
    }

    @AfterAll
    void stop() throws IOException {
        try (place) {
            if (hub != null) {
                hub.getOutputStream().close();
                hub.onExit().join();
            }
        }
    }

    private void setHubAddress(String node, String address) {
        place.runInside(node, """
                        others=$(grep -v docker.io /etc/hosts)
                        printf '%%s\\n' "$others" '%s registry-1.docker.io auth.docker.io production.cloudflare.docker.com' >/etc/hosts
                        """.formatted(address)).requireSuccess();
    }

    /// Makes Hub unreachable for a node, or reachable again.
    private void setOffline(String node, boolean isOffline) {
        place.runInside(node, isOffline ? """
                        nft 'add table inet offline; add chain inet offline out { type filter hook output priority 0; }
                            add rule inet offline out tcp dport 443 reject with tcp reset'
                        """ : "nft delete table inet offline").requireSuccess();
    }

    private String shell(String script) {
        return Commands.run("bash", "-ec", "cd %s%n%s".formatted(files, script)).requireSuccess();
    }

    private String docker(String... words) {
        return place.docker(MANAGER, words).requireSuccess();
    }

    /// Publishes an index with an image that no node has.
    private void publish(String path) {
        shell("""
                date +%%s%%N >root/official
                tar -C root -cf layer.tar .
                buildah() { command buildah --root "$PWD/buildah" --runroot "$PWD/buildah-run" --storage-driver vfs "$@"; }
                draft=$(buildah from scratch)
                buildah add -q "$draft" layer.tar /
                buildah commit -q --manifest "$draft-index" "$draft"
                buildah manifest push -q --all --rm --tls-verify=false "$draft-index" docker://%2$s/%1$s:latest
                """.formatted(path, store));
    }

    /// Sends a request to the stand-in itself, and returns the number of manifests that it has sent.
    private int control(String request) {
        return Integer.parseInt(
                shell("curl -sfk --noproxy '*' -d '' 'https://%s/stand-in/%s'".formatted(place.host(), request)));
    }

    private List<String> tasks(String service, String state) {
        return place.panal(MANAGER, "service", "ps", "--no-trunc", "--format", "{{.CurrentState}}|{{.ID}}", service)
                .requireSuccess()
                .lines()
                .filter(line -> line.startsWith(state))
                .map(line -> line.substring(line.indexOf('|') + 1))
                .toList();
    }

    private void awaitRunning(String service, int count) {
        Eventually.untilAsserted(() -> assertThat(tasks(service, "Running")).hasSize(count));
    }

    /// Returns the status message of a service's running task, once that task is on the node.
    private String awaitMessageOn(String node, String service) {
        Eventually.untilAsserted(() -> assertThat(
                        place.panal(MANAGER, "service", "ps", "--format", "{{.Node}} {{.CurrentState}}", service)
                                .out())
                .startsWith(node + " Running"));
        return docker(
                "inspect",
                "--format",
                "{{.Status.Message}}",
                tasks(service, "Running").getFirst());
    }

    @Test
    void tenReplicasAndFiftyRestartsCostAtMostFivePulls() {
        for (String option : List.of("--no-resolve-image=false", "--no-resolve-image=true")) {
            String image = "tool-" + option.substring(option.indexOf('=') + 1);
            publish("library/" + image);
            int before = control("pulls");

            docker("service", "create", "-d", option, "--name", image, "--replicas", "10", image, "sleep", "1000");
            awaitRunning(image, 10);
            docker(
                    "service",
                    "create",
                    "-d",
                    option,
                    "--name",
                    image + "-job",
                    "--mode",
                    "replicated-job",
                    "--replicas",
                    "50",
                    "--max-concurrent",
                    "6",
                    image,
                    "true");
            Eventually.untilAsserted(
                    () -> assertThat(tasks(image + "-job", "Complete")).hasSize(50));
            NODES.forEach(node -> place.docker(node, "pull", image).requireSuccess());

            System.out.printf("%s: %d pulls%n", option, control("pulls") - before);
            assertThat(control("pulls") - before).as(option).isBetween(2, 5);
        }
    }

    @Test
    void hubsLimitIsReportedAndNothingIsSubstituted() {
        publish("library/nginx");
        control("limit?pulls=0");

        for (String node : List.of("w1", SERVER)) {
            assertThat(place.docker(node, "pull", "nginx").err()).contains("You have reached your pull rate limit");
            assertThat(place.docker(node, "images", "-q", "nginx").requireSuccess())
                    .isEmpty();
        }
        docker("service", "create", "-d", "--name", "web", "nginx");
        Eventually.untilAsserted(() -> assertThat(docker("service", "ps", "--no-trunc", "web"))
                .contains("You have reached your pull rate limit"));
    }

    @Test
    void anOutageDoesNotReturnAServiceToTheManagersOlderImage() throws IOException {
        publish("team/app");
        docker("pull", "team/app");
        publish("team/app");
        Path file = Files.writeString(
                files.resolve("moved.yml"), "services: {web: {image: team/app, deploy: {replicas: 0}}}");
        String[] deploy = {"stack", "deploy", "-c", file.toString(), "moved"};
        String[] inspect = {"service", "inspect", "-f", "{{.Spec.TaskTemplate.ContainerSpec.Image}}", "moved_web"};
        place.panal(MANAGER, deploy).requireSuccess();
        String newest = docker(inspect);

        control("outage?status=503");
        try {
            assertThat(place.panal(MANAGER, deploy).output()).contains("moved_web keeps its image");
        } finally {
            control("outage?status=0");
        }

        assertThat(docker(inspect)).contains("@sha256:").isEqualTo(newest);
    }

    @Test
    void aServerSubstitutesNothingWithoutInternet() {
        setOffline(SERVER, true);
        try {
            assertThat(place.docker(SERVER, "pull", "redis").err()).contains("connection refused");
            assertThat(place.docker(SERVER, "images", "-q", "redis").requireSuccess())
                    .isEmpty();
        } finally {
            setOffline(SERVER, false);
        }
    }

    @Test
    void aServiceKeepsItsSubstituteUntilAUserNamesAnImage() throws IOException {
        publish("library/busybox");
        String stack = """
                services: {db: {image: busybox, command: sleep 1000, stop_grace_period: 0s,
                    deploy: {placement: {constraints: [node.hostname==%s]}}}}
                """;
        Path file = Files.writeString(files.resolve("stack.yml"), stack.formatted("w1"));
        List.of(MANAGER, "w1").forEach(node -> setOffline(node, true));
        docker("stack", "deploy", "-d", "-c", file.toString(), "old");
        assertThat(awaitMessageOn("w1", "old_db")).contains(SUBSTITUTE_NOTE);
        List.of(MANAGER, "w1").forEach(node -> setOffline(node, false));

        Files.writeString(file, stack.formatted("w2"));
        assertThat(place.docker(MANAGER, "stack", "deploy", "-d", "-c", file.toString(), "old")
                        .output())
                .contains("old_db keeps its image");
        assertThat(awaitMessageOn("w2", "old_db")).contains(SUBSTITUTE_NOTE);
        Files.writeString(file, stack.formatted(SERVER));
        ProcessResult deployed = place.panal(MANAGER, "stack", "deploy", "-c", file.toString(), "old");
        deployed.requireSuccess();
        assertThat(deployed.output()).contains("old_db keeps its image");
        assertThat(awaitMessageOn(SERVER, "old_db")).contains(SUBSTITUTE_NOTE);

        // A daemon of 0.4.0 leaves this directory when it makes an image.
        place.runInside(SERVER, "mkdir /var/lib/panal/made-images").requireSuccess();
        place.restartDaemon(SERVER, "TERM");
        String problem = Eventually.awaitMatch(
                "doctor's problem",
                () -> place.panal(MANAGER, "doctor").output(),
                report -> report.contains("its image busybox is not the official one"));
        assertThat(awaitMessageOn(SERVER, "old_db")).contains(SUBSTITUTE_NOTE);

        assertThat(problem).contains("panal service update --image busybox <service>");
        place.panal(MANAGER, "service", "update", "-q", "--image", "busybox", "old_db")
                .requireSuccess();
        assertThat(awaitMessageOn(SERVER, "old_db")).isEqualTo("started");
        String removal = problem.replaceFirst("(?s).*`docker (image rm [^`]*)`.*", "$1");
        place.docker(SERVER, removal.split(" ")).requireSuccess();
        Eventually.untilAsserted(
                () -> assertThat(place.panal(MANAGER, "doctor").output()).doesNotContain("not the official one"));
    }

    @Test
    void aLoginFromACredentialHelperReachesTasksAndBuilds() throws IOException {
        publish("private/app");
        publish("private/base");
        Path laptop = Files.createDirectories(files.resolve("laptop"));
        Files.writeString(laptop.resolve("config.json"), """
                {"auths": {"https://index.docker.io/v1/": {}}, "credsStore": "fake", "credHelpers": {"unused.example": "missing"}}
                """);
        Files.writeString(laptop.resolve("docker-credential-fake"), """
                #!/bin/sh
                case "$1 $(cat)" in
                    list*) echo '{"https://index.docker.io/v1/": "ana"}' ;;
                    "get https://index.docker.io/v1/") echo '{"Username": "ana", "Secret": "secret"}' ;;
                    *) echo 'credentials not found in native keychain'; exit 1 ;;
                esac
                """)
                .toFile()
                .setExecutable(true);
        Files.writeString(laptop.resolve("Dockerfile"), "FROM private/base\nCMD [\"sleep\", \"1000\"]\n");
        Path file = Files.writeString(
                laptop.resolve("compose.yaml"),
                "services: {pulled: {image: private/app, command: sleep 1000}, built: {build: .}}");
        Map<String, String> environment = new HashMap<>(place.clientEnvironment(MANAGER));
        environment.put("DOCKER_CONFIG", laptop.toString());
        environment.put("PATH", laptop + ":" + System.getenv("PATH"));

        ProcessResult deployed = Commands.run(
                environment,
                List.of(
                        place.launcher().toString(),
                        "stack",
                        "deploy",
                        "--with-registry-auth",
                        "-c",
                        file.toString(),
                        "shop"));

        deployed.requireSuccess();
        assertThat(deployed.output()).doesNotContain("docker-credential-missing");
        awaitRunning("shop_pulled", 1);
        awaitRunning("shop_built", 1);
    }

    @Test
    void aRegistryAtAPrivateAddressNeedsACertificateOrAnEntry() throws IOException {
        assertThat(place.docker("w3", "login", "-u", "ana", "-p", "secret", place.host())
                        .err())
                .contains("x509: certificate signed by unknown authority");
        try (var _ = RegistryServer.start(new InetSocketAddress(place.host(), 5001), files.resolve("plain"))) {
            String plain = place.host() + ":5001";
            assertThat(place.docker("w3", "pull", plain + "/app").err())
                    .contains("server gave HTTP response to HTTPS client", '"' + plain + "\" to insecure-registries");

            place.runInside("w3", """
                            mkdir -p /etc/panal && echo '{"insecure-registries": ["%s"]}' >/etc/panal/daemon.json
                            """.formatted(plain)).requireSuccess();
            place.restartDaemon("w3", "TERM");
            assertThat(place.docker("w3", "pull", plain + "/app").err()).contains("not found");
        }
    }
}
