package io.panal.client.migration;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests which broken ties between migrating and remaining workloads make a migration require `--force`.
class WorkloadSplitTest {
    private static final Set<String> NETWORK = Set.of("network shared");

    private static Workload service(String name, boolean isActive, Set<String> resources, String... labels) {
        return new Workload(name, "", isActive, resources, List.of(labels), "app", List.of(), false);
    }

    private static Workload controller(String image, boolean hasSocket, String... arguments) {
        return new Workload("tool", "", true, Set.of(), List.of(), image, List.of(arguments), hasSocket);
    }

    private static Findings move(Workload moving, Workload... staying) {
        return new WorkloadSplit(List.of(moving), List.of(staying), false).findLosses();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            crazymax/swarm-cronjob:1 | true  | -                          | swarm.cronjob.enable
            mcuadros/ofelia          | true  | -                          | ofelia.enabled
            traefik:v3               | false | -                          | traefik.enable
            containrrr/shepherd      | true  | -                          | -
            our/scheduler            | true  | -                          | swarm.cronjob.schedule
            docker:cli               | true  | docker service scale web=1 | -
            """)
    void aControllerAndItsTargetMoveTogether(String image, boolean hasSocket, String command, String label) {
        Workload tool = controller(image, hasSocket, command);
        Workload web = service("web", true, Set.of(), label);

        for (Findings findings : List.of(move(tool, web), move(web, tool))) {
            assertThat(findings.obstacles())
                    .singleElement()
                    .asString()
                    .startsWith("service web: service tool drives it");
        }
    }

    @ParameterizedTest
    @CsvSource({"false, Panal (DOCKER_HOST=unix:///run/panal/docker.sock)", "true, Docker"})
    void theRemedyForAContainerNamesItsNewEngine(boolean isBack, String engine) {
        var visitor = new Workload("visitor", "one", true, NETWORK, List.of(), "app", List.of(), false);
        var neighbours = new WorkloadSplit(List.of(service("web", true, NETWORK)), List.of(visitor), isBack);

        assertThat(neighbours.findLosses().obstacles())
                .singleElement()
                .asString()
                .endsWith("create it in " + engine);
    }

    @Test
    void aKnownControllerDoesNotHoldWhatItDoesNotDrive() {
        assertThat(move(controller("traefik", true), service("db", true, Set.of())))
                .isEqualTo(new Findings());
    }

    @Test
    void anUnknownUserOfTheSocketMovesLast() {
        Workload tool = controller("portainer", true);
        Workload web = service("web", true, Set.of());

        assertThat(move(tool, web).obstacles()).singleElement().asString().contains("no longer sees web");
        assertThat(move(web, tool).obstacles()).isEmpty();
        assertThat(move(web, tool).notes()).singleElement().asString().contains("no longer sees web");
    }

    @Test
    void anEndedJobNeedsItsNetworkOnlyIfSomethingStartsItAgain() {
        Workload db = service("db", true, NETWORK);
        Workload job = service("dump", false, NETWORK, "swarm.cronjob.enable");

        assertThat(move(db, job).obstacles()).isEmpty();
        assertThat(move(db, job, controller("swarm-cronjob", true)).obstacles())
                .singleElement()
                .asString()
                .contains("service dump", "no longer reaches db");
    }

    @Test
    void aStoppedContainerNeedsItsVolume() {
        Set<String> volume = Set.of("volume data on one");
        var backup = new Workload("backup", "one", false, volume, List.of(), "tar", List.of(), false);

        assertThat(move(service("db", true, volume), backup).obstacles()).hasSize(1);
        assertThat(move(service("db", true, Set.of("volume data on two")), backup)
                        .obstacles())
                .isEmpty();
    }
}
