package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests deploying stacks from compose files, alternating between `panal stack` and the Docker client.
@OnSharedCluster
class StackIT {
    private static final String MANAGER = "manager-1";
    private static final String STACK = "shop";
    private static final String PAGE = "shop_page";

    /// The template of a compose file that both clients accept.
    private static final String FILE = """
            version: "3.8"
            services:
              web:
                image: %1$s
                command: sh -c 'cat /etc/page /run/secrets/password; exec sleep 100000'
                stop_grace_period: 1s
                environment: {PLACE: "%2$s"}
                ports: ["%3$d:80"]
                networks: [back]
                configs: [{source: page, target: /etc/page}]
                secrets: [password]
                volumes: ["data:/data"]
                deploy:
                  replicas: 2
                  update_config: {parallelism: 0, monitor: 1s}
              db:
                image: %1$s
                command: sleep 100000
                stop_grace_period: 1s
                networks: [back]
                deploy: {placement: {constraints: [node.role == worker]}, update_config: {monitor: 1s}}
            networks: {back: {}}
            volumes: {data: {labels: {io.panal.volume.pin: "false"}}}
            configs: {page: {file: ./page}}
            secrets: {password: {file: ./password}}
            """;

    private final Cluster cluster;
    private final MachineFixture place;
    private final int port;

    @TempDir
    private Path directory;

    StackIT(Cluster cluster) {
        this.cluster = cluster;
        this.place = cluster.place();
        this.port = cluster.allocatePort();
    }

    @AfterEach
    void remove() {
        place.panal(MANAGER, "stack", "rm", STACK).requireSuccess();
    }

    private String writeComposeFile(String variable, String page) throws IOException {
        Files.writeString(directory.resolve("page"), page + "\n");
        Files.writeString(directory.resolve("password"), "secret\n");
        Path file = directory.resolve("compose.yaml");
        Files.writeString(file, FILE.formatted(cluster.image("busybox"), variable, port));
        return file.toString();
    }

    private ProcessResult stack(String command, String file) {
        return place.panal(MANAGER, "stack", command, "-f", file, STACK);
    }

    private String tasks() {
        return cluster.docker("stack", "ps", "-q", "--filter", "desired-state=running", STACK)
                .requireSuccess()
                .lines()
                .sorted()
                .toList()
                .toString();
    }

    private String versions() {
        return cluster.docker(
                        "service", "inspect", "--format", "{{.Spec.Name}} {{.Version.Index}}", "shop_web", "shop_db")
                .requireSuccess();
    }

    @Test
    void aStackIsDeployedChangedAndRolledBack() throws IOException {
        assertThat(stack("deploy", writeComposeFile("a", "first")).requireSuccess())
                .endsWith("Stack shop runs: 2 services, 3 tasks.");

        String before = versions();
        assertThat(stack("deploy", writeComposeFile("a", "first")).requireSuccess())
                .endsWith("Stack shop runs: 2 services, 3 tasks.");
        assertThat(versions()).isEqualTo(before);

        String changed = writeComposeFile("b", "second");
        assertThat(place.panal(MANAGER, "stack", "deploy", "--dry-run", "--show-values", "-f", changed, STACK)
                        .requireSuccess())
                .contains("service shop_web: its tasks are replaced", "- environment: PLACE=a", "+ second");
        assertThat(versions()).isEqualTo(before);
        stack("deploy", changed).requireSuccess();
        Eventually.untilAsserted(() -> assertThat(
                        place.panal(MANAGER, "stack", "logs", "--raw", STACK).requireSuccess())
                .contains("first", "second"));

        cluster.docker("service", "rollback", "--detach=false", "-q", "shop_web")
                .requireSuccess();
        assertThat(cluster.docker(
                                "service",
                                "inspect",
                                "--format",
                                "{{range .Spec.TaskTemplate.ContainerSpec.Configs}}{{.ConfigName}}{{end}}",
                                "shop_web")
                        .requireSuccess())
                .isEqualTo(PAGE);
    }

    @Test
    void eitherClientCanManageAStackThatTheOtherDeployed() throws IOException {
        String file = writeComposeFile("a", "first");
        cluster.docker("stack", "deploy", "-c", file, STACK).requireSuccess();
        cluster.awaitRunning("shop_web", 2);
        cluster.awaitRunning("shop_db", 1);
        String tasks = tasks();

        assertThat(stack("diff", file).output()).isEmpty();
        stack("deploy", file).requireSuccess();
        assertThat(tasks()).isEqualTo(tasks);

        stack("deploy", writeComposeFile("b", "first")).requireSuccess();
        tasks = tasks();
        cluster.docker("stack", "deploy", "-c", file, STACK).requireSuccess();
        assertThat(stack("diff", file).output()).isEmpty();
        assertThat(tasks()).isEqualTo(tasks);
    }

    @Test
    void filesBesideTheComposeFileReachAnotherNodeInEachVersion() throws IOException {
        Path site = Files.createDirectories(directory.resolve("site/deep/empty"))
                .getParent()
                .getParent();
        Files.writeString(site.resolve("deep/página"), "first");
        Files.createSymbolicLink(site.resolve("link"), Path.of("deep/página"));
        Files.createFile(directory.resolve("nothing"));
        Path start = Files.writeString(directory.resolve("start"), "#!/bin/sh\nexec sleep 100000\n");
        Files.setAttribute(start, "unix:mode", 0750);
        String file = Files.writeString(directory.resolve("compose.yaml"), """
                services:
                  web:
                    image: %s
                    command: /start
                    stop_grace_period: 0s
                    volumes: [./site:/www:ro, ./start:/start:ro, ./nothing:/nothing:ro]
                    tmpfs: [/www/deep/empty]
                    deploy: {placement: {constraints: [node.role == worker]}, update_config: {monitor: 1ms}}
                """.formatted(cluster.image("busybox")))
                .toString();

        stack("deploy", file).requireSuccess();
        assertThat(inWeb("cat /www/link /nothing; stat -c ' %a' /start; touch /www/new 2>&1; touch /www/deep/empty/x"))
                .isEqualTo("first 750\ntouch: /www/new: Read-only file system");

        Files.writeString(site.resolve("deep/página"), "second");
        stack("deploy", file).requireSuccess();
        assertThat(inWeb("cat /www/link")).isEqualTo("second");

        cluster.docker("service", "rollback", "-d", "shop_web").requireSuccess();
        Eventually.untilAsserted(() -> assertThat(inWeb("cat /www/link")).isEqualTo("first"));
    }

    @Test
    void aServiceWithoutAnImageIsBuiltAndRunsOnAnotherNode() throws IOException {
        Path context = Files.createDirectory(directory.resolve("web"));
        Files.writeString(context.resolve("page"), "first");
        Files.writeString(context.resolve("password"), "secret");
        Files.writeString(context.resolve(".dockerignore"), "*\n!page\n");
        Files.writeString(context.resolve("Dockerfile"), "ARG BASE\nFROM $BASE\nCOPY . /www\n");
        String file = Files.writeString(directory.resolve("compose.yaml"), """
                services:
                  web:
                    build: {context: web, args: {BASE: "%s"}}
                    command: sleep 100000
                    stop_grace_period: 0s
                    logging: {driver: gelf, options: {gelf-address: "udp://127.0.0.1:12201"}}
                    deploy: {placement: {constraints: [node.role == worker]}, update_config: {monitor: 1ms}}
                """.formatted(cluster.image("busybox")))
                .toString();

        stack("deploy", file).requireSuccess();
        assertThat(inWeb("ls -A /www; cat /www/page")).isEqualTo("page\nfirst");
        assertThat(stack("deploy", file).requireSuccess()).doesNotContain("Updating");

        Files.writeString(context.resolve("page"), "second");
        stack("deploy", file).requireSuccess();
        assertThat(inWeb("cat /www/page")).isEqualTo("second");
    }

    private String inWeb(String script) {
        return cluster.docker("exec", "shop_web.1", "sh", "-c", script).output().strip();
    }

    @Test
    void aWritableDirectoryPinsItsServiceToTheNodeThatHasIt() throws IOException {
        String text = """
                services:
                  web:
                    image: %s
                    command: sh -c 'echo row >> /data/rows; exec sleep 100000'
                    stop_grace_period: 0s
                    volumes: [./data:/data]
                    deploy: {replicas: 2, update_config: {monitor: 1ms}}
                """.formatted(cluster.image("busybox"));
        ProcessResult outside = stack(
                "deploy",
                Files.writeString(directory.resolve("compose.yaml"), text).toString());
        assertThat(outside.status()).isEqualTo(1);
        assertThat(outside.err()).contains("compose.yaml:6:", "does not see this host's files", "write `data:/data`");

        String deploy =
                "mkdir -p /root/shop && cd /root/shop && panal stack deploy -f - shop <<'END'\n%sEND".formatted(text);
        ProcessResult inside = place.runInside("manager-2", deploy);
        assertThat(inside.requireSuccess()).endsWith("Stack shop runs: 1 service, 2 tasks.");
        assertThat(inside.err()).contains("shop_web runs only on node manager-2", "starts empty");
        assertThat(place.runInside("manager-2", "cat /root/shop/data/rows").requireSuccess())
                .isEqualTo("row\nrow");

        ProcessResult elsewhere = place.runInside("manager-3", deploy);
        assertThat(elsewhere.status()).isEqualTo(1);
        assertThat(elsewhere.err()).contains("has its data in /root/shop/data on another node");

        ProcessResult excluded = place.runInside(
                "manager-2", deploy.replace("replicas: 2", "placement: {constraints: [node.role==worker]}"));
        assertThat(excluded.status()).isEqualTo(1);
        assertThat(excluded.err()).contains("has its data in /root/shop/data");
    }

    @Test
    void aDeployExplainsWhyAServiceDoesNotRun() throws IOException {
        Path file = directory.resolve("large.yaml");
        Files.writeString(file, """
                services:
                  large:
                    image: %s
                    deploy: {resources: {reservations: {memory: 4000G}}}
                """.formatted(cluster.image("busybox")));

        ProcessResult ran = place.panal(MANAGER, "stack", "deploy", "--timeout", "2s", "-f", file.toString(), STACK);

        assertThat(ran.status()).isEqualTo(1);
        assertThat(ran.err()).contains("0 of 1 tasks run", "node worker-1 needs 4000 GiB of memory, has ");
    }
}
