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

/// Encrypts, sends, receives and decrypts the frames of a single encrypted overlay. Confined to the thread of
/// [EncryptionLink].
final class ActiveNetwork {
    /// Limits the frames that are read from the TAP interface and encrypted at one wake-up.
    private static final int FRAMES_PER_BATCH_MAX = 64;
    /// The length of an Ethernet address.
    private static final int MAC_BYTES = 6;
    /// The largest Ethernet frame that fits into one UDP datagram after encryption.
    private static final int FRAME_BYTES_MAX = UdpSocket.DATAGRAM_BYTES_MAX - Frames.HEADER_BYTES - Frames.TAG_BYTES;

    /// The UDP socket, buffers and local addresses that all encrypted overlays share.
    private final SharedResources shared;
    /// The overlay's TAP interface, through which plaintext frames are read and written.
    private final TunnelDevice device;
    /// The network ID, VXLAN ID and random session ID of this encrypted overlay.
    private final Peer.Context context;
    /// The handshake state and frame keys of each other node, by node address.
    private final Map<InetAddress, Peer> peers = new HashMap<>();
    /// The IPsec tunnels to other nodes; empty if this node does not use kernel encryption.
    private final Optional<KernelTunnels> kernelTunnels;
    /// Caches the keys that authenticate handshakes, by generation of the network key. Any host can send
    /// handshakes, so rejecting a forgery must be cheap.
    private final Map<Integer, byte[]> handshakeKeys = new HashMap<>();
    /// The overlay's current keys and remote endpoints, as sent by the leader.
    private EncryptedNetwork desired;

    /// The socket, buffers and settings that all encrypted networks of a node share.
    ///
    /// @param local this node's addresses, and the UDP port of all nodes
    /// @param kernel the kernel's IPsec support; empty if unavailable
    record SharedResources(
            UdpSocket datagrams,
            EncryptionLink.LocalEndpoint local,
            Peer.RandomNumbers random,
            Buffers buffers,
            Optional<KernelEncryption> kernel) {}

    /// The reusable buffers for the plaintext frame and the encrypted packet that are being processed.
    static final class Buffers {
        /// The off-heap buffer for reading and writing frames at the TAP interface.
        final MemorySegment nativeFrame;
        /// The plaintext Ethernet frame that is being processed.
        final byte[] frame = new byte[UdpSocket.DATAGRAM_BYTES_MAX];
        /// The UDP payload that is being processed: an encrypted frame or a handshake.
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

    /// Returns the network ID of this encrypted overlay.
    String id() {
        return context.network();
    }

    /// Returns the VXLAN ID of this encrypted overlay.
    int vni() {
        return context.vni();
    }

    /// Returns the overlay's TAP interface, through which plaintext frames are read and written.
    TunnelDevice device() {
        return device;
    }

    /// The part of a network's encryption that the kernel performs without this process.
    ///
    /// @param hosts the peers with which both sides use kernel IPsec
    record IpsecState(Set<InetAddress> hosts, KernelEncryption.InstalledState installed) {
        /// The state of an overlay that uses kernel IPsec with no other node.
        static final IpsecState NONE = new IpsecState(Set.of(), KernelEncryption.InstalledState.NOTHING);
    }

    /// Returns the nodes that are reached by kernel IPsec, and the installed security associations.
    IpsecState ipsecState() {
        return kernelTunnels
                .map(tunnels -> new IpsecState(tunnels.confirmedPeers(), tunnels.expectedKernelState()))
                .orElse(IpsecState.NONE);
    }

    /// Applies new keys and peers from the leader, and starts the handshakes that are due. Never reverts to a
    /// replaced key.
    ///
    /// @throws IOException if the network must be restarted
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

    /// Creates the encryption state for another node, before any handshake.
    private Peer newPeer(InetAddress host) {
        return new Peer(host.getAddress(), context, System.nanoTime());
    }

    /// Starts a handshake with a peer unless an earlier handshake has succeeded.
    private void handshakeIfUnknown(Peer peer) {
        if (!peer.hasRunId()) {
            startHandshake(peer);
        }
    }

    /// Detects restarts of an IPsec peer, by repeating the handshake if there was no recent contact. The kernel
    /// handles all IPsec traffic, so this process would not otherwise notice a restart.
    private void refreshIpsecHandshake(Peer peer) {
        boolean isConfirmed = kernelTunnels
                .filter(tunnels -> tunnels.isConfirmed(peer.host()))
                .isPresent();
        if (isConfirmed && peer.isHandshakeRefreshDue(System.nanoTime())) {
            startHandshake(peer);
        }
    }

    /// Sends a handshake challenge to a peer, subject to the peer's rate limit.
    private void startHandshake(Peer peer) {
        if (peer.tryAcquireHandshake(System.nanoTime())) {
            sendHandshake(peer, peer.challenge(shared.random()), 0);
        }
    }

    /// Sends an authenticated handshake to another node, with a challenge, an echo of the node's challenge, or
    /// both; 0 means none.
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

    /// Encrypts and sends up to 64 frames that the kernel has queued at the TAP interface.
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

    /// Encrypts and sends a frame to the destination's node, or queues the frame until the handshake ends.
    /// Responds to ARP and NDP requests locally.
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

    /// Encrypts an Ethernet frame with the current key, and queues the UDP packet for another node.
    private void encryptAndSend(Peer peer, byte[] frame, int length) {
        OverlayKeys keys = desired.keys();
        byte[] packet = shared.buffers().packet;
        int encrypted = peer.encryptor(keys).encrypt(peer.nextHeader(keys), frame, length, packet);
        shared.datagrams()
                .send(packet, encrypted, peer.address(), shared.local().port());
    }

    /// Returns the HMAC key for handshakes under one version of the network key; empty if that version is unknown.
    private Optional<byte[]> handshakeKey(int generation) {
        return desired.keys()
                .secret(generation)
                .map(secret -> handshakeKeys.computeIfAbsent(
                        generation, _ -> KeyDerivation.handshakeKey(secret, desired.id())));
    }

    /// Returns an Ethernet frame's destination address in the lower 48 bits.
    private static long destinationMac(byte[] frame) {
        ByteBuffer bytes = ByteBuffer.wrap(frame);
        return ((bytes.getShort(0) & 0xffffL) << 32) | (bytes.getInt(2) & 0xffffffffL);
    }

    /// Delivers a plaintext frame to the local overlay through the TAP interface.
    private void writeToTap(byte[] frame, int length) {
        MemorySegment.copy(frame, 0, shared.buffers().nativeFrame, ValueLayout.JAVA_BYTE, 0, length);
        device.tap().write(shared.buffers().nativeFrame, length);
    }

    /// Decrypts the frame in the packet buffer, and writes the frame to the TAP interface.
    ///
    /// If decryption fails, starts a handshake, because either node may have missed the other node's restart.
    ///
    /// @param sender the packet's source address, which is untrusted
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

    /// Authenticates the handshake message in the packet buffer, updates the peer's state, and responds if needed.
    /// Ignores forged messages.
    ///
    /// @throws IOException if the network must be restarted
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

    /// Updates the IPsec tunnel to a peer from an authenticated handshake.
    ///
    /// @return whether the peer must be notified that this kernel now decrypts the peer's packets
    private boolean updateTunnels(KernelTunnels tunnels, PeerHandshake handshake, boolean isResponse)
            throws IOException {
        boolean isNew = isResponse && tunnels.onPeerRunConfirmed((Inet4Address) handshake.from(), handshake.runId());
        tunnels.onHandshake((Inet4Address) handshake.from(), handshake, isResponse);
        return isNew && handshake.decrypts() == context.runId();
    }
}
