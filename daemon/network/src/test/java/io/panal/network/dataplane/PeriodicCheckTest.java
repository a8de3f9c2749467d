package io.panal.network.dataplane;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.kernel.system.NetworkNamespace;
import io.panal.kernel.testing.RequiresRoot;
import io.panal.network.plan.Deviation;
import io.panal.network.plan.NetworkState;
import io.panal.network.plan.OverlayNetwork;
import io.panal.network.plan.TaskNetwork;
import io.panal.network.task.ReplyRouting;
import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Verifies that the periodic check repairs and reports network configuration that other programs have changed.
///
/// Each of two hosts has a task of a published service, and the first host also has a client task.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@RequiresRoot
class PeriodicCheckTest {
    private static final String VIP = "10.0.1.2";
    private static final List<Integer> BOTH = List.of(1, 2);
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Set<String> EXPECTED_RESPONSES = Set.of(
            "mesh web1 " + Hosts.CLIENT,
            "mesh web2 " + Hosts.CLIENT,
            "mesh web1 " + Hosts.CLIENT6,
            "mesh web2 " + Hosts.CLIENT6,
            "name web1 10.0.1.20",
            "name web2 10.0.1.20",
            "local web1 " + Hosts.address(1),
            "local web2 " + Hosts.address(1),
            "outside " + Hosts.address(1));

    private final RepairReports reports = new RepairReports();
    private Hosts hosts;
    private Dataplane first;

    @BeforeAll
    void startHosts() throws IOException {
        hosts = new Hosts(2);
        hosts.serve(Hosts.client(), "outside", 80);
        first = start(1);
        Dataplane second = start(2);
        serve(first, 1);
        serve(second, 2);
        first.attach(task("client", 20, false));
    }

    private Dataplane start(int host) throws IOException {
        Dataplane started = hosts.dataplane(host, RepairReports.frequentChecks());
        assertThat(started.apply(state(host))).isEmpty();
        return started;
    }

    private void serve(Dataplane dataplane, int host) throws IOException {
        Sandbox sandbox = dataplane.attach(task("web" + host, host, true));
        hosts.serve(new NetworkNamespace(sandbox.namespace()), "web" + host, 80);
    }

    @AfterAll
    void stopHosts() throws Exception {
        hosts.close();
        reports.close();
    }

    private static NetworkState state(int host) {
        NetworkState mesh = Hosts.state(
                host,
                2,
                BOTH,
                List.of(new OverlayNetwork.Published("tcp", 8080, 80, List.of("10.0.0.11", "10.0.0.12"))));
        int other = 3 - host;
        List<OverlayNetwork.Peer> peers = new ArrayList<>();
        peers.add(new OverlayNetwork.Peer("10.0.1.10" + other, Hosts.address(other)));
        if (other == 1) {
            peers.add(new OverlayNetwork.Peer("10.0.1.20", Hosts.address(other)));
        }
        List<OverlayNetwork.Backend> backends = List.of(
                new OverlayNetwork.Backend("10.0.1.101", List.of()),
                new OverlayNetwork.Backend("10.0.1.102", List.of()));
        OverlayNetwork app = new OverlayNetwork(
                "appnetwork",
                "app",
                4097,
                List.of(new OverlayNetwork.Subnet("10.0.1.0/24", "10.0.1.1")),
                0,
                false,
                false,
                Optional.empty(),
                false,
                peers,
                List.of(new OverlayNetwork.Service("web", List.of(), List.of(VIP), backends)),
                List.of());
        return new NetworkState(
                mesh.nodeAddress(), mesh.dataPathPort(), List.of(mesh.overlays().getFirst(), app));
    }

    private static TaskNetwork task(String id, int number, boolean published) {
        List<TaskNetwork.Attachment> attachments = new ArrayList<>();
        if (published) {
            attachments.add(new TaskNetwork.Attachment("ingressnetwork", Hosts.taskAddress(number) + "/24", List.of()));
        }
        String address = published ? "10.0.1.10" + number : "10.0.1." + number;
        attachments.add(new TaskNetwork.Attachment("appnetwork", address + "/24", List.of()));
        return new TaskNetwork(id, id, attachments, List.of(), true, TaskNetwork.Names.NONE);
    }

    private NetworkNamespace client() {
        return new NetworkNamespace(hosts.runDirectory(1).resolve("netns/client"));
    }

    /// Runs a shell command in a network namespace of the first host, and returns the output.
    ///
    /// @param where the namespace: `node`, an overlay's VXLAN ID, or a task's ID
    private String runIn(String where, String command) {
        Path run = hosts.runDirectory(1);
        String path = switch (where) {
            case "node" -> Hosts.host(1).path().toString();
            case "4096" -> run.resolve("network/overlays/4096-ingressnetwork").toString();
            case "4097" -> run.resolve("network/overlays/4097-appnetwork").toString();
            default -> run.resolve("netns/" + where).toString();
        };
        return Hosts.run("nsenter", "--net=" + path, "sh", "-c", command);
    }

    /// Sends requests over each network path to both tasks and to the outside, and returns the responses. The
    /// first exception ends the probing and is included as a string.
    private Set<String> probeAllPaths() {
        Set<String> responses = new TreeSet<>();
        try {
            // Two requests in a row reach both tasks.
            for (int i = 0; i < 2; i++) {
                responses.add("mesh " + hosts.fetch(Hosts.client(), Hosts.address(1), 8080));
            }
            for (int i = 0; i < 2; i++) {
                responses.add("mesh " + hosts.fetch(Hosts.client(), Hosts.address6(1), 8080));
            }
            for (int i = 0; i < 2; i++) {
                responses.add("name " + hosts.fetch(client(), VIP, 80));
            }
            for (int i = 0; i < 2; i++) {
                responses.add("local " + hosts.fetch(Hosts.host(1), "127.0.0.1", 8080));
            }
            responses.add(hosts.fetch(client(), Hosts.CLIENT, 80));
        } catch (IOException broken) {
            responses.add(broken.toString());
        }
        return responses;
    }

    /// Waits until all network paths give the expected responses, because the kernel may keep conntrack entries
    /// from the previous change for a while.
    private void awaitAllPathsWork() {
        Instant deadline = Instant.now().plus(TIMEOUT);
        for (Set<String> responses = probeAllPaths();
                !responses.equals(EXPECTED_RESPONSES);
                responses = probeAllPaths()) {
            assertThat(Instant.now()).as("answers %s", responses).isBefore(deadline);
        }
    }

    @ParameterizedTest(name = "in {0}: {1}")
    @CsvSource(delimiter = '|', textBlock = """
            node   | nft delete table inet panal                                 | nftables table inet panal
            node   | nft flush table inet panal                                  | nftables table inet panal
            node   | nft flush map inet panal tcp4                               | nftables table inet panal
            node   | nft flush map inet panal tcp6                               | nftables table inet panal
            node   | nft insert rule inet panal forwarded drop                   | nftables table inet panal
            node   | ip link del panal_ingress                                        | interface panal_ingress
            node   | ip link set panal_ingress down                                   | interface panal_ingress
            node   | ip addr flush dev panal_ingress                                  | address 10.0.0.2/24 of panal_ingress
            node   | ip -6 addr flush dev panal_ingress                               | address fd70:616e:616c::a00:2/120 of panal_ingress
            node   | ip route del 10.0.0.0/24 dev panal_ingress                       | route 10.0.0.0/24 of panal_ingress
            node   | ip link del panal_gwbridge                                 | interface panal_gwbridge
            node   | ip addr flush dev panal_gwbridge                           | of panal_gwbridge
            node   | ip link set panalvd998ff302 nomaster                        | not a port of panal_gwbridge
            node   | ip link del panalvd998ff302                                 | interface eth1
            node   | sysctl -qw net.ipv4.ip_forward=0                            | setting net.ipv4.ip_forward
            node   | sysctl -qw net.ipv6.conf.all.forwarding=0                   | setting net.ipv6.conf.all.forwarding
            node   | sysctl -qw net.ipv6.conf.panal_ingress.disable_ipv6=1            | panal_ingress.disable_ipv6
            node   | sysctl -qw net.ipv4.conf.panal_ingress.route_localnet=0          | panal_ingress.route_localnet
            node   | sysctl -qw net.ipv4.conf.panal_ingress.rp_filter=1               | panal_ingress.rp_filter
            4096   | ip link del vx0                                             | interface vx0
            4096   | ip link del br0                                             | interface br0
            4096   | ip link set vx0 nomaster                                    | interface vx0
            4096   | ip link del t-web1                                          | interface eth0
            4096   | ip link set host nomaster                                   | interface host
                        4096   | bridge fdb del 02:42:0a:00:00:0c dev vx0 self               | VXLAN FDB entry
                        4096   | bridge fdb replace 02:42:0a:00:00:0c dev vx0 self dst 192.168.66.9 permanent | VXLAN FDB entry
                        4096   | bridge fdb del 02:42:0a:00:00:0c dev vx0 master             | VXLAN FDB entry
            node   | ip neigh flush dev panal_ingress nud permanent                   | neighbour
            4097   | ip neigh flush dev vx0 nud permanent                        | neighbour
            4097   | ip neigh replace 10.0.1.102 lladdr 02:42:0a:00:00:77 dev vx0 nud permanent | neighbour
            4097   | ip link set t-client nomaster                               | interface t-client
            4097   | ip link set t-client mtu 1300                               | found="mtu 1300" desired="mtu 1450"
            client | nft flush ruleset                                           | nftables table inet panal_services
            client | nft flush map inet panal_services backend4                  | nftables table inet panal_services
            web1   | nft flush ruleset                                           | nftables table netdev panal_mesh
            web1   | nft flush table ip6 panal_relay                             | nftables table ip6 panal_relay
            web1   | ip -6 addr flush dev lo scope global                        | interface lo
            client | ip link set eth0 down                                       | interface eth0
            client | ip addr flush dev eth0                                      | interface eth0
            """)
    void repairsAndReportsWhatAnotherProgramChanged(String where, String command, String reported) {
        awaitAllPathsWork();
        reports.clear();
        runIn(where, command);
        reports.awaitRepair(reported, EXPECTED_RESPONSES, this::probeAllPaths);
    }

    @Test
    void aNewDaemonRepairsWhatChangedWithoutARunningDaemon() throws IOException {
        first.close();
        runIn("web1", "nft flush ruleset");
        runIn("client", "nft flush ruleset");
        runIn("4096", "ip link del t-web1");
        first = start(1);
        awaitAllPathsWork();
    }

    /// Verifies that another program's change is reported even if new orders arrive before the periodic check.
    /// Merely applying the orders would also repair the change, but without a report.
    @Test
    void ordersReportChangesOfOtherProgramsBeforeRepairingThem() throws IOException {
        first.close();
        first = hosts.dataplane(1, new Dataplane.Tuning(ReplyRouting.ofThisKernel(), Duration.ofSeconds(2)));
        first.apply(state(1));
        Instant deadline = Instant.now().plus(TIMEOUT);
        while (!first.isIdle()) {
            assertThat(Instant.now()).isBefore(deadline);
            LockSupport.parkNanos(Duration.ofMillis(1).toNanos());
        }
        reports.clear();
        runIn("node", "ip link del panal_ingress");
        first.apply(state(1));
        reports.awaitRepair("interface panal_ingress", EXPECTED_RESPONSES, this::probeAllPaths);
        first.close();
        first = start(1);
    }

    @Test
    void anExaminationReportsDifferencesWithoutRepairingThem() throws IOException {
        first.close();
        first = hosts.dataplane(1, new Dataplane.Tuning(ReplyRouting.ofThisKernel(), Duration.ofHours(1)));
        first.apply(state(1));
        first.examine(true);
        runIn("node", "ip link del panal_ingress");
        runIn("4097", "ip link set t-client nomaster");
        runIn("client", "nft flush ruleset");
        List<Deviation> reported = first.examine(false);
        assertThat(reported)
                .contains(
                        new Deviation(
                                "node", "interface panal_ingress", "missing", "panal ingress 10.0.0.2/24 mtu 1450"),
                        new Deviation("task client", "interface t-client", "not a port of br0", "a port of br0"),
                        new Deviation(
                                "task client", "nftables table ip panal_names", "missing", "as this node writes it"));
        assertThat(first.examine(false)).isEqualTo(reported);
        assertThat(first.examine(true)).containsAll(reported);
        assertThat(first.examine(false)).isEmpty();
        assertThat(probeAllPaths()).isEqualTo(EXPECTED_RESPONSES);
        first.close();
        first = start(1);
    }

    /// Verifies that the tasks' MTU follows a change of the host interface's MTU. Otherwise the tasks' packets
    /// would be larger than the tunnel accepts, and be lost without an error.
    @Test
    void theMtuOfTasksFollowsThatOfTheNodesInterface() {
        reports.clear();
        runIn("node", "ip link set eth0 mtu 1400");
        reports.awaitRepair(
                "what=\"interface eth0\" found=\"mtu 1450\" desired=\"mtu 1350\"",
                EXPECTED_RESPONSES,
                this::probeAllPaths);
        assertThat(Hosts.run("nsenter", "--net=" + client().path(), "ip", "-o", "link", "show", "eth0"))
                .contains("mtu 1350");
        reports.clear();
        runIn("node", "ip link set eth0 mtu 1500");
        reports.awaitRepair(
                "what=\"interface eth0\" found=\"mtu 1350\" desired=\"mtu 1450\"",
                EXPECTED_RESPONSES,
                this::probeAllPaths);
    }

    /// Verifies that VXLAN uses a small range of source ports, so that firewalls between the nodes track only few
    /// connections.
    @Test
    void tunnelsUseFewSourcePorts() {
        assertThat(runIn("4097", "ip -d link show type vxlan")).contains("srcport 49152 49408");
    }

    @Test
    void changesNothingThatMatchesTheDesiredState() throws IOException {
        SocketChannel held = hosts.connect(Hosts.client(), Hosts.address(1), 8080);
        String response = Hosts.sendRequest(held);
        reports.clear();
        String before = Hosts.runOn(1, "nft", "-a", "list", "ruleset");
        assertThat(first.examine(false)).isEmpty();
        assertThat(first.examine(true)).isEmpty();
        assertThat(first.apply(state(1))).isEmpty();
        assertThat(Hosts.runOn(1, "nft", "-a", "list", "ruleset")).isEqualTo(before);
        assertThat(Hosts.sendRequest(held)).isEqualTo(response);
        assertThat(reports.isEmpty()).isTrue();
    }
}
