package io.panal.program;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.panal.api.codec.Codec;
import io.panal.api.model.Settings;
import io.panal.api.setting.LabelPlace;
import io.panal.api.setting.Setting;
import io.panal.api.setting.ValueType;
import io.panal.cli.Cli;
import io.panal.cli.command.Session;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// Tests the validation of every `io.panal.*` label on a real daemon, through both `docker` and `panal`: misspelt,
/// with an invalid value, and on each wrong kind of object. No command sets arbitrary swarm labels, so swarm
/// labels are sent through the API.
class LabelTableTest {
    private static final List<String> CLIENTS = List.of("docker", "panal");
    private static final String SERVICE = "image: busybox, deploy: {replicas: 0}";
    private static final String BACKUP = "io.panal.backup.to: offsite, io.panal.backup.schedule: '@daily'";

    /// A compose file or command that sets a label on a kind of object, with `LABEL` as the placeholder.
    private record LabelTemplate(LabelPlace place, String text) {}

    private static final List<LabelTemplate> TEMPLATES = List.of(
            new LabelTemplate(
                    LabelPlace.SERVICE, "services: {a: {image: busybox, deploy: {replicas: 0, labels: [LABEL]}}}"),
            new LabelTemplate(LabelPlace.SERVICE, "service update -d --no-resolve-image --label-add LABEL kept"),
            new LabelTemplate(LabelPlace.OTHER, "services: {a: {%s, labels: [LABEL]}}".formatted(SERVICE)),
            new LabelTemplate(
                    LabelPlace.VOLUME,
                    "services: {a: {%s, volumes: ['rows:/v']}}\nvolumes: {rows: {labels: [LABEL]}}".formatted(SERVICE)),
            new LabelTemplate(
                    LabelPlace.OTHER,
                    "services: {a: {%s, networks: [net]}}\nnetworks: {net: {labels: [LABEL]}}".formatted(SERVICE)),
            new LabelTemplate(LabelPlace.SECRET, "secret create --label LABEL new /etc/passwd"),
            new LabelTemplate(LabelPlace.CONFIG, "config create --label LABEL new /etc/passwd"),
            new LabelTemplate(LabelPlace.OTHER, "node update --label-add LABEL NODE"),
            new LabelTemplate(LabelPlace.OTHER, "network create --label LABEL new"),
            new LabelTemplate(LabelPlace.OTHER, "docker volume create --label LABEL new"),
            new LabelTemplate(LabelPlace.OTHER, "docker create --pull never --label LABEL busybox"),
            new LabelTemplate(LabelPlace.SWARM, "the API"));

    @TempDir
    private static Path place;

    private static DaemonProcess daemon;
    private static String node;

    private record Result(boolean isAccepted, String output) {
        void assertRefused(String... words) {
            assertThat(output).contains(words);
            assertThat(isAccepted).as(output).isFalse();
        }

        void assertAccepted() {
            assertThat(isAccepted).as(output).isTrue();
        }
    }

    @BeforeAll
    static void start() throws Exception {
        daemon = new DaemonProcess(place, Map.of(), List.of(), List.of());
        assertThat(DaemonProcess.awaitCondition(
                        () -> daemon.runCli(daemon.socket(), "version").contains("Server")))
                .isTrue();
        for (String command : List.of(
                "swarm init --advertise-addr 127.0.0.1",
                "secret create offsite /etc/passwd",
                "service create -d --no-resolve-image --name kept --replicas 0 busybox")) {
            run("docker", command.split(" ")).assertAccepted();
        }
        node = run("docker", "node", "ls", "-q").output().strip();
    }

    @AfterAll
    static void stop() throws IOException {
        daemon.close();
    }

    @TestFactory
    Stream<DynamicTest> eachMistakeIsRefusedAndNamesTheRightLabel() {
        return Settings.ALL.stream()
                .map(setting -> dynamicTest(setting.key(), () -> {
                    for (LabelTemplate way : TEMPLATES) {
                        for (String client : way.text().startsWith("docker ") ? List.of("docker") : CLIENTS) {
                            assertMistakesRejected(setting, way, client);
                        }
                    }
                }));
    }

    private static void assertMistakesRejected(Setting<?> setting, LabelTemplate way, String client) throws Exception {
        String key = setting.keyFor("example.com");
        String value = setting.type().example();
        if (!setting.places().contains(way.place())) {
            setLabel(client, way, key, value).assertRefused(key, "no effect here", setting.directions());
            return;
        }
        String misspelt =
                new StringBuilder(key).deleteCharAt(Setting.PREFIX.length() + 1).toString();
        setLabel(client, way, misspelt, value).assertRefused(misspelt, "did you mean %s?".formatted(key));
        if (!setting.type().pattern().equals(ValueType.ANYTHING)) {
            String reason = Settings.of(Map.of(key, "x\ty"), way.place())
                    .errors()
                    .getFirst()
                    .reason();
            assertThat(reason).doesNotContain("needs the label");
            setLabel(client, way, key, "x\ty").assertRefused(key, reason);
        }
    }

    @ParameterizedTest
    @FieldSource("CLIENTS")
    void aVolumeWithDriverOptionsIsRefusedBesideALocalOneWithTheSameLabels(String client) throws Exception {
        deploy(client, "options", """
                services: {db: {%s, volumes: ['local:/a', 'share:/b']}}
                volumes:
                  local: {labels: &backup {%s}}
                  share: {labels: *backup, driver_opts: {type: tmpfs, device: tmpfs}}
                """.formatted(SERVICE, BACKUP))
                .assertRefused("options_share", "only a pinned volume is backed up");
    }

    @ParameterizedTest
    @FieldSource("CLIENTS")
    void theTypoBackupsIsRefused(String client) throws Exception {
        setLabel(client, TEMPLATES.get(3), "io.panal.backups.to", "offsite")
                .assertRefused("did you mean io.panal.backup.to?");
    }

    @ParameterizedTest
    @FieldSource("CLIENTS")
    void aReadOnlyMountCannotContradictTheDumpLabelButOneFileCanChangeBothMounts(String client) throws Exception {
        String file = """
                services: {db: {%1$s, volumes: ['rows:/a']}, reader: {%1$s, volumes: ['same:/a:ro']}}
                volumes:
                  rows: {name: %2$s_rows, labels: {%3$s, io.panal.backup.%%s}}
                  same: {name: %2$s_rows, labels: {%3$s, io.panal.backup.%%s}}
                """.formatted(SERVICE, client, BACKUP);
        deploy(client, client, file.formatted("by: pause", "by: pause")).assertAccepted();
        deploy(client, client, file.formatted("dump: date", "dump: date")).assertAccepted();

        String mount = "src=%s_rows,dst=/a,readonly,volume-label=io.panal.backup.by=pause".formatted(client);
        run(client, "service", "create", "-d", "--no-resolve-image", "--mount", mount, "busybox")
                .assertRefused("io.panal.backup.by", "io.panal.backup.dump");
        deploy(client, client, file.formatted("dump: date", "by: pause")).assertRefused("it must be dump");
    }

    @ParameterizedTest
    @FieldSource("CLIENTS")
    void twoStacksChangeTheLabelsOfTheirVolumeOneAfterTheOther(String client) throws Exception {
        String file = "services: {db: {%s, volumes: ['rows:/a:ro']}}\nvolumes: {rows: {name: %s, labels: {%s}}}"
                .formatted(SERVICE, client, BACKUP);
        for (String text : List.of(file, file.replace("daily", "hourly"))) {
            deploy(client, client + "1", text).assertAccepted();
            deploy(client, client + "2", text).assertAccepted();
        }
        deploy(client, "external", file.replace("name:", "external: true, name:"))
                .assertRefused("external", "labels");
    }

    @Test
    void anExtensionForPanalGetsAWarning() throws Exception {
        Result result =
                deploy("panal", "extension", "services: {a: {%s, x-panal: {https: a.test}}}".formatted(SERVICE));

        result.assertAccepted();
        assertThat(result.output()).contains("x-panal", "io.panal.*");
    }

    private static Result setLabel(String client, LabelTemplate way, String key, String value) throws Exception {
        if (way.place() == LabelPlace.SWARM) {
            JsonNode swarm = body(daemon.get("/swarm"));
            ((ObjectNode) swarm.get("Spec")).putObject("Labels").put(key, value);
            String response = daemon.send(
                    "POST",
                    "/swarm/update?version=" + swarm.at("/Version/Index"),
                    swarm.get("Spec").toString());
            return new Result(
                    !response.startsWith("HTTP/1.1 400"),
                    body(response).path("message").asString(""));
        }
        String label = key + "=" + value;
        if (way.text().startsWith("services:")) {
            return deploy(
                    client,
                    "s",
                    way.text().replace("LABEL", Codec.JSON.tree(label).toString()));
        }
        return run(
                client,
                Stream.of(way.text()
                                .replace("docker ", "")
                                .replace("NODE", node)
                                .split(" "))
                        .map(word -> word.replace("LABEL", label))
                        .toArray(String[]::new));
    }

    private static JsonNode body(String response) {
        return Codec.JSON.parse(response.split("\n\n", 2)[1].getBytes(StandardCharsets.UTF_8));
    }

    private static Result deploy(String client, String stack, String text) throws Exception {
        Path file = Files.writeString(place.resolve("compose.yaml"), text);
        return run(client, "stack", "deploy", "--detach", "--resolve-image=never", "-c", file.toString(), stack);
    }

    private static Result run(String client, String... words) throws Exception {
        Map<String, String> environment = Map.of("DOCKER_HOST", "unix://" + daemon.socket());
        var output = new ByteArrayOutputStream();
        int status;
        if (client.equals("panal")) {
            var print = new PrintStream(output, true, StandardCharsets.UTF_8);
            status = new Cli(List.of())
                    .run(
                            List.of(words),
                            environment,
                            new Session.Streams(InputStream.nullInputStream(), print, print, false));
        } else {
            var builder = new ProcessBuilder(
                    Stream.concat(Stream.of(client), Stream.of(words)).toList());
            builder.environment().putAll(environment);
            Process process = builder.redirectErrorStream(true).start();
            process.getInputStream().transferTo(output);
            status = process.waitFor();
        }
        return new Result(status == 0, output.toString(StandardCharsets.UTF_8));
    }
}
