package io.panal.network.dataplane;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.panal.kernel.system.NetworkNamespace;
import io.panal.kernel.system.TapDevice;
import io.panal.kernel.testing.RequiresRoot;
import io.panal.network.plan.BridgeNetwork;
import io.panal.network.plan.Cidr;
import io.panal.network.plan.NetworkState;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.ValueLayout;
import java.net.StandardProtocolFamily;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Verifies the routing mesh for IPv6 clients. Three hosts publish a port, and the first two hosts have a task
/// each.
@RequiresRoot
class Ipv6MeshTest {
    private static final int HOST_COUNT = 3;
    private static final List<Integer> TASK_HOSTS = List.of(1, 2);
    private static final String ALIAS_PREFIX = "fd70:616e:616c";
    /// An Ethernet frame, in hexadecimal, with an IPv6 router advertisement from fe80::1 that is valid for 30
    /// minutes.
    private static final String ROUTER_ADVERTISEMENT =
            "33330000000102000000000186dd6000000000183afffe800000000000000000000000000001"
                    + "ff0200000000000000000000000000018600321d400007080000000000000000010102000000"
                    + "0001";

    private Hosts hosts;
    private List<Dataplane> dataplanes;

    @BeforeEach
    void openHosts() throws IOException {
        hosts = new Hosts(HOST_COUNT);
        dataplanes = new ArrayList<>();
        for (int host = 1; host <= HOST_COUNT; host++) {
            dataplanes.add(hosts.dataplane(host));
        }
    }

    @AfterEach
    void stopHosts() throws Exception {
        hosts.close();
    }

    private void startTasks(StandardProtocolFamily family) throws IOException {
        for (int host = 1; host <= HOST_COUNT; host++) {
            assertThat(dataplaneOf(host).apply(state(host))).isEmpty();
        }
        for (int host : TASK_HOSTS) {
            Sandbox sandbox = dataplaneOf(host).attach(Hosts.task("task" + host, host));
            hosts.serve(new NetworkNamespace(sandbox.namespace()), "task" + host, 80, family);
        }
    }

    private Dataplane dataplaneOf(int host) {
        return dataplanes.get(host - 1);
    }

    private static NetworkState state(int host) {
        return Hosts.state(host, HOST_COUNT, TASK_HOSTS, Hosts.publishedPorts("10.0.0.11", "10.0.0.12"));
    }

    private NetworkNamespace task(int host) {
        return new NetworkNamespace(hosts.runDirectory(host).resolve("netns/task" + host));
    }

    @Test
    void aPublishedPortWorksOnEveryHostAndShowsTheClientsAddress() throws IOException {
        startTasks(StandardProtocolFamily.INET6);
        for (int host = 1; host <= HOST_COUNT; host++) {
            assertThat(hosts.countResponses(Hosts.client(), Hosts.address6(host), 6))
                    .as("host %d", host)
                    .isEqualTo(Map.of("task1 " + Hosts.CLIENT6, 3, "task2 " + Hosts.CLIENT6, 3));
            assertThat(Hosts.fetchUdp(Hosts.client(), Hosts.address6(host), 8080))
                    .endsWith(" " + Hosts.CLIENT6);
            assertThat(hosts.countResponses(Hosts.client(), Hosts.address(host), 2))
                    .isEqualTo(Map.of("task1 " + Hosts.CLIENT, 1, "task2 " + Hosts.CLIENT, 1));
            assertThat(dataplaneOf(host).examine(false)).isEmpty();
        }
    }

    @Test
    void programsAndTasksOfAHostReachPublishedPorts() throws IOException {
        startTasks(StandardProtocolFamily.INET6);
        for (int host = 1; host <= HOST_COUNT; host++) {
            assertThat(hosts.countResponses(Hosts.host(host), Hosts.address6(host), 4))
                    .isEqualTo(Map.of("task1 " + Hosts.address6(host), 2, "task2 " + Hosts.address6(host), 2));
            assertThat(Hosts.fetchUdp(Hosts.host(host), Hosts.address6(host), 8080))
                    .endsWith(" " + Hosts.address6(host));
            assertThat(hosts.fetch(Hosts.host(host), "::1", 8080)).endsWith(" " + Hosts.address(host));
            assertThat(hosts.countResponses(task(1), Hosts.address6(host), 4)).hasSize(2);
        }
    }

    @Test
    void aServerThatListensOnlyOnIpv4RespondsToIpv6Clients() throws IOException {
        startTasks(StandardProtocolFamily.INET);
        for (int host = 1; host <= HOST_COUNT; host++) {
            assertThat(hosts.countResponses(Hosts.client(), Hosts.address6(host), 4))
                    .isEqualTo(Map.of("task1 10.0.0.11", 2, "task2 10.0.0.12", 2));
        }
    }

    @Test
    void theRelayConnectsOnlyToPublishedAddresses() throws IOException {
        startTasks(StandardProtocolFamily.INET);
        // Port 80 of an address, encoded as the task's table redirects it.
        assertThat(fetchThroughRelay("a00:b")).isEqualTo("task1 10.0.0.11");
        assertThat(fetchThroughRelay("7f00:1")).isEqualTo("closed");
    }

    private String fetchThroughRelay(String address) {
        try {
            return hosts.fetch(task(1), ALIAS_PREFIX + ":1:50:0:" + address, 65_535);
        } catch (IOException ended) {
            return "closed";
        }
    }

    @Test
    void aNewDaemonContinuesToRelayToServersWithOnlyIpv4() throws IOException {
        startTasks(StandardProtocolFamily.INET);
        dataplaneOf(1).close();
        Dataplane next = hosts.dataplane(1);
        assertThat(next.apply(state(1))).isEmpty();
        assertThat(hosts.countResponses(Hosts.client(), Hosts.address6(3), 4)).hasSize(2);
        assertThat(next.examine(false)).isEmpty();
    }

    @Test
    void endsAConnectionToADeadBackendAtOnce() throws IOException {
        startTasks(StandardProtocolFamily.INET6);
        dataplaneOf(3).apply(Hosts.state(3, HOST_COUNT, TASK_HOSTS, Hosts.publishedPorts("10.0.0.11")));
        SocketChannel held = hosts.connect(Hosts.client(), Hosts.address6(3), 8080);
        assertThat(Hosts.sendRequest(held)).isEqualTo("task1 " + Hosts.CLIENT6);
        dataplaneOf(1).detach("task1");
        dataplaneOf(3).apply(Hosts.state(3, HOST_COUNT, List.of(2), Hosts.publishedPorts("10.0.0.12")));
        assertThatThrownBy(() -> Hosts.sendRequest(held))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("reset");
        assertThat(hosts.countResponses(Hosts.client(), Hosts.address6(3), 2))
                .isEqualTo(Map.of("task2 " + Hosts.CLIENT6, 2));
    }

    @Test
    void tasksAreReachableOnlyThroughPublishedPorts() throws IOException {
        startTasks(StandardProtocolFamily.INET6);
        Hosts.run("ip", "-n", Hosts.CLIENT_NAMESPACE, "route", "add", ALIAS_PREFIX + "::/96", "via", Hosts.address6(1));
        assertThatThrownBy(() -> hosts.connect(Hosts.client(), ALIAS_PREFIX + "::a00:b", 80))
                .isInstanceOf(IOException.class);
    }

    /// Verifies that IPv6 clients are served while IPv6 is disabled for new interfaces, and that existing tasks
    /// get their IPv6 aliases as soon as IPv6 is enabled.
    @Test
    void publishedPortsWorkWithAndWithoutIpv6OnTheHosts() throws IOException {
        for (int host = 1; host <= HOST_COUNT; host++) {
            Hosts.runOn(host, "sysctl", "-qw", "net.ipv6.conf.default.disable_ipv6=1");
        }
        startTasks(StandardProtocolFamily.INET6);
        assertThat(Hosts.runOn(1, "ip", "-6", "address")).doesNotContain(ALIAS_PREFIX);
        assertThat(hosts.countResponses(Hosts.client(), Hosts.address6(3), 2))
                .isEqualTo(Map.of("task1 " + Hosts.address(3), 1, "task2 " + Hosts.address(3), 1));

        for (int host = 1; host <= HOST_COUNT; host++) {
            Hosts.runOn(host, "sysctl", "-qw", "net.ipv6.conf.default.disable_ipv6=0");
            dataplaneOf(host).close();
            assertThat(hosts.dataplane(host).apply(state(host))).isEmpty();
        }
        assertThat(hosts.countResponses(Hosts.client(), Hosts.address6(3), 2))
                .isEqualTo(Map.of("task1 " + Hosts.CLIENT6, 1, "task2 " + Hosts.CLIENT6, 1));
    }

    /// Verifies that IPv6 clients are relayed while the overlay's MTU is too small for IPv6. The kernel disables
    /// IPv6 on interfaces with an MTU below 1280, as with Tailscale.
    @Test
    void publishedPortsWorkWithAnMtuThatIsTooSmallForIpv6() throws IOException {
        setMtu(1329);
        startTasks(StandardProtocolFamily.INET6);
        Map<String, Integer> relayed = Map.of("task1 " + Hosts.address(3), 1, "task2 " + Hosts.address(3), 1);
        Map<String, Integer> known = Map.of("task1 " + Hosts.CLIENT6, 1, "task2 " + Hosts.CLIENT6, 1);
        assertThat(hosts.countResponses(Hosts.client(), Hosts.address6(3), 2)).isEqualTo(relayed);
        assertThat(hosts.countResponses(Hosts.client(), Hosts.address(3), 2))
                .isEqualTo(Map.of("task1 " + Hosts.CLIENT, 1, "task2 " + Hosts.CLIENT, 1));

        // The periodic check finds this change, the next orders find the others.
        for (int host = 1; host <= HOST_COUNT; host++) {
            Hosts.runOn(host, "ip", "link", "set", "eth0", "mtu", "1330");
            dataplaneOf(host).examine(true);
        }
        setMtu(1330);
        assertThat(hosts.countResponses(Hosts.client(), Hosts.address6(3), 2)).isEqualTo(known);
        setMtu(1300);
        assertThat(hosts.countResponses(Hosts.client(), Hosts.address6(3), 2)).isEqualTo(relayed);
        setMtu(1500);
        assertThat(hosts.countResponses(Hosts.client(), Hosts.address6(3), 2)).isEqualTo(known);
    }

    private void setMtu(int bytes) throws IOException {
        for (int host = 1; host <= HOST_COUNT; host++) {
            Hosts.runOn(host, "ip", "link", "set", "eth0", "mtu", String.valueOf(bytes));
            assertThat(dataplaneOf(host).apply(state(host))).isEmpty();
        }
    }

    @Test
    void aHostKeepsItsDefaultRouteWhenItStartsToForwardIpv6() throws IOException {
        TapDevice tap = hosts.openCaptureTap();
        byte[] frame = HexFormat.of().parseHex(ROUTER_ADVERTISEMENT);
        try (Arena arena = Arena.ofConfined()) {
            tap.write(arena.allocateFrom(ValueLayout.JAVA_BYTE, frame), frame.length);
        }
        Instant deadline = Instant.now().plus(Duration.ofSeconds(30));
        while (!Hosts.runOn(3, "ip", "-6", "route").contains("default via fe80::1")) {
            assertThat(Instant.now()).isBefore(deadline);
        }
        dataplaneOf(3).apply(state(3));
        assertThat(Hosts.runOn(3, "ip", "-6", "route")).contains("default via fe80::1");
        assertThat(Hosts.runOn(3, "sysctl", "-n", "net.ipv6.conf.all.forwarding"))
                .isEqualTo("1\n");
        Hosts.runOn(3, "ip", "link", "add", "late", "type", "veth");
        dataplaneOf(3).examine(true);
        assertThat(Hosts.runOn(3, "sysctl", "-n", "net.ipv6.conf.late.accept_ra"))
                .isEqualTo("2\n");

        // A bridge network with only IPv4 is no reason to continue forwarding IPv6.
        List<Cidr> gateways = List.of(Cidr.of("10.20.0.1/24"));
        dataplaneOf(3)
                .hostNetworks()
                .reconcileBridges(
                        List.of(new BridgeNetwork("own", "own", "br-own", gateways, 0, BridgeNetwork.Traffic.DEFAULT)));
        dataplaneOf(3).clear();
        assertThat(Hosts.runOn(3, "sysctl", "-n", "net.ipv6.conf.all.forwarding", "net.ipv6.conf.eth0.accept_ra"))
                .isEqualTo("0\n1\n");
        assertThat(Hosts.runOn(3, "ip", "-6", "route"))
                .contains("default via fe80::1")
                .doesNotContain(ALIAS_PREFIX);
        dataplaneOf(3).hostNetworks().reconcileBridges(List.of());
        dataplaneOf(3).clear();
        assertThat(Hosts.runOn(3, "nft", "list", "ruleset")).isBlank();
    }
}
