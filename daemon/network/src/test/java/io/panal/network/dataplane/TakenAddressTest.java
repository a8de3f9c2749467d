package io.panal.network.dataplane;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.kernel.testing.RequiresRoot;
import io.panal.network.plan.NetworkState;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Verifies that conflicts of a node's addresses, ports and subnets with other programs and hosts are reported, in
/// a swarm of two nodes.
@RequiresRoot
class TakenAddressTest {
    private static final int TIMEOUT_SECONDS = 30;

    private Hosts hosts;
    private Dataplane dataplane;

    @BeforeEach
    void startHosts() throws IOException {
        hosts = new Hosts(2);
        dataplane = hosts.dataplane(1);
        assertThat(dataplane.apply(Hosts.state(1, 2, List.of(2), List.of()))).isEmpty();
    }

    @AfterEach
    void stopHosts() throws Exception {
        hosts.close();
    }

    private void awaitProblems(int count) {
        Instant deadline = Instant.now().plusSeconds(TIMEOUT_SECONDS);
        while (dataplane.problems().size() != count) {
            assertThat(Instant.now()).as("%s", dataplane.problems()).isBefore(deadline);
            Thread.onSpinWait();
        }
    }

    /// Verifies that an overlay is reported as unusable while another program holds the VXLAN ID or port. A
    /// dockerd in a swarm has such interfaces.
    @Test
    void reportsAnotherProgramsVxlanTunnelUntilItIsRemoved() throws IOException {
        NetworkState desired = Hosts.state(1, 2, List.of(2), List.of());
        dataplane.clear();
        Hosts.runOn(1, "ip", "link", "add", "theirs", "type", "vxlan", "id", "4096", "dstport", "4789");
        assertThat(dataplane.apply(desired))
                .singleElement()
                .asString()
                .contains(
                        "network ingress is not usable on this node: another program", "`ip -d link show type vxlan`");
        try (DatagramSocket _ = Hosts.host(1).enter(() -> new DatagramSocket(4789))) {
            Hosts.runOn(1, "ip", "link", "delete", "theirs");
            assertThat(dataplane.apply(desired)).singleElement().asString().contains("another program");
        }
        assertThat(dataplane.apply(desired)).isEmpty();
    }

    @Test
    void reportsAnotherHostWithThisNodesAddress() {
        Hosts.run("ip", "-n", Hosts.CLIENT_NAMESPACE, "addr", "add", Hosts.address(1) + "/24", "dev", "eth0");
        awaitProblems(1);
        assertThat(dataplane.problems().getFirst()).contains("has this node's address " + Hosts.address(1));

        Hosts.run("ip", "-n", Hosts.CLIENT_NAMESPACE, "addr", "del", Hosts.address(1) + "/24", "dev", "eth0");
        awaitProblems(0);
    }

    @Test
    void repliesOfOtherInterfacesOfThisNodeAreNoConflict() throws IOException {
        Hosts.addSecondInterface(1);
        hosts.serve(Hosts.host(2), "neighbour", 9999);
        try (DuplicateAddressCheck check = new DuplicateAddressCheck(Hosts.host(1))) {
            check.watch(InetAddress.ofLiteral(Hosts.address(1)));
            for (int round = 0; round < 6; round++) {
                check.beginRound();
                // When this response arrives, the replies to the earlier probe have arrived, too.
                assertThat(hosts.fetch(Hosts.host(1), Hosts.address(2), 9999)).isNotEmpty();
                check.endRound();
                assertThat(check.problem()).isEmpty();
            }
        }
    }

    @Test
    void probesAgainAfterTheInterfaceWasDown() throws IOException {
        Hosts.run("ip", "-n", Hosts.CLIENT_NAMESPACE, "addr", "add", Hosts.address(1) + "/24", "dev", "eth0");
        try (DuplicateAddressCheck check = new DuplicateAddressCheck(Hosts.host(1))) {
            check.watch(InetAddress.ofLiteral(Hosts.address(1)));
            Hosts.runOn(1, "ip", "link", "set", "eth0", "down");
            for (int round = 0; round < 6; round++) {
                check.beginRound();
                assertThat(check.endRound()).isFalse();
            }
            Hosts.runOn(1, "ip", "link", "set", "eth0", "up");
            Instant deadline = Instant.now().plusSeconds(TIMEOUT_SECONDS);
            while (check.problem().isEmpty()) {
                assertThat(Instant.now()).isBefore(deadline);
                check.beginRound();
                check.endRound();
            }
        }
    }

    @Test
    void reportsAddressesAndRoutesThatOverlapPanalsSubnets() {
        // A blackhole route has no interface.
        Hosts.runOn(1, "ip", "route", "add", "blackhole", "198.51.100.0/24");
        Hosts.runOn(1, "ip", "address", "add", "10.0.0.99/24", "dev", "eth0");
        Hosts.runOn(1, "ip", "route", "add", "172.16.135.0/24", "dev", "eth0");
        awaitProblems(2);
        for (String problem : dataplane.problems()) {
            assertThat(problem).contains(" of eth0 on this node takes packets away from ");
            Hosts.runOn(1, "sh", "-c", problem.substring(problem.indexOf('`') + 1, problem.lastIndexOf('`')));
        }
        awaitProblems(0);
    }
}
