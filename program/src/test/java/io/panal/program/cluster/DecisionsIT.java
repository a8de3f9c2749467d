package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;

/// Tests that the history of the leader's decisions survives failures. First the leader of three managers loses
/// power while holding a volume and a moving address; then the other two managers lose power.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class DecisionsIT {
    private static final String SHOP = """
            services:
              db:
                image: %s
                command: [sh, -c, "date >>/data/rows; exec sleep 9999"]
                volumes: ["rows:/data"]
                stop_grace_period: 1s
            volumes:
              rows: {labels: {io.panal.volume.standby: 10s}}
            """;

    private ThreeManagers managers;
    private MachineFixture place;
    private String address;
    private String failover;
    private String logs;

    @BeforeAll
    void failOverAndRestart() throws Exception {
        managers = ThreeManagers.create("nginx");
        place = managers.place();
        address = place.network() + "10";
        deployOnFirstManager();

        place.machine("kill", "one").requireSuccess();
        Eventually.untilAsserted(() -> panal("two", "volume takeover -f shop_rows"));
        failover = panal("two", "events --json shop")
                .lines()
                .filter(line -> line.contains("failed over"))
                .findFirst()
                .orElseThrow();
        logs = readLog("two") + "\n" + readLog("three");

        place.machine("kill", "two", "three").requireSuccess();
        place.machine("start", "one", "two", "three").requireSuccess();
        ThreeManagers.MACHINES.forEach(managers::awaitHealthy);
    }

    private void deployOnFirstManager() throws Exception {
        Path file = Files.writeString(place.storage().resolve("shop.yml"), SHOP.formatted(managers.image()));
        panal("one", "stack deploy -c %s shop".formatted(file));
        if (!panal("one", "service ps --format {{.Node}} shop_db").equals("one")) {
            Eventually.untilAsserted(() -> panal("one", "volume move shop_rows one"));
        }
        setAvailabilityOfOtherNodes("drain");
        panal("one", "address add " + address);
        setAvailabilityOfOtherNodes("active");
        panal(
                "one",
                "service create -d --name bank_idle -l com.docker.stack.namespace=bank --constraint node.hostname==none "
                        + managers.image());
        panal("one", "service scale -d bank_idle=2");
        place.awaitStandby("one", "shop_rows");
        assertThat(managers.status("one", "one")).isEqualTo("ReadyLeader");
    }

    private String readLog(String machine) throws Exception {
        return Files.readString(
                place.storage().resolve("machines").resolve(machine).resolve("panal.log"));
    }

    private void setAvailabilityOfOtherNodes(String availability) {
        List.of("two", "three")
                .forEach(node -> panal("one", "node update --availability " + availability + " " + node));
    }

    @AfterAll
    void removeMachines() {
        Optional.ofNullable(managers).ifPresent(ThreeManagers::close);
    }

    private String panal(String machine, String command) {
        return place.panal(machine, command.split(" ")).requireSuccess();
    }

    @Test
    void eachManagerShowsTheDecisionsOfAllLeaders() {
        for (String manager : ThreeManagers.MACHINES) {
            Eventually.untilAsserted(
                    () -> assertThat(panal(manager, "events --since 7d").replaceAll(" +", " "))
                            .containsSubsequence(
                                    "service/bank_idle scaled from=1 to=2",
                                    "node/one down",
                                    "service/shop_db tasks replaced node=one",
                                    "volume/shop_rows failed over from=one",
                                    "node/one back")
                            .contains("address/%s moved from=one".formatted(address)));
            assertThat(panal(manager, "events --json --since 7d shop"))
                    .contains(failover)
                    .doesNotContain("bank");
        }
    }

    @Test
    void onlyTheLeaderLogsADecision() {
        assertThat(logs)
                .containsOnlyOnce("node down node=one")
                .containsOnlyOnce("volume failed over volume=shop_rows from=one");
    }

    @Test
    void aDeployerSeesNoOtherStack() throws Exception {
        Path home = Files.createDirectory(place.storage().resolve("laptop"));
        String script = "%s -H unix://%s user add otto --deploy bank | docker context import otto -"
                .formatted(place.launcher(), place.socket("two"));
        Commands.run(Map.of("DOCKER_CONFIG", home.toString()), List.of("bash", "-ec", script))
                .requireSuccess();
        Map<String, String> otto = Map.of("DOCKER_CONFIG", home.toString(), "DOCKER_CONTEXT", "otto");

        Eventually.untilAsserted(() -> assertThat(
                        MachineFixture.runCliInProcess(otto, List.of("events")).requireSuccess())
                .contains("service/bank_idle", "node/one")
                .doesNotContain("shop"));
        assertThat(MachineFixture.runCliInProcess(otto, List.of("events", "shop"))
                        .err())
                .contains("no services and no events");
    }

    @Test
    void dockerEventsHasNoDecisions() {
        panal("two", "service scale -d bank_idle=3");
        // The client rounds `--until` down to a second.
        Eventually.untilAsserted(() -> assertThat(place.docker("two", "events", "--since", "1h", "--until", "0s")
                        .requireSuccess())
                .contains("replicas.new=3")
                .doesNotContain("scaled"));
    }

    @TestFactory
    Stream<DynamicTest> theDashboardShowsTheDecisions() throws Exception {
        try (var server = PageServer.start(
                place.storage().resolve("dashboard.log"),
                Map.of("DOCKER_HOST", "unix://" + place.socket("three")),
                "dashboard")) {
            return server.runTests("decisions.mjs");
        }
    }
}
