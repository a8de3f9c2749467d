package io.panal.network.encryption;

import io.panal.kernel.system.UdpSocket;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Sends and receives the frames of one encrypted network. Only the link's thread uses it.
final class ActiveNetwork {
    private static final int FRAMES_PER_BATCH_MAX = 64;
    private static final int MAC_BYTES = 6;
    private static final int FRAME_BYTES_MAX = UdpSocket.DATAGRAM_BYTES_MAX - Frames.HEADER_BYTES - Frames.TAG_BYTES;

    private final SharedResources shared;
    private final TunnelDevice device;
    private final Peer.Context context;
    private final Map<InetAddress, Peer> peers = new HashMap<>();
    private final Optional<KernelTunnels> kernelTunnels;
    /// By generation of the network's key. They are cached, because anybody can send handshakes, so each
    /// must be cheap to reject.
    private final Map<Integer, byte[]> handshakeKeys = new HashMap<>();
    private EncryptedNetwork desired;

    /// What all encrypted networks of a node share.
    ///
    /// @param local this node's addresses, and the port of all nodes
    /// @param kernel this node's kernel, if it can encrypt
    record SharedResources(
            UdpSocket datagrams,
            EncryptionLink.LocalEndpoint local,
            Peer.RandomNumbers random,
            Buffers buffers,
            Optional<KernelEncryption> kernel) {}

    /// Buffers for the frame and the packet that are being processed.
    static final class Buffers {
        final MemorySegment nativeFrame;
        final byte[] frame = new byte[UdpSocket.DATAGRAM_BYTES_MAX];
        final byte[] packet = new byte[UdpSocket.DATAGRAM_BYTES_MAX];

        Buffers(Arena arena) {
            nativeFrame = arena.allocate(UdpSocket.DATAGRAM_BYTES_MAX, 8);
        }
    }

    ActiveNetwork(EncryptedNetwork desired, TunnelDevice device, SharedResources shared) throws IOException {
        this.desired = desired;
        this.device = device;
        this.shared = shared;
        this.context =
                new Peer.Context(desired.id(), desired.vni(), shared.random().next());
        this.kernelTunnels = shared.kernel().isPresent()
                ? Optional.of(KernelTunnels.open(
                        new KernelTunnels.LocalSide(
                                shared.kernel().get(),
                                (Inet4Address) shared.local().source(),
                                device.inside()),
                        context))
                : Optional.empty();
    }

    String id() {
        return context.network();
    }

    int vni() {
        return context.vni();
    }

    TunnelDevice device() {
        return device;
    }

    /// What the kernels handle without this process.
    ///
    /// @param hosts the peers for which the kernels on both sides encrypt
    record IpsecState(Set<InetAddress> hosts, KernelEncryption.InstalledState installed) {
        static final IpsecState NONE = new IpsecState(Set.of(), KernelEncryption.InstalledState.NOTHING);
    }

    IpsecState ipsecState() {
        return kernelTunnels
                .map(tunnels -> new IpsecState(tunnels.confirmedPeers(), tunnels.expectedKernelState()))
                .orElse(IpsecState.NONE);
    }

    /// Applies new orders. Keys that were replaced are never used again.
    ///
    /// @throws IOException if the network must be started again
    void update(EncryptedNetwork next) throws IOException {
        OverlayKeys keys = next.keys().present() >= desired.keys().present() ? next.keys() : desired.keys();
        desired = new EncryptedNetwork(next.id(), next.vni(), keys, next.hostOfMac());
        handshakeKeys.clear();
        peers.values().forEach(peer -> peer.forgetOldKeys(keys));
        if (kernelTunnels.isPresent()) {
            kernelTunnels.get().update(keys);
        }
        for (Inet4Address host : desired.hostOfMac().values()) {
            peers.computeIfAbsent(host, this::newPeer);
        }
        peers.values().forEach(this::handshakeIfUnknown);
        peers.values().forEach(this::refreshIpsecHandshake);
    }

    private Peer newPeer(InetAddress host) {
        return new Peer(host.getAddress(), context, System.nanoTime());
    }

    private void handshakeIfUnknown(Peer peer) {
        if (!peer.hasRunId()) {
            startHandshake(peer);
        }
    }

    /// If the kernels exchange all frames, this process cannot notice by a packet that a peer has restarted. So it
    /// asks regularly.
    private void refreshIpsecHandshake(Peer peer) {
        boolean isConfirmed = kernelTunnels
                .filter(tunnels -> tunnels.isConfirmed(peer.host()))
                .isPresent();
        if (isConfirmed && peer.isHandshakeRefreshDue(System.nanoTime())) {
            startHandshake(peer);
        }
    }

    private void startHandshake(Peer peer) {
        if (peer.tryAcquireHandshake(System.nanoTime())) {
            sendHandshake(peer, peer.challenge(shared.random()), 0);
        }
    }

    private void sendHandshake(Peer peer, long challenge, long response) {
        OverlayKeys keys = desired.keys();
        KernelTunnels.IpsecStatus report =
                kernelTunnels.map(tunnels -> tunnels.report(peer.host())).orElse(KernelTunnels.IpsecStatus.NONE);
        PeerHandshake handshake = new PeerHandshake(
                desired.vni(),
                keys.present(),
                context.runId(),
                challenge,
                response,
                report.peerRun(),
                report.hasReceived(),
                shared.local().advertised());
        byte[] key = handshakeKey(keys.present()).orElseThrow();
        byte[] packet = handshake.encode(key, peer.address());
        shared.datagrams()
                .send(packet, packet.length, peer.address(), shared.local().port());
    }

    /// Encrypts and sends frames that the kernel has queued at the TAP interface, up to a limit.
    ///
    /// @throws IOException if the interface was removed
    void sendFrames() throws IOException {
        byte[] frame = shared.buffers().frame;
        for (int i = 0; i < FRAMES_PER_BATCH_MAX; i++) {
            int length = device.tap().read(shared.buffers().nativeFrame);
            if (length < 0) {
                break;
            }
            MemorySegment.copy(shared.buffers().nativeFrame, ValueLayout.JAVA_BYTE, 0, frame, 0, length);
            sendFrame(frame, length);
        }
        shared.datagrams().flush();
    }

    private void sendFrame(byte[] frame, int length) {
        if (length < 2 * MAC_BYTES + 2 || length > FRAME_BYTES_MAX) {
            return;
        }
        Inet4Address host = desired.hostOfMac().get(destinationMac(frame));
        if (host == null) {
            NeighbourReplies.reply(frame, length, mac -> desired.hostOfMac().containsKey(mac))
                    .ifPresent(reply -> writeToTap(reply, reply.length));
            return;
        }
        Peer peer = peers.computeIfAbsent(host, this::newPeer);
        if (peer.hasRunId()) {
            encryptAndSend(peer, frame, length);
            if (kernelTunnels.filter(tunnels -> tunnels.isUndecided(host)).isPresent()) {
                startHandshake(peer);
            }
        } else {
            peer.queueFrame(Arrays.copyOf(frame, length));
            startHandshake(peer);
        }
    }

    private void encryptAndSend(Peer peer, byte[] frame, int length) {
        OverlayKeys keys = desired.keys();
        byte[] packet = shared.buffers().packet;
        int encrypted = peer.encryptor(keys).encrypt(peer.nextHeader(keys), frame, length, packet);
        shared.datagrams()
                .send(packet, encrypted, peer.address(), shared.local().port());
    }

    private Optional<byte[]> handshakeKey(int generation) {
        return desired.keys()
                .secret(generation)
                .map(secret ->
                        handshakeKeys.computeIfAbsent(generation, _ -> KeyDerivation.handshakeKey(secret, desired.id())));
    }

    private static long destinationMac(byte[] frame) {
        ByteBuffer bytes = ByteBuffer.wrap(frame);
        return ((bytes.getShort(0) & 0xffffL) << 32) | (bytes.getInt(2) & 0xffffffffL);
    }

    private void writeToTap(byte[] frame, int length) {
        MemorySegment.copy(frame, 0, shared.buffers().nativeFrame, ValueLayout.JAVA_BYTE, 0, length);
        device.tap().write(shared.buffers().nativeFrame, length);
    }

    /// Handles an encrypted frame in the packet buffer. If it cannot be decrypted, one of the two nodes may not
    /// know the other's current run, so this node starts a handshake.
    ///
    /// @param sender source address of the packet, which anybody can forge
    void receive(Frames.Header header, int length, Inet4Address sender) {
        for (Peer peer : peers.values()) {
            if (peer.isCurrentRun(header.sender())) {
                peer.decryptor(header.generation(), desired.keys()).ifPresent(decryptor -> {
                    int decrypted = decryptor.decrypt(header, shared.buffers().packet, length, shared.buffers().frame);
                    if (decrypted > 0) {
                        writeToTap(shared.buffers().frame, decrypted);
                    } else {
                        startHandshake(peer);
                    }
                });
                return;
            }
        }
        Optional.ofNullable(peers.get(sender))
                .ifPresentOrElse(this::startHandshake, () -> peers.values().forEach(this::handshakeIfUnknown));
    }

    /// Handles a handshake message in the packet buffer.
    ///
    /// @throws IOException if the network must be started again
    void receive(PeerHandshake handshake) throws IOException {
        Peer peer = peers.get(handshake.from());
        if (peer == null
                || handshakeKey(handshake.generation())
                        .filter(key -> PeerHandshake.isAuthentic(
                                shared.buffers().packet,
                                key,
                                shared.local().advertised().getAddress()))
                        .isEmpty()) {
            return;
        }
        boolean isResponse = peer.acceptResponse(handshake);
        if (isResponse) {
            peer.drainQueuedFrames().forEach(frame -> encryptAndSend(peer, frame, frame.length));
        }
        boolean mustNotifyPeer = kernelTunnels.isPresent() && updateTunnels(kernelTunnels.get(), handshake, isResponse);
        if (handshake.challenge() != 0) {
            long challenge = peer.isCurrentRun(handshake.runId()) ? 0 : peer.challenge(shared.random());
            sendHandshake(peer, challenge, handshake.challenge());
        } else if (mustNotifyPeer) {
            sendHandshake(peer, 0, 0);
        }
    }

    /// @return whether this kernel now decrypts the peer's packets, and the peer does not know that yet
    private boolean updateTunnels(KernelTunnels tunnels, PeerHandshake handshake, boolean isResponse)
            throws IOException {
        boolean isNew = isResponse && tunnels.onPeerRunConfirmed((Inet4Address) handshake.from(), handshake.runId());
        tunnels.onHandshake((Inet4Address) handshake.from(), handshake, isResponse);
        return isNew && handshake.decrypts() == context.runId();
    }
}
