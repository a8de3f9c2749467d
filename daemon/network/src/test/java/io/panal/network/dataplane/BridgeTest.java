package io.panal.network.dataplane;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.panal.api.codec.Codec;
import io.panal.kernel.disk.DurableFile;
import io.panal.kernel.system.NetworkNamespace;
import io.panal.kernel.testing.RequiresRoot;
import io.panal.network.local.LocalNetwork;
import io.panal.network.local.LocalNetworks;
import io.panal.network.local.NetworkDefaults;
import io.panal.network.local.NetworkRequest;
import io.panal.network.plan.BridgeNetwork;
import io.panal.network.plan.Cidr;
import io.panal.network.plan.InterfaceNames;
import io.panal.network.plan.TaskNetwork;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.node.ObjectNode;

/// Verifies the bridge networks of a single host on the real kernel. `app` and `side` have default options,
/// `inner` is internal, and `apart` isolates the containers from each other.
@RequiresRoot
class BridgeTest {
    private static final BridgeNetwork APP = bridge("app", "10.20.0.1/24", BridgeNetwork.Traffic.DEFAULT);
    private static final BridgeNetwork SIDE = bridge("side", "10.21.0.1/24", BridgeNetwork.Traffic.DEFAULT);
    private static final BridgeNetwork INNER = bridge(
            "inner",
            "10.22.0.1/24",
            new BridgeNetwork.Traffic(true, true, true, BridgeNetwork.Gateway.DEFAULT, BridgeNetwork.Gateway.DEFAULT));
    private static final BridgeNetwork APART = bridge(
            "apart",
            "10.23.0.1/24",
            new BridgeNetwork.Traffic(
                    false, false, true, BridgeNetwork.Gateway.DEFAULT, BridgeNetwork.Gateway.DEFAULT));
    private static final List<BridgeNetwork> ALL = List.of(APP, SIDE, INNER, APART);

    private Hosts hosts;
    private Dataplane dataplane;

    @BeforeEach
    void startHosts() throws IOException {
        hosts = new Hosts(1);
        Hosts.runOn(1, "ip", "route", "add", "default", "via", Hosts.CLIENT);
        dataplane = hosts.dataplane(1);
        assertThat(dataplane.hostNetworks().reconcileBridges(ALL)).isEmpty();
    }

    @AfterEach
    void stopHosts() throws Exception {
        hosts.close();
    }

    private static BridgeNetwork bridge(String name, String gateway, BridgeNetwork.Traffic traffic) {
        return new BridgeNetwork(name + "-id", name, "br-" + name, List.of(Cidr.of(gateway)), 0, traffic);
    }

    private static TaskNetwork.Attachment attachmentTo(BridgeNetwork bridge, int lastOctet, String... names) {
        String address = bridge.gateways().getFirst().toString().replace(".1/", "." + lastOctet + "/");
        return new TaskNetwork.Attachment(bridge.id(), address, List.of(names));
    }

    private static TaskNetwork container(
            String id, List<TaskNetwork.HostPort> ports, TaskNetwork.Attachment... attachments) {
        return new TaskNetwork("run-" + id, id, List.of(attachments), ports, false, TaskNetwork.Names.NONE);
    }

    private NetworkNamespace attach(String id, TaskNetwork.Attachment... attachments) throws IOException {
        return new NetworkNamespace(
                dataplane.attach(container(id, List.of(), attachments)).namespace());
    }

    private NetworkNamespace startPublishedServer(String id, int port, TaskNetwork.Attachment... attachments)
            throws IOException {
        var published = List.of(new TaskNetwork.HostPort("tcp", port, 80), new TaskNetwork.HostPort("udp", port, 80));
        Sandbox sandbox = dataplane.attach(container(id, published, attachments));
        NetworkNamespace namespace = new NetworkNamespace(sandbox.namespace());
        hosts.serve(namespace, id, 80);
        return namespace;
    }

    @ParameterizedTest(name = "br_netfilter {0}")
    @ValueSource(ints = {0, 1})
    void containersReachOnlyContainersOnTheSameNetwork(int bridgedIsFiltered) throws IOException {
        Hosts.runOn(1, "sysctl", "-qw", "net.bridge.bridge-nf-call-iptables=" + bridgedIsFiltered);
        startPublishedServer("web", 8001, attachmentTo(APP, 2));
        startPublishedServer("lone", 8002, attachmentTo(APART, 2));
        startPublishedServer("deep", 8003, attachmentTo(INNER, 2));
        NetworkNamespace app = attach("app", attachmentTo(APP, 3));
        NetworkNamespace side = attach("side", attachmentTo(SIDE, 3));
        NetworkNamespace inner = attach("inner", attachmentTo(INNER, 3));
        NetworkNamespace apart = attach("apart", attachmentTo(APART, 3));
        assertThat(hosts.fetch(app, "10.20.0.2", 80)).isEqualTo("web 10.20.0.3");
        assertThat(hosts.fetch(inner, "10.22.0.2", 80)).isEqualTo("deep 10.22.0.3");
        // All containers with access to the outside can also use published ports.
        assertThat(hosts.fetch(app, Hosts.address(1), 8001)).isEqualTo("web 10.20.0.1");
        assertThat(hosts.fetch(side, Hosts.address(1), 8001)).isEqualTo("web 10.20.0.1");
        assertThat(hosts.fetch(apart, Hosts.address(1), 8002)).isEqualTo("lone 10.23.0.1");
        hosts.serve(Hosts.client(), "outside", 80);
        assertThat(hosts.fetch(app, Hosts.CLIENT, 80)).isEqualTo("outside " + Hosts.address(1));
        assertThat(Stream.of(canReach(side, "10.20.0.2"), canReach(apart, "10.23.0.2"), canReach(inner, Hosts.CLIENT)))
                .containsOnly(false);
    }

    @Test
    void aNetworkCanUseOnlyAFreeNameOrABridge() throws IOException {
        assertThat(dataplane.hostNetworks().isUsable("lo")).isFalse();
        assertThat(dataplane.hostNetworks().isUsable("eth0")).isFalse();
        assertThat(dataplane.hostNetworks().isUsable("br-app")).isTrue();
        assertThat(dataplane.hostNetworks().isUsable("none-yet")).isTrue();
    }

    @Test
    void dockersBridgesAndSubnetsAreNeverReused(@TempDir Path directory) throws IOException {
        Map<String, String> dockers = Map.of(
                "docker0", "172.17.0.1/16", "docker_gwbridge", "172.18.0.1/16", "br-0123456789ab", "10.9.0.1/24");
        dockers.forEach((name, address) -> Hosts.runOn(
                1, "sh", "-c", "ip link add %1$s type bridge; ip address add %2$s dev %1$s".formatted(name, address)));
        List<String> before = Hosts.runOn(1, "ip", "-br", "address")
                .lines()
                .filter(line -> !line.matches("br-[a-z]+ .*"))
                .toList();
        LocalNetworks networks = LocalNetworks.open(directory, dataplane, NetworkDefaults.DEFAULT);

        LocalNetwork network = networks.create(request("own", Map.of(), List.of()));
        List<TaskNetwork.HostPort> port = List.of(new TaskNetwork.HostPort("tcp", 8001, 80));
        var _ = dataplane.attach(container("leaving", port));
        String address = network.subnets().getFirst().gateway().replaceFirst("1$", "2/22");
        var _ = attach("inside", new TaskNetwork.Attachment(network.id(), address, List.of()));

        assertThat(Hosts.runOn(1, "ip", "-br", "address").lines().filter(line -> !line.startsWith("panal")))
                .containsExactlyElementsOf(before);
        var same = List.of(new NetworkRequest.Subnet("10.9.0.0/16", "", "", Map.of()));
        assertThatThrownBy(() -> networks.create(request("same", Map.of(), same)))
                .hasMessageContaining("overlaps 10.9.0.0/24 of Docker's bridge br-0123456789ab");
        var named = Map.of("com.docker.network.bridge.name", "docker0");
        assertThatThrownBy(() -> networks.create(request("named", named, List.of())))
                .hasMessageContaining("docker0 is reserved for a bridge of Docker");
    }

    private static NetworkRequest request(
            String name, Map<String, String> options, List<NetworkRequest.Subnet> subnets) {
        return new NetworkRequest(name, options, Map.of(), new NetworkRequest.Kind(false, false, false), subnets);
    }

    /// Creates a bridge network with the subnets `10.N.0.0/24` and `fd00:N::/64`, where N is `number`, and gives
    /// the client routes to both subnets.
    ///
    /// @param options the driver options as `KEY=VALUE`, without the key prefix `com.docker.network.`
    private static LocalNetwork createNetwork(LocalNetworks networks, int number, boolean isInternal, String... options)
            throws IOException {
        Map<String, String> all = Stream.of(options)
                .map(option -> option.split("="))
                .collect(Collectors.toMap(parts -> "com.docker.network." + parts[0], parts -> parts[1]));
        var four = new NetworkRequest.Subnet("10.%d.0.0/24".formatted(number), "", "", Map.of());
        var six = new NetworkRequest.Subnet("fd00:%d::/64".formatted(number), "", "", Map.of());
        Hosts.run("ip", "-n", Hosts.CLIENT_NAMESPACE, "route", "add", four.subnet(), "via", Hosts.address(1));
        Hosts.run("ip", "-n", Hosts.CLIENT_NAMESPACE, "route", "add", six.subnet(), "via", Hosts.address6(1));
        var kind = new NetworkRequest.Kind(isInternal, false, true);
        return networks.create(new NetworkRequest("net" + number, all, Map.of(), kind, List.of(four, six)));
    }

    /// Simulates a container that listens on the ports 80 and 81, and returns the container's network namespace.
    ///
    /// @param last the last part of the container's addresses
    /// @param publishes whether to publish port 80, as with `-p 8001:80`
    private NetworkNamespace startContainer(LocalNetwork network, int last, boolean publishes) throws IOException {
        List<String> addresses = network.subnets().stream()
                .map(subnet -> subnet.cidr().replaceFirst("0?/", last + "/"))
                .toList();
        var attachment =
                new TaskNetwork.Attachment(network.id(), addresses.getFirst(), List.of(), addresses.subList(1, 2));
        List<TaskNetwork.HostPort> ports =
                publishes ? List.of(network.resolveHostPort(new TaskNetwork.HostPort("tcp", 8001, 80))) : List.of();
        Sandbox sandbox = dataplane.attach(container(network.name() + "-" + last, ports, attachment));
        var namespace = new NetworkNamespace(sandbox.namespace());
        hosts.serve(namespace, "web", 80);
        hosts.serve(namespace, "web", 81);
        return namespace;
    }

    /// Returns whether a TCP connection fails within 200 ms. On a slow host an open port may seem closed, but a
    /// closed port never seems open.
    private static boolean isClosed(NetworkNamespace from, String address, int port) throws IOException {
        try (Socket socket = from.enter(() -> SocketChannel.open().socket())) {
            socket.connect(new InetSocketAddress(address, port), 200);
            return false;
        } catch (IOException _) {
            return true;
        }
    }

    @Test
    void anIsolatedNetworkDoesNotReachTheHost(@TempDir Path directory) throws IOException {
        LocalNetworks networks = LocalNetworks.open(directory, dataplane, NetworkDefaults.DEFAULT);
        LocalNetwork four = createNetwork(networks, 31, true, "bridge.gateway_mode_ipv4=isolated");
        LocalNetwork six = createNetwork(networks, 32, true, "bridge.gateway_mode_ipv6=isolated");
        NetworkNamespace inFour = startContainer(four, 2, false);
        NetworkNamespace inSix = startContainer(six, 2, false);
        hosts.serve(Hosts.host(1), "host", 80);

        assertThat(hosts.fetch(startContainer(four, 3, false), "10.31.0.2", 80)).isEqualTo("web 10.31.0.3");
        assertThat(hosts.fetch(startContainer(six, 3, false), "fd00:32::2", 80)).startsWith("web");
        assertThat(hosts.fetch(inFour, "fd00:31::1", 80)).startsWith("host");
        assertThat(hosts.fetch(inSix, "10.32.0.1", 80)).startsWith("host");
        assertThat(isClosed(inFour, "10.31.0.1", 80)).isTrue();
        assertThat(isClosed(inSix, "fd00:32::1", 80)).isTrue();
        assertThat(isClosed(Hosts.host(1), "10.31.0.2", 80)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"nat", "isolated"})
    void anIsolatedIpv4NetworkCannotBeEscapedOverIpv6(String mode, @TempDir Path directory) throws IOException {
        Map<String, String> options =
                Map.of("com.docker.network.bridge.gateway_mode_ipv4", mode, "com.docker.network.bridge.name", "only4");
        var subnet = new NetworkRequest.Subnet("10.33.0.0/24", "", "", Map.of());
        LocalNetwork network = LocalNetworks.open(directory, dataplane, NetworkDefaults.DEFAULT)
                .create(new NetworkRequest(
                        "four", options, Map.of(), new NetworkRequest.Kind(true, false, false), List.of(subnet)));
        var attachment = new TaskNetwork.Attachment(network.id(), "10.33.0.2/24", List.of());
        var inside = new NetworkNamespace(
                dataplane.attach(container("four", List.of(), attachment)).namespace());
        String enable =
                "echo 0 >/proc/sys/net/ipv6/conf/%1$s/disable_ipv6 && ip address add fd00:33::%2$d/64 dev %1$s nodad";
        Hosts.runOn(1, "sh", "-c", enable.formatted("only4", 1));
        Hosts.run("nsenter", "--net=" + inside.path(), "sh", "-c", enable.formatted("eth0", 2));
        hosts.serve(Hosts.host(1), "host", 80);

        if (mode.equals("nat")) {
            assertThat(hosts.fetch(inside, "fd00:33::1", 80)).startsWith("host");
        } else {
            assertThat(isClosed(inside, "fd00:33::1", 80)).isTrue();
        }
    }

    @Test
    void aRoutedNetworkOpensPublishedPortsAtTheContainerAndNotAtTheHost(@TempDir Path directory) throws IOException {
        Hosts.runOn(1, "sh", "-c", "iptables -P FORWARD DROP; ip6tables -P FORWARD DROP");
        Files.writeString(hosts.runDirectory(1).resolve("open-firewall"), "");
        LocalNetworks networks = LocalNetworks.open(directory, dataplane, NetworkDefaults.DEFAULT);
        LocalNetwork routed = createNetwork(
                networks, 31, false, "bridge.gateway_mode_ipv4=routed", "bridge.gateway_mode_ipv6=routed");
        NetworkNamespace web = startContainer(routed, 2, true);
        startContainer(routed, 3, true);
        var _ = dataplane.examine(true);
        hosts.serve(Hosts.client(), "outside", 80);

        assertThat(hosts.fetch(Hosts.client(), "10.31.0.2", 80)).isEqualTo("web " + Hosts.CLIENT);
        assertThat(hosts.fetch(Hosts.client(), "fd00:31::3", 80)).isEqualTo("web " + Hosts.CLIENT6);
        assertThat(hosts.fetch(web, Hosts.CLIENT, 80)).isEqualTo("outside 10.31.0.2");
        assertThat(hosts.fetch(web, Hosts.CLIENT6, 80)).isEqualTo("outside fd00:31:0:0:0:0:0:2");
        assertThat(isClosed(Hosts.client(), "10.31.0.2", 81)).isTrue();
        assertThat(isClosed(Hosts.client(), "fd00:31::2", 81)).isTrue();
        assertThat(isClosed(Hosts.client(), Hosts.address(1), 8001)).isTrue();
        assertThat(isClosed(Hosts.host(1), "127.0.0.1", 8001)).isTrue();
        assertThat(dataplane.examine(false)).isEmpty();
    }

    @ParameterizedTest(name = "IPv6 is routed: {0}")
    @ValueSource(booleans = {false, true})
    void theHostsPortServesOnlyTheFamilyThatIsNotRouted(boolean ipv6, @TempDir Path directory) throws IOException {
        LocalNetworks networks = LocalNetworks.open(directory, dataplane, NetworkDefaults.DEFAULT);
        startContainer(
                createNetwork(networks, 31, false, "bridge.gateway_mode_ipv%d=routed".formatted(ipv6 ? 6 : 4)),
                2,
                true);

        assertThat(hosts.fetch(Hosts.client(), ipv6 ? Hosts.address(1) : Hosts.address6(1), 8001))
                .isEqualTo("web " + (ipv6 ? Hosts.CLIENT : Hosts.CLIENT6));
        assertThat(hosts.fetch(Hosts.client(), ipv6 ? "fd00:31::2" : "10.31.0.2", 80))
                .startsWith("web");
        assertThat(isClosed(Hosts.client(), ipv6 ? Hosts.address6(1) : Hosts.address(1), 8001))
                .isTrue();
        assertThat(isClosed(Hosts.client(), ipv6 ? "10.31.0.2" : "fd00:31::2", 80))
                .isTrue();
    }

    @Test
    void anUnprotectedNetworkIsOpenToTheOutsideButNotToOtherNetworks(@TempDir Path directory) throws IOException {
        LocalNetworks networks = LocalNetworks.open(directory, dataplane, NetworkDefaults.DEFAULT);
        startContainer(createNetwork(networks, 31, false, "bridge.gateway_mode_ipv4=nat-unprotected"), 2, true);
        NetworkNamespace other = startContainer(createNetwork(networks, 32, false), 2, false);

        assertThat(hosts.fetch(Hosts.client(), "10.31.0.2", 81)).isEqualTo("web " + Hosts.CLIENT);
        assertThat(hosts.fetch(other, Hosts.address(1), 8001)).startsWith("web");
        assertThat(isClosed(other, "10.31.0.2", 81)).isTrue();
        assertThat(isClosed(Hosts.client(), "fd00:31::2", 81)).isTrue();
    }

    @Test
    void outboundPacketsUseTheNetworksConfiguredHostAddress(@TempDir Path directory) throws IOException {
        Hosts.runOn(1, "ip", "address", "add", "192.168.66.77/24", "dev", "eth0");
        Hosts.runOn(1, "ip", "address", "add", "2001:db8::77/64", "dev", "eth0", "nodad", "preferred_lft", "0");
        LocalNetworks networks = LocalNetworks.open(directory, dataplane, NetworkDefaults.DEFAULT);
        LocalNetwork network = createNetwork(networks, 31, false, "host_ipv4=192.168.66.77", "host_ipv6=2001:db8::77");
        NetworkNamespace web = startContainer(network, 2, false);
        hosts.serve(Hosts.client(), "outside", 80);

        assertThat(hosts.fetch(web, Hosts.CLIENT, 80)).isEqualTo("outside 192.168.66.77");
        assertThat(hosts.fetch(web, Hosts.CLIENT6, 80)).isEqualTo("outside 2001:db8:0:0:0:0:0:77");
    }

    /// Verifies that a network from Panal's first release behaves as before an upgrade. That release stored any
    /// option, but applied none of the gateway options.
    @Test
    void gatewayOptionsStoredByTheFirstReleaseAreIgnored(@TempDir Path directory) throws IOException {
        LocalNetwork made = createNetwork(LocalNetworks.withoutDataplane(directory), 31, false);
        var file = new DurableFile(directory.resolve(made.id() + ".json"));
        var stored = (ObjectNode) Codec.JSON.parse(file.load().orElseThrow());
        assertThat(stored.remove("HasGatewayOptions")).isNotNull();
        stored.putObject("Options")
                .put("com.docker.network.bridge.gateway_mode_ipv4", "routed")
                .put("com.docker.network.bridge.gateway_mode_ipv6", "odd")
                .put("com.docker.network.bridge.inhibit_ipv4", "true");
        file.save(Codec.JSON.write(stored));

        LocalNetworks networks = LocalNetworks.open(directory, dataplane, NetworkDefaults.DEFAULT);
        startContainer(networks.find("net31").orElseThrow(), 2, true);

        assertThat(hosts.fetch(Hosts.client(), Hosts.address(1), 8001)).isEqualTo("web " + Hosts.CLIENT);
    }

    private boolean canReach(NetworkNamespace from, String address) {
        try {
            return !hosts.fetch(from, address, 80).isEmpty();
        } catch (IOException refused) {
            return false;
        }
    }

    @Test
    void allClientsReachAContainerByItsPublishedPort() throws IOException {
        startPublishedServer("web", 8001, attachmentTo(APP, 2));
        assertThat(hosts.fetch(Hosts.client(), Hosts.address(1), 8001)).isEqualTo("web " + Hosts.CLIENT);
        assertThat(Hosts.fetchUdp(Hosts.client(), Hosts.address(1), 8001)).isEqualTo("web " + Hosts.CLIENT);
        assertThat(hosts.fetch(Hosts.host(1), "127.0.0.1", 8001)).isEqualTo("web 10.20.0.1");
        assertThat(hosts.fetch(Hosts.host(1), "::1", 8001)).isEqualTo("web 10.20.0.1");
        dataplane.detach("run-web");
        assertThatThrownBy(() -> hosts.fetch(Hosts.client(), Hosts.address(1), 8001))
                .isInstanceOf(ConnectException.class);
    }

    /// Verifies that IPv4 and IPv6 clients reach a published port of an IPv6-only network. The container sees the
    /// real addresses of IPv6 clients on other machines.
    @Test
    void publishesPortsOfANetworkWithOnlyIpv6() throws IOException {
        BridgeNetwork six = new BridgeNetwork(
                "six-id", "six", "br-six", List.of(Cidr.of("fd00:6::1/64")), 0, BridgeNetwork.Traffic.DEFAULT);
        assertThat(dataplane.hostNetworks().reconcileBridges(List.of(APP, six))).isEmpty();
        var attachment = new TaskNetwork.Attachment(six.id(), "fd00:6::2/64", List.of("web"));
        startPublishedServer("web", 8001, attachment);
        NetworkNamespace other = attach("other", new TaskNetwork.Attachment(six.id(), "fd00:6::3/64", List.of()));

        assertThat(hosts.fetch(other, "fd00:6::2", 80)).isEqualTo("web fd00:6:0:0:0:0:0:3");
        assertThat(hosts.fetch(Hosts.client(), Hosts.address6(1), 8001)).isEqualTo("web " + Hosts.CLIENT6);
        assertThat(Hosts.fetchUdp(Hosts.client(), Hosts.address6(1), 8001)).isEqualTo("web " + Hosts.CLIENT6);
        assertThat(hosts.fetch(Hosts.client(), Hosts.address(1), 8001)).startsWith("web fd00:6:");
        assertThat(hosts.fetch(Hosts.host(1), "::1", 8001)).startsWith("web fd00:6:");
        dataplane.detach("run-web");
        assertThatThrownBy(() -> hosts.fetch(Hosts.client(), Hosts.address6(1), 8001))
                .isInstanceOf(ConnectException.class);
    }

    @Test
    void aRunningContainerJoinsAndLeavesNetworks() throws IOException {
        NetworkNamespace web = startPublishedServer("web", 8001, attachmentTo(APP, 2));
        SocketChannel held = hosts.connect(Hosts.host(1), "10.20.0.2", 80);
        String before = Hosts.sendRequest(held);
        NetworkNamespace side = attach("side", attachmentTo(SIDE, 3));

        var ports = List.of(new TaskNetwork.HostPort("tcp", 8001, 80), new TaskNetwork.HostPort("udp", 8001, 80));
        Sandbox both = dataplane.attach(container("web", ports, attachmentTo(APP, 2), attachmentTo(SIDE, 2)));

        assertThat(both.namespace()).isEqualTo(web.path());
        assertThat(both.endpoints()).extracting(Sandbox.Endpoint::device).containsExactly("eth0", "eth1");
        assertThat(Hosts.sendRequest(held)).isEqualTo(before);
        assertThat(hosts.fetch(side, "10.21.0.2", 80)).isEqualTo("web 10.21.0.3");

        Sandbox moved = dataplane.attach(container("web", ports, attachmentTo(SIDE, 2)));

        assertThat(moved.endpoints())
                .containsExactly(
                        new Sandbox.Endpoint("side-id", "eth1", "10.21.0.2/24", "02:42:0a:15:00:02", "10.21.0.1"));
        assertThat(hosts.fetch(Hosts.client(), Hosts.address(1), 8001)).isEqualTo("web " + Hosts.CLIENT);
        assertThat(dataplane
                        .attach(container("web", ports, attachmentTo(SIDE, 2), attachmentTo(APP, 9)))
                        .endpoints())
                .extracting(Sandbox.Endpoint::device)
                .containsExactly("eth1", "eth0");
    }

    /// Returns the host's `ip link` output without the parts that vary.
    ///
    /// The kernel updates the carrier state up to a second after a change. `ip` also prints an error for a
    /// namespace that another test is just creating.
    private static String listInterfaces() throws IOException {
        return Hosts.runOn(1, "ip", "-o", "link")
                .replaceAll("NO-CARRIER,|,LOWER_UP| state \\w+|Error: Peer netns reference is invalid.\n", "");
    }

    @Test
    void aNewDaemonAdoptsBridgesAndConnections() throws IOException {
        startPublishedServer("web", 8001, attachmentTo(APP, 2), attachmentTo(SIDE, 2));
        SocketChannel held = hosts.connect(Hosts.client(), Hosts.address(1), 8001);
        String response = Hosts.sendRequest(held);
        String links = listInterfaces();
        dataplane.close();

        Dataplane next = hosts.dataplane(1);
        assertThat(next.hostNetworks().reconcileBridges(ALL)).isEmpty();

        assertThat(Hosts.sendRequest(held)).isEqualTo(response);
        assertThat(listInterfaces()).isEqualTo(links);
        assertThat(next.tasks())
                .singleElement()
                .satisfies(task ->
                        assertThat(task.attachments()).containsExactly(attachmentTo(APP, 2), attachmentTo(SIDE, 2)));
        assertThat(hosts.fetch(Hosts.client(), Hosts.address(1), 8001)).isEqualTo("web " + Hosts.CLIENT);
    }

    @Test
    void removesObsoleteBridgesAndRecreatesMissingOnes() throws IOException {
        Hosts.runOn(1, "ip", "link", "del", "br-app");
        Hosts.runOn(1, "nft", "flush", "ruleset");
        attach("web", attachmentTo(APP, 2));
        assertThat(Hosts.runOn(1, "ip", "-o", "link")).contains("br-app", InterfaceNames.port("run-web", "eth0"));
        dataplane.detach("run-web");
        assertThat(dataplane.hostNetworks().reconcileBridges(List.of(SIDE))).isEmpty();
        assertThat(Hosts.runOn(1, "ip", "-o", "link")).contains("br-side").doesNotContain("br-app", "br-inner");
        assertThat(dataplane.hostNetworks().reconcileBridges(List.of())).isEmpty();
        assertThat(Hosts.runOn(1, "ip", "-o", "link")).doesNotContain("br-");
        assertThat(Hosts.runOn(1, "nft", "list", "ruleset")).doesNotContain("panal");
        dataplane.clear();
        assertThat(Hosts.runOn(1, "sysctl", "-n", "net.ipv4.ip_forward")).isEqualTo("0\n");
    }

    @Test
    void leavingTheSwarmKeepsStandaloneContainersConnected() throws IOException {
        dataplane.apply(Hosts.state(1, 1, List.of(), List.of()));
        startPublishedServer("web", 8001, attachmentTo(APP, 2));
        dataplane.clear();
        assertThat(hosts.fetch(Hosts.client(), Hosts.address(1), 8001)).isEqualTo("web " + Hosts.CLIENT);
        assertThat(Hosts.runOn(1, "ip", "-o", "link")).doesNotContain("panal_gwbridge", "panal_ingress");
        dataplane.detachAllExcept(Set.of());
        assertThat(hosts.runDirectory(1).resolve("netns")).isEmptyDirectory();
    }

    @Test
    void aContainerHasAddressesAndRoutesOfIpv4AndIpv6() throws IOException {
        BridgeNetwork dual = new BridgeNetwork(
                "dual-id",
                "dual",
                "br-dual",
                List.of(Cidr.of("10.24.0.1/24"), Cidr.of("fd00:24::1/64")),
                1400,
                BridgeNetwork.Traffic.DEFAULT);
        dataplane.hostNetworks().reconcileBridges(List.of(APP, dual));
        var one = new TaskNetwork.Attachment("dual-id", "10.24.0.2/24", List.of(), List.of("fd00:24::2/64"));
        var two = new TaskNetwork.Attachment("dual-id", "10.24.0.3/24", List.of(), List.of("fd00:24::3/64"));
        Sandbox web = dataplane.attach(container("web", List.of(), attachmentTo(APP, 2), one));
        hosts.serve(new NetworkNamespace(web.namespace()), "web", 80);
        NetworkNamespace client = attach("client", two);
        assertThat(hosts.fetch(client, "fd00:24::2", 80)).startsWith("web fd00:24:");
        assertThat(web.endpoints().getLast().ipv6()).contains(new Sandbox.Ipv6("fd00:24::2/64", "fd00:24::1"));
        assertThat(Hosts.run("nsenter", "--net=" + web.namespace(), "ip", "route"))
                .contains("default via 10.20.0.1 dev eth0");
        assertThat(Hosts.run("nsenter", "--net=" + web.namespace(), "ip", "-6", "route"))
                .contains("default via fd00:24::1 dev eth1");
        assertThat(Hosts.runOn(1, "ip", "-o", "link", "show", "br-dual")).contains("mtu 1400");
    }
}
