package io.panal.network.dataplane;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.panal.kernel.system.NetworkNamespace;
import io.panal.kernel.testing.RequiresRoot;
import io.panal.network.plan.Cidr;
import io.panal.network.plan.NetworkState;
import io.panal.network.plan.OverlayNetwork;
import io.panal.network.plan.TaskNetwork;
import java.io.IOException;
import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Verifies host-mode ports and outbound access for tasks without the ingress network, and ports that are
/// published on a single address.
@RequiresRoot
class HostPortTest {
    private Hosts hosts;
    private Dataplane dataplane;

    @BeforeEach
    void startHosts() throws IOException {
        hosts = new Hosts(2);
        dataplane = hosts.dataplane(1);
        dataplane.apply(Hosts.state(1, 2, List.of(), List.of()));
    }

    @AfterEach
    void stopHosts() throws Exception {
        hosts.close();
    }

    private static TaskNetwork task(String id, TaskNetwork.HostPort... ports) {
        return new TaskNetwork(id, id, List.of(), List.of(ports), true, TaskNetwork.Names.NONE);
    }

    private NetworkNamespace attach(String id, TaskNetwork.HostPort... ports) throws IOException {
        NetworkNamespace namespace =
                new NetworkNamespace(dataplane.attach(task(id, ports)).namespace());
        hosts.serve(namespace, id, 80);
        return namespace;
    }

    @ParameterizedTest(name = "br_netfilter {0}")
    @ValueSource(ints = {0, 1})
    void aHostPortIsReachableOnlyOnItsTasksNode(int bridgedIsFiltered) throws IOException {
        dataplane.clear();
        Hosts.runOn(1, "sysctl", "-qw", "net.bridge.bridge-nf-call-iptables=" + bridgedIsFiltered);
        Hosts.runOn(1, "sysctl", "-qw", "net.bridge.bridge-nf-call-ip6tables=" + bridgedIsFiltered);
        dataplane.apply(Hosts.state(1, 2, List.of(), List.of()));
        NetworkNamespace server =
                attach("server", new TaskNetwork.HostPort("tcp", 8090, 80), new TaskNetwork.HostPort("udp", 8090, 80));
        NetworkNamespace other = attach("other");
        assertThat(hosts.fetch(Hosts.client(), Hosts.address(1), 8090)).isEqualTo("server " + Hosts.CLIENT);
        assertThat(Hosts.fetchUdp(Hosts.client(), Hosts.address(1), 8090)).isEqualTo("server " + Hosts.CLIENT);
        assertThat(hosts.fetch(Hosts.client(), Hosts.address6(1), 8090)).isEqualTo("server " + Hosts.CLIENT6);
        assertThat(Hosts.fetchUdp(Hosts.client(), Hosts.address6(1), 8090)).isEqualTo("server " + Hosts.CLIENT6);
        assertThat(hosts.fetch(server, Hosts.address6(1), 8090)).startsWith("server fd70:616e:616c:");
        assertThat(hosts.fetch(Hosts.host(1), "127.0.0.1", 8090)).isEqualTo("server 172.16.132.1");
        assertThat(hosts.fetch(Hosts.host(1), "::1", 8090)).isEqualTo("server 172.16.132.1");
        assertThat(hosts.fetch(other, Hosts.address(1), 8090)).isEqualTo("server 172.16.132.1");
        assertThat(hosts.fetch(server, Hosts.address(1), 8090)).isEqualTo("server 172.16.132.1");
        assertThatThrownBy(() -> hosts.fetch(Hosts.client(), Hosts.address(2), 8090))
                .isInstanceOf(ConnectException.class);
    }

    @Test
    void aTaskMayHaveAHostPortAndAPublishedPort() throws IOException {
        dataplane.apply(Hosts.state(
                1,
                2,
                List.of(1),
                List.of(new OverlayNetwork.Published("tcp", 8080, 80, List.of(Hosts.taskAddress(1))))));
        TaskNetwork both = new TaskNetwork(
                "both",
                "both",
                Hosts.task("both", 1).attachments(),
                List.of(new TaskNetwork.HostPort("tcp", 8090, 80)),
                true,
                TaskNetwork.Names.NONE);
        hosts.serve(new NetworkNamespace(dataplane.attach(both).namespace()), "both", 80);
        for (int port : new int[] {8080, 8090}) {
            assertThat(hosts.fetch(Hosts.client(), Hosts.address(1), port)).isEqualTo("both " + Hosts.CLIENT);
            assertThat(hosts.fetch(Hosts.host(1), "127.0.0.1", port)).isEqualTo("both " + Hosts.address(1));
        }
    }

    @Test
    void recoversThePreviousDaemonsTasksBeforeTheFirstOrders() throws IOException {
        NetworkNamespace _ = attach("server");
        Sandbox before = dataplane.findSandbox("server").orElseThrow();
        dataplane.close();

        assertThat(hosts.dataplane(1).findSandbox("server").orElseThrow().endpoints())
                .isEqualTo(before.endpoints())
                .isNotEmpty();
    }

    @Test
    void refusesAHostPortInUseAndLeavesNothingBehind() throws IOException {
        hosts.serve(Hosts.host(1), "program", 8091);
        assertThatThrownBy(() -> dataplane.attach(task("late", new TaskNetwork.HostPort("tcp", 8091, 80))))
                .isInstanceOf(PortTakenException.class)
                .hasMessageContaining("port 8091/tcp is already in use on this node");
        assertThat(hosts.runDirectory(1).resolve("netns")).isEmptyDirectory();
        assertThat(hosts.runDirectory(1).resolve("network/tasks")).isEmptyDirectory();
    }

    @Test
    void releasesThePortOfATaskWhosePlanCannotBeStored() throws IOException {
        Path plans = hosts.runDirectory(1).resolve("network/tasks");
        Files.delete(plans);
        assertThatThrownBy(() -> attach("first", new TaskNetwork.HostPort("tcp", 8090, 80)))
                .isInstanceOf(IOException.class);
        Files.createDirectory(plans);
        attach("second", new TaskNetwork.HostPort("tcp", 8090, 80));
        assertThat(hosts.fetch(Hosts.client(), Hosts.address(1), 8090)).isEqualTo("second " + Hosts.CLIENT);
    }

    @Test
    void reportsAServicesPortThatAContainerUses() throws IOException {
        attach("container", new TaskNetwork.HostPort("tcp", 8090, 80));
        hosts.serve(new NetworkNamespace(dataplane.attach(Hosts.task("task", 1)).namespace()), "task", 80);
        List<OverlayNetwork.Published> published =
                List.of(new OverlayNetwork.Published("tcp", 8090, 80, List.of(Hosts.taskAddress(1))));
        assertThat(dataplane.apply(Hosts.state(1, 2, List.of(1), published)))
                .singleElement()
                .asString()
                .startsWith("port 8090/tcp is already in use on this node by a container");
        assertThat(hosts.fetch(Hosts.client(), Hosts.address(1), 8090)).isEqualTo("container " + Hosts.CLIENT);
        dataplane.detach("container");
        assertThat(hosts.fetch(Hosts.client(), Hosts.address(1), 8090)).isEqualTo("task " + Hosts.CLIENT);
    }

    @Test
    void publishesAPortOnlyOnTheChosenAddress() throws IOException {
        Hosts.runOn(1, "ip", "addr", "add", "198.51.100.7/32", "dev", "lo");
        attach("server", new TaskNetwork.HostPort("tcp", 8090, 80, Hosts.address(1)));
        attach("local", new TaskNetwork.HostPort("tcp", 8090, 80, "127.0.0.1"));
        assertThat(hosts.fetch(Hosts.client(), Hosts.address(1), 8090)).isEqualTo("server " + Hosts.CLIENT);
        assertThat(hosts.fetch(Hosts.host(1), "127.0.0.1", 8090)).isEqualTo("local 172.16.132.1");
        assertThatThrownBy(() -> hosts.fetch(Hosts.host(1), "198.51.100.7", 8090))
                .isInstanceOf(ConnectException.class);
        dataplane.detach("server");
        assertThatThrownBy(() -> hosts.fetch(Hosts.client(), Hosts.address(1), 8090))
                .isInstanceOf(ConnectException.class);
        assertThat(hosts.fetch(Hosts.host(1), "127.0.0.1", 8090)).isEqualTo("local 172.16.132.1");
        assertThatThrownBy(() -> attach("foreign", new TaskNetwork.HostPort("tcp", 8090, 80, "198.51.100.8")))
                .hasMessageContaining("failed to bind port 198.51.100.8:8090/tcp: cannot assign requested address");
    }

    /// Returns a host's desired network state in which port 8080, for TCP and UDP, is published on each of
    /// `addresses` and forwards to `backends`. Both hosts have a task.
    private static NetworkState statePublishingOn(int host, List<String> backends, String... addresses) {
        return Hosts.state(
                host,
                2,
                List.of(1, 2),
                Stream.of(addresses)
                        .flatMap(address -> Stream.of("tcp", "udp")
                                .map(protocol -> new OverlayNetwork.Published(protocol, 8080, 80, backends, address)))
                        .toList());
    }

    private void assertRefused(NetworkNamespace from, String address) {
        assertThatThrownBy(() -> hosts.fetch(from, address, 8080)).isInstanceOf(ConnectException.class);
    }

    @Test
    void aPublishedPortOnOneAddressIsBalancedThereAndClosedElsewhere() throws IOException {
        List<String> both = List.of(Hosts.taskAddress(1), Hosts.taskAddress(2));
        String[] addresses = {"127.0.0.1", "::1", Hosts.address(2), Hosts.address6(1), "192.168.66.50"};
        Dataplane second = hosts.dataplane(2);
        assertThat(dataplane.apply(statePublishingOn(1, both, addresses))).isEmpty();
        assertThat(second.apply(statePublishingOn(2, both, addresses))).isEmpty();
        hosts.serve(new NetworkNamespace(dataplane.attach(Hosts.task("one", 1)).namespace()), "one", 80);
        hosts.serve(new NetworkNamespace(second.attach(Hosts.task("two", 2)).namespace()), "two", 80);
        dataplane.close();
        assertThat(hosts.countResponses(Hosts.host(1), "127.0.0.1", 4)).hasSize(2);
        dataplane = hosts.dataplane(1);
        assertThat(dataplane.apply(statePublishingOn(1, both, addresses))).isEmpty();

        assertThat(hosts.countResponses(Hosts.host(1), "127.0.0.1", 4)).hasSize(2);
        assertThat(hosts.countResponses(Hosts.host(1), "::1", 4)).hasSize(2);
        assertThat(hosts.countResponses(Hosts.client(), Hosts.address(2), 4))
                .containsOnlyKeys("one " + Hosts.CLIENT, "two " + Hosts.CLIENT);
        assertThat(hosts.countResponses(Hosts.client(), Hosts.address6(1), 4))
                .containsOnlyKeys("one " + Hosts.CLIENT6, "two " + Hosts.CLIENT6);
        assertThat(Hosts.fetchUdp(Hosts.host(1), "127.0.0.1", 8080)).endsWith(Hosts.address(1));
        assertThat(Hosts.fetchUdp(Hosts.client(), Hosts.address6(1), 8080)).endsWith(Hosts.CLIENT6);
        assertRefused(Hosts.client(), Hosts.address(1));
        assertRefused(Hosts.client(), Hosts.address6(2));
        assertRefused(Hosts.host(1), "127.0.0.2");
        assertThat(dataplane.examine(false)).isEmpty();

        Hosts.runOn(1, "ip", "addr", "add", "192.168.66.50/24", "dev", "eth0");
        assertThat(hosts.fetch(Hosts.client(), "192.168.66.50", 8080)).endsWith(Hosts.CLIENT);

        dataplane.apply(statePublishingOn(1, List.of(), addresses));
        assertRefused(Hosts.host(1), "127.0.0.1");
        assertRefused(Hosts.host(1), "::1");
        assertRefused(Hosts.client(), Hosts.address6(1));
    }

    @Test
    void aNeighbourDoesNotReachAPortOnTheLoopbackAddress() throws IOException {
        List<String> one = List.of(Hosts.taskAddress(1));
        dataplane.apply(statePublishingOn(1, one, ""));
        hosts.serve(new NetworkNamespace(dataplane.attach(Hosts.task("one", 1)).namespace()), "one", 80);
        assertThat(hosts.fetch(Hosts.client(), Hosts.address(1), 8080)).startsWith("one");

        assertThat(dataplane.apply(statePublishingOn(1, one, "127.0.0.1"))).isEmpty();
        // The neighbour sends its packets for 127.0.0.1 to the first host, whose kernel would take them.
        Hosts.runOn(2, "ip", "addr", "flush", "dev", "lo");
        for (int host : List.of(1, 2)) {
            Hosts.runOn(host, "sysctl", "-qw", "net.ipv4.conf.all.route_localnet=1");
        }
        Hosts.runOn(2, "ip", "route", "add", "127.0.0.1", "via", Hosts.address(1));

        assertThat(hosts.fetch(Hosts.host(1), "127.0.0.1", 8080)).startsWith("one");
        assertRefused(Hosts.client(), Hosts.address(1));
        assertRefused(Hosts.client(), Hosts.address6(1));
        assertThatThrownBy(() -> hosts.fetch(Hosts.host(2), "127.0.0.1", 8080))
                .isInstanceOf(SocketTimeoutException.class);
    }

    @Test
    void rejectsATaskWithTheReasonWhyItsNetworkIsUnusable() throws IOException {
        NetworkState elsewhere = new NetworkState(
                "192.0.2.9", 4789, Hosts.state(1, 2, List.of(), List.of()).overlays());
        assertThatThrownBy(() -> dataplane.apply(elsewhere)).hasMessageContaining("192.0.2.9");
        assertThatThrownBy(() -> dataplane.attach(Hosts.task("task1", 1)))
                .hasMessageContaining("network ingress is not usable on this node")
                .hasMessageContaining("no interface of this node has the address 192.0.2.9");
        dataplane.apply(Hosts.state(1, 2, List.of(), List.of()));
        assertThat(dataplane.attach(Hosts.task("task1", 1)).endpoints()).isNotEmpty();
    }

    @Test
    void detachingATaskReleasesItsPort() throws IOException {
        attach("first", new TaskNetwork.HostPort("tcp", 8090, 80));
        dataplane.detach("first");
        attach("second", new TaskNetwork.HostPort("tcp", 8090, 80));
        assertThat(hosts.fetch(Hosts.client(), Hosts.address(1), 8090)).isEqualTo("second " + Hosts.CLIENT);
    }

    @Test
    void tasksReachTheOutsideWithTheirHostsAddressButNotEachOther() throws IOException {
        NetworkNamespace first = attach("first");
        NetworkNamespace second = attach("second");
        hosts.serve(Hosts.client(), "outside", 80);
        assertThat(hosts.fetch(first, Hosts.CLIENT, 80)).isEqualTo("outside " + Hosts.address(1));
        assertThatThrownBy(() -> hosts.fetch(second, "172.16.132.2", 80)).isInstanceOf(IOException.class);
    }

    @Test
    void theGatewayBridgeGetsAFreeSubnet() throws IOException {
        dataplane.clear();
        assertThat(dataplane.hostNetworks().gatewayAddress()).isEmpty();
        Hosts.runOn(1, "ip", "addr", "add", "172.16.133.1/24", "dev", "lo");
        Hosts.runOn(1, "ip", "route", "add", "172.16.136.0/22", "dev", "eth0");
        Sandbox sandbox = dataplane.attach(task("task"));
        assertThat(sandbox.endpoints())
                .containsExactly(new Sandbox.Endpoint(
                        "docker_gwbridge", "eth0", "172.16.140.2/22", "02:42:ac:10:8c:02", "172.16.140.1"));
        assertThat(dataplane.hostNetworks().gatewayAddress()).contains(Cidr.of("172.16.140.1/22"));
    }

    @Test
    void aGatewayBridgeWithAChosenSubnetSurvivesTheSwarm() throws IOException {
        dataplane.clear();
        dataplane.hostNetworks().createGateway(Cidr.of("10.11.0.1/16"));
        assertThat(Hosts.runOn(1, "ip", "-4", "-o", "addr")).contains("panal_gwbridge    inet 10.11.0.1/16");
        Sandbox sandbox = dataplane.attach(task("task"));
        assertThat(sandbox.endpoints())
                .containsExactly(new Sandbox.Endpoint(
                        "docker_gwbridge", "eth0", "10.11.0.2/16", "02:42:0a:0b:00:02", "10.11.0.1"));
        assertThat(dataplane.hostNetworks().removeGateway()).isFalse();

        dataplane.clear();

        assertThat(dataplane.hostNetworks().gatewayAddress()).contains(Cidr.of("10.11.0.1/16"));
        assertThat(dataplane.hostNetworks().removeGateway()).isTrue();
        assertThat(Hosts.runOn(1, "ip", "-o", "link")).doesNotContain("panal_gwbridge");
    }

    @Test
    void attachesFiftyTasksConcurrently() throws IOException {
        try (ExecutorService scope =
                Executors.newFixedThreadPool(8, Thread.ofVirtual().factory())) {
            for (int i = 0; i < 50; i++) {
                TaskNetwork desired = task("task" + i);
                scope.submit(() -> dataplane.attach(desired));
            }
        }
        assertThat(hosts.runDirectory(1).resolve("netns").toFile().list()).hasSize(50);
    }
}
