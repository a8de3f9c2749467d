package io.panal.network.encryption;

import io.panal.kernel.netlink.Xfrm;
import java.io.IOException;
import java.net.Inet4Address;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;

/// Maintains the IPsec security associations with one other node, until either daemon restarts.
///
/// The keys are derived from random run IDs, which each daemon chooses at every start. Each key serves a single
/// association: the kernel restarts the sequence numbers at 1 in a new association, and a number must never repeat
/// under the same key.
final class KernelTunnel {
    /// The number of handshakes in which the peer reports no received IPsec packet before a firewall warning is
    /// logged.
    private static final int LOSS_REPORTS_BEFORE_WARNING = 20;

    /// Installs and removes this tunnel's IPsec state.
    private final KernelEncryption kernel;
    /// The overlay's network ID and VXLAN ID, and this node's random session ID.
    private final Peer.Context context;
    /// The addresses of both nodes, and the random ID that the peer chose at startup.
    private final Ends ends;
    /// The IPsec associations that decrypt the peer's packets, by version of the network key.
    private final Map<Integer, Xfrm.Association> inboundByGeneration = new HashMap<>();
    /// The IPsec associations that encrypt packets to the peer, by version of the network key.
    private final Map<Integer, Xfrm.Association> outboundByGeneration = new HashMap<>();
    /// The result of negotiating IPsec with the other node.
    private PeerState peerState = PeerState.UNKNOWN;
    /// Indicates that an IPsec packet from the peer has arrived, which proves that no firewall blocks the packets.
    private boolean hasReceived;
    /// The number of handshakes in which the peer reported that no IPsec packet had arrived.
    private int lossReports;

    /// Identifies the two ends of an IPsec tunnel.
    ///
    /// @param local the source address of this host
    /// @param peerRun the random ID of the peer daemon's current run
    record Ends(Inet4Address local, Inet4Address peer, long peerRun) {}

    /// The result of negotiating IPsec with a peer. `CONFIRMED` means that the peer's kernel can decrypt this
    /// node's packets and has received a packet. Receipt must be proven, because a firewall may pass the daemon's
    /// UDP packets but block IPsec.
    enum PeerState {
        /// The IPsec negotiation with the peer has not finished.
        UNKNOWN,
        /// The peer's kernel has received and decrypted an IPsec packet from this node.
        CONFIRMED,
        /// The peer's kernel does not decrypt IPsec, so the daemon encrypts the frames.
        REFUSED
    }

    KernelTunnel(KernelEncryption kernel, Peer.Context context, Ends ends) {
        this.kernel = kernel;
        this.context = context;
        this.ends = ends;
    }

    /// Returns the random ID that the peer chose at startup, from which this tunnel's keys are derived.
    long peerRunId() {
        return ends.peerRun();
    }

    /// Returns whether IPsec with the other node is confirmed, refused or still undecided.
    PeerState peerState() {
        return peerState;
    }

    /// Records the result of negotiating IPsec with the other node.
    void setPeerState(PeerState state) {
        peerState = state;
    }

    /// Counts a report from the peer that no IPsec packet has arrived.
    ///
    /// @return true exactly once, when enough reports justify a warning
    boolean recordLossReport() {
        lossReports++;
        return lossReports == LOSS_REPORTS_BEFORE_WARNING;
    }

    /// Installs inbound associations for all keys that the peer may use, switches outbound traffic to the current
    /// key, and removes the associations of retired keys.
    void update(OverlayKeys keys) throws IOException {
        for (int generation : keys.secrets().keySet()) {
            if (!inboundByGeneration.containsKey(generation)) {
                byte[] material = deriveKeyMaterial(keys, generation, ends.peerRun(), context.runId());
                inboundByGeneration.put(generation, addAssociation(ends.peer(), ends.local(), material));
            }
        }
        int present = keys.present();
        if (!outboundByGeneration.containsKey(present)) {
            byte[] material = deriveKeyMaterial(keys, present, context.runId(), ends.peerRun());
            Xfrm.Association next = addAssociation(ends.local(), ends.peer(), material);
            outboundByGeneration.put(present, next);
            kernel.xfrm().send(Xfrm.outboundPolicy(ends.peer(), next, interfaceId()));
        }
        // Packets encrypted with the previous key may still arrive, so its association remains
        // until the managers remove the key.
        removeRetiredAssociations(inboundByGeneration, keys);
        removeRetiredAssociations(outboundByGeneration, keys);
    }

    /// Derives the IPsec key and SPI for one direction; `sender` and `receiver` are the nodes' random session IDs.
    private byte[] deriveKeyMaterial(OverlayKeys keys, int generation, long sender, long receiver) {
        byte[] secret = keys.secret(generation).orElseThrow();
        return KeyDerivation.ipsecKeyMaterial(secret, context.network(), sender, receiver);
    }

    /// Installs a one-way IPsec security association; `material` holds the key followed by the SPI.
    private Xfrm.Association addAssociation(Inet4Address from, Inet4Address to, byte[] material) throws IOException {
        int spi = ByteBuffer.wrap(material).getInt(Xfrm.KEY_BYTES) | Integer.MIN_VALUE;
        Xfrm.Association added = new Xfrm.Association(from, to, spi);
        kernel.xfrm().send(Xfrm.add(added, interfaceId(), Arrays.copyOf(material, Xfrm.KEY_BYTES)));
        return added;
    }

    /// Returns the XFRM interface ID that ties the IPsec state to this overlay.
    private int interfaceId() {
        return KernelEncryption.interfaceId(context.vni());
    }

    /// Deletes the IPsec associations whose network key has been rotated out.
    private void removeRetiredAssociations(Map<Integer, Xfrm.Association> associations, OverlayKeys keys)
            throws IOException {
        for (var entry : Map.copyOf(associations).entrySet()) {
            if (keys.secret(entry.getKey()).isEmpty()) {
                kernel.xfrm().send(Xfrm.remove(entry.getValue()));
                associations.remove(entry.getKey());
            }
        }
    }

    /// Returns whether an IPsec packet from the peer had arrived by the last call to [#readCounters].
    boolean hasReceived() {
        return hasReceived;
    }

    /// Updates [#hasReceived] from the kernel's usage counters of the inbound associations.
    void readCounters() throws IOException {
        for (Xfrm.Association association : inboundByGeneration.values()) {
            hasReceived = hasReceived || Xfrm.isUsed(kernel.xfrm(), association);
        }
    }

    /// Returns all inbound and outbound IPsec security associations with this peer.
    Stream<Xfrm.Association> associations() {
        return Stream.concat(inboundByGeneration.values().stream(), outboundByGeneration.values().stream());
    }

    /// Removes this tunnel's security associations from the kernel.
    void remove() throws IOException {
        kernel.xfrm().send(associations().map(Xfrm::remove).toList());
    }
}
