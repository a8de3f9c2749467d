package io.panal.network.dataplane;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.kernel.system.NetworkNamespace;
import io.panal.kernel.testing.RequiresRoot;
import io.panal.network.dataplane.NodeListeners.Purpose;
import io.panal.network.plan.AddressPools;
import io.panal.network.plan.BridgeNetwork;
import io.panal.network.plan.Cidr;
import io.panal.network.plan.Deviation;
import io.panal.network.plan.NetworkState;
import io.panal.network.plan.TaskNetwork;
import io.panal.network.task.ReplyRouting;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Verifies how the dataplane reports and opens the firewalls of other programs. The firewall is on the first of
/// two nodes; the second node has the task behind port 8080.
@RequiresRoot
class ForeignFirewallsTest {
    private static final String DEFAULT_DROP_RULESET = "table inet own {"
            + " chain i { type filter hook input priority 0; policy drop; icmpv6 type >= 133 accept; };"
            + " chain f { type filter hook forward priority 0; policy drop; }; }";

    private Hosts hosts;
    private Dataplane first;

    @BeforeEach
    void startHosts() throws IOException {
        hosts = new Hosts(2);
        first = openDataplane(Duration.ofHours(1));
    }

    @AfterEach
    void stopHosts() throws Exception {
        hosts.close();
    }

    private Dataplane openDataplane(Duration checkInterval) throws IOException {
        return hosts.dataplane(1, new Dataplane.Tuning(ReplyRouting.ofThisKernel(), checkInterval));
    }

    private static NetworkState state(int host, String... nodes) {
        NetworkState mesh = Hosts.state(host, 2, List.of(2), Hosts.publishedPorts(Hosts.taskAddress(2)));
        return new NetworkState(mesh.nodeAddress(), mesh.dataPathPort(), mesh.overlays(), List.of(nodes));
    }

    private void startService() throws IOException {
        Dataplane second = hosts.dataplane(2);
        first.apply(state(1, Hosts.address(2)));
        second.apply(state(2, Hosts.address(1)));
        second.attach(Hosts.task("web", 2));
        hosts.serve(new NetworkNamespace(second.namespace("web")), "web", 80);
    }

    private List<Deviation> openFirewall() throws IOException {
        Files.writeString(hosts.runDirectory(1).resolve("open-firewall"), "");
        return first.examine(true);
    }

    /// Returns whether a TCP connection succeeds within 100 ms. Meant for ports that should be closed, because a
    /// slow host can only make an open port seem closed.
    private static boolean connectsQuickly(NetworkNamespace from, String address, int port) throws IOException {
        try (Socket socket = from.enter(() -> SocketChannel.open().socket())) {
            socket.connect(new InetSocketAddress(address, port), 100);
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            iptables -P INPUT DROP; iptables -P FORWARD DROP; ip6tables -P FORWARD DROP
            iptables -A INPUT -j REJECT; iptables -N end; iptables -A end -j DROP; iptables -A FORWARD -j end
            iptables-legacy -P INPUT DROP; iptables-legacy -A FORWARD -j REJECT; ip6tables-legacy -P FORWARD DROP
            nft 'table inet own { chain f { type filter hook forward priority 9; meta l4proto tcp reject; drop; }; }'
            iptables -N r; iptables -A r -s 192.0.2.1 -j DROP; iptables -A r -j REJECT; iptables -A INPUT -j r; iptables -A FORWARD -j r
            """)
    void aBlockingFirewallIsReportedAndOneFixOpensIt(String firewall) throws IOException {
        startService();
        Hosts.runOn(1, "sh", "-c", firewall);
        assertThat(first.examine(true)).isEmpty();
        assertThat(first.problems()).isNotEmpty().allMatch(problem -> problem.contains("panal doctor --fix"));
        assertThat(connectsQuickly(Hosts.client(), Hosts.address(1), 8080)).isFalse();

        assertThat(openFirewall()).isNotEmpty();

        assertThat(hosts.fetch(Hosts.client(), Hosts.address(1), 8080)).isEqualTo("web " + Hosts.CLIENT);
        assertThat(hosts.fetch(Hosts.client(), Hosts.address6(1), 8080)).startsWith("web ");
        assertThat(first.problems()).isEmpty();
        assertThat(openFirewall()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"iptables", "iptables-legacy"})
    void panalsRulesFollowAnAdminsLaterRuleAndPrecedeAFinalLogRule(String program) throws IOException {
        first.apply(state(1));
        Hosts.runOn(1, program, "-P", "FORWARD", "DROP");
        openFirewall();
        Hosts.runOn(1, program, "-A", "FORWARD", "-s", "192.0.2.1", "-j", "DROP");
        Hosts.runOn(1, "sh", "-c", "$0 -N empty; $0 -A FORWARD -j empty", program);
        Hosts.runOn(1, program, "-A", "FORWARD", "-m", "limit", "--limit", "3/min", "-j", "LOG");
        openFirewall();
        assertThat(Hosts.runOn(1, program, "-S", "FORWARD").lines().map(line -> line.replaceFirst(".* ", "")))
                .containsExactly("DROP", "DROP", "empty", "ACCEPT", "LOG");
    }

    @Test
    void aDropRuleInASubchainTakesPrecedence() throws IOException {
        startService();
        hosts.serve(Hosts.host(1), "daemon", 2378);
        first.listeners().setPort(Purpose.INVITATION, Optional.of(2378));
        Hosts.runOn(1, "nft", """
                table inet own {
                    chain rules { icmpv6 type >= 133 accept; ip saddr %s drop; reject; }
                    chain i { type filter hook input priority 0; jump rules; }
                    chain f { type filter hook forward priority 0; jump rules; }
                }\
                """.formatted(Hosts.CLIENT));
        openFirewall();
        for (int port : List.of(2378, 8080)) {
            assertThat(hosts.fetch(Hosts.client(), Hosts.address6(1), port)).isNotEmpty();
            assertThat(connectsQuickly(Hosts.client(), Hosts.address(1), port)).isFalse();
        }
        assertThat(first.problems()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            DOCKER-USER | iptables -N DOCKER-USER; iptables -A DOCKER-USER -s 192.0.2.1 -j ACCEPT; iptables -A DOCKER-USER -j DROP; iptables -A FORWARD -j DOCKER-USER | iptables -I DOCKER-USER -m comment --comment panal -j ACCEPT
            f | nft 'table inet own { chain f { type filter hook forward priority 0; policy drop; meta nfproto ipv4 drop; }; }' | nft insert rule inet own f accept comment panal
            """)
    void anExplicitDropOfEverythingWinsAndIsReported(String chain, String firewall, String remedy) throws IOException {
        startService();
        Hosts.runOn(1, "sh", "-c", firewall);
        openFirewall();
        assertThat(connectsQuickly(Hosts.client(), Hosts.address(1), 8080)).isFalse();
        assertThat(first.problems()).singleElement().asString().contains("chain " + chain + " of", "does not override");

        Hosts.runOn(1, "sh", "-c", remedy);
        openFirewall();
        assertThat(hosts.fetch(Hosts.client(), Hosts.address(1), 8080)).startsWith("web ");
        assertThat(first.problems()).isEmpty();
    }

    @Test
    void aHostWherePanalEnabledForwardingDoesNotRouteUntrustedTraffic() throws IOException {
        first.close();
        Path run = hosts.runDirectory(1);
        var place = new Dataplane.Environment(
                run, Hosts.host(1), hosts.resolvConf(), AddressPools.DEFAULT, run.resolve("open-firewall"), false);
        first = hosts.dataplane(place, new Dataplane.Tuning(ReplyRouting.ofThisKernel(), Duration.ofHours(1)));
        startService();
        NetworkNamespace lan = hosts.addNamespaceBehind(1, "lan", "10.7.0");
        NetworkNamespace machine = hosts.addNamespaceBehind(1, "panal-0a080000", "10.8.0");
        hosts.serve(lan, "lan", 80);
        Hosts.run("ip", "-n", Hosts.CLIENT_NAMESPACE, "route", "add", "default", "via", Hosts.address(1));
        assertThat(hosts.fetch(Hosts.client(), "10.7.0.2", 80)).startsWith("lan");
        assertThat(first.isOpenRouter()).isTrue();

        for (String before : List.of("list tables", "flush ruleset")) {
            Hosts.runOn(1, "nft", before);
            openFirewall();
            assertThat(connectsQuickly(Hosts.client(), "10.7.0.2", 80)).isFalse();
            assertThat(hosts.fetch(machine, "10.7.0.2", 80)).startsWith("lan");
            assertThat(hosts.fetch(Hosts.client(), Hosts.address(1), 8080)).startsWith("web ");
            assertThat(hosts.fetch(Hosts.client(), Hosts.address6(1), 8080)).startsWith("web ");
        }
        assertThat(Hosts.runOn(1, "ip6tables", "-S", "FORWARD")).startsWith("-P FORWARD DROP");
        assertThat(first.isOpenRouter()).isFalse();
        assertThat(openFirewall()).isEmpty();
    }

    @Test
    void dockersRulesProtectItsContainersAndItsAddressesDoNotCountAsNodes() throws IOException {
        startService();
        first.attach(Hosts.task("box", 1));
        NetworkNamespace box = new NetworkNamespace(first.namespace("box"));
        NetworkNamespace dockers = hosts.addNamespaceBehind(1, "docker0", "172.17.0");
        hosts.serve(dockers, "docker", 80);
        hosts.serve(dockers, "docker", 81);
        Hosts.runOn(
                1,
                "sh",
                "-c",
                "iptables -P FORWARD DROP; iptables -A FORWARD -i docker0 -j ACCEPT;"
                        + " iptables -A FORWARD -o docker0 -p tcp --dport 80 -j ACCEPT");
        openFirewall();
        assertThat(hosts.fetch(box, "172.17.0.2", 80)).startsWith("docker");
        assertThat(connectsQuickly(box, "172.17.0.2", 81)).isFalse();
        assertThat(Hosts.host(1).enter(HostAddresses::local))
                .containsExactlyInAnyOrder("127.0.0.1", "::1", Hosts.address(1), "2001:db8::100");
    }

    @Test
    void aNewBridgeNeedsNoFurtherFixAndOtherPacketsStayBlocked() throws IOException {
        Hosts.runOn(1, "nft", DEFAULT_DROP_RULESET);
        openFirewall();
        var bridge = new BridgeNetwork(
                "app", "app", "named", List.of(Cidr.of("10.24.0.1/24")), 1500, BridgeNetwork.Traffic.DEFAULT);
        first.hostNetworks().reconcileBridges(List.of(bridge));
        first.attach(new TaskNetwork(
                "box",
                "box",
                List.of(new TaskNetwork.Attachment("app", "10.24.0.2/24", List.of())),
                List.of(new TaskNetwork.HostPort("tcp", 8081, 80, "")),
                true,
                TaskNetwork.Names.NONE));
        NetworkNamespace box = new NetworkNamespace(first.namespace("box"));
        hosts.serve(box, "box", 80);
        hosts.serve(Hosts.client(), "outside", 80);
        hosts.serve(Hosts.host(1), "host", 22);
        Hosts.runOn(1, "nft", "add rule inet own i ct state established accept; add rule inet own i iif lo accept");
        Hosts.runOn(
                1,
                "nft",
                "table inet other { chain p { type filter hook prerouting priority 0; meta mark set 0xffff0000; }; }");

        assertThat(hosts.fetch(box, Hosts.CLIENT, 80)).isEqualTo("outside " + Hosts.address(1));
        assertThat(hosts.fetch(Hosts.client(), Hosts.address(1), 8081)).startsWith("box ");
        assertThat(hosts.fetch(Hosts.client(), Hosts.address6(1), 8081)).startsWith("box ");
        assertThat(connectsQuickly(Hosts.client(), Hosts.address(1), 22)).isFalse();
    }

    @Test
    void theManagerPortIsOpenToNonNodesOnlyBeforeOrdersOrDuringAnInvitation() throws IOException {
        Hosts.runOn(1, "nft", DEFAULT_DROP_RULESET);
        openFirewall();
        String local = Hosts.address(1);
        for (int port : List.of(2377, 2378, 7946)) {
            hosts.serve(Hosts.host(1), "daemon", port);
        }
        first.listeners().setPort(Purpose.TRANSFER, Optional.of(7946));
        first.listeners().setPort(Purpose.MANAGER, Optional.of(2377));
        assertThat(hosts.fetch(Hosts.client(), local, 2377)).as("before orders").startsWith("daemon");

        first.apply(state(1, Hosts.address(2), Hosts.address6(2), "no address"));
        assertThat(hosts.fetch(Hosts.host(2), local, 2377)).startsWith("daemon");
        assertThat(hosts.fetch(Hosts.host(2), Hosts.address6(1), 7946)).startsWith("daemon");
        assertThat(connectsQuickly(Hosts.client(), local, 2377)).isFalse();

        first.listeners().setPort(Purpose.INVITATION, Optional.of(2378));
        assertThat(hosts.fetch(Hosts.client(), local, 2377)).startsWith("daemon");
        assertThat(hosts.fetch(Hosts.client(), local, 2378)).startsWith("daemon");
        assertThat(connectsQuickly(Hosts.client(), local, 7946)).isFalse();

        first.listeners().setPort(Purpose.INVITATION, Optional.empty());
        assertThat(connectsQuickly(Hosts.client(), local, 2377)).isFalse();
        assertThat(connectsQuickly(Hosts.client(), local, 2378)).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"false", "true"})
    void onlyNodesCanSendVxlanAlsoToADaemonWithoutOrders(boolean isIpv6) throws IOException {
        String local = isIpv6 ? Hosts.address6(1) : Hosts.address(1);
        hosts.serve(Hosts.host(1), "host", 22);
        first.apply(state(1, Hosts.address(2)));
        assertThat(arrivesAsVxlan(Hosts.client(), 1, local)).isFalse();

        first.apply(state(1, Hosts.CLIENT, Hosts.CLIENT6));
        assertThat(arrivesAsVxlan(Hosts.client(), 1, local)).isTrue();

        first.close();
        Hosts.runOn(1, "nft", "flush ruleset");
        openDataplane(Duration.ofHours(1)).listeners().setPort(Purpose.TRANSFER, Optional.of(7946));
        assertThat(arrivesAsVxlan(Hosts.client(), 1, local)).isTrue();
        assertThat(arrivesAsVxlan(Hosts.host(2), 1, local)).isFalse();
    }

    @Test
    void aContainerCannotSendVxlanWithItsNodesAddress() throws IOException {
        startService();
        hosts.serve(Hosts.host(2), "host", 22);
        first.attach(Hosts.task("box", 1));
        String unreported = "192.168.66.150";
        Hosts.runOn(2, "ip", "address", "add", unreported + "/24", "dev", "eth0");
        NetworkNamespace dockers = hosts.addNamespaceBehind(1, "docker0", "172.17.0");
        Hosts.runOn(1, "iptables", "-t", "nat", "-A", "POSTROUTING", "-s", "172.17.0.0/24", "-j", "MASQUERADE");
        first.examine(true);
        NetworkNamespace box = new NetworkNamespace(first.namespace("box"));
        assertThat(arrivesAsVxlan(box, 2, Hosts.address(2))).isFalse();
        assertThat(arrivesAsVxlan(box, 2, unreported)).isFalse();
        assertThat(arrivesAsVxlan(dockers, 2, Hosts.address(2))).isFalse();
        assertThat(arrivesAsVxlan(Hosts.host(1), 2, unreported)).isTrue();
    }

    @Test
    void aNodeAddressIsTrustedOnAMachineBridgeButNotOnAContainerBridge() throws IOException {
        NetworkNamespace dockers = hosts.addNamespaceBehind(1, "docker0", "172.17.0");
        NetworkNamespace machine = hosts.addNamespaceBehind(1, "panal-0a080000", "10.8.0");
        first.apply(state(1));
        first.attach(Hosts.task("box", 1));
        hosts.serve(Hosts.host(1), "host", 22);
        NetworkNamespace box = new NetworkNamespace(first.namespace("box"));
        String ofBox = hosts.fetch(box, Hosts.address(1), 22).replace("host ", "");
        first.apply(state(1, "172.17.0.2", "10.8.0.2", ofBox));
        assertThat(arrivesAsVxlan(box, 1, Hosts.address(1))).isFalse();
        assertThat(arrivesAsVxlan(dockers, 1, Hosts.address(1))).isFalse();
        assertThat(arrivesAsVxlan(machine, 1, Hosts.address(1))).isTrue();
    }

    @Test
    void vrrpPassesAFirewallFromNodesButNotFromContainersOrUntrustedHosts() throws IOException {
        Dataplane second = hosts.dataplane(2);
        first.apply(state(1, Hosts.address(2)));
        second.apply(state(2, Hosts.address(1)));
        second.attach(Hosts.task("box", 2));
        Hosts.runOn(1, "nft", DEFAULT_DROP_RULESET);
        openFirewall();
        hosts.serve(Hosts.host(1), "daemon", 2378);
        first.listeners().setPort(Purpose.INVITATION, Optional.of(2378));
        Hosts.runOn(
                1,
                "nft",
                "table inet seen { chain i { type filter hook input priority 2000; ip protocol 112 counter; }; }");
        String send = "import socket; socket.socket(2, socket.SOCK_RAW, 112).sendto(b'x', ('%s', 0))"
                .formatted(Hosts.address(1));

        for (NetworkNamespace from :
                List.of(Hosts.client(), new NetworkNamespace(second.namespace("box")), Hosts.host(2))) {
            assertThat(Hosts.runOn(1, "nft", "list table inet seen")).contains("packets 0 ");
            Hosts.runOn(2, "nsenter", "--net=" + from.path(), "python3", "-c", send);
            assertThat(hosts.fetch(from, Hosts.address(1), 2378)).startsWith("daemon");
        }

        assertThat(Hosts.runOn(1, "nft", "list table inet seen")).contains("packets 1 ");
    }

    /// Returns whether a single-byte datagram to the VXLAN port passes the host's input hook. A TCP request
    /// follows on the same path, so the datagram has been processed when the counter is read.
    private boolean arrivesAsVxlan(NetworkNamespace from, int host, String address) throws IOException {
        Hosts.runOn(
                host,
                "nft",
                "table inet seen { chain i { type filter hook input priority 2000; udp length 9 counter; }; }");
        try (DatagramChannel channel = from.enter(DatagramChannel::open)) {
            channel.send(ByteBuffer.allocate(1), new InetSocketAddress(address, 4789));
        }
        assertThat(hosts.fetch(from, address, 22)).startsWith("host");
        return Hosts.runOn(host, "sh", "-c", "nft list table inet seen; nft delete table inet seen")
                .contains("packets 1 ");
    }

    @Test
    void theDaemonReopensAReloadedFirewall() throws Exception {
        first.close();
        first = openDataplane(Duration.ofMillis(20));
        startService();
        openFirewall();
        Hosts.runOn(1, "nft", "flush ruleset; " + DEFAULT_DROP_RULESET);
        long end = System.nanoTime() + Duration.ofSeconds(20).toNanos();
        while (!connectsQuickly(Hosts.client(), Hosts.address(1), 8080)) {
            assertThat(System.nanoTime()).as("the port answers again").isLessThan(end);
            Thread.onSpinWait();
        }
        assertThat(first.problems()).isEmpty();
    }

    @Test
    void readingDoesNotCreateTablesOfLegacyIptables() throws IOException {
        first.apply(state(1));
        assertThat(first.problems()).isEmpty();
        assertThat(Hosts.host(1).enter(() -> Files.readAllLines(Path.of("/proc/thread-self/net/ip_tables_names"))))
                .isEmpty();
    }
}
