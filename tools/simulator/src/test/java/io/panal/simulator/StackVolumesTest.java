package io.panal.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.codec.Codec;
import io.panal.api.model.Deployment;
import io.panal.api.model.Id;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.Volume;
import io.panal.api.model.VolumeSettings;
import io.panal.core.manager.control.Command;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.node.ObjectNode;

/// Tests the warnings and errors of stack commands about pinned volumes.
class StackVolumesTest {
    private static final String DB = "services: {db: {image: db, volumes: ['data:/data']%s}}\nvolumes: {data: {%s}}\n";

    private final SimulatedSwarm swarm = SimulatedSwarm.of(new World(1), 1, 2);
    private final StackClient client = new StackClient(swarm, swarm.machines().getFirst());

    @TempDir
    private Path directory;

    private String stack(String command, String text, int status) throws IOException {
        String file = Files.writeString(directory.resolve("compose.yaml"), text).toString();
        int ended = command.equals("deploy")
                ? client.panal("stack", command, "--timeout=40s", "-f", file, "shop")
                : client.panal("stack", command, "-f", file, "shop");
        String printed = client.takeOutput();
        assertThat(ended).as(printed).isEqualTo(status);
        return printed;
    }

    private Volume volume() {
        return swarm.view().volumeNamed("shop_data").orElseThrow();
    }

    private String volumeLocationMessage() {
        return "volume shop_data is on " + volume().home().hostname();
    }

    @Test
    void aRenameWithTwoReplicasByTheStockClientWaitsEvenAfterThePreviousServiceIsRemoved() throws IOException {
        stack("deploy", DB.formatted("", ""), 0);
        var user = new VolumeUser(swarm);
        ObjectNode spec = (ObjectNode)
                Codec.JSON.tree(VolumeUser.spec("shop_base", "db", 2, "", "shop_data,com.docker.stack.namespace=shop"));
        spec.putObject("Labels").put("com.docker.stack.namespace", "shop");
        user.submit(new Command.CreateService(new Id<>("base"), Codec.JSON.bind(spec, ServiceSpec.class), "")
                .withDeployment(Deployment.ofId("run")));

        assertThat(client.panal("service", "rm", "shop_db")).isZero();
        swarm.world().advance(Duration.ofMinutes(1));

        assertThat(user.placements("shop_base")).hasSize(2).allMatch(reason -> reason.contains("several tasks"));
    }

    @Test
    void aFileFromBeforeAMigrationDoesNotSilentlySeparateAServiceFromItsHost() throws IOException {
        String file =
                "services: {web: {image: web, volumes: ['%s:/a:ro'], deploy: {replicas: 0, placement: {constraints: [%s]}}}}";
        String id = "node.id==" + "a".repeat(25);
        stack("deploy", file.formatted("/srv", id), 0);
        client.takeChanges();
        assertThat(stack("deploy", file.formatted("/srv", "node.id == " + "b".repeat(25)), 1))
                .contains("names no node", "write " + id);
        assertThat(client.takeChanges()).isEmpty();

        stack("deploy", file.formatted("/srv", "node.hostname==one"), 0);
        assertThat(stack("diff", file.formatted("/srv", ""), 1)).contains("loses the constraint node.hostname==one");
        assertThat(stack("diff", file.formatted("/srv", "node.labels.disk==big"), 1))
                .doesNotContain("Warning");
    }

    @Test
    void aVolumeIsNewOnceAndOutlivesItsStack() throws IOException {
        String file = DB.formatted("", "");
        assertThat(stack("deploy", file, 0)).contains("volume shop_data is new: it starts empty");
        assertThat(stack("diff", file, 0)).isEmpty();

        assertThat(client.panal("stack", "rm", "shop")).isZero();
        assertThat(client.takeOutput())
                .contains("Keeping data: " + volumeLocationMessage(), "panal volume rm shop_data");
        assertThat(stack("diff", file, 1)).contains(volumeLocationMessage()).doesNotContain("is new", "Warning");
    }

    @ParameterizedTest(name = "{0}{1}")
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            `` | labels: {io.panal.volume.pin: false}                   | is not pinned to its data: PLACE
            , deploy: {update_config: {order: start-first}} | ``        | is updated stop-first
            """)
    void aChangeThatSeparatesAServiceFromItsDataGivesAWarning(String service, String volume, String warning)
            throws IOException {
        stack("deploy", DB.formatted("", ""), 0);

        assertThat(stack("diff", DB.formatted(service, volume), 1))
                .contains("Warning: service shop_db " + warning.replace("PLACE", volumeLocationMessage()));
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            db: {image: db, volumes: ['data:/data'], deploy: {replicas: 2}}   | several tasks
            base: {image: db, volumes: ['data:/data'], deploy: {replicas: 2}} | several tasks
            base: {image: db, volumes: ['data:/data']}                        | docker service rm shop_db
            reader: {image: db, volumes: ['data:/data']}                      | docker service rm shop_db
            """)
    void aSecondWriterIsRefused(String service, String advice) throws IOException {
        String file = "services: {%s}\nvolumes: {data: {}}";
        stack(
                "deploy",
                file.formatted(
                        "db: {image: db, volumes: ['data:/data']}, reader: {image: db, volumes: ['data:/data:ro']}"),
                0);
        client.takeChanges();

        assertThat(stack("deploy", file.formatted(service), 1)).contains(advice, "io.panal.volume.writers=many");
        assertThat(client.takeChanges()).isEmpty();
    }

    @Test
    void theServicesOfOneFileShareVolumesAlsoAfterTheirRemoval() throws IOException {
        Stream.of("a", "b", "c").forEach(name -> swarm.volumeInvariants().markShared("shop_" + name + name));
        String file = """
                services:
                  a: {image: db, volumes: ['aa:/data']}
                  b: {image: db, volumes: ['bb:/data']}
                  c: {image: db, volumes: ['cc:/data']}
                  many: {image: db, volumes: ['aa:/a'], deploy: {replicas: 2}}
                  sum: {image: db, volumes: ['aa:/a', 'bb:/b', 'cc:/c']}
                volumes: {aa: {labels: {io.panal.volume.writers: many}}, bb: {}, cc: {}}
                """;
        stack("deploy", file, 0);
        assertThat(client.panal("stack", "rm", "shop")).isZero();
        stack("deploy", file, 0);
    }

    @Test
    void aDeploymentWhoseTaskWaitsForItsVolumeFailsWithTheReason() throws IOException {
        stack("deploy", DB.formatted("", ""), 0);
        String constraint = "node.hostname!=" + volume().home().hostname();

        String printed = stack(
                "deploy", DB.formatted(", deploy: {placement: {constraints: [%s]}}".formatted(constraint), ""), 1);

        assertThat(printed)
                .contains("shop_db will wait: " + volumeLocationMessage() + ", which does not meet " + constraint);

        assertThat(printed.substring(printed.indexOf("runs again")))
                .contains(volumeLocationMessage(), "panal volume move shop_data");
    }

    @Test
    void anUnchangedDeploymentFailsWhileTheOwnerIsDown() throws IOException {
        String file = DB.formatted(", deploy: {placement: {constraints: [node.role==worker]}}", "");
        stack("deploy", file, 0);
        swarm.machines().stream()
                .filter(machine -> volume().isOwnedBy(machine.id()))
                .forEach(swarm::crash);
        swarm.world().advance(Duration.ofMinutes(1));

        assertThat(stack("deploy", file, 1))
                .contains(volumeLocationMessage() + ", which is down", "panal volume forget shop_data");
    }

    @ParameterizedTest(name = "{1}")
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            `` | io.panal.volume.move: always  | compose.yaml:2:27: volumes.data.labels.io.panal.volume.move: write never or drain
            `` | io.panal.backup.too: b        | compose.yaml:2:27: volumes.data.labels.io.panal.backup.too: it is not known
            `` | io.panal.backup.to: b         | compose.yaml:2:27: external secret b does not exist
            , deploy: {replicas: 2} | io.panal.backup.to: b, io.panal.backup.schedule: '@daily' | compose.yaml:1:12: services.db: volume shop_data: label io.panal.backup.schedule: only a pinned
            """)
    void anInvalidLabelIsRefusedWithItsLine(String service, String label, String error) throws IOException {
        assertThat(stack("deploy", DB.formatted(service, "labels: {%s}".formatted(label)), 1))
                .contains(error);
        assertThat(client.takeChanges()).isEmpty();
    }

    @Test
    void theRepositoryIsThePresentVersionOfTheFilesSecret() throws IOException {
        String file =
                DB.formatted("", "labels: {io.panal.backup.to: backups}") + "secrets: {backups: {file: ./backups}}";
        for (String content : List.of("first", "second", "third", "fourth")) {
            Files.writeString(directory.resolve("backups"), content);
            stack("deploy", file, 0);
            assertThat(repository()).isEqualTo(content);
            assertThat(stack("diff", file, 0)).isEmpty();
        }
        assertThat(swarm.view().secrets().all()).hasSize(2);

        assertThat(client.panal("service", "rollback", "shop_db")).isZero();
        assertThat(repository()).isEqualTo("third");
        assertThat(client.panal("stack", "rm", "shop")).isZero();
        assertThat(swarm.view().secrets().all()).hasSize(1);
        assertThat(repository()).isEqualTo("third");
    }

    private String repository() {
        String data = swarm.view()
                .secretOfLabel(VolumeSettings.of(volume()).repository(), volume().labels())
                .orElseThrow()
                .spec()
                .data();
        return new String(Base64.getDecoder().decode(data), StandardCharsets.UTF_8);
    }
}
