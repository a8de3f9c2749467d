package io.panal.network.dataplane;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.kernel.system.NetworkNamespace;
import io.panal.kernel.testing.RequiresRoot;
import io.panal.network.plan.BridgeNetwork;
import io.panal.network.plan.Cidr;
import io.panal.network.plan.Deviation;
import io.panal.network.plan.TaskNetwork;
import io.panal.network.task.ReplyRouting;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Verifies that the dataplane repairs a bridge network whose configuration other programs have changed. The host
/// is in no swarm, and has a bridge network with two containers.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@RequiresRoot
class BridgeRepairTest {
    private static final BridgeNetwork APP = new BridgeNetwork(
            "app-id",
            "app",
            "br-app",
            List.of(Cidr.of("10.20.0.1/24"), Cidr.of("fd00:20::1/64")),
            1400,
            BridgeNetwork.Traffic.DEFAULT);
    private static final Set<String> EXPECTED_RESPONSES = Set.of(
            "name web 10.20.0.3",
            "ipv6 web fd00:20:0:0:0:0:0:3",
            "port web " + Hosts.CLIENT,
            "local web 10.20.0.1",
            "outside " + Hosts.address(1));

    private final RepairReports reports = new RepairReports();
    private Hosts hosts;
    private Dataplane dataplane;
    private NetworkNamespace client;

    @BeforeAll
    void startHost() throws IOException {
        hosts = new Hosts(1);
        hosts.serve(Hosts.client(), "outside", 80);
        dataplane = hosts.dataplane(1, RepairReports.frequentChecks());
        assertThat(dataplane.hostNetworks().reconcileBridges(List.of(APP))).isEmpty();
        hosts.serve(attach("web", 2, List.of(new TaskNetwork.HostPort("tcp", 8001, 80))), "web", 80);
        client = attach("client", 3, List.of());
    }

    @AfterAll
    void stopHost() throws Exception {
        hosts.close();
        reports.close();
    }

    private NetworkNamespace attach(String id, int lastOctet, List<TaskNetwork.HostPort> ports) throws IOException {
        var attachment = new TaskNetwork.Attachment(
                APP.id(), "10.20.0." + lastOctet + "/24", List.of(), List.of("fd00:20::" + lastOctet + "/64"));
        var desired = new TaskNetwork("run-" + id, id, List.of(attachment), ports, false, TaskNetwork.Names.NONE);
        return new NetworkNamespace(dataplane.attach(desired).namespace());
    }

    /// Sends a request over each network path to or from the containers, and returns the responses. The first
    /// exception ends the probing and is included as a string.
    private Set<String> probeAllPaths() {
        Set<String> responses = new TreeSet<>();
        try {
            responses.add("name " + hosts.fetch(client, "10.20.0.2", 80));
            responses.add("ipv6 " + hosts.fetch(client, "fd00:20::2", 80));
            responses.add("port " + hosts.fetch(Hosts.client(), Hosts.address(1), 8001));
            responses.add("local " + hosts.fetch(Hosts.host(1), "127.0.0.1", 8001));
            responses.add(hosts.fetch(client, Hosts.CLIENT, 80));
        } catch (IOException broken) {
            responses.add(broken.toString());
        }
        return responses;
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            ip link del br-app                                | where="network app" what="interface br-app" found="missing"
            ip link set br-app down                           | what="interface br-app" found="down"
            ip link set br-app mtu 1300                       | found="mtu 1300" desired="mtu 1400"
            ip addr flush dev br-app                          | what="address 10.20.0.1/24 of br-app"
            ip addr del fd00:20::1/64 dev br-app              | what="address fd00:20::1/64 of br-app"
            ip route del 10.20.0.0/24 dev br-app              | what="route 10.20.0.0/24 of br-app"
            ip link set panalvddba94e5d nomaster                       | where="task run-web" what="interface panalvddba94e5d" found="not a port of br-app"
            ip link set panalvddba94e5d down                           | what="interface panalvddba94e5d" found="down"
            ip link del panalvddba94e5d                                | where="task run-web" what="interface eth0" found="missing"
            nft delete table inet panal                       | what="nftables table inet panal" found="missing"
            nft flush chain inet panal leaving                | what="nftables table inet panal"
            sysctl -qw net.ipv4.ip_forward=0                  | setting net.ipv4.ip_forward
            sysctl -qw net.ipv6.conf.all.forwarding=0         | setting net.ipv6.conf.all.forwarding
            sysctl -qw net.ipv4.conf.br-app.route_localnet=0  | br-app.route_localnet
            sysctl -qw net.ipv4.conf.br-app.forwarding=0      | br-app.forwarding
            """)
    void repairsABridgeNetworkThatAnotherProgramChanged(String command, String reported) {
        assertThat(probeAllPaths()).isEqualTo(EXPECTED_RESPONSES);
        reports.clear();
        Hosts.runOn(1, command.split(" "));
        reports.awaitRepair(reported, EXPECTED_RESPONSES, this::probeAllPaths);
    }

    @Test
    void aPortThatWasTakenWhileNoDaemonRanIsLeftAloneUntilItIsFree() throws IOException {
        dataplane.close();
        try (var _ = Hosts.host(1).enter(() -> ServerSocketChannel.open().bind(new InetSocketAddress(8001)))) {
            dataplane = hosts.dataplane(1, RepairReports.frequentChecks());
            assertThat(dataplane.hostNetworks().reconcileBridges(List.of(APP)))
                    .anyMatch(problem -> problem.startsWith("port 8001/tcp is already in use"));
        }

        dataplane.examine(true);

        assertThat(probeAllPaths()).isEqualTo(EXPECTED_RESPONSES);
        assertThat(dataplane.problems()).isEmpty();
    }

    @Test
    void connectionsContinueAfterTheBridgeIsCreatedAgain() throws IOException {
        SocketChannel held = hosts.connect(client, "10.20.0.2", 80);
        String response = Hosts.sendRequest(held);
        reports.clear();
        Hosts.runOn(1, "ip", "link", "del", "br-app");
        reports.awaitRepair("interface br-app", EXPECTED_RESPONSES, this::probeAllPaths);
        assertThat(Hosts.sendRequest(held)).isEqualTo(response);
    }

    @Test
    void anExaminationReportsDifferencesOfABridgeWithoutRepairingThem() throws Exception {
        dataplane.close();
        dataplane = hosts.dataplane(1, new Dataplane.Tuning(ReplyRouting.ofThisKernel(), Duration.ofHours(1)));
        dataplane.hostNetworks().reconcileBridges(List.of(APP));
        dataplane.examine(true);
        Hosts.runOn(1, "ip", "link", "set", "panalvddba94e5d", "nomaster");
        Hosts.runOn(1, "ip", "link", "set", "br-app", "down");
        List<Deviation> reported = dataplane.examine(false);
        assertThat(reported)
                .containsExactlyInAnyOrder(
                        new Deviation("network app", "interface br-app", "down", "up"),
                        new Deviation(
                                "task run-web",
                                "interface panalvddba94e5d",
                                "not a port of br-app",
                                "a port of br-app"),
                        new Deviation("network app", "address fd00:20::1/64 of br-app", "missing", "present"));
        assertThat(dataplane.examine(false)).isEqualTo(reported);
        assertThat(dataplane.examine(true)).containsAll(reported);
        assertThat(dataplane.examine(false)).isEmpty();
        assertThat(probeAllPaths()).isEqualTo(EXPECTED_RESPONSES);
        dataplane.close();
        dataplane = hosts.dataplane(1, RepairReports.frequentChecks());
        dataplane.hostNetworks().reconcileBridges(List.of(APP));
    }

    @Test
    void doesNotRepairARemovedNetwork() throws IOException {
        BridgeNetwork side = new BridgeNetwork(
                "side-id", "side", "br-side", List.of(Cidr.of("10.21.0.1/24")), 0, BridgeNetwork.Traffic.DEFAULT);
        dataplane.hostNetworks().reconcileBridges(List.of(APP, side));
        dataplane.hostNetworks().reconcileBridges(List.of(APP));
        reports.clear();
        Hosts.runOn(1, "ip", "link", "add", "br-side", "type", "bridge");
        Hosts.runOn(1, "ip", "link", "set", "br-app", "down");
        reports.awaitRepair("interface br-app", EXPECTED_RESPONSES, this::probeAllPaths);
        assertThat(Hosts.runOn(1, "ip", "-o", "addr", "show", "br-side")).doesNotContain("10.21.0.1");
        Hosts.runOn(1, "ip", "link", "del", "br-side");
    }
}
