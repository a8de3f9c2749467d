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

/// Negotiates and maintains the IPsec tunnels to all peers of an encrypted overlay. Confined to the encryption
/// thread.
final class KernelTunnels {
    private static final System.Logger LOG = System.getLogger(EncryptionLink.class.getName());

    /// The UDP port to which test packets are sent through an IPsec tunnel.
    private static final int DISCARD_PORT = 9;

    /// Installs and removes the overlay's IPsec state.
    private final KernelEncryption kernel;
    /// This host's source address for IPsec packets.
    private final Inet4Address local;
    /// The overlay's network ID and VXLAN ID, and this node's random session ID.
    private final Peer.Context context;
    /// Sends UDP packets through IPsec, to test that the tunnel reaches a peer.
    private final DatagramChannel testPacketSocket;
    /// The IPsec tunnel to each other node, by node address.
    private final Map<InetAddress, KernelTunnel> tunnels = new HashMap<>();
    /// The peers' run IDs (random numbers chosen at each start) from which IPsec keys have been derived. No ID is
    /// accepted twice, because the sequence numbers would restart under the same keys.
    private final Set<Long> usedPeerRunIds = new HashSet<>();
    /// The security associations of a previous daemon. These keep decrypting a peer's packets until the peer has
    /// negotiated new associations with this daemon.
    private List<Xfrm.Association> staleAssociations;
    /// The overlay's current keys, from which the IPsec keys are derived; empty before the first update.
    private Optional<OverlayKeys> keys = Optional.empty();

    private KernelTunnels(LocalSide ends, Peer.Context context, List<Xfrm.Association> staleAssociations) {
        this.kernel = ends.kernel();
        this.local = ends.local();
        this.testPacketSocket = ends.inside();
        this.context = context;
        this.staleAssociations = staleAssociations;
    }

    /// This node's side of an overlay's IPsec tunnels.
    ///
    /// @param local the source address of this host
    /// @param inside a socket in the overlay's namespace, whose packets can leave only through IPsec
    record LocalSide(KernelEncryption kernel, Inet4Address local, DatagramChannel inside) {}

    /// Installs an overlay's inbound IPsec policy, and finds the security associations that a previous daemon
    /// left.
    static KernelTunnels open(LocalSide ends, Peer.Context context) throws IOException {
        int interfaceId = KernelEncryption.interfaceId(context.vni());
        ends.kernel().xfrm().send(Xfrm.inboundPolicy(interfaceId));
        return new KernelTunnels(ends, context, Xfrm.associations(ends.kernel().xfrm(), interfaceId));
    }

    /// Installs changed network keys in all tunnels.
    ///
    /// @throws IOException if the kernel rejects the new keys; the network must then be restarted, because peers
    ///     rely on these keys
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

    /// Deletes leftover IPsec security associations from the kernel.
    private void remove(List<Xfrm.Association> associations) throws IOException {
        kernel.xfrm().send(associations.stream().map(Xfrm::remove).toList());
        staleAssociations = staleAssociations.stream()
                .filter(association -> !associations.contains(association))
                .toList();
    }

    /// Installs an IPsec tunnel to a peer after a successful handshake. If the peer's daemon has restarted,
    /// replaces the previous tunnel.
    ///
    /// @param peerRun the ID of the current run of the peer's daemon
    /// @return whether this kernel has just become able to decrypt the peer's packets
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
            staleAssociations = Stream.concat(staleAssociations.stream(), tunnel.associations())
                    .toList();
            return false;
        }
    }

    /// Updates a tunnel's negotiation state from the IPsec status in a peer's handshake message.
    ///
    /// @param isResponse whether the message responds to this node's challenge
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
                    .filter(association ->
                            association.from().equals(peer) || association.to().equals(peer))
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

    /// The state of this node's IPsec tunnel, as reported to the peer in a handshake.
    ///
    /// @param peerRun the random session ID of the peer whose packets the kernel decrypts; 0 for none
    /// @param hasReceived whether such a packet has arrived
    record IpsecStatus(long peerRun, boolean hasReceived) {
        /// The status that is reported to a peer for which this node has no IPsec tunnel.
        static final IpsecStatus NONE = new IpsecStatus(0, false);
    }

    /// Returns the IPsec status to send to a peer. Also sends a test packet through the tunnel, until the peer has
    /// confirmed receipt.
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

    /// Sends one byte through the IPsec tunnel, so that the peer can confirm that IPsec packets arrive.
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

    /// Returns whether another handshake is needed to finish the IPsec negotiation with a peer.
    boolean isUndecided(InetAddress peer) {
        KernelTunnel tunnel = tunnels.get(peer);
        return tunnel != null && tunnel.peerState() == KernelTunnel.PeerState.UNKNOWN;
    }

    /// Returns the security associations and the number of tunnels that the kernel must contain for this overlay.
    KernelEncryption.InstalledState expectedKernelState() {
        return new KernelEncryption.InstalledState(
                tunnels.values().stream().flatMap(KernelTunnel::associations).collect(Collectors.toSet()),
                tunnels.size());
    }

    /// Returns whether a node has confirmed receiving and decrypting this node's IPsec packets.
    boolean isConfirmed(InetAddress peer) {
        KernelTunnel tunnel = tunnels.get(peer);
        return tunnel != null && tunnel.peerState() == KernelTunnel.PeerState.CONFIRMED;
    }

    /// Returns the peers that have confirmed receiving and decrypting this node's IPsec packets.
    Set<InetAddress> confirmedPeers() {
        return tunnels.entrySet().stream()
                .filter(tunnel -> tunnel.getValue().peerState() == KernelTunnel.PeerState.CONFIRMED)
                .map(Map.Entry::getKey)
                .collect(Collectors.toUnmodifiableSet());
    }
}
