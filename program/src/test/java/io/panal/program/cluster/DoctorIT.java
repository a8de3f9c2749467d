package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests that `panal network doctor` reports the network problems of another node, and that the affected node
/// repairs the problems automatically.
@OnSharedCluster
class DoctorIT {
    private static final String BROKEN = "worker-1";
    private static final String STOPPED = "worker-2";
    private static final String HEALTHY_OUTPUT = "The networks of 5 nodes have no differences.";

    private final Cluster cluster;
    private final MachineFixture place;

    DoctorIT(Cluster cluster) {
        this.cluster = cluster;
        this.place = cluster.place();
    }

    @AfterEach
    void restoreCluster() {
        if (!place.isRunning(STOPPED)) {
            place.machine("start", STOPPED).requireSuccess();
        }
        cluster.awaitHealthy();
        awaitNoDifferences(cluster.leader());
    }

    private ProcessResult doctor(String machine, String... more) {
        List<String> words = new ArrayList<>(List.of("network", "doctor"));
        words.addAll(List.of(more));
        return place.panal(machine, words.toArray(String[]::new));
    }

    private void awaitNoDifferences(String machine) {
        Eventually.untilAsserted(
                () -> assertThat(doctor(machine).requireSuccess().strip()).isEqualTo(HEALTHY_OUTPUT));
    }

    private String loggedRepairCount() {
        return place.runInside(BROKEN, "grep -c 'network repaired' /var/log/panal.log || true")
                .requireSuccess();
    }

    /// Verifies that a manager reports damage to a worker's network, and that the worker repairs the damage. The
    /// repair takes only seconds, so the test repeats the damage until a check detects the difference.
    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            nft flush ruleset                  | nftables table inet panal   | missing | as this node writes it
            ip link del panal_ingress               | interface panal_ingress          | missing | panal ingress
            sysctl -qw net.ipv4.ip_forward=0   | setting net.ipv4.ip_forward | 0       | 1
            for o in /run/panal/network/overlays/*-*; do nsenter --net=$o ip link del vx0; done | interface vx0 | missing | panal
            """)
    void networkDamageOnOneNodeIsReportedOnAnotherAndRepaired(
            String command, String what, String found, String expected) {
        String manager = Cluster.otherManager(cluster.leader());
        awaitNoDifferences(manager);
        String before = loggedRepairCount();
        ProcessResult seen = Eventually.awaitMatch(
                "what differs",
                () -> {
                    place.runInside(BROKEN, command);
                    return doctor(manager, "--format", "json", "--node", BROKEN);
                },
                ran -> ran.out().contains("\"What\":\"%s\"".formatted(what)));
        assertThat(seen.isSuccess()).isFalse();
        assertThat(seen.out())
                .contains(
                        "\"Node\":\"%s\"".formatted(BROKEN),
                        "\"Found\":\"%s\"".formatted(found),
                        "\"Wanted\":\"%s".formatted(expected));
        awaitNoDifferences(manager);
        assertThat(loggedRepairCount()).isNotEqualTo(before);
    }

    @Test
    void aNodeThatIsDownIsNamedAndTheOthersAreStillCompared() {
        String leader = cluster.leader();
        place.machine("kill", STOPPED).requireSuccess();
        Eventually.untilAsserted(() -> {
            ProcessResult ran = doctor(leader);
            assertThat(ran.isSuccess()).isFalse();
            assertThat(ran.err()).contains("node " + STOPPED + " did not respond: it is down");
        });
        assertThat(doctor(leader, "--node", BROKEN, "--node", "self")
                        .requireSuccess()
                        .strip())
                .isEqualTo("The networks of 2 nodes have no differences.");
    }

    @Test
    void aWorkerChecksOnlyItsOwnNetworksAndPrintsANotice() {
        ProcessResult ran = doctor(BROKEN);
        assertThat(ran.requireSuccess().strip()).isEqualTo("The networks of worker-1 have no differences.");
        assertThat(ran.err()).contains("it checked only its own networks");
        assertThat(doctor(BROKEN, "--node", STOPPED).err()).contains("run this command on a manager");
    }
}
