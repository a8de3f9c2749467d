package io.panal.network.dataplane;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.panal.kernel.system.NetworkNamespace;
import io.panal.kernel.testing.RequiresRoot;
import io.panal.network.names.DnsMessage;
import io.panal.network.plan.NetworkState;
import io.panal.network.plan.OverlayNetwork;
import io.panal.network.plan.TaskNetwork;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.ConnectException;
import java.net.DatagramPacket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Verifies the virtual IPs and the embedded DNS resolver in an overlay. The service `web` has a task on each of
/// two hosts, and the first host also has a client task.
@RequiresRoot
class ServiceNamesTest {
    private static final String VIP = "10.0.1.2";
    private static final String SECOND_VIP = "10.0.1.3";
    private static final int A = 1;
    private static final int AAAA = 28;
    private static final int PTR = 12;

    private Hosts hosts;
    private Dataplane first;
    private Dataplane second;
    private NetworkNamespace client;

    @BeforeEach
    void startHosts() throws IOException {
        hosts = new Hosts(2);
        first = hosts.dataplane(1);
        second = hosts.dataplane(2);
        assertThat(first.apply(state(1, "10.0.1.11", "10.0.1.12"))).isEmpty();
        assertThat(second.apply(state(2, "10.0.1.11", "10.0.1.12"))).isEmpty();
        hosts.serve(attach(first, "web.1", "10.0.1.11"), "web1", 80);
        hosts.serve(attach(second, "web.2", "10.0.1.12"), "web2", 80);
        client = attach(first, "client", "10.0.1.20");
    }

    @AfterEach
    void stopHosts() throws Exception {
        hosts.close();
    }

    private static NetworkState state(int host, String... backends) {
        List<OverlayNetwork.Backend> tasks = Stream.of(backends)
                .map(ip -> new OverlayNetwork.Backend(ip, List.of("web." + ip.charAt(ip.length() - 1))))
                .toList();
        Map<Integer, List<String>> endpoints = Map.of(1, List.of("10.0.1.11", "10.0.1.20"), 2, List.of("10.0.1.12"));
        OverlayNetwork overlay = new OverlayNetwork(
                "appnetwork",
                "app",
                4097,
                List.of(new OverlayNetwork.Subnet("10.0.1.0/24", "10.0.1.1")),
                0,
                false,
                false,
                Optional.empty(),
                false,
                endpoints.get(3 - host).stream()
                        .map(ip -> new OverlayNetwork.Peer(ip, Hosts.address(3 - host)))
                        .toList(),
                List.of(
                        new OverlayNetwork.Service("web", List.of("site"), List.of(VIP), tasks),
                        new OverlayNetwork.Service("second", List.of(), List.of(SECOND_VIP), tasks)),
                List.of());
        return new NetworkState(Hosts.address(host), 4789, List.of(overlay));
    }

    private static TaskNetwork task(String id, String ip) {
        return new TaskNetwork(
                id,
                id,
                List.of(new TaskNetwork.Attachment("appnetwork", ip + "/24", List.of(id + "-alias"))),
                List.of(),
                true,
                TaskNetwork.Names.NONE);
    }

    private static NetworkNamespace attach(Dataplane dataplane, String id, String ip) throws IOException {
        return new NetworkNamespace(dataplane.attach(task(id, ip)).namespace());
    }

    private Map<String, Integer> countResponses(int times) throws IOException {
        Map<String, Integer> responses = new TreeMap<>();
        for (int i = 0; i < times; i++) {
            responses.merge(hosts.fetch(client, VIP, 80), 1, Integer::sum);
        }
        return responses;
    }

    @Test
    void aVirtualAddressReachesAllTasksWithTheClientsAddress() throws IOException {
        assertThat(countResponses(10)).isEqualTo(Map.of("web1 10.0.1.20", 5, "web2 10.0.1.20", 5));
    }

    @Test
    void alternatingRequestsToTwoServicesReachAllTasksOfBoth() throws IOException {
        Set<String> first = new TreeSet<>();
        Set<String> second = new TreeSet<>();
        for (int i = 0; i < 2; i++) {
            first.add(hosts.fetch(client, VIP, 80));
            second.add(hosts.fetch(client, SECOND_VIP, 80));
        }
        assertThat(first).hasSize(2).isEqualTo(second);
    }

    @Test
    void aTaskReachesItselfByItsServicesVirtualAddress() throws IOException {
        NetworkNamespace web = new NetworkNamespace(first.namespace("web.1"));
        // TCP and UDP share one counter.
        Set<String> responses = new TreeSet<>();
        responses.add("tcp " + hosts.fetch(web, VIP, 80));
        responses.add("tcp " + hosts.fetch(web, VIP, 80));
        responses.add("udp " + Hosts.fetchUdp(web, VIP, 80));
        responses.add("udp " + Hosts.fetchUdp(web, VIP, 80));
        assertThat(responses)
                .containsExactly(
                        "tcp web1 10.0.1.11", "tcp web2 10.0.1.11", "udp web1 10.0.1.11", "udp web2 10.0.1.11");
    }

    @Test
    void aVirtualAddressFollowsItsTasksAndRejectsConnectionsWithoutAny() throws IOException {
        SocketChannel held = hosts.connect(client, VIP, 80);
        SocketChannel other = hosts.connect(client, VIP, 80);
        first.apply(state(1, "10.0.1.12"));
        assertThat(countResponses(4)).isEqualTo(Map.of("web2 10.0.1.20", 4));
        assertThat(List.of(Hosts.sendRequest(held), Hosts.sendRequest(other)))
                .containsExactlyInAnyOrder("web1 10.0.1.20", "web2 10.0.1.20");
        first.apply(state(1));
        assertThatThrownBy(() -> hosts.fetch(client, VIP, 80)).isInstanceOf(ConnectException.class);
        first.apply(state(1, "10.0.1.11", "10.0.1.12"));
        assertThat(countResponses(4).values()).containsExactly(2, 2);
    }

    @Test
    void aNewDaemonKeepsServicesReachable() throws IOException {
        SocketChannel held = hosts.connect(client, VIP, 80);
        String response = Hosts.sendRequest(held);
        first.close();
        assertThat(countResponses(4).values()).containsExactly(2, 2);
        Dataplane next = hosts.dataplane(1);
        assertThat(countResponses(4).values()).containsExactly(2, 2);
        // The new daemon has only the services that the previous daemon stored, so an unknown name must get
        // SERVFAIL rather than NXDOMAIN.
        assertThat(resolve("tasks.later", A)).containsExactly("code 2");
        assertThat(resolve("tasks.web", A)).containsExactlyInAnyOrder("10.0.1.11", "10.0.1.12");
        next.apply(state(1, "10.0.1.12"));
        assertThat(countResponses(4)).isEqualTo(Map.of("web2 10.0.1.20", 4));
        assertThat(Hosts.sendRequest(held)).isEqualTo(response);
        assertThat(resolve("web", A)).containsExactly(VIP);
        assertThat(resolve("tasks.web", A)).containsExactly("10.0.1.12");
    }

    /// Verifies that a DNS lookup that the C library starts while no daemon runs succeeds once the next daemon has
    /// started.
    @ParameterizedTest(name = "{0} with {1}, names lost: {2}")
    @CsvSource({"web, udp, false", "web, use-vc, false", "web.app, udp, true", "web, use-vc, true"})
    void aLookupDuringARestartIsResolvedByTheNextDaemon(String name, String option, boolean areNamesLost)
            throws Exception {
        String inside = "--net=" + client.path();
        first.close();
        if (areNamesLost) {
            Files.delete(hosts.runDirectory(1).resolve("network/names"));
        }
        Path resolvConf = hosts.runDirectory(1).resolve("resolv.conf");
        Files.writeString(resolvConf, "nameserver 127.0.0.11\noptions ndots:0 timeout:1 attempts:5 " + option + "\n");
        String script = "mount --bind $0 /etc/resolv.conf && exec getent -s dns ahostsv4 $1";
        Process lookup = new ProcessBuilder(
                        "nsenter", inside, "unshare", "--mount", "sh", "-c", script, resolvConf.toString(), name)
                .redirectErrorStream(true)
                .start();
        while (lookup.isAlive() && !hasKernelRejectedQuery(inside)) {
            Thread.onSpinWait();
        }

        Dataplane next = hosts.dataplane(1);
        if (areNamesLost) {
            assertThat(lookup.waitFor(1200, TimeUnit.MILLISECONDS))
                    .as("the query waits for the orders")
                    .isFalse();
            next.apply(state(1, "10.0.1.12"));
        }

        assertThat(new String(lookup.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                .startsWith(VIP);
    }

    /// Returns whether the kernel has rejected a DNS query in the namespace because no socket was listening.
    ///
    /// @param inside the `nsenter` option that selects the network namespace
    private static boolean hasKernelRejectedQuery(String inside) {
        return Hosts.run("nsenter", inside, "nstat", "--ignore", "--noupdate", "UdpNoPorts", "TcpOutRsts")
                .matches("(?s).*(UdpNoPorts|TcpOutRsts).*");
    }

    /// Verifies that a client's UDP socket keeps working after a daemon restart, because many programs use a
    /// single socket for all DNS queries.
    @Test
    void aNewDaemonRespondsToQueriesFromTheSameSocket() throws IOException {
        try (DatagramChannel held = resolverClient()) {
            held.write(ByteBuffer.wrap(encodeQuery("web", A)));
            assertThat(parseResponse(receive(held))).containsExactly(VIP);
            first.close();
            Dataplane next = hosts.dataplane(1);
            held.write(ByteBuffer.wrap(encodeQuery("web", A)));
            next.apply(state(1, "10.0.1.12"));
            assertThat(parseResponse(receive(held))).containsExactly(VIP);
        }
    }

    @Test
    void resolvesServicesTasksAndAliases() throws IOException {
        assertThat(resolve("web", A)).containsExactly(VIP);
        assertThat(resolve("WEB", A)).containsExactly(VIP);
        assertThat(resolve("site", A)).containsExactly(VIP);
        assertThat(resolve("web.app", A)).containsExactly(VIP);
        assertThat(resolve("tasks.web", A)).containsExactlyInAnyOrder("10.0.1.11", "10.0.1.12");
        assertThat(resolve("client-alias", A)).containsExactly("10.0.1.20");
        assertThat(resolve("web", AAAA)).isEmpty();
        assertThat(resolve("2.1.0.10.in-addr.arpa", PTR)).containsExactly("web.app");
        assertThat(resolve("tasks.none", A)).containsExactly("code 3");
    }

    @Test
    void aTaskThatIsNotReadyIsReachedUnderItsServicesNameOnlyByItself() throws IOException {
        NetworkNamespace other = client;
        var names = TaskNetwork.Names.NONE.withOwnNames(List.of(
                new TaskNetwork.OwnName("appnetwork", "web", false),
                new TaskNetwork.OwnName("appnetwork", "site", true)));
        var starting =
                new TaskNetwork("web.3", "web.3", task("web.3", "10.0.1.13").attachments(), List.of(), true, names);
        client = new NetworkNamespace(first.attach(starting).namespace());

        assertThat(resolve("web", A)).containsExactly(VIP);
        assertThat(resolve("site", A)).containsExactly("10.0.1.13");

        first.close();
        hosts.dataplane(1).apply(state(1));
        assertThat(resolve("web", A)).containsExactly("10.0.1.13");
        client = other;
        assertThat(resolve("web", A)).containsExactly(VIP);
        assertThat(resolve("site", A)).containsExactly(VIP);
        assertThatThrownBy(() -> hosts.fetch(other, VIP, 80)).isInstanceOf(ConnectException.class);
    }

    @Test
    void aContainersNameDisappearsWithIt() throws IOException {
        attach(first, "short", "10.0.1.30");
        assertThat(resolve("short-alias", A)).containsExactly("10.0.1.30");
        first.detach("short");
        assertThat(resolve("short-alias", A)).doesNotContain("10.0.1.30");
    }

    @Test
    void theResolverRespondsOverTcp() throws IOException {
        assertThat(parseResponse(queryOverTcp("tasks.web", A))).containsExactlyInAnyOrder("10.0.1.11", "10.0.1.12");
    }

    private byte[] queryOverTcp(String name, int type) throws IOException {
        byte[] question = encodeQuery(name, type);
        ByteBuffer out = ByteBuffer.allocate(2 + question.length);
        try (SocketChannel channel = hosts.connect(client, "127.0.0.11", 53)) {
            channel.write(out.putShort((short) question.length).put(question).flip());
            byte[] length = channel.socket().getInputStream().readNBytes(2);
            return channel.socket()
                    .getInputStream()
                    .readNBytes(ByteBuffer.wrap(length).getShort());
        }
    }

    @Test
    void aTruncatedUpstreamResponseIsCompleteOverTcp() throws IOException {
        Files.writeString(hosts.resolvConf(), "nameserver " + Hosts.CLIENT + "\n");
        List<InetAddress> many = IntStream.rangeClosed(1, 100)
                .mapToObj(last -> InetAddress.ofLiteral("192.0.2." + last))
                .toList();
        try (DatagramChannel datagrams = bindDnsPort(Hosts.client(), Hosts.CLIENT);
                ServerSocketChannel streams = Hosts.client()
                        .enter(() -> ServerSocketChannel.open().bind(new InetSocketAddress(Hosts.CLIENT, 53)))) {
            Thread.ofVirtual().start(() -> {
                ByteBuffer buffer = ByteBuffer.allocate(512);
                try {
                    var from = datagrams.receive(buffer);
                    DnsMessage query = DnsMessage.parseQuery(buffer.flip()).orElseThrow();
                    datagrams.send(query.response(many, true), from);
                    try (SocketChannel stream = streams.accept()) {
                        int length = ByteBuffer.wrap(
                                        stream.socket().getInputStream().readNBytes(2))
                                .getShort();
                        byte[] question = stream.socket().getInputStream().readNBytes(length);
                        ByteBuffer response = DnsMessage.parseQuery(ByteBuffer.wrap(question))
                                .orElseThrow()
                                .response(many, false);
                        ByteBuffer out = ByteBuffer.allocate(2 + response.remaining());
                        stream.write(out.putShort((short) response.remaining())
                                .put(response)
                                .flip());
                    }
                } catch (IOException closed) {
                    return;
                }
            });
            assertThat(queryOverUdp("many.example.org", A)[2] & 2)
                    .as("truncated")
                    .isEqualTo(2);
            assertThat(parseResponse(queryOverTcp("many.example.org", A))).hasSize(100);
        }
    }

    /// Verifies that an idle connection to a virtual IP stays in the conntrack table for days. Some firewalls and
    /// load balancers drop a connection that is idle for minutes; Panal must not.
    @Test
    void conntrackKeepsIdleConnectionsToAVirtualAddressForDays() throws IOException {
        try (SocketChannel held = hosts.connect(client, VIP, 80)) {
            assertThat(Hosts.sendRequest(held)).isNotEmpty();
            assertThat(Hosts.conntrackSecondsLeft(client, 80)).isGreaterThan(4 * 86_400);
        }
    }

    @Test
    void forwardsOtherNamesToTheHostsServers() throws IOException {
        Files.writeString(hosts.resolvConf(), "nameserver 192.168.66.250\nnameserver " + Hosts.CLIENT + "\n");
        try (DatagramChannel server = Hosts.client()
                .enter(() -> DatagramChannel.open(StandardProtocolFamily.INET).bind(new InetSocketAddress(53)))) {
            Thread.ofVirtual().start(() -> {
                ByteBuffer buffer = ByteBuffer.allocate(512);
                try {
                    var from = server.receive(buffer);
                    DnsMessage query = DnsMessage.parseQuery(buffer.flip()).orElseThrow();
                    server.send(query.response(List.of(InetAddress.ofLiteral("192.0.2.7")), true), from);
                } catch (IOException closed) {
                    return;
                }
            });
            assertThat(resolve("example.org", A)).containsExactly("192.0.2.7");
        }
    }

    /// Responds to every DNS query on `server` with the same address, until the channel is closed.
    ///
    /// @param code the DNS response code; 0 for no error
    private static void startFakeDnsServer(DatagramChannel server, String address, int code) {
        Thread.ofVirtual().start(() -> {
            ByteBuffer buffer = ByteBuffer.allocate(512);
            try {
                while (server.isOpen()) {
                    var from = server.receive(buffer.clear());
                    ByteBuffer response = DnsMessage.parseQuery(buffer.flip())
                            .orElseThrow()
                            .response(List.of(InetAddress.ofLiteral(address)), true);
                    server.send(response.put(3, (byte) (response.get(3) | code)), from);
                }
            } catch (IOException closed) {
                return;
            }
        });
    }

    private static DatagramChannel bindDnsPort(NetworkNamespace namespace, String address) throws IOException {
        return namespace.enter(
                () -> DatagramChannel.open(StandardProtocolFamily.INET).bind(new InetSocketAddress(address, 53)));
    }

    private static TaskNetwork taskWithDnsServers(String id, String ip, boolean gateway, String... servers) {
        return new TaskNetwork(
                id,
                id,
                List.of(new TaskNetwork.Attachment("appnetwork", ip + "/24", List.of())),
                List.of(),
                gateway,
                new TaskNetwork.Names(List.of(servers), List.of(), List.of(), List.of()));
    }

    @Test
    void queriesTheNextServerAfterAFailure() throws IOException {
        Files.writeString(hosts.resolvConf(), "nameserver " + Hosts.CLIENT + "\nnameserver " + Hosts.address(1) + "\n");
        try (DatagramChannel failing = bindDnsPort(Hosts.client(), Hosts.CLIENT);
                DatagramChannel good = bindDnsPort(Hosts.host(1), Hosts.address(1))) {
            startFakeDnsServer(failing, "192.0.2.66", 2);
            startFakeDnsServer(good, "192.0.2.7", 0);
            assertThat(resolve("example.org", A)).containsExactly("192.0.2.7");
            good.close();
            assertThat(resolve("example.org", A)).containsExactly("code 2");
        }
    }

    @Test
    void aTaskWhoseOnlyServerIsTheResolverGetsAnErrorAtOnce() throws IOException {
        client = new NetworkNamespace(first.attach(taskWithDnsServers("asker", "10.0.1.20", true, "127.0.0.11"))
                .namespace());

        assertThat(resolve("example.org", A)).containsExactly("code 2");
    }

    @Test
    void aTasksServersMayBeServicesOnItsNetworks() throws IOException {
        // The old client task has the same address, and would keep receiving the responses.
        first.detach("client");
        client = new NetworkNamespace(first.attach(taskWithDnsServers("asker", "10.0.1.20", true, VIP))
                .namespace());
        try (DatagramChannel one =
                        bindDnsPort(new NetworkNamespace(hosts.runDirectory(1).resolve("netns/web.1")), "10.0.1.11");
                DatagramChannel two =
                        bindDnsPort(new NetworkNamespace(hosts.runDirectory(2).resolve("netns/web.2")), "10.0.1.12")) {
            startFakeDnsServer(one, "192.0.2.7", 0);
            startFakeDnsServer(two, "192.0.2.7", 0);
            assertThat(resolve("tasks.example.org", A)).containsExactly("192.0.2.7");
        }
    }

    @Test
    void aTaskOnAnInternalNetworkCannotUseTheHostsServers() throws IOException {
        Files.writeString(hosts.resolvConf(), "nameserver " + Hosts.CLIENT + "\n");
        client = new NetworkNamespace(
                first.attach(taskWithDnsServers("asker", "10.0.1.20", false)).namespace());
        try (DatagramChannel server = bindDnsPort(Hosts.client(), Hosts.CLIENT)) {
            startFakeDnsServer(server, "192.0.2.7", 0);
            assertThat(resolve("example.org", A)).containsExactly("code 2");
            assertThat(resolve("web", A)).containsExactly(VIP);
        }
    }

    @Test
    void detachingATaskRemovesItsNamespace() throws IOException {
        first.detachAllExcept(Set.of("web.1"));
        assertThat(hosts.runDirectory(1).resolve("netns").toFile().list()).containsExactly("web.1");
        assertThatThrownBy(() -> client.enter(() -> "")).isInstanceOf(IOException.class);
    }

    @Test
    void aTasksFilesContainTheResolverAndItsOwnName() throws IOException {
        Sandbox sandbox = first.attach(task("client", "10.0.1.20"));
        assertThat(sandbox.resolvConf()).isEqualTo("nameserver 127.0.0.11\noptions ndots:0\n");
        assertThat(sandbox.hosts()).containsExactly("10.0.1.20\tclient");
        assertThat(sandbox.endpoints()).extracting(Sandbox.Endpoint::device).containsExactly("eth0", "eth1");
    }

    @Test
    void aTaskWithoutIpv6NetworksHasOnlyTheIpv6LoopbackAddress() throws IOException {
        String addresses = client.enter(() -> Files.readString(Path.of("/proc/thread-self/net/if_inet6")));

        assertThat(addresses.lines()).singleElement().asString().endsWith(" lo");
    }

    private List<String> resolve(String name, int type) throws IOException {
        return parseResponse(queryOverUdp(name, type));
    }

    private byte[] queryOverUdp(String name, int type) throws IOException {
        try (DatagramChannel channel = resolverClient()) {
            channel.write(ByteBuffer.wrap(encodeQuery(name, type)));
            return receive(channel);
        }
    }

    private DatagramChannel resolverClient() throws IOException {
        return client.enter(() ->
                DatagramChannel.open(StandardProtocolFamily.INET).connect(new InetSocketAddress("127.0.0.11", 53)));
    }

    private static byte[] receive(DatagramChannel channel) throws IOException {
        channel.socket().setSoTimeout(10_000);
        DatagramPacket packet = new DatagramPacket(new byte[2000], 2000);
        channel.socket().receive(packet);
        return Arrays.copyOf(packet.getData(), packet.getLength());
    }

    private static byte[] encodeQuery(String name, int type) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        out.writeShort(77);
        out.writeShort(0x0100);
        out.writeShort(1);
        out.writeShort(0);
        out.writeInt(0);
        for (String label : name.split("\\.")) {
            out.writeByte(label.length());
            out.write(label.getBytes(StandardCharsets.US_ASCII));
        }
        out.writeByte(0);
        out.writeShort(type);
        out.writeShort(1);
        return bytes.toByteArray();
    }

    private static List<String> parseResponse(byte[] response) throws IOException {
        ByteBuffer in = ByteBuffer.wrap(response);
        int code = in.getShort(2) & 15;
        if (code != 0) {
            return List.of("code " + code);
        }
        int count = in.getShort(6);
        in.position(12);
        readName(in);
        in.getInt();
        List<String> found = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            in.getShort();
            int type = in.getShort();
            in.position(in.position() + 6);
            byte[] data = new byte[in.getShort()];
            in.get(data);
            found.add(
                    type == PTR
                            ? readName(ByteBuffer.wrap(data))
                            : InetAddress.getByAddress(data).getHostAddress());
        }
        return found;
    }

    private static String readName(ByteBuffer in) {
        List<String> labels = new ArrayList<>();
        for (int length = in.get(); length > 0; length = in.get()) {
            byte[] label = new byte[length];
            in.get(label);
            labels.add(new String(label, StandardCharsets.US_ASCII));
        }
        return String.join(".", labels);
    }
}
