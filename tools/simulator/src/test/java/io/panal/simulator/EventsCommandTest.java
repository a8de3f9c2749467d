package io.panal.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

/// Tests the output of `panal events` after faults and commands in a simulated swarm.
class EventsCommandTest {
    private static final String WEB = "services: {web: {image: %s, deploy: {update_config: {failure_action: %s}}}}";
    private static final String DATABASE = """
            services:
              db: {image: db, volumes: ["rows:/data"], deploy: {placement: {constraints: [node.role==worker]}}}
            volumes:
              rows: {labels: {%s}}
            """;

    private final SimulatedSwarm swarm = SimulatedSwarm.of(new World(1), 3, 2);
    private final VolumeUser user = new VolumeUser(swarm);
    private final StackClient client = new StackClient(swarm, swarm.machines().get(1));

    private String events(String arguments) {
        swarm.world().advance(Duration.ofSeconds(60));
        return client.expect(0, "events " + arguments).replaceAll(" +", " ");
    }

    private String owner() {
        return user.volume("shop_rows").home().hostname();
    }

    @Test
    void aFailoverNamesBothNodesAndTheLoss() {
        swarm.volumeInvariants().markFenced("shop_rows");
        client.deploy(DATABASE.formatted("io.panal.volume.standby: 60s, io.panal.volume.takeover: auto"));
        String lost = owner();
        client.panal("node", "what-if", lost);
        assertThat(events("shop").lines()).containsExactly("TIME OBJECT EVENT DETAILS REASON");

        swarm.crash(user.ownerOf("shop_rows"));

        assertThat(events(""))
                .contains("node/%s down".formatted(lost))
                .containsPattern("volume/shop_rows failed over from=%s to=%s by=leader loss=\\d\\w+ its node is down"
                        .formatted(lost, owner()));
        assertThat(events("shop")).contains("failed over").doesNotContain("node/");
    }

    @Test
    void aVolumeMoveEventNamesTheCause() {
        client.deploy(DATABASE.formatted("io.panal.volume.move: drain"));
        String first = owner();
        client.expect(0, "node update --availability drain " + first);
        // The simulator breaks some copies off, which the leader then tries again.
        swarm.world().runUntil(() -> !owner().equals(first), Duration.ofMinutes(10));
        assertThat(events("shop")).contains("moved from=%s to=%s its node is drained".formatted(first, owner()));

        client.expect(0, "node update --availability active " + first);
        for (int attempt = 0; attempt < 10 && !owner().equals(first); attempt++) {
            client.panal("volume", "move", "shop_rows", first);
        }
        assertThat(events("shop")).contains("to=%s a user asked for it".formatted(first));
    }

    @Test
    void rollbackEventsRemainAfterTheStackIsRemoved() {
        swarm.images().configure("bad", new ImageBehaviour.Script.Exits(3, Duration.ofSeconds(1)));
        client.deploy(WEB.formatted("web", "rollback"));
        client.deploy(WEB.formatted("bad", "rollback"));
        client.deploy(WEB.formatted("bad", "pause"));
        client.expect(0, "service rollback -d shop_web");
        client.expect(0, "stack rollback shop");
        client.expect(0, "stack rm shop");

        assertThat(events("shop"))
                .containsSubsequence(
                        "service/shop_web rolled back by=leader failure or early termination of task",
                        "non-zero exit (3)",
                        "service/shop_web update paused",
                        "service/shop_web rolled back by=user",
                        "stack/shop rolled back release=1");
    }

    @Test
    void aPeriodSelectsEvents() {
        client.deploy(WEB.formatted("web", "pause"));
        client.expect(0, "service scale shop_web=2");
        long between = swarm.world().now().getEpochSecond() + 5;
        swarm.world().advance(Duration.ofSeconds(10));
        client.expect(0, "service scale shop_web=3");

        assertThat(events("--since " + between)).contains("to=3").doesNotContain("to=2");
        assertThat(events("--until " + between)).contains("to=2").doesNotContain("to=3");
        assertThat(client.expect(1, "events --since 1d --until 7d")).contains("cannot be after");
        assertThat(client.expect(1, "events shpo")).contains("stack shpo has no services and no events");
    }
}
