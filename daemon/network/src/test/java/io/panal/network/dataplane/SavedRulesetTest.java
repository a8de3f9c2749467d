package io.panal.network.dataplane;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.kernel.system.NetworkNamespace;
import io.panal.kernel.testing.RequiresRoot;
import io.panal.network.plan.BridgeNetwork;
import io.panal.network.plan.Cidr;
import io.panal.network.plan.NetworkState;
import io.panal.network.plan.OverlayNetwork;
import io.panal.network.plan.TaskNetwork;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.file.Files;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Verifies the dataplane when an administrator saves the firewall with `nft list ruleset` and loads the stale
/// copy later. After every other test, [Hosts] checks that `nft` can load the listed tables.
@RequiresRoot
class SavedRulesetTest {
    private static final String VIP = "10.0.1.2";
    private static final String PREVIOUS_NODE = "192.168.66.77";
    private static final List<BridgeNetwork> BRIDGES = List.of(new BridgeNetwork(
            "side-id",
            "side",
            "panal-side",
            List.of(Cidr.of("10.20.0.1/24"), Cidr.of("fd00:20::1/64")),
            0,
            BridgeNetwork.Traffic.DEFAULT));
    private static final Set<String> EXPECTED_RESPONSES = Set.of(
            "tcp web1 " + Hosts.CLIENT,
            "tcp web2 " + Hosts.CLIENT,
            "udp web1 " + Hosts.CLIENT,
            "udp web2 " + Hosts.CLIENT,
            "tcp web1 " + Hosts.CLIENT6,
            "tcp web2 " + Hosts.CLIENT6,
            "udp web1 " + Hosts.CLIENT6,
            "udp web2 " + Hosts.CLIENT6);

    private final RepairReports reports = new RepairReports();
    private Hosts hosts;
    private Dataplane dataplane;

    @BeforeEach
    void startHost() throws IOException {
        hosts = new Hosts(1);
        Hosts.runOn(
                1,
                "nft",
                "add table inet own; add chain inet own on { type filter hook forward priority 0; policy drop; }");
        Files.createFile(Files.createDirectories(hosts.runDirectory(1)).resolve("open-firewall"));
        dataplane = hosts.dataplane(1, RepairReports.frequentChecks());
    }

    @AfterEach
    void stopHost() throws Exception {
        hosts.close();
        reports.close();
    }

    /// Returns a network state that publishes both tasks at `port` on all addresses, and at `port + 1` on single
    /// addresses. The next two ports have no tasks.
    private static NetworkState state(int port) {
        List<String> tasks = List.of(Hosts.taskAddress(1), Hosts.taskAddress(2));
        List<OverlayNetwork.Published> published = Stream.of("tcp", "udp")
                .flatMap(protocol -> Stream.of("", Hosts.address(1), Hosts.address6(1))
                        .flatMap(address -> Stream.of(tasks, List.<String>of())
                                .map(backends -> new OverlayNetwork.Published(
                                        protocol,
                                        port + (address.isEmpty() ? 0 : 1) + (backends.isEmpty() ? 2 : 0),
                                        80,
                                        backends,
                                        address))))
                .toList();
        NetworkState mesh = Hosts.state(1, 1, List.of(), published);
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
                List.of(),
                List.of(new OverlayNetwork.Service("web", List.of(), List.of(VIP), backends)),
                List.of());
        return new NetworkState(
                mesh.nodeAddress(), mesh.dataPathPort(), List.of(mesh.overlays().getFirst(), app));
    }

    private void publish(int port) throws IOException {
        assertThat(dataplane.hostNetworks().reconcileBridges(BRIDGES)).isEmpty();
        assertThat(dataplane.apply(state(port))).isEmpty();
        for (int number : List.of(1, 2)) {
            List<TaskNetwork.Attachment> attachments = List.of(
                    new TaskNetwork.Attachment("ingressnetwork", Hosts.taskAddress(number) + "/24", List.of()),
                    new TaskNetwork.Attachment("appnetwork", "10.0.1.10" + number + "/24", List.of()));
            String id = "web" + number;
            dataplane.attach(new TaskNetwork(id, id, attachments, List.of(), true, TaskNetwork.Names.NONE));
            hosts.serve(task(id), id, 80);
        }
    }

    private NetworkNamespace task(String id) {
        return new NetworkNamespace(dataplane.namespace(id));
    }

    private Set<String> probePort(int port) {
        Set<String> responses = new TreeSet<>();
        try {
            for (String address : List.of(Hosts.address(1), Hosts.address6(1))) {
                // Two requests in a row reach both tasks.
                for (int i = 0; i < 2; i++) {
                    responses.add("tcp " + hosts.fetch(Hosts.client(), address, port));
                    responses.add("udp " + Hosts.fetchUdp(Hosts.client(), address, port));
                }
            }
        } catch (IOException broken) {
            responses.add(broken.toString());
        }
        return responses;
    }

    @Test
    void theLoadedCopyWorksWithoutADaemon() throws IOException {
        publish(8080);
        assertThat(probePort(8080)).isEqualTo(EXPECTED_RESPONSES);
        dataplane.close();
        Rulesets.load(Hosts.host(1), Rulesets.FLUSH + Rulesets.list(Hosts.host(1)));
        assertThat(probePort(8080)).isEqualTo(EXPECTED_RESPONSES);
        assertThat(probePort(8081)).isEqualTo(EXPECTED_RESPONSES);
        assertThat(Rulesets.list(Hosts.host(1))).contains("ip6 saddr != fe80::/10");
    }

    /// Verifies that the tables in a client task's namespace can be saved, reloaded and repaired. A task behind
    /// the routing mesh also has two rules that read and write parts of a MAC address, which `nft` cannot express.
    @Test
    void theTablesOfAClientCanBeLoadedAndAreRepaired() throws IOException {
        publish(8080);
        var attachment = new TaskNetwork.Attachment("appnetwork", "10.0.1.20/24", List.of());
        dataplane.attach(
                new TaskNetwork("client", "client", List.of(attachment), List.of(), true, TaskNetwork.Names.NONE));
        Rulesets.requireLoadable(task("client"));
        reports.clear();
        Rulesets.load(task("client"), Rulesets.list(task("client")));
        reports.awaitRepair("nftables table inet panal_services", Set.of(), Set::of);
        assertThat(dataplane.examine(false)).isEmpty();
        assertThat(hosts.fetch(task("client"), VIP, 80)).endsWith(" 10.0.1.20");
    }

    @ParameterizedTest(name = "after \"{0}\"")
    @ValueSource(strings = {Rulesets.FLUSH, ""})
    void aRunningDaemonRepairsAStaleCopy(String first) throws IOException {
        publish(8080);
        String saved = savedWithPreviousNode();
        dataplane.apply(state(9090));
        reports.clear();
        Rulesets.load(Hosts.host(1), first + saved);
        reports.awaitRepair("nftables table inet panal", EXPECTED_RESPONSES, () -> probePort(9090));
        // The load may have happened while the periodic check was between two tables.
        reports.awaitRepair("nftables table bridge panal", EXPECTED_RESPONSES, () -> probePort(9090));
        reports.awaitRepair(
                "nftables table inet panal",
                Set.of(),
                () -> Rulesets.list(Hosts.host(1))
                        .lines()
                        .filter(line -> line.contains(PREVIOUS_NODE))
                        .collect(Collectors.toSet()));
        assertThat(dataplane.examine(false)).isEmpty();
        assertNothingIsStale();
    }

    private static String savedWithPreviousNode() {
        return Rulesets.list(Hosts.host(1))
                + "add element inet panal_firewall nodes4 { %s }\n".formatted(PREVIOUS_NODE);
    }

    private static void assertNothingIsStale() {
        assertThat(Rulesets.list(Hosts.host(1)))
                .doesNotContain("8080", PREVIOUS_NODE)
                .contains("table inet own")
                .containsOnlyOnce(ForeignFirewalls.COMMENT);
    }

    /// Verifies that a UDP flow that stale rules have misrouted reaches the service after the repair. Sensors and
    /// log senders never change their source port, so conntrack would keep the first destination forever.
    @Test
    void aUdpFlowMisroutedByAStaleCopyRecovers() throws IOException {
        publish(8080);
        dataplane.close();
        Rulesets.load(
                Hosts.host(1), Rulesets.FLUSH + Rulesets.list(Hosts.host(1)).replaceAll("(?m) \\. 80\\b", " . 81"));
        try (DatagramChannel sensor = Hosts.client().enter(DatagramChannel::open)) {
            sensor.configureBlocking(false);
            InetSocketAddress port = new InetSocketAddress(Hosts.address(1), 8080);
            Instant deadline = Instant.now().plusSeconds(20);
            do {
                assertThat(Instant.now()).as("misled").isBefore(deadline);
                sensor.send(ByteBuffer.allocate(1), port);
            } while (!Hosts.runOn(1, "cat", "/proc/net/nf_conntrack").contains("sport=81 "));
            dataplane = hosts.dataplane(1, RepairReports.frequentChecks());
            dataplane.apply(state(8080));
            do {
                assertThat(Instant.now()).as("answered").isBefore(deadline);
                sensor.send(ByteBuffer.allocate(1), port);
                LockSupport.parkNanos(1_000_000);
            } while (sensor.receive(ByteBuffer.allocate(100)) == null);
        }
    }

    @Test
    void aStartingDaemonReplacesAStaleCopy() throws IOException {
        dataplane.apply(state(8080));
        String saved = savedWithPreviousNode();
        dataplane.clear();
        dataplane.close();
        Rulesets.load(Hosts.host(1), Rulesets.FLUSH + saved);
        dataplane = hosts.dataplane(1, RepairReports.frequentChecks());
        publish(9090);
        assertThat(probePort(9090)).isEqualTo(EXPECTED_RESPONSES);
        assertNothingIsStale();
    }

    @Test
    void aDaemonWithoutNetworksRemovesAStaleCopy() throws IOException {
        Set<String> panalTables = tables();
        dataplane.apply(state(8080));
        String saved = Rulesets.list(Hosts.host(1));
        dataplane.clear();
        dataplane.close();
        Rulesets.load(Hosts.host(1), Rulesets.FLUSH + saved);
        dataplane = hosts.dataplane(1, RepairReports.frequentChecks());
        dataplane.hostNetworks().reconcileBridges(List.of());
        assertThat(tables()).as("at its start").isEqualTo(panalTables);

        reports.clear();
        Rulesets.load(Hosts.host(1), saved);
        reports.awaitRepair("nftables table inet panal", panalTables, SavedRulesetTest::tables);
    }

    private static Set<String> tables() {
        return Hosts.runOn(1, "nft", "list", "tables").lines().collect(Collectors.toSet());
    }
}
