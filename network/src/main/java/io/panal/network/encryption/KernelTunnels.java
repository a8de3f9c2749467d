package io.panal.network.encryption;

import io.panal.kernel.netlink.Xfrm;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The kernel tunnels to all peers of one network. Only the link's thread uses them.
final class KernelTunnels {
    private static final System.Logger LOG = System.getLogger(EncryptionLink.class.getName());

    private static final int DISCARD_PORT = 9;

    private final KernelEncryption kernel;
    private final Inet4Address local;
    private final Peer.Context context;
    private final DatagramChannel testPacketSocket;
    private final Map<InetAddress, KernelTunnel> tunnels = new HashMap<>();
    /// All run ids of peers so far. A run id is never used again, because its keys would start with the first
    /// number again.
    private final Set<Long> usedPeerRunIds = new HashSet<>();
    /// Associations of an earlier daemon. They decrypt a peer's packets until the peer has agreed on new ones with
    /// this run.
    private List<Xfrm.Association> staleAssociations;
    private Optional<OverlayKeys> keys = Optional.empty();

    private KernelTunnels(LocalSide ends, Peer.Context context, List<Xfrm.Association> staleAssociations) {
        this.kernel = ends.kernel();
        this.local = ends.local();
        this.testPacketSocket = ends.inside();
        this.context = context;
        this.staleAssociations = staleAssociations;
    }

    /// This node's side of the tunnels.
    ///
    /// @param local source address of this host
    /// @param inside a socket in the overlay's namespace, whose packets can only leave by IPsec
    record LocalSide(KernelEncryption kernel, Inet4Address local, DatagramChannel inside) {}

    static KernelTunnels open(LocalSide ends, Peer.Context context) throws IOException {
        int interfaceId = KernelEncryption.interfaceId(context.vni());
        ends.kernel().xfrm().send(Xfrm.inboundPolicy(interfaceId));
        return new KernelTunnels(ends, context, Xfrm.associations(ends.kernel().xfrm(), interfaceId));
    }

    /// @throws IOException if the kernel refuses the new keys; the network must then be started again, because
    ///     peers rely on them
    void update(OverlayKeys next) throws IOException {
        if (keys.filter(next::equals).isPresent()) {
            return;
        }
        for (KernelTunnel tunnel : tunnels.values()) {
            tunnel.update(next);
        }
        if (keys.isPresent()) {
            remove(staleAssociations);
        }
        keys = Optional.of(next);
    }

    private void remove(List<Xfrm.Association> associations) throws IOException {
        kernel.xfrm().send(associations.stream().map(Xfrm::remove).toList());
        staleAssociations = staleAssociations.stream().filter(association -> !associations.contains(association)).toList();
    }

    /// Handles a peer's run id that a handshake has confirmed.
    ///
    /// @return whether this kernel has just begun to decrypt packets of the peer's kernel
    boolean onPeerRunConfirmed(Inet4Address peer, long peerRun) {
        KernelTunnel previous = tunnels.get(peer);
        if (previous != null && previous.peerRunId() == peerRun) {
            return false;
        }
        KernelTunnel tunnel = new KernelTunnel(kernel, context, new KernelTunnel.Ends(local, peer, peerRun));
        try {
            if (previous != null) {
                tunnels.remove(peer);
                previous.remove();
            }
            if (!usedPeerRunIds.add(peerRun)) {
                return false;
            }
            tunnel.update(keys.orElseThrow());
            tunnels.put(peer, tunnel);
            return true;
        } catch (IOException refused) {
            LOG.log(
                    Level.WARNING,
                    () -> "the kernel refused to encrypt; the daemon encrypts instead network=%s node=%s reason=%s"
                            .formatted(context.network(), peer.getHostAddress(), refused.getMessage()));
            staleAssociations = Stream.concat(staleAssociations.stream(), tunnel.associations()).toList();
            return false;
        }
    }

    /// Handles what a peer reports about its kernel.
    ///
    /// @param isResponse whether the message answers this node's challenge
    void onHandshake(Inet4Address peer, PeerHandshake handshake, boolean isResponse) throws IOException {
        KernelTunnel tunnel = tunnels.get(peer);
        if (tunnel == null || tunnel.peerRunId() != handshake.runId()) {
            return;
        }
        tunnel.readCounters();
        boolean decrypts = handshake.decrypts() == context.runId();
        if (decrypts && handshake.hasReceived()) {
            tunnel.setPeerState(KernelTunnel.PeerState.CONFIRMED);
            remove(staleAssociations.stream()
                    .filter(association -> association.from().equals(peer) || association.to().equals(peer))
                    .toList());
        } else if (!decrypts && isResponse && handshake.challenge() == 0) {
            // The peer knows this run, but its kernel does not decrypt.
            tunnel.setPeerState(KernelTunnel.PeerState.REFUSED);
        } else if (decrypts && isResponse && tunnel.recordLossReport()) {
            LOG.log(
                    Level.WARNING,
                    () -> "a firewall blocks IPsec, so the daemon encrypts: allow IP protocol 50 network=%s node=%s"
                            .formatted(context.network(), peer.getHostAddress()));
        }
    }

    /// What this node reports to a peer about its kernel.
    ///
    /// @param peerRun run id of the peer whose packets the kernel decrypts; 0 for none
    record IpsecStatus(long peerRun, boolean hasReceived) {
        static final IpsecStatus NONE = new IpsecStatus(0, false);
    }

    /// The report for a peer. It also sends a test packet by the kernel, until the peer has confirmed one.
    IpsecStatus report(InetAddress peer) {
        KernelTunnel tunnel = tunnels.get(peer);
        if (tunnel == null) {
            return IpsecStatus.NONE;
        }
        if (tunnel.peerState() == KernelTunnel.PeerState.UNKNOWN) {
            sendTestPacket(peer);
        }
        return new IpsecStatus(tunnel.peerRunId(), tunnel.hasReceived());
    }

    private void sendTestPacket(InetAddress peer) {
        try {
            testPacketSocket.send(ByteBuffer.allocate(1), new InetSocketAddress(peer, DISCARD_PORT));
        } catch (IOException _) {
            // The interface may not exist yet, or a firewall blocks IPsec. The peer
            // then reports that nothing arrived, and the next handshake sends
            // another packet.
            return;
        }
    }

    /// Whether a further handshake is needed to agree on encryption by the kernels.
    boolean isUndecided(InetAddress peer) {
        KernelTunnel tunnel = tunnels.get(peer);
        return tunnel != null && tunnel.peerState() == KernelTunnel.PeerState.UNKNOWN;
    }

    /// What the kernel must contain for these tunnels.
    KernelEncryption.InstalledState expectedKernelState() {
        return new KernelEncryption.InstalledState(
                tunnels.values().stream().flatMap(KernelTunnel::associations).collect(Collectors.toSet()),
                tunnels.size());
    }

    boolean isConfirmed(InetAddress peer) {
        KernelTunnel tunnel = tunnels.get(peer);
        return tunnel != null && tunnel.peerState() == KernelTunnel.PeerState.CONFIRMED;
    }

    /// The peers whose kernels decrypt the packets of this one.
    Set<InetAddress> confirmedPeers() {
        return tunnels.entrySet().stream()
                .filter(tunnel -> tunnel.getValue().peerState() == KernelTunnel.PeerState.CONFIRMED)
                .map(Map.Entry::getKey)
                .collect(Collectors.toUnmodifiableSet());
    }
}
