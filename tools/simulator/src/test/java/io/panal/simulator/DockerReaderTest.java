package io.panal.simulator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.panal.client.stack.Yaml;
import io.panal.compose.reading.Projects;
import io.panal.compose.tree.Mapping;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests compose file compatibility with Docker, by running the stock `docker stack config` on generated and on
/// exported files.
class DockerReaderTest {
    private static final Map<String, String> ENVIRONMENT = Map.of("SET", "0.10", "EMPTY", "");

    private final SimulatedSwarm swarm = SimulatedSwarm.of(new World(1), 1, 1);
    private final StackClient client = new StackClient(swarm, swarm.machines().getFirst());
    private final Random random = new Random(1);
    private final Path directory;

    DockerReaderTest(@TempDir Path directory) {
        this.directory = directory;
    }

    @BeforeEach
    void requireClient() throws Exception {
        assumeTrue(shell("docker --version || true").contains("version 28.2."), "this host has no docker client 28.2");
    }

    private String shell(String command) throws IOException, InterruptedException {
        var builder = new ProcessBuilder("sh", "-c", command).redirectErrorStream(true);
        builder.environment().keySet().retainAll(List.of("PATH", "HOME"));
        builder.environment().putAll(ENVIRONMENT);
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        return output;
    }

    private Path write(String name, String text) throws IOException {
        return Files.writeString(directory.resolve(name), text);
    }

    /// Concatenates up to four random pieces from a `|`-separated list.
    private String randomConcatenation(String pieces) {
        String[] all = pieces.split("\\|", -1);
        var text = new StringBuilder();
        for (int left = random.nextInt(4); left >= 0; left--) {
            text.append(all[random.nextInt(all.length)]);
        }
        return text.toString();
    }

    private String generateService(int number) throws IOException {
        write(
                number + ".env",
                " FILE=%s\r\nSET=\nEMPTY\nUNSET\n".formatted(randomConcatenation("pa$word|\"|'| #| |\\n|${|=|$$|é")));
        return """
                  s%1$d:
                    image: web
                    env_file: %1$d.env
                    ports: ["1%1$d:80"]
                    command: |-
                      run %2$s
                    environment:
                      NUMBER: %3$s
                      TEXT: "%4$s"
                      BOTH: first
                    labels: {day: 2020-01-01, time: 2020-01-01T10:00:00Z, number: %3$s}
                """.formatted(
                        number,
                        randomConcatenation("a| |#| #|'b #c'|\"d\\\" #\"|\\ |;|\n      x"),
                        List.of("", "", "-", "+", "0x", "0b").get(random.nextInt(6))
                                + randomConcatenation("0|1|10|89|.5|.0|_|e3|1234567"),
                        randomConcatenation(
                                "$SET|${DOT}|$$|-a|}|${U:-$SET}|${U:-${SET}}|${EMPTY-b}|${EMPTY:-$$}|${SET:?c-d}| "));
    }

    @Test
    void readingAsDockerGivesTheSameValuesAsTheStockClient() throws Exception {
        var text = new StringBuilder("services:\n");
        for (int i = 0; i < 300; i++) {
            text.append(generateService(i));
        }
        write(".env", "DOT=1");
        write("later.env", "BOTH=second");
        String command = "stack config -c %s -c %s"
                .formatted(
                        write("first.yaml", text.toString()),
                        write("later.yaml", "services: {s1: {env_file: later.env, ports: ['11:81']}}"));
        client.environment().putAll(ENVIRONMENT);

        Mapping docker =
                Projects.parseYaml("docker", shell("docker " + command)).mappingAt("services");
        String printed = client.expect(0, command + " --read-as docker shop");
        Mapping panal = Projects.parseYaml(
                        "panal", printed.replaceAll("(?m)^/.*\n", "").replace("$$", "$"))
                .mappingAt("services");

        assertThat(docker.entries()).hasSize(300);
        for (String name : docker.entries().keySet()) {
            Mapping expected = docker.mappingAt(name).without("env_file");
            Mapping actual = panal.mappingAt(name).without("networks");
            assertThat(Projects.differingKeys(Mapping.of("services", expected), Mapping.of("services", actual)))
                    .as(() -> Yaml.serialize(expected) + Yaml.serialize(actual))
                    .isEmpty();
        }
    }

    @Test
    void theStockClientReadsAnExportedFile() throws Exception {
        String file = """
                services:
                  db: {image: web, ports: ["53:53/udp", {target: 80, published: 80, mode: host}], ulimits: {nofile: 99}}
                  web:
                    image: web
                    depends_on: [db]
                    platform: linux/amd64
                    secrets: [{source: key, mode: 0400, uid: "7"}]
                    volumes: ["data:/data", "/srv:/srv:ro", {type: tmpfs, target: /tmp, tmpfs: {size: 1048576}}]
                    extra_hosts: ["a:10.0.0.1"]
                    healthcheck: {test: "true", interval: 90s, retries: 2}
                    deploy:
                      resources: {limits: {memory: "100000000", cpus: "1"}}
                      update_config: {max_failure_ratio: 0.5, delay: 1s}
                secrets: {key: {file: %s}}
                volumes: {data: {}}
                """.formatted(write("key", "a"));
        assertThat(client.deploy(file, "-d")).as(client::takeOutput).isZero();

        Path exported = write("exported.yaml", client.expect(0, "stack export shop"));

        assertThat(shell("docker stack config -c " + exported))
                .contains("mode: 256", "depends_on:", "subnet:")
                .doesNotContain("io.panal");
    }

    @Test
    void panalKnowsWhichKeysOfAServiceTheStockClientRefuses() throws Exception {
        write("a.env", "A=\"x\"");
        for (String key : List.of(
                "init: true",
                "oom_score_adj: 1",
                "ports: [{target: 80, mode: host}]",
                "depends_on: [db]",
                "mem_limit: 1g",
                "platform: linux/amd64",
                "pull_policy: always",
                "group_add: [a]",
                "cpus: 1",
                "ports: [{target: 80, name: a}]",
                "depends_on: {db: {condition: service_started}}")) {
            Path file = write(
                    "a.yaml", "services: {db: {image: web}, web: {image: web, env_file: a.env, %s}}".formatted(key));
            boolean isAccepted = shell("docker stack config -c %s >/dev/null 2>&1; echo $?".formatted(file))
                    .equals("0\n");

            client.expect(isAccepted ? 1 : 0, "stack deploy --dry-run shop -f " + file);
        }
    }
}
