package io.panal.network.dataplane;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.kernel.system.NetworkNamespace;
import io.panal.kernel.testing.RequiresRoot;
import io.panal.network.plan.Cidr;
import io.panal.network.plan.NetworkState;
import io.panal.network.plan.OverlayNetwork;
import io.panal.network.plan.TaskNetwork;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Verifies a dual-stack overlay with an IPv6 subnet and two IPv4 subnets on two hosts. The service `web` has a
/// task on each host, each in a different IPv4 subnet.
@RequiresRoot
class FamiliesTest {
    private static final String VIP = "10.0.1.2";
    private static final String VIP6 = "fd00:1::a00:102";
    private static final List<OverlayNetwork.Subnet> SUBNETS = List.of(
            new OverlayNetwork.Subnet("10.0.1.0/24", "10.0.1.1"),
            new OverlayNetwork.Subnet("10.0.2.0/24", "10.0.2.1"),
            new OverlayNetwork.Subnet("fd00:1::/64", ""));

    private Hosts hosts;
    private Dataplane first;
    private Dataplane second;
    private NetworkNamespace client;

    @BeforeEach
    void startHosts() throws IOException {
        hosts = new Hosts(2);
        first = hosts.dataplane(1);
        second = hosts.dataplane(2);
        assertThat(first.apply(state(1, "10.0.2.12"))).isEmpty();
        assertThat(second.apply(state(2, "10.0.1.11", "10.0.1.20", "10.0.2.21")))
                .isEmpty();
        hosts.serve(attach(first, "web.1", "10.0.1.11"), "web1", 80);
        hosts.serve(attach(second, "web.2", "10.0.2.12"), "web2", 80);
        client = attach(first, "client", "10.0.1.20");
    }

    @AfterEach
    void stopHosts() throws Exception {
        hosts.close();
    }

    private static String ipv6(String ipv4) {
        return Cidr.formatAddress(Cidr.of("fd00:1::/64").endingWith(InetAddress.ofLiteral(ipv4)));
    }

    private static NetworkState state(int host, String... remoteAddresses) {
        List<OverlayNetwork.Peer> peers = Stream.of(remoteAddresses)
                .flatMap(ip -> Stream.of(ip, ipv6(ip)))
                .map(ip -> new OverlayNetwork.Peer(ip, Hosts.address(3 - host)))
                .toList();
        List<OverlayNetwork.Backend> tasks = Stream.of("10.0.1.11", "10.0.2.12")
                .flatMap(ip -> Stream.of(ip, ipv6(ip)))
                .map(ip -> new OverlayNetwork.Backend(ip, List.of("web.1")))
                .toList();
        OverlayNetwork overlay = new OverlayNetwork(
                "appnetwork",
                "app",
                4097,
                SUBNETS,
                0,
                false,
                false,
                Optional.empty(),
                false,
                peers,
                List.of(new OverlayNetwork.Service("web", List.of(), List.of(VIP, VIP6), tasks)),
                List.of());
        return new NetworkState(Hosts.address(host), 4789, List.of(overlay));
    }

    private static TaskNetwork task(String id, String ip) {
        String other = ip.startsWith("10.0.1.") ? "10.0.2.0/24" : "10.0.1.0/24";
        return new TaskNetwork(
                id,
                id,
                List.of(new TaskNetwork.Attachment(
                        "appnetwork", ip + "/24", List.of(), List.of(ipv6(ip) + "/64"), List.of(other))),
                List.of(),
                true,
                TaskNetwork.Names.NONE);
    }

    private static NetworkNamespace attach(Dataplane dataplane, String id, String ip) throws IOException {
        return new NetworkNamespace(dataplane.attach(task(id, ip)).namespace());
    }

    @Test
    void tasksReachEachOtherInAllSubnetsOnBothHosts() throws IOException {
        NetworkNamespace neighbour = attach(first, "neighbour", "10.0.2.21");
        hosts.serve(neighbour, "neighbour", 80);

        assertThat(hosts.fetch(client, "10.0.1.11", 80)).isEqualTo("web1 10.0.1.20");
        assertThat(hosts.fetch(client, "10.0.2.12", 80))
                .as("another subnet on another host")
                .isEqualTo("web2 10.0.1.20");
        assertThat(hosts.fetch(client, "10.0.2.21", 80))
                .as("another subnet here")
                .isEqualTo("neighbour 10.0.1.20");
        assertThat(hosts.fetch(client, ipv6("10.0.1.11"), 80)).isEqualTo("web1 fd00:1:0:0:0:0:a00:114");
        assertThat(hosts.fetch(client, ipv6("10.0.2.12"), 80)).isEqualTo("web2 fd00:1:0:0:0:0:a00:114");
    }

    @Test
    void virtualAddressesOfBothFamiliesReachAllTasks() throws IOException {
        for (String vip : List.of(VIP, VIP6)) {
            Map<String, Integer> responses = new TreeMap<>();
            for (int i = 0; i < 6; i++) {
                responses.merge(hosts.fetch(client, vip, 80).substring(0, 4), 1, Integer::sum);
            }
            assertThat(responses).as(vip).isEqualTo(Map.of("web1", 3, "web2", 3));
        }
    }

    @Test
    void virtualAddressesOfBothFamiliesWorkForUdpAndForTheServicesOwnTasks() throws IOException {
        NetworkNamespace web = new NetworkNamespace(first.namespace("web.1"));
        for (String vip : List.of(VIP, VIP6)) {
            Set<String> responders = new TreeSet<>();
            for (int i = 0; i < 2; i++) {
                responders.add(hosts.fetch(web, vip, 80).substring(0, 4));
            }
            assertThat(responders).as("from a task of the service: " + vip).containsExactly("web1", "web2");
            Set<String> datagrams = new TreeSet<>();
            for (int i = 0; i < 2; i++) {
                datagrams.add(Hosts.fetchUdp(client, vip, 80).substring(0, 4));
            }
            assertThat(datagrams).as("datagrams to " + vip).containsExactly("web1", "web2");
        }
    }

    @Test
    void aNewDaemonFindsNothingToChange() throws IOException {
        assertThat(first.examine(false)).isEmpty();
        first.close();
        Dataplane next = hosts.dataplane(1);
        assertThat(next.apply(state(1, "10.0.2.12"))).isEmpty();

        assertThat(next.tasks()).contains(task("client", "10.0.1.20"));
        assertThat(next.examine(false)).isEmpty();
        assertThat(hosts.fetch(client, ipv6("10.0.2.12"), 80)).startsWith("web2");
    }

    @Test
    void anIdleConnectionEndsWhenItsBackendDisappears() throws IOException {
        List<SocketChannel> reading = new ArrayList<>();
        for (String address : List.of(VIP, VIP, "10.0.2.12", VIP6, VIP6, ipv6("10.0.2.12"))) {
            SocketChannel connection = hosts.connect(client, address, 80);
            if (Hosts.sendRequest(connection).startsWith("web2")) {
                reading.add(connection);
            }
        }
        SocketChannel other = hosts.connect(client, "10.0.1.11", 80);
        assertThat(reading).hasSize(4);

        Hosts.runOn(2, "ip", "link", "set", "eth0", "down");
        first.apply(state(1));

        for (SocketChannel connection : reading) {
            assertThat(Hosts.read(connection)).isEqualTo("ended");
        }
        assertThat(Hosts.sendRequest(other)).isEqualTo("web1 10.0.1.20");
    }
}
