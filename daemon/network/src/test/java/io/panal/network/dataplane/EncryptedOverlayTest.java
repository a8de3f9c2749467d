package io.panal.network.dataplane;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.panal.api.model.WireGuardStage;
import io.panal.core.agent.WireGuardOrders;
import io.panal.kernel.system.NetworkNamespace;
import io.panal.kernel.system.TapDevice;
import io.panal.kernel.testing.RequiresRoot;
import io.panal.network.plan.NetworkState;
import io.panal.network.plan.OverlayNetwork;
import io.panal.network.plan.TaskNetwork;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.net.DatagramPacket;
import java.net.InetSocketAddress;
import java.net.NoRouteToHostException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Verifies overlays through WireGuard on three hosts with a task each, and captures the frames between them.
/// WireGuard is the kernel's if it has one, and otherwise wireguard-go.
@RequiresRoot
class EncryptedOverlayTest {
    private static final int PORT = 7946;
    private static final String MARK = "marked text ";
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final List<Integer> ALL = List.of(1, 2, 3);

    private final Map<Integer, Dataplane> nodes = new ConcurrentHashMap<>();
    private final List<WireGuardOrders.Peer> peers = new ArrayList<>();
    private IntFunction<String> addresses = Hosts::address;
    private boolean hasOption;
    private Hosts hosts;
    private TapDevice wire;

    @BeforeEach
    void createHosts() throws IOException {
        hosts = new Hosts(3);
        wire = hosts.openCaptureTap();
    }

    @AfterEach
    void removeHosts() throws Exception {
        hosts.close();
    }

    private void start(WireGuardStage stage) throws IOException {
        for (int host : ALL) {
            nodes.put(host, hosts.dataplane(host));
            peers.add(new WireGuardOrders.Peer(
                    addresses.apply(host),
                    PORT,
                    nodes.get(host).handshakes().report().publicKey()));
        }
        for (int host : ALL) {
            apply(host, stage, ALL);
            hosts.serve(new NetworkNamespace(nodes.get(host).attach(task(host)).namespace()), "server" + host, 80);
        }
    }

    private void apply(int host, WireGuardStage stage, List<Integer> members) throws IOException {
        assertThat(nodes.get(host).apply(state(host, stage, members))).isEmpty();
    }

    private NetworkState state(int host, WireGuardStage stage, List<Integer> members) {
        OverlayNetwork overlay = new OverlayNetwork(
                "safenetwork",
                "safe",
                4098,
                List.of(new OverlayNetwork.Subnet("10.0.9.0/24", "10.0.9.1")),
                0,
                false,
                false,
                Optional.empty(),
                hasOption,
                members.stream()
                        .filter(other -> other != host)
                        .map(other -> new OverlayNetwork.Peer("10.0.9.1" + other, addresses.apply(other)))
                        .toList(),
                List.of(),
                List.of());
        return new NetworkState(addresses.apply(host), 4789, List.of(overlay))
                .withWireGuard(new WireGuardOrders(stage, PORT, peers));
    }

    private static TaskNetwork task(int host) {
        return new TaskNetwork(
                "task" + host,
                "task" + host,
                List.of(new TaskNetwork.Attachment("safenetwork", "10.0.9.1" + host + "/24", List.of())),
                List.of(),
                true,
                TaskNetwork.Names.NONE);
    }

    private NetworkNamespace taskOf(int host) {
        return new NetworkNamespace(nodes.get(host).namespace("task" + host));
    }

    /// Runs a script in which `$wg` is the interface. `wg show all` would list wireguard-go's of all hosts.
    private String runInWireGuard(int host, String commands) {
        String script = "wg=$(ip -br link | grep -o '^panalw[0-9a-f]*' || true); " + commands;
        return Hosts.run(
                "nsenter", "--net=" + hosts.runDirectory(host).resolve("network/wireguard"), "sh", "-ec", script);
    }

    /// Sends one datagram with the marked text from a task to another, and returns whether the response arrives.
    private boolean reaches(int from, int to, Duration timeout) throws IOException {
        try (DatagramChannel channel =
                taskOf(from).enter(() -> DatagramChannel.open().connect(new InetSocketAddress("10.0.9.1" + to, 80)))) {
            channel.socket().setSoTimeout((int) timeout.toMillis());
            channel.write(ByteBuffer.wrap(MARK.repeat(100).getBytes(StandardCharsets.UTF_8)));
            channel.socket().receive(new DatagramPacket(new byte[200], 200));
            return true;
        } catch (SocketTimeoutException | NoRouteToHostException _) {
            return false;
        }
    }

    private void awaitPath(int from, int to) throws IOException {
        Instant deadline = Instant.now().plus(TIMEOUT);
        while (!reaches(from, to, Duration.ofMillis(300))) {
            assertThat(Instant.now()).as("task %d reaches task %d", from, to).isBefore(deadline);
        }
    }

    /// Returns the number of UDP datagrams that a task has received.
    private long datagramsAt(int host) {
        return Long.parseLong(Hosts.run(
                "nsenter", "--net=" + taskOf(host).path(), "awk", "/^Udp: [0-9]/ { printf $2 }", "/proc/net/snmp"));
    }

    /// Returns the frames on the network since the last call.
    private List<byte[]> drainFrames() throws IOException {
        List<byte[]> captured = new ArrayList<>();
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment frame = arena.allocate(65536);
            for (int length = wire.read(frame); length >= 0; length = wire.read(frame)) {
                captured.add(frame.asSlice(0, length).toArray(ValueLayout.JAVA_BYTE));
            }
        }
        return captured;
    }

    private static boolean isReadable(byte[] frame) {
        String text = new String(frame, StandardCharsets.ISO_8859_1);
        return text.contains(MARK) || text.contains("server");
    }

    private static boolean isFragment(byte[] frame) {
        return frame[12] == 8 && frame[13] == 0 ? (frame[20] & 0x20) != 0 : frame[12] == (byte) 0x86 && frame[20] == 44;
    }

    @ParameterizedTest(name = "IPv6 between the nodes: {0}")
    @ValueSource(booleans = {false, true})
    void noFrameIsReadableAndFullPacketsFit(boolean isIpv6) throws IOException {
        addresses = isIpv6 ? Hosts::address6 : Hosts::address;
        start(WireGuardStage.ON);
        awaitPath(1, 2);
        awaitPath(3, 2);
        try (var server = taskOf(2).enter(() -> ServerSocketChannel.open().bind(new InetSocketAddress(81)));
                Socket client = hosts.connect(taskOf(1), "10.0.9.12", 81).socket();
                Socket accepted = server.accept().socket()) {
            accepted.setSoTimeout((int) TIMEOUT.toMillis());
            byte[] sent = MARK.repeat(2000).getBytes(StandardCharsets.UTF_8);
            client.getOutputStream().write(sent);
            assertThat(accepted.getInputStream().readNBytes(sent.length)).isEqualTo(sent);
        }
        assertThat(drainFrames())
                .anyMatch(frame -> frame.length > 1480)
                .noneMatch(EncryptedOverlayTest::isReadable)
                .noneMatch(EncryptedOverlayTest::isFragment);
        assertThat(Hosts.run("nsenter", "--net=" + taskOf(1).path(), "ip", "link", "show", "eth0"))
                .contains(isIpv6 ? "mtu 1350" : "mtu 1370");
        assertThat(Hosts.runOn(1, "ss", "-Hlun")).doesNotContain(":4789");
        assertThat(nodes.get(1).examine(false)).isEmpty();
    }

    @Test
    void theOptionEncryptsOnATrustedNetwork() throws IOException {
        hasOption = true;
        start(WireGuardStage.OFF);
        awaitPath(1, 2);
        assertThat(drainFrames()).isNotEmpty().noneMatch(EncryptedOverlayTest::isReadable);
    }

    @Test
    void nodesInNeighbouringStagesLoseNoDatagram() throws Exception {
        start(WireGuardStage.OFF);
        awaitPath(1, 2);
        assertThat(drainFrames()).anyMatch(EncryptedOverlayTest::isReadable);
        SocketChannel connection = hosts.connect(taskOf(1), "10.0.9.12", 80);
        for (String name : "RECEIVING SENDING ON SENDING RECEIVING OFF".split(" ")) {
            WireGuardStage stage = WireGuardStage.valueOf(name);
            for (int host : ALL) {
                apply(host, stage, ALL);
                assertThat(reaches(1, 2, TIMEOUT) && reaches(2, 3, TIMEOUT) && reaches(3, 1, TIMEOUT))
                        .as("host %d is in %s", host, stage)
                        .isTrue();
                assertThat(nodes.get(host).examine(false)).isEmpty();
            }
            Instant deadline = Instant.now().plus(TIMEOUT);
            for (Dataplane node : nodes.values()) {
                for (var report = node.handshakes().report();
                        report.stage() != stage || !report.unreached().isEmpty();
                        report = node.handshakes().report()) {
                    assertThat(Instant.now()).as("all have shaken hands").isBefore(deadline);
                }
            }
            drainFrames();
            assertThat(Hosts.sendRequest(connection)).startsWith("server2");
            assertThat(drainFrames().stream().anyMatch(EncryptedOverlayTest::isReadable))
                    .isEqualTo(!stage.isSending());
        }
    }

    @Test
    void tunnelsOutlastTheDaemonsAndTheirNextStart() throws IOException {
        start(WireGuardStage.ON);
        awaitPath(1, 2);
        String handshakes = runInWireGuard(
                1, "wg show $wg latest-handshakes | grep -F " + peers.get(1).publicKey());
        nodes.get(1).close();
        nodes.get(2).close();
        assertThat(reaches(1, 2, TIMEOUT)).isTrue();
        nodes.put(1, hosts.dataplane(1));
        apply(1, WireGuardStage.ON, ALL);
        assertThat(reaches(1, 2, TIMEOUT)).isTrue();
        assertThat(runInWireGuard(1, "wg show $wg latest-handshakes")).contains(handshakes);
    }

    @Test
    void withoutItsInterfaceANodeSendsNothingUntilItIsRepaired() throws IOException {
        start(WireGuardStage.ON);
        awaitPath(1, 2);
        nodes.get(1).close();
        runInWireGuard(1, "ip link del $wg");
        assertThat(reaches(1, 2, Duration.ofSeconds(1))).isFalse();
        nodes.put(1, hosts.dataplane(1));
        var _ = nodes.get(1).apply(state(1, WireGuardStage.ON, ALL));
        awaitPath(1, 2);
        runInWireGuard(1, "ip link del $wg; nft flush ruleset");
        awaitPath(1, 2);
        assertThat(runInWireGuard(1, "nft list tables")).contains("panal_senders");
        assertThat(drainFrames()).noneMatch(EncryptedOverlayTest::isReadable);
    }

    @Test
    void aNodeSendsOnlyAsItselfAndIntoItsOwnNetworks() throws IOException {
        start(WireGuardStage.ON);
        awaitPath(1, 2);
        awaitPath(3, 2);
        apply(2, WireGuardStage.ON, List.of(1, 2));
        long before = datagramsAt(2);
        assertThat(reaches(3, 2, Duration.ofSeconds(1))).isFalse();
        runInWireGuard(
                3,
                "nft 'table ip other { chain out { type filter hook output priority 0; ip saddr set %s; }; }'"
                        .formatted(Hosts.address(1)));
        assertThat(reaches(3, 2, Duration.ofSeconds(1))).isFalse();
        // A node of a swarm without WireGuard sends plain VXLAN.
        apply(3, WireGuardStage.OFF, ALL);
        apply(2, WireGuardStage.ON, ALL);
        assertThat(reaches(3, 2, Duration.ofSeconds(1))).isFalse();
        assertThat(reaches(1, 2, TIMEOUT)).isTrue();
        assertThat(datagramsAt(2)).isEqualTo(before + 1);
    }

    @Test
    void aRemovedNodeIsCutOffAtOnce() throws IOException {
        start(WireGuardStage.ON);
        awaitPath(3, 2);
        peers.removeLast();
        apply(2, WireGuardStage.ON, ALL);
        long before = datagramsAt(2);
        assertThat(reaches(3, 2, Duration.ofSeconds(1))).isFalse();
        assertThat(datagramsAt(2)).isEqualTo(before);
    }

    @Test
    void aThousandPeersComeAndGoWithoutALostDatagram() throws IOException {
        start(WireGuardStage.ON);
        awaitPath(1, 2);
        Random random = new Random(1);
        IntFunction<WireGuardOrders.Peer> simulated = number -> {
            byte[] key = new byte[32];
            random.nextBytes(key);
            return new WireGuardOrders.Peer(
                    "198.18.%d.%d".formatted(number / 250, number % 250 + 1),
                    PORT,
                    Base64.getEncoder().encodeToString(key));
        };
        IntStream.range(0, 1000).mapToObj(simulated).forEach(peers::add);
        peers.add(new WireGuardOrders.Peer(
                "198.19.0.1", 70_000, simulated.apply(0).publicKey()));
        for (int round = 0; round < 10; round++) {
            IntStream.range(round * 100, round * 100 + 100)
                    .forEach(number -> peers.set(3 + number, simulated.apply(1000 + number)));
            apply(1, WireGuardStage.ON, ALL);
            assertThat(reaches(1, 2, TIMEOUT)).isTrue();
        }
        assertThat(runInWireGuard(1, "wg show $wg peers").lines()).hasSize(1002);
        assertThat(runInWireGuard(1, "wg show $wg allowed-ips")).doesNotContain("198.18.0.1/");
    }

    @Test
    void aClosedPortIsNamed() throws Exception {
        Hosts.runOn(
                3, "nft", "table inet wall { chain in { type filter hook input priority 0; udp dport 7946 drop; }; }");
        start(WireGuardStage.ON);
        assertThat(nodes.get(1).handshakes().awaitFirst(TIMEOUT)).isEmpty();
        assertThat(nodes.get(3).handshakes().awaitFirst(Duration.ofSeconds(1)))
                .get()
                .asString()
                .contains("open 7946/udp");
    }

    @Test
    void aNodeThatCannotEncryptRejectsTasksUntilItsPortIsFree() throws IOException {
        start(WireGuardStage.OFF);
        nodes.get(1).detach("task1");
        try (var _ = Hosts.host(1).enter(() -> DatagramChannel.open().bind(new InetSocketAddress(PORT)))) {
            assertThat(nodes.get(1).apply(state(1, WireGuardStage.ON, ALL)))
                    .singleElement()
                    .asString()
                    .contains("another program uses 7946/udp");
            assertThatThrownBy(() -> nodes.get(1).attach(task(1)))
                    .hasMessageContaining("network safe is not usable on this node")
                    .hasMessageContaining("7946/udp");
        }
        apply(1, WireGuardStage.ON, ALL);
        apply(2, WireGuardStage.ON, ALL);
        var _ = nodes.get(1).attach(task(1));
        awaitPath(1, 2);
    }

    @Test
    void aNodeThatLeavesKeepsNoKeyAndNoSocket() throws IOException {
        start(WireGuardStage.ON);
        awaitPath(1, 2);
        nodes.get(1).clear();
        assertThat(hosts.runDirectory(1).resolve("network")).isDirectoryNotContaining("glob:**wireguard*");
        Instant deadline = Instant.now().plus(TIMEOUT);
        while (Hosts.runOn(1, "ss", "-Hlun").contains(":7946")) {
            assertThat(Instant.now()).as("the port is free").isBefore(deadline);
        }
        assertThat(nodes.get(1).handshakes().report().publicKey())
                .isNotEqualTo(peers.getFirst().publicKey());
    }
}
