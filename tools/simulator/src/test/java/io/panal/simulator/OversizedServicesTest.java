package io.panal.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.model.Problem;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceSpec;
import io.panal.core.health.Problems;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.Response;
import io.panal.core.store.Change;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests that a service that is too large is refused, or else harms no other service.
class OversizedServicesTest {
    private final SimulatedSwarm swarm = SimulatedSwarm.of(new World(1), 3, 2);
    private final StackClient client = new StackClient(swarm, swarm.machines().getFirst());
    private final VolumeUser user = new VolumeUser(swarm);

    private SimulatedManagerRole leader() {
        return swarm.log().leader().orElseThrow();
    }

    private List<String> causes() {
        return Problems.of(leader().observe()).stream().map(Problem::cause).toList();
    }

    private Service service(String name) {
        return swarm.view().serviceNamed(name).orElseThrow();
    }

    private int running(String name) {
        return swarm.view().countOf(service(name).id()).running();
    }

    /// Commits changes as an earlier release has, and waits until the leader has examined them.
    private void store(List<Change> changes) {
        leader().storeUnchecked(changes);
        client.expect(
                0,
                "node update --label-add at=%d docker-swarm-manager-1"
                        .formatted(swarm.view().version()));
        swarm.world().advance(Duration.ofSeconds(65));
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            ports: ['10000-59999:10000-59999/udp'] | 50000 published ports are more than the limit of 20000
            ports: [{target: 80, published: 10000-30000, mode: host}] | 20001 published ports are more than the limit
            ports: ['10000-14999'] | leaves the numbers of 5000 ports to the swarm
            environment: {A: LARGE, B: LARGE, C: LARGE, D: LARGE} | more than the limit of 500KiB
            deploy: {labels: {a: LARGE, b: LARGE}} | more than the limit of 500KiB
            ports: [{target: 80, published: 80-82, name: LARGE}] | an entry of the log holds 1.5MiB
            """)
    void aDeploymentAndItsDryRunRefuseAnOversizedServiceBeforeAnyChange(String keys, String reason) {
        String file = "services: {small: {image: web}, media: {image: web, %s}}"
                .formatted(keys.replace("LARGE", "x".repeat(500_000)));
        long version = swarm.view().version();

        for (String option : List.of("--dry-run", "--detach")) {
            assertThat(client.deploy(file, option)).isEqualTo(1);
            String output = client.takeOutput();
            assertThat(output.lines().filter(line -> line.contains(reason)))
                    .singleElement()
                    .asString()
                    .contains("shop_media");
        }
        assertThat(swarm.view().version()).isEqualTo(version);
    }

    @Test
    void theLeaderRefusesTooManyPortsOfAServiceAndOfTheSwarm() {
        assertThat(client.expect(1, "service create -d --name a -p 10000-59999:10000-59999/udp web"))
                .contains("service a is too large", "limit of 20000");
        client.expect(0, "service create -d --name a --replicas 0 -p 10000-29999:10000-29999/udp web");
        client.expect(0, "service create -d --name b --replicas 0 -p 10000-29999:10000-29999/tcp web");

        assertThat(client.expect(1, "service update -d --publish-add 80:80 a")).contains("20001 published ports");
        assertThat(client.expect(1, "service create -d --name c -p 40000-50000:40000-50000/udp web"))
                .contains("service c is too large", "limit of 50000");
        client.expect(0, "service create -d --name c -p 80:80 web");
    }

    @Test
    void theLargestRangeCanBeDeployedUpdatedAndRolledBack() {
        String file = "services: {turn: {image: 'web:%d', ports: ['45536-65535:45536-65535/udp']}}";

        for (int version = 1; version <= 2; version++) {
            assertThat(client.deploy(file.formatted(version), "--detach"))
                    .as(client::takeOutput)
                    .isZero();
            swarm.world().advance(Duration.ofSeconds(40));
        }
        client.expect(0, "stack rollback --detach shop");
        assertThat(service("shop_turn").spec().taskTemplate().image()).contains("web:1");
        client.expect(0, "service rollback -d shop_turn");
        swarm.world().advance(Duration.ofSeconds(40));

        assertThat(service("shop_turn").spec().taskTemplate().image()).contains("web:2");
        assertThat(service("shop_turn").endpoint().ports()).hasSize(20_000);
        assertThat(running("shop_turn")).isOne();
        assertThat(causes()).isEmpty();
    }

    @Test
    void aStoredServiceWithTooManyPortsStopsNeitherSchedulingNorAFailover() {
        var database = new DatabaseScenario(swarm, "10s", "\"Placement\": {\"Constraints\": [\"node.role==worker\"]}");
        ServiceSpec media = OversizedServices.withRange(VolumeUser.spec("media", "web", 1, ""), 10_000, 50_000);
        store(OversizedServices.create(media, swarm.world()));

        client.expect(0, "service create --name later web");
        SimulatedMachine lost = database.owner();
        swarm.crash(lost);
        swarm.world().advance(Duration.ofSeconds(50));

        assertThat(database.owner()).isNotEqualTo(lost);
        assertThat(database.isServed()).isTrue();
        assertThat(causes())
                .anyMatch(cause ->
                        cause.contains("service media is set aside") && cause.contains("50000 published ports"))
                .noneMatch(cause -> cause.contains("no progress"));

        assertThat(client.expect(1, "service update -d --publish-rm 10000-19999/udp media"))
                .contains("limit of 20000");
        Response smaller = user.submit(user.deployCommand(OversizedServices.withRange(media, 10_000, 100)));
        assertThat(smaller).isInstanceOf(Response.Done.class);
        swarm.world().advance(Duration.ofSeconds(5));
        assertThat(running("media")).isOne();
        assertThat(service("media").previousSpec()).isEmpty();
        assertThat(causes()).noneMatch(cause -> cause.contains("media"));
    }

    @Test
    void theVolumeOfAServiceThatIsSetAsideFailsOverOnlyOnceTheServiceCanStart() {
        var database = new DatabaseScenario(swarm, "10s", "\"Placement\": {\"Constraints\": [\"node.role==worker\"]}");
        Service db = service("db");
        store(List.of(
                new Change.Put(db.withUpdatedSpec(OversizedServices.withLongPortName(db.spec()), db.revision()))));
        assertThat(database.isServed()).isTrue();

        SimulatedMachine lost = database.owner();
        swarm.crash(lost);
        boolean hasChanged = swarm.world()
                .runUntil(
                        () -> !database.owner().equals(lost)
                                || leader().observe().quarantined().isEmpty(),
                        Duration.ofSeconds(150));
        assertThat(hasChanged).isFalse();

        client.expect(0, "service rollback -d db");
        swarm.world().advance(Duration.ofSeconds(30));
        assertThat(database.owner()).isNotEqualTo(lost);
        assertThat(database.isServed()).isTrue();
    }

    @Test
    void aServiceThatIsSetAsideCanBeRemoved() {
        store(OversizedServices.create(
                OversizedServices.withLongPortName(VolumeUser.spec("media", "web", 1, "")), swarm.world()));
        assertThat(causes()).singleElement().asString().contains("service media is set aside");

        assertThat(user.submit(new Command.RemoveService(service("media").id(), Optional.empty())))
                .isInstanceOf(Response.Done.class);
        swarm.settle();

        assertThat(leader().observe().quarantined()).isEmpty();
        assertThat(swarm.view().revisions().all()).isEmpty();
    }
}
