package io.panal.network.dataplane;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.panal.kernel.netfilter.Protocol;
import io.panal.kernel.system.NetworkNamespace;
import io.panal.kernel.testing.RequiresRoot;
import io.panal.network.plan.HostPortKey;
import io.panal.network.plan.NetworkState;
import io.panal.network.plan.OverlayNetwork;
import io.panal.network.plan.TaskNetwork;
import io.panal.network.task.ReplyRouting;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Verifies the isolation between tasks: the port filters in the ingress network, and the protection against
/// spoofed addresses.
///
/// Task 21 is on the second host, and all other tasks are on the first host. A task's addresses end with the
/// task's number.
@RequiresRoot
class NeighboursTest {
    /// A Python script that sends spoofed and legitimate frames from a raw socket, and prints the names of the
    /// frames that arrive before a final legitimate frame.
    private static final String SPOOFING_SCRIPT = """
            import ctypes, os, socket, struct, sys
            sender, out, receiver, into, own, to, prefix = sys.argv[1:]
            def raw(namespace, device):
                assert ctypes.CDLL(None).setns(os.open(namespace, os.O_RDONLY), 0) == 0
                opened = socket.socket(socket.AF_PACKET, socket.SOCK_RAW)
                opened.bind((device, 3))
                opened.settimeout(10)
                return opened
            os.sched_setaffinity(0, [min(os.sched_getaffinity(0))])
            out, into = raw(sender, out), raw(receiver, into)
            own, to = socket.inet_aton(own), socket.inet_aton(to)
            other, h = own[:3] + bytes([99]), bytes.fromhex
            mac = lambda ip: h('0242') + ip
            six = lambda ip: socket.inet_pton(socket.AF_INET6, prefix)[:12] + ip
            def ip4(source):
                header = h('450000240000000040fd0000') + source + to
                return h('0800') + header[:10] + struct.pack('!H', -int.from_bytes(header, 'big') % 65535) + header[12:]
            ip6 = lambda source, kind, body: h('86dd60000000') + struct.pack('!HBB', len(body) + 16, kind, 255) + six(source) + six(to) + body
            arp = lambda hardware, source: h('08060001080006040002') + mac(hardware) + source + mac(to) + to
            advert = lambda target: h('8800000020000000') + six(target)
            frames = {'mac': ip4(own), 'ip4': ip4(other), 'vlan': h('81000000') + ip4(other), 'ip6': ip6(other, 253, b''),
                'arp': arp(own, other), 'arp-mac': arp(other, own), 'ndp': ip6(own, 58, advert(other)),
                'ndp-options': ip6(own, 60, h('3a00010400000000') + advert(other)), 'router': ip6(own, 58, h('86') + bytes(15)),
                'own-arp': arp(own, own), 'own6': ip6(own, 253, b''), 'own4': ip4(own)}
            for name, frame in frames.items():
                out.send(mac(to) + mac(other if name == 'mac' else own) + frame + name.encode().ljust(16))
            name = ''
            while name != 'own4':
                frame = into.recv(2000)
                name = frame[-16:].decode('latin1').strip() if frame[:6] == mac(to) else ''
                if name in frames:
                    print(name, end=' ')
            """;

    private static final String LEGITIMATE_FRAMES = "own-arp own6 own4 ";
    private static final String ALIAS_PREFIX = "fd70:616e:616c::";

    private final List<Dataplane> dataplanes = new ArrayList<>();
    private Hosts hosts;

    @BeforeEach
    void startHosts() throws IOException {
        hosts = new Hosts(2);
        for (int host = 1; host <= 2; host++) {
            dataplanes.add(open(host));
            assertThat(dataplanes.getLast().apply(state(host, 80))).isEmpty();
        }
    }

    @AfterEach
    void stopHosts() throws Exception {
        hosts.close();
    }

    private Dataplane open(int host) throws IOException {
        return hosts.dataplane(host, new Dataplane.Tuning(ReplyRouting.ofThisKernel(), Duration.ofMillis(100)));
    }

    /// Returns a host's desired network state with the overlays `ingress` and `app`. The second host is in an
    /// ingress subnet that the first host's task attachments do not list.
    ///
    /// @param port the port of the service `web` that nodes may connect to
    private static NetworkState state(int host, int port) {
        var backend = new OverlayNetwork.Backend("10.0.0.11", List.of("web.1"));
        OverlayNetwork ingress = new OverlayNetwork(
                "ingress",
                "ingress",
                4096,
                subnets("10.0.0.0/24", "10.0.2.0/24"),
                0,
                true,
                false,
                Optional.of(host == 1 ? "10.0.0.2/24" : "10.0.2.2/24"),
                false,
                host == 1 ? peers(2, "10.0.2.2", "10.0.2.21") : peers(1, "10.0.0.2", "10.0.0.11", "10.0.0.12"),
                List.of(new OverlayNetwork.Service("web", List.of(), List.of("10.0.0.5"), List.of(backend))),
                List.of(new OverlayNetwork.Published("tcp", 8080, 80, List.of("10.0.0.11"), "127.0.0.1")));
        OverlayNetwork app = new OverlayNetwork(
                "app",
                "app",
                4097,
                subnets("10.0.1.0/24", "fd00:1::/64"),
                0,
                false,
                false,
                Optional.empty(),
                false,
                List.of(),
                List.of(),
                List.of());
        return new NetworkState(
                Hosts.address(host),
                4789,
                List.of(ingress, app),
                List.of(),
                Map.of("web", Set.of(new HostPortKey(Protocol.TCP, port, ""))),
                io.panal.core.agent.WireGuardOrders.NONE);
    }

    private static List<OverlayNetwork.Subnet> subnets(String... all) {
        return Stream.of(all).map(cidr -> new OverlayNetwork.Subnet(cidr, "")).toList();
    }

    private static List<OverlayNetwork.Peer> peers(int host, String... all) {
        return Stream.of(all)
                .map(address -> new OverlayNetwork.Peer(address, Hosts.address(host)))
                .toList();
    }

    private static TaskNetwork.Attachment ingressAttachment(int task) {
        return task == 21
                ? new TaskNetwork.Attachment("ingress", "10.0.2.21/24", List.of(), List.of(), List.of("10.0.0.0/24"))
                : new TaskNetwork.Attachment("ingress", "10.0.0." + task + "/24", List.of());
    }

    private static TaskNetwork.Attachment routesOnlyAttachment(int task) {
        return ingressAttachment(task).withDevice(TaskNetwork.Attachment.ROUTES_DEVICE);
    }

    private static TaskNetwork.Attachment appAttachment(int task) {
        return new TaskNetwork.Attachment(
                "app", "10.0.1." + task + "/24", List.of(), List.of("fd00:1::a00:1%02x/64".formatted(task)));
    }

    private Sandbox attach(int task, boolean hasGateway, TaskNetwork.Attachment... networks) throws IOException {
        Dataplane plane = dataplanes.get(task / 20);
        Sandbox sandbox = plane.attach(new TaskNetwork(
                "task" + task, "name", List.of(networks), List.of(), hasGateway, TaskNetwork.Names.NONE));
        plane.configureTaskFilters("task" + task, "web", false);
        return sandbox;
    }

    private NetworkNamespace task(int task) {
        return new NetworkNamespace(dataplanes.get(task / 20).namespace("task" + task));
    }

    private static String runIn(Path namespace, String script) {
        return Hosts.run("nsenter", "--net=" + namespace, "sh", "-ec", script);
    }

    private static void assertUnreachable(NetworkNamespace from, String address, int port) throws IOException {
        try (SocketChannel channel = from.enter(SocketChannel::open)) {
            assertThatIOException()
                    .as("%s port %d", address, port)
                    .isThrownBy(() -> channel.socket().connect(new InetSocketAddress(address, port), 100));
        }
    }

    /// Runs the spoofing script from a task, and returns the names of the frames that reach `receiver`.
    ///
    /// @param way the sender's interface, the receiver's interface, the sender's address, the receiver's address,
    ///     and the network's IPv6 prefix
    private String sendSpoofedFrames(int task, NetworkNamespace receiver, String... way) {
        return Hosts.run(
                "python3",
                "-c",
                SPOOFING_SCRIPT,
                task(task).path().toString(),
                way[0],
                receiver.path().toString(),
                way[1],
                way[2],
                way[3],
                way[4]);
    }

    @Test
    void inTheIngressNetworkOnlyNodesReachATaskAndOnlyOnItsPorts() throws IOException {
        for (int task : List.of(11, 12, 21)) {
            attach(task, true, ingressAttachment(task));
        }
        attach(13, true);
        hosts.serve(task(11), "web", 80);
        hosts.serve(task(11), "admin", 81);
        SocketChannel held = hosts.connect(Hosts.host(2), "127.0.0.1", 8080);
        assertThat(hosts.fetch(Hosts.host(2), ALIAS_PREFIX + "a00:b", 80)).startsWith("web");
        assertUnreachable(Hosts.host(2), "10.0.0.11", 81);
        assertUnreachable(Hosts.host(1), ALIAS_PREFIX + "a00:b", 81);

        runIn(
                task(11).path(),
                "nft 'add table inet seen; add chain inet seen syns { type filter hook prerouting priority -500; };"
                        + " add rule inet seen syns tcp flags == syn counter'");
        for (int task : List.of(12, 13, 21)) {
            assertUnreachable(task(task), "10.0.0.11", 80);
            assertUnreachable(task(task), "10.0.0.5", 80);
            assertUnreachable(task(task), ALIAS_PREFIX + "a00:b", 80);
        }
        // Addresses the frames directly to the MAC of the target task or of its node, as a raw socket could.
        for (int task : List.of(12, 21)) {
            for (String mac : List.of("02:42:0a:00:00:0b", "02:42:0a:00:00:02")) {
                runIn(
                        task(task).path(),
                        "for to in 10.0.0.11 %sa00:b; do ip route replace $to dev eth0; ip neigh replace $to lladdr %s dev eth0; done"
                                .formatted(ALIAS_PREFIX, mac));
                assertUnreachable(task(task), "10.0.0.11", 80);
                assertUnreachable(task(task), ALIAS_PREFIX + "a00:b", 80);
            }
        }
        for (int task : List.of(12, 13)) {
            runIn(
                    task(task).path(),
                    "sysctl -qw net.ipv4.conf.all.route_localnet=1; ip route flush table local root 127.0.0.0/8");
            assertUnreachable(task(task), "127.0.0.1", 8080);
        }
        assertThat(runIn(task(11).path(), "nft list table inet seen")).contains("packets 0 ");

        hosts.serve(task(12), "stopping", 80);
        dataplanes.getFirst().apply(state(1, 81));
        assertThat(hosts.fetch(Hosts.host(2), "10.0.0.11", 81)).startsWith("admin");
        assertUnreachable(Hosts.host(2), "10.0.0.11", 80);
        assertThat(Hosts.sendRequest(held)).startsWith("web");
        assertThat(hosts.fetch(Hosts.host(2), "10.0.0.12", 80)).startsWith("stopping");
    }

    @Test
    void aTaskCannotSpoofAddressesEvenAfterARepairAndAnUpgrade() throws Exception {
        attach(11, true, ingressAttachment(11), appAttachment(11));
        Sandbox.Endpoint gateway =
                attach(12, true, appAttachment(12)).endpoints().getLast();
        hosts.serve(task(11), "web", 80);
        hosts.serve(task(11), "admin", 81);
        assertFiltered(gateway);

        removeFilters();
        RoutingMeshTest.await(() -> dataplanes.getFirst().examine(false).isEmpty());
        assertFiltered(gateway);

        dataplanes.getFirst().close();
        removeFilters();
        String all = spoofOnApp();
        assertThat(all).isEqualTo("mac ip4 vlan ip6 arp arp-mac ndp ndp-options router " + LEGITIMATE_FRAMES);
        SocketChannel held = hosts.connect(Hosts.host(2), "10.0.0.11", 80);
        dataplanes.set(0, open(1));
        dataplanes.getFirst().configureTaskFilters("task11", "web", false);
        assertThat(dataplanes.getFirst().apply(state(1, 80))).isEmpty();
        assertFiltered(gateway);
        assertThat(Hosts.sendRequest(held)).startsWith("web");

        dataplanes.getFirst().configureTaskFilters("task11", "web", true);
        assertThat(spoofOnApp()).isEqualTo(all);
        assertThat(spoofOnIngress()).isEqualTo(LEGITIMATE_FRAMES);
    }

    private void removeFilters() throws IOException {
        runIn(task(11).path(), "nft delete table inet panal_ports");
        runIn(Hosts.host(1).path(), "nft delete table bridge panal");
        for (Path overlay : Dataplane.listSorted(Dataplane.Environment.overlaysIn(hosts.runDirectory(1)))) {
            runIn(overlay, "nft flush ruleset");
        }
    }

    private String spoofOnApp() {
        return sendSpoofedFrames(11, task(12), "eth1", "eth0", "10.0.1.11", "10.0.1.12", "fd00:1::");
    }

    private String spoofOnIngress() {
        return sendSpoofedFrames(11, Hosts.host(1), "eth0", HostTable.INGRESS, "10.0.0.11", "10.0.0.2", ALIAS_PREFIX);
    }

    private void assertFiltered(Sandbox.Endpoint gateway) throws IOException {
        String address = gateway.addressCidr().replaceAll("/.*", "");
        assertThat(spoofOnApp()).isEqualTo(LEGITIMATE_FRAMES);
        assertThat(spoofOnIngress()).isEqualTo(LEGITIMATE_FRAMES);
        assertThat(sendSpoofedFrames(
                        12, Hosts.host(1), "eth1", HostTable.GATEWAY, address, gateway.gateway(), ALIAS_PREFIX))
                .isEqualTo(LEGITIMATE_FRAMES);
        assertThat(hosts.fetch(task(12), "fd00:1::a00:10b", 81)).startsWith("admin");
        assertThat(hosts.fetch(task(12), "fe80::42:aff:fe00:10b%2", 81)).startsWith("admin");
        assertThat(hosts.fetch(Hosts.host(2), "10.0.0.11", 80)).startsWith("web");
        assertUnreachable(Hosts.host(2), "10.0.0.11", 81);
    }

    @Test
    void aRouteAddsOneInterfaceThatOnlyAcceptsInboundConnections() throws IOException {
        hosts.serve(Hosts.client(), "outside", 80);
        hosts.serve(Hosts.host(1), "node", 81);
        for (boolean leadsOut : List.of(true, false)) {
            String without = describeNetworkSetup(attach(11, leadsOut, appAttachment(11)));
            assertThat(describeNetworkSetup(attach(11, leadsOut, routesOnlyAttachment(11), appAttachment(11))))
                    .isEqualTo(without);
            try (var _ =
                    task(11).enter(() -> ServerSocketChannel.open().bind(new InetSocketAddress("10.0.1.11", 80)))) {
                hosts.connect(Hosts.host(1), "10.0.0.11", 80).close();
                hosts.connect(Hosts.host(2), "10.0.0.11", 80).close();
            }
        }
        assertUnreachable(task(11), "10.0.0.2", 81);
        for (String node : List.of("10.0.0.2", "10.0.2.2")) {
            runIn(task(11).path(), "ip route replace default via " + node);
            assertUnreachable(task(11), Hosts.CLIENT, 80);
        }

        attach(12, true, routesOnlyAttachment(12));
        hosts.serve(task(12), "alone", 80);
        assertThat(hosts.fetch(Hosts.host(2), "10.0.0.12", 80)).isEqualTo("alone 10.0.2.2");
        assertThat(hosts.fetch(task(12), Hosts.CLIENT, 80)).isEqualTo("outside " + Hosts.address(1));
    }

    /// Returns a task's hosts entries, resolver settings, addresses and routing, without the interface `routes`.
    /// Omits the address on the gateway bridge, which differs for each attach.
    private static String describeNetworkSetup(Sandbox sandbox) {
        String kernel =
                runIn(sandbox.namespace(), "(ip -o -4 address; ip route; ip -6 route; ip rule) | grep -vw routes");
        return sandbox.hosts() + sandbox.resolvConf() + kernel.replaceAll("(inet|src) 172\\S+", "");
    }
}
