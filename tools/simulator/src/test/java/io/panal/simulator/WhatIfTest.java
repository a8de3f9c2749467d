package io.panal.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.codec.Codec;
import io.panal.api.model.Cluster;
import io.panal.api.model.Condition;
import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.Problem;
import io.panal.api.model.Secret;
import io.panal.api.model.Standby;
import io.panal.api.model.Volume;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.VolumeRequest;
import io.panal.core.store.Batch;
import io.panal.core.store.Change;
import io.panal.core.store.View;
import io.panal.core.whatif.Consequence;
import io.panal.core.whatif.Consequence.Kind;
import io.panal.core.whatif.Forecast;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.node.ObjectNode;

/// Tests the `what-if` forecasts that neither the transcript `what-if.txt` nor the random swarms cover.
class WhatIfTest {
    private final SimulatedSwarm swarm = SimulatedSwarm.of(new World(1), 3, 1);
    private final VolumeUser user = new VolumeUser(swarm);

    /// Forecasts the loss or drain of the node that runs the first task of `db`, on the current state plus the
    /// changes.
    private Forecast forecast(boolean isDrain, Change... changes) {
        View view = swarm.view().after(new Batch(swarm.world().now(), List.of(changes)));
        return Forecast.of(
                view.nodes().require(databaseNode()),
                isDrain,
                view,
                swarm.world().now());
    }

    private Id<Node> databaseNode() {
        return user.liveTasks("db").getFirst().nodeId().orElseThrow();
    }

    private static Consequence singleConsequence(Kind kind, Forecast forecast) {
        return assertThat(forecast.consequences())
                .filteredOn(consequence -> consequence.kind() == kind)
                .singleElement()
                .actual();
    }

    @Test
    void withoutAStandbyTheDataIsAsOldAsTheLastBackup() {
        user.createRepository();
        user.submit(user.deployCommand(VolumeUser.spec("db", "db", 1, "", "rows,io.panal.backup.to=s3")));
        assertThat(singleConsequence(Kind.VOLUME_WAITS, forecast(false)).dataAgeSeconds())
                .isEmpty();
        user.submit(new Command.ChangeVolume("rows", new VolumeRequest.BackUp("run", "", false)));
        swarm.world().advance(Duration.ofMinutes(3));
        Consequence consequence = singleConsequence(Kind.VOLUME_WAITS, forecast(false));
        assertThat(consequence.effect()).isEqualTo("its last backup is 3 minutes old");
        assertThat(consequence.cure()).contains("panal volume restore rows", "io.panal.volume.standby");
    }

    @ParameterizedTest
    @CsvSource({"manual, VOLUME_WAITS, waits for a command", "auto, VOLUME_MOVES, takes over by itself"})
    void aServiceSurvivesNodeLossOnlyWithAutomaticFailover(String failoverMode, Kind kind, String words) {
        user.submit(user.deployCommand(VolumeUser.spec(
                "db", "db", 1, "", "rows,io.panal.volume.standby=60s,io.panal.volume.takeover=" + failoverMode)));
        assertThat(singleConsequence(kind, forecast(false)).effect()).contains(words);
        assertThat(singleConsequence(kind, forecast(false)).dataAgeSeconds().orElseThrow())
                .as("the age of the second round")
                .isBetween(10L, 15L);
        assertThat(forecast(false).survives()).isEqualTo(failoverMode.equals("auto"));
        assertThat(forecast(true).survives())
                .as("a drain hands over to the standby")
                .isTrue();
    }

    @Test
    void aStandbyWithoutTheImageGetsNoAutomaticFailover() {
        user.submit(user.deployCommand(
                VolumeUser.spec("db", "db", 1, "", "rows,io.panal.volume.standby=60s,io.panal.volume.takeover=auto")));
        Volume rows = user.volume("rows");
        Standby standby = rows.standby()
                .orElseThrow()
                .withRoundSucceeded(
                        Duration.ZERO, Duration.ZERO, "no image", swarm.world().now());

        Forecast forecast = forecast(false, new Change.Put(rows.withStandby(standby)));

        assertThat(forecast.survives()).isFalse();
        assertThat(singleConsequence(Kind.VOLUME_WAITS, forecast).effect())
                .endsWith("does not take over by itself: no image");
    }

    @Test
    void aVolumeThatTheLeaderHasNotPinnedIsShared() {
        user.submit(user.deployCommand(VolumeUser.spec("db", "db", 1, "", "rows")));
        Forecast forecast = forecast(
                false, new Change.Delete("volume", user.volume("rows").id().value()));
        assertThat(forecast.survives()).isTrue();
        assertThat(singleConsequence(Kind.TASKS_MOVE, forecast).effect()).contains("1 task moves");
    }

    @Test
    void anImageIsLostWithTheRegistryUnlessAnotherNodeHasRunIt() {
        user.submit(user.deployCommand(VolumeUser.spec("db", "127.0.0.1:5000/db", 1, "")));
        assertThat(forecast(false).survives()).isTrue();
        var cluster = (ObjectNode) Codec.JSON.tree(swarm.view().cluster().orElseThrow());
        cluster.withObjectProperty("Spec")
                .putObject("Labels")
                .put(Cluster.ClusterSpec.REGISTRY, databaseNode().value());
        var registry = new Change.Put(Codec.JSON.bind(cluster, Cluster.class));
        assertThat(forecast(false, registry).consequences())
                .extracting(Consequence::kind)
                .startsWith(Kind.IMAGE_LOST, Kind.REGISTRY_LOST);
        assertThat(forecast(true, registry).survives()).isTrue();
        user.submit(user.deployCommand(VolumeUser.spec("other", "127.0.0.1:5000/db", 1, "")));
        assertThat(forecast(false, registry).survives()).isTrue();
    }

    @Test
    void aDrainWaitsForAMissingMemberAndADeathDoesNot() {
        user.submit(user.deployCommand(
                VolumeUser.withBudget(VolumeUser.spec("db", "db", 3, "", "rows-{{.Task.Slot}}"), 1, "stop-first", 1)));
        assertThat(forecast(false).consequences())
                .extracting(Consequence::severity)
                .containsOnly(Condition.Severity.NOTE);
        user.submit(user.availabilityCommand(user.ownerOf("rows-2"), Node.Availability.DRAIN));
        assertThat(singleConsequence(Kind.TASKS_STAY, forecast(true)).effect()).contains("waits for db.2");
        assertThat(forecast(true).survives()).isTrue();
        assertThat(singleConsequence(Kind.MEMBERS_LOST, forecast(false)).effect())
                .contains("2 of its 3 members");
        assertThat(forecast(false).survives()).isFalse();
    }

    @ParameterizedTest(name = "{0}, served on {1}")
    @CsvSource(delimiter = '|', textBlock = """
            /var/backups                   | other | lies in a directory of the same node
            sftp:backup@OWNER:/srv         | other | lies on a server at the address of the same node
            s3:http://localhost:9001/b     | other | lies on a server at the address of the same node
            s3:http://127.0.0.1:9000/b     | owner | lies in a service whose data is on the same node
            s3:OTHER:9000/b                | owner | lies in a service whose data is on the same node
            s3:https://store.example.com/b | owner | lies in a service whose data is on the same node
            s3:http://OWNER:9000/b         | other | is reached through the address of the same node
            s3:http://127.0.0.1:9000/b     | other | panal volume restore
            sftp://backup@OTHER:22//srv    | owner | panal volume restore
            s3:https://example.org:9000/b  | owner | panal volume restore
            """)
    void noRemedySuggestsABackupThatIsLostWithTheNode(String location, String server, String expected) {
        SimulatedMachine owner = swarm.machines().getLast();
        SimulatedMachine other = swarm.machines().getFirst();
        var client = new StackClient(swarm, other);
        String file = "RESTIC_REPOSITORY="
                + location.replace("OWNER", owner.address()).replace("OTHER", other.address());
        String data = Base64.getEncoder().encodeToString(file.getBytes(StandardCharsets.UTF_8));
        user.submit(new Command.CreateSecret(
                new Id<>("secret"), new Secret.SecretSpec("s3", Map.of(), data, Optional.empty(), Optional.empty())));
        client.expect(
                0,
                "service create -d --name store -p 9000:9000 -l io.panal.https=store.example.com:9000 --mount src=objects,dst=/data --constraint node.hostname==%s minio"
                        .formatted(server.equals("owner") ? owner : other));
        user.submit(user.deployCommand(VolumeUser.spec(
                "db",
                "db",
                1,
                "\"Placement\": {\"Constraints\": [\"node.role==worker\"]}",
                "rows,io.panal.backup.to=s3")));
        user.submit(new Command.ChangeVolume("rows", new VolumeRequest.BackUp("run", "", false)));

        List<String> advice = new ArrayList<>(List.of(client.expect(2, "node what-if " + owner)));
        swarm.crash(owner);
        swarm.world().advance(Duration.ofMinutes(1));
        advice.add(user.placements("db").getFirst());
        advice.add(client.expect(1, "volume takeover -f rows"));
        advice.add(client.expect(1, "node rm " + owner));
        if (!expected.contains("restore")) {
            advice.add(user.problems().stream()
                    .filter(problem -> problem.object().name().equals("rows"))
                    .map(Problem::cure)
                    .toList()
                    .toString());
            assertThat(advice).noneMatch(text -> text.contains("volume restore"));
        }
        assertThat(advice).allMatch(text -> text.contains(expected));
    }
}
