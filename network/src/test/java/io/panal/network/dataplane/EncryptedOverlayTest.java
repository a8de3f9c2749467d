package io.panal.network.dataplane;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.panal.kernel.system.NetworkNamespace;
import io.panal.kernel.system.TapDevice;
import io.panal.kernel.testing.RequiresRoot;
import io.panal.network.encryption.KernelEncryption;
import io.panal.network.encryption.OverlayKeys;
import io.panal.network.plan.NetworkState;
import io.panal.network.plan.OverlayNetwork;
import io.panal.network.plan.TaskNetwork;
import io.panal.network.task.ReplyRouting;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.net.DatagramPacket;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.net.StandardProtocolFamily;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/// Verifies an encrypted overlay between two hosts with a task each, on the real kernel.
///
/// The tests capture and inject packets on the network between the hosts. Each test runs with encryption by both
/// daemons, by both kernels (IPsec), and with IPsec available on only a single host.
@ParameterizedClass(name = "{0}")
@EnumSource(EncryptedOverlayTest.Mode.class)
@RequiresRoot
class EncryptedOverlayTest {
    private static final int ENCRYPTION_PORT = 4790;
    private static final int TUNNEL_PORT = 4789;
    private static final int PROTOCOL_OFFSET = 23;
    private static final int PORT_OFFSET = 36;
    private static final int UDP = 17;
    private static final int TCP = 6;
    private static final int ESP = 50;
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private final Mode mode;
    private Hosts hosts;
    private Dataplane first;
    private Dataplane second;

    /// Selects which hosts may encrypt in the kernel with IPsec, instead of in the daemon: neither host, both
    /// hosts, or only the first host.
    enum Mode {
        DAEMONS,
        KERNELS,
        ONE_KERNEL;

        boolean isByKernel(int host) {
            return switch (this) {
                case DAEMONS -> false;
                case KERNELS -> true;
                case ONE_KERNEL -> host == 1;
            };
        }
    }

    EncryptedOverlayTest(Mode mode) {
        this.mode = mode;
    }

    private static boolean hasIpsec() throws IOException {
        Optional<KernelEncryption> kernel = KernelEncryption.openIfSupported(NetworkNamespace.ofProcess());
        if (kernel.isPresent()) {
            kernel.get().close();
        }
        return kernel.isPresent();
    }

    @BeforeEach
    void startHosts() throws IOException {
        assumeTrue(mode == Mode.DAEMONS || hasIpsec(), "this kernel has no IPsec");
        hosts = new Hosts(2);
        first = start(1, keys(1));
        second = start(2, keys(1));
        var _ = first.attach(task(1));
        Sandbox server = second.attach(task(2));
        hosts.serve(new NetworkNamespace(server.namespace()), "server", 80);
        awaitKernels();
    }

    @AfterEach
    void stopHosts() throws Exception {
        if (hosts != null) {
            hosts.close();
        }
    }

    private Dataplane start(int host, OverlayKeys keys) throws IOException {
        Dataplane started = hosts.dataplane(
                host,
                new Dataplane.Tuning(
                        ReplyRouting.ofThisKernel(), PeriodicCheck.DEFAULT_INTERVAL, mode.isByKernel(host)));
        assertThat(started.apply(state(host, keys))).isEmpty();
        return started;
    }

    /// Waits until both hosts have switched to IPsec, if the mode is `KERNELS`. The daemons encrypt until both
    /// hosts have agreed on the switch.
    private void awaitKernels() throws IOException {
        Instant deadline = Instant.now().plus(TIMEOUT);
        while (mode == Mode.KERNELS && !(bypassesDaemon(1) && bypassesDaemon(2))) {
            assertThat(Instant.now()).as("both kernels encrypt").isBefore(deadline);
            exchangeDatagrams(1, 10);
        }
    }

    private boolean bypassesDaemon(int host) {
        return Hosts.run("nsenter", overlayNamespaceFlag(host), "bridge", "fdb", "show")
                .contains("dst " + Hosts.address(3 - host));
    }

    private String overlayNamespaceFlag(int host) {
        return "--net=" + hosts.runDirectory(host).resolve("network/overlays/4098-safenetwork");
    }

    /// Returns overlay keys as the managers rotate the keys: the generation `present` encrypts, and the previous
    /// and the next generation can also decrypt.
    private static OverlayKeys keys(int present) {
        TreeMap<Integer, byte[]> secrets = new TreeMap<>();
        for (int generation = Math.max(1, present - 1); generation <= present + 1; generation++) {
            secrets.put(
                    generation,
                    ("the secret of generation %6d".formatted(generation)).getBytes(StandardCharsets.UTF_8));
        }
        return new OverlayKeys(present, secrets);
    }

    private static NetworkState state(int host, OverlayKeys keys) {
        OverlayNetwork overlay = new OverlayNetwork(
                "safenetwork",
                "safe",
                4098,
                List.of(new OverlayNetwork.Subnet("10.0.9.0/24", "10.0.9.1")),
                0,
                false,
                false,
                Optional.empty(),
                Optional.of(keys),
                List.of(new OverlayNetwork.Peer("10.0.9.1" + (3 - host), Hosts.address(3 - host))),
                List.of(),
                List.of());
        return new NetworkState(Hosts.address(host), TUNNEL_PORT, List.of(overlay));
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

    private NetworkNamespace client() {
        return new NetworkNamespace(hosts.runDirectory(1).resolve("netns/task1"));
    }

    /// Sends `count` UDP datagrams with recognizable plaintext in sequence, and asserts the server's response to
    /// each datagram.
    private void exchangeDatagrams(int count, int bytes) throws IOException {
        byte[] content = "Pages ".repeat(bytes / 6 + 1).substring(0, bytes).getBytes(StandardCharsets.UTF_8);
        try (DatagramChannel channel = client().enter(() ->
                DatagramChannel.open(StandardProtocolFamily.INET).connect(new InetSocketAddress("10.0.9.12", 80)))) {
            channel.socket().setSoTimeout((int) TIMEOUT.toMillis());
            for (int i = 0; i < count; i++) {
                channel.write(ByteBuffer.wrap(content));
                DatagramPacket response = new DatagramPacket(new byte[200], 200);
                channel.socket().receive(response);
                assertThat(new String(response.getData(), 0, response.getLength(), StandardCharsets.UTF_8))
                        .isEqualTo("server 10.0.9.11");
            }
        }
    }

    /// Retries until the server is reachable, because a task does not repeat a failed neighbour discovery
    /// immediately.
    private void awaitServer() throws IOException {
        Instant deadline = Instant.now().plus(TIMEOUT);
        String response = "";
        while (!response.startsWith("server")) {
            assertThat(Instant.now()).as("the server can be reached").isBefore(deadline);
            try {
                response = hosts.fetch(client(), "10.0.9.12", 80);
            } catch (IOException _) {
                response = "";
            }
        }
    }

    private void awaitResponse(SocketChannel connection) throws IOException {
        Instant deadline = Instant.now().plus(TIMEOUT);
        String response = "";
        while (!response.startsWith("server")) {
            assertThat(Instant.now()).as("an answer on the connection").isBefore(deadline);
            try {
                response = Hosts.sendRequest(connection);
            } catch (SocketTimeoutException _) {
                response = "";
            }
        }
    }

    /// Returns the Ethernet frames that the TAP device has captured since the last call.
    private static List<byte[]> drainFrames(TapDevice tap) throws IOException {
        List<byte[]> captured = new ArrayList<>();
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment frame = arena.allocate(65536);
            for (int length = tap.read(frame); length >= 0; length = tap.read(frame)) {
                captured.add(frame.asSlice(0, length).toArray(ValueLayout.JAVA_BYTE));
            }
        }
        return captured;
    }

    private static boolean isIpv4(byte[] frame, int protocol) {
        return frame.length > PORT_OFFSET + 2 && frame[12] == 8 && frame[13] == 0 && frame[PROTOCOL_OFFSET] == protocol;
    }

    private static boolean isUdp(byte[] frame, int port) {
        return isIpv4(frame, UDP) && ((frame[PORT_OFFSET] & 0xff) << 8 | frame[PORT_OFFSET + 1] & 0xff) == port;
    }

    private boolean isEncrypted(byte[] frame) {
        return mode == Mode.KERNELS ? isIpv4(frame, ESP) : isUdp(frame, ENCRYPTION_PORT);
    }

    /// Returns the offset in a frame of the low bytes of the sequence number, by which the receiver detects a
    /// replayed packet.
    private int sequenceNumberOffset() {
        return mode == Mode.KERNELS ? 14 + 20 + 6 : 42 + 16 + 6;
    }

    private static void inject(TapDevice tap, byte[] frame) {
        try (Arena arena = Arena.ofConfined()) {
            tap.write(arena.allocateFrom(ValueLayout.JAVA_BYTE, frame), frame.length);
        }
    }

    /// Returns the number of UDP datagrams that the server's network namespace has received, from
    /// `/proc/net/snmp`.
    private long datagramsAtServer() {
        String counts =
                Hosts.run("nsenter", "--net=" + hosts.runDirectory(2).resolve("netns/task2"), "cat", "/proc/net/snmp");
        return Long.parseLong(counts.lines()
                .filter(line -> line.startsWith("Udp: ") && Character.isDigit(line.charAt(5)))
                .findFirst()
                .orElseThrow()
                .split(" ")[1]);
    }

    @Test
    void noFrameOnTheNetworkIsReadable() throws IOException {
        TapDevice tap = hosts.openCaptureTap();
        drainFrames(tap);
        exchangeDatagrams(3, 1300);
        exchangeDatagrams(1, 4000);
        assertThat(hosts.fetch(client(), "10.0.9.12", 80)).isEqualTo("server 10.0.9.11");

        List<byte[]> captured = drainFrames(tap);
        assertThat(captured.stream().filter(this::isEncrypted)).hasSizeGreaterThanOrEqualTo(10);
        assertThat(captured).noneMatch(frame -> isUdp(frame, TUNNEL_PORT)).noneMatch(frame -> {
            String text = new String(frame, StandardCharsets.ISO_8859_1);
            return text.contains("Pages") || text.contains("server");
        });
        assertThat(Hosts.runOn(1, "ip", "link")).doesNotContain("vx0").doesNotContain("esp0");
        assertThat(Hosts.run("nsenter", "--net=" + client().path(), "ip", "link", "show", "eth0"))
                .contains("mtu 1393");
    }

    @Test
    void dropsReplayedAndTamperedPackets() throws IOException {
        TapDevice tap = hosts.openCaptureTap();
        exchangeDatagrams(1, 100);
        drainFrames(tap);
        long before = datagramsAtServer();
        exchangeDatagrams(5, 100);
        List<byte[]> encrypted =
                drainFrames(tap).stream().filter(this::isEncrypted).toList();
        assertThat(encrypted).hasSizeGreaterThanOrEqualTo(10);
        assertThat(datagramsAtServer()).isEqualTo(before + 5);
        for (byte[] frame : encrypted) {
            inject(tap, frame);
            byte[] changed = frame.clone();
            changed[changed.length - 20] ^= 1;
            inject(tap, changed);
            byte[] later = frame.clone();
            later[sequenceNumberOffset()] ^= 1;
            inject(tap, later);
        }
        exchangeDatagrams(1, 100);
        assertThat(datagramsAtServer()).isEqualTo(before + 6);

        second.close();
        second = start(2, keys(1));
        awaitKernels();
        before = datagramsAtServer();
        encrypted.forEach(frame -> inject(tap, frame));
        exchangeDatagrams(1, 100);
        assertThat(datagramsAtServer()).as("also after a restart").isEqualTo(before + 1);
    }

    @Test
    void aNodeWithOtherKeysReceivesNothing() throws IOException {
        OverlayKeys others = new OverlayKeys(1, new TreeMap<>(Map.of(1, new byte[32], 2, new byte[32])));
        second.clear();
        second.close();
        second = start(2, others);
        Sandbox server = second.attach(task(2));
        hosts.serve(new NetworkNamespace(server.namespace()), "server", 80);

        assertThatThrownBy(() -> hosts.fetch(client(), "10.0.9.12", 80)).isInstanceOf(IOException.class);
        assertThat(datagramsAtServer()).isZero();
    }

    @Test
    void connectionsContinueDuringKeyRotation() throws IOException {
        SocketChannel connection = hosts.connect(client(), "10.0.9.12", 80);
        for (int present = 2; present < 12; present++) {
            assertThat(first.apply(state(1, keys(present)))).isEmpty();
            awaitResponse(connection);
            assertThat(second.apply(state(2, keys(present)))).isEmpty();
            awaitResponse(connection);
        }
        assertThat(hosts.fetch(client(), "10.0.9.12", 80)).isEqualTo("server 10.0.9.11");
    }

    @Test
    void aConnectionSurvivesPacketLossAndRestartsOfBothDaemons() throws IOException {
        SocketChannel connection = hosts.connect(client(), "10.0.9.12", 80);
        awaitResponse(connection);
        for (int host = 1; host <= 2; host++) {
            Hosts.runOn(
                    host,
                    "nft",
                    "add table inet loss; add chain inet loss in { type filter hook input priority 0; };"
                            + " add rule inet loss in meta l4proto { 17, 50 } numgen random mod 100 < 5 drop");
        }
        IntStream.range(0, 40).forEach(_ -> {
            try {
                awaitResponse(connection);
            } catch (IOException broken) {
                throw new UncheckedIOException(broken);
            }
        });
        first.close();
        first = start(1, keys(1));
        awaitResponse(connection);
        second.close();
        second = start(2, keys(1));
        awaitResponse(connection);
    }

    /// Verifies that traffic resumes after a peer's restart although a handshake is lost. Without the peer's
    /// handshake, a host would keep encrypting for the peer's previous run.
    @Test
    void aHostDetectsAPeersRestartEvenIfTheFirstHandshakeIsLost() throws IOException {
        SocketChannel connection = hosts.connect(client(), "10.0.9.12", 80);
        awaitResponse(connection);
        // Drops handshakes that contain a response, but no challenge.
        Hosts.runOn(
                1,
                "nft",
                "add table inet loss; add chain inet loss in { type filter hook input priority 0; };"
                        + " add rule inet loss in udp dport 4790 @th,64,8 2 @th,192,64 0 counter drop");
        second.close();
        second = start(2, keys(1));
        Instant deadline = Instant.now().plus(TIMEOUT);
        while (Hosts.runOn(1, "nft", "list", "chain", "inet", "loss", "in").contains("packets 0 ")) {
            assertThat(Instant.now()).as("a handshake was dropped").isBefore(deadline);
        }
        Hosts.runOn(1, "nft", "delete", "table", "inet", "loss");

        awaitResponse(connection);
    }

    @Test
    void repairsAnOverlayThatAnotherProgramChanged() throws IOException {
        assertThat(hosts.fetch(client(), "10.0.9.12", 80)).isEqualTo("server 10.0.9.11");
        Hosts.run("nsenter", overlayNamespaceFlag(1), "ip", "link", "del", "vx0");
        assertThat(first.examine(true)).isNotEmpty();

        assertThat(hosts.fetch(client(), "10.0.9.12", 80)).isEqualTo("server 10.0.9.11");
        assertThat(first.examine(false)).isEmpty();
    }

    @Test
    void withoutKeysNothingIsSentUntilTheyAreRepaired() throws IOException {
        first.close();
        TapDevice tap = hosts.openCaptureTap();
        if (mode.isByKernel(1)) {
            Hosts.runOn(1, "ip", "xfrm", "policy", "flush");
            Hosts.runOn(1, "ip", "xfrm", "state", "flush");
        }
        assertThatThrownBy(() -> hosts.fetch(client(), "10.0.9.12", 80)).isInstanceOf(IOException.class);
        assertThat(drainFrames(tap)).noneMatch(frame -> isIpv4(frame, UDP) || isIpv4(frame, TCP) || isIpv4(frame, ESP));

        first = start(1, keys(1));
        awaitServer();
        awaitKernels();
        if (mode.isByKernel(1)) {
            Hosts.runOn(1, "ip", "xfrm", "policy", "flush");
            assertThat(first.examine(true)).isNotEmpty();
        }
        awaitKernels();
        assertThat(hosts.fetch(client(), "10.0.9.12", 80)).isEqualTo("server 10.0.9.11");
        assertThat(first.examine(false)).isEmpty();
    }

    @Test
    void kernelsEncryptWithoutDaemonsAndGetNewKeysFromTheNextOnes() throws IOException {
        SocketChannel connection = hosts.connect(client(), "10.0.9.12", 80);
        first.close();
        second.close();
        if (mode == Mode.KERNELS) {
            assertThat(Hosts.sendRequest(connection)).startsWith("server");
            exchangeDatagrams(20, 1000);
        }
        first = start(1, keys(2));
        second = start(2, keys(2));
        awaitResponse(connection);
        awaitKernels();
        if (mode == Mode.KERNELS) {
            assertThat(Hosts.runOn(1, "ip", "xfrm", "state").split("proto esp"))
                    .as("three keys for decryption, one for encryption, and the text before the first")
                    .hasSize(5);
        }
    }

    @Test
    void theDaemonsEncryptWhereAFirewallBlocksIpsec() throws IOException {
        second.close();
        Hosts.runOn(
                2,
                "nft",
                "add table inet wall; add chain inet wall in { type filter hook input priority -400; };"
                        + " add rule inet wall in meta l4proto 50 drop");
        second = start(2, keys(1));

        SocketChannel connection = hosts.connect(client(), "10.0.9.12", 80);
        awaitResponse(connection);
        exchangeDatagrams(20, 100);
        assertThat(bypassesDaemon(1)).isFalse();
    }

    @Test
    void removesAllIpsecStateWithTheNetwork() throws IOException {
        first.clear();
        second.detach("task2");
        assertThat(second.apply(new NetworkState(Hosts.address(2), TUNNEL_PORT, List.of())))
                .isEmpty();

        for (int host = 1; host <= 2; host++) {
            assertThat(Hosts.runOn(host, "ip", "link")).doesNotContain("panal4098");
            if (mode.isByKernel(host)) {
                assertThat(Hosts.runOn(host, "ip", "xfrm", "state")).isEmpty();
                assertThat(Hosts.runOn(host, "ip", "xfrm", "policy")).isEmpty();
            }
        }
    }

    @Test
    void aNodeThatCannotEncryptRejectsTheTaskWithTheReason() throws IOException {
        first.clear();
        hosts.serve(Hosts.host(1), "other", ENCRYPTION_PORT);
        assertThat(first.apply(state(1, keys(1)))).singleElement().asString().contains("UDP port 4790");

        assertThatThrownBy(() -> first.attach(task(1)))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("network safe is not usable on this node")
                .hasMessageContaining("UDP port 4790");
    }

    @Test
    void theEncryptionThreadRunsOnlyWithEncryptedNetworks() throws IOException {
        assertThat(encryptionThreads()).isEqualTo(2);
        first.clear();
        second.clear();
        assertThat(encryptionThreads()).isZero();
    }

    private static long encryptionThreads() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().equals("encryption"))
                .count();
    }
}
