package io.panal.network.encryption;

import io.panal.kernel.system.Epoll;
import io.panal.kernel.system.KernelException;
import io.panal.kernel.system.LastingThreads;
import io.panal.kernel.system.NetworkNamespace;
import io.panal.kernel.system.SingleUseThread;
import io.panal.kernel.system.UdpSocket;
import java.io.Closeable;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.lang.foreign.Arena;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.security.SecureRandom;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;

/// Sends and receives the frames of all of a node's encrypted overlays over a single UDP port. Start at [#start].
/// A single thread does all the work, and blocks while there are no packets.
public final class EncryptionLink implements Closeable {
    /// The bytes that encryption adds to an overlay packet. All nodes need the same MTU, so the value is the
    /// larger of the IPsec overhead and the userspace overhead: Ethernet 14, the header and tag of [Frames], UDP
    /// 8, IPv4 20.
    public static final int OVERHEAD_BYTES =
            Math.max(KernelEncryption.OVERHEAD_BYTES, 14 + Frames.HEADER_BYTES + Frames.TAG_BYTES + 8 + 20);

    private static final System.Logger LOG = System.getLogger(EncryptionLink.class.getName());
    private static final int EPOLL_EVENTS_MAX = 16;

    /// Owns the off-heap frame buffer until this link is closed.
    private final Arena arena = Arena.ofShared();
    /// Generates handshake challenges and session IDs.
    private final SecureRandom random = new SecureRandom();
    /// Waits for data on the UDP socket and the TAP interfaces.
    private final Epoll epoll;
    /// The UDP socket for encrypted frames and handshakes between nodes.
    private final UdpSocket datagrams;
    /// The UDP socket, buffers and local addresses that all encrypted overlays share.
    private final ActiveNetwork.SharedResources shared;
    /// The callback for changes of the set of nodes that are reached by kernel IPsec.
    private final Runnable onDirectPeers;
    /// The starts, updates and stops of networks that wait for the encryption thread.
    private final Queue<Runnable> pendingActions = new ConcurrentLinkedQueue<>();
    /// The encrypted overlays that have been started, and have neither stopped nor failed.
    private final Set<String> activeNetworkIds = ConcurrentHashMap.newKeySet();
    /// The IPsec peers and security associations by network ID, published for other threads.
    private final Map<String, ActiveNetwork.IpsecState> ipsecStateByNetwork = new ConcurrentHashMap<>();
    /// The single thread that encrypts and decrypts all overlay frames.
    private final Thread thread = LastingThreads.platform("encryption").unstarted(this::runEventLoop);
    /// The running encrypted networks by network ID. Confined to the encryption thread.
    private final Map<String, ActiveNetwork> networks = new HashMap<>();

    /// Makes the encryption thread exit.
    private volatile boolean closed;

    private EncryptionLink(UdpSocket datagrams, Epoll epoll, LocalEndpoint local, KernelOffload kernel) {
        this.datagrams = datagrams;
        this.epoll = epoll;
        onDirectPeers = kernel.onDirectPeers();
        shared = new ActiveNetwork.SharedResources(
                datagrams, local, this::randomNonZero, new ActiveNetwork.Buffers(arena), kernel.encryption());
    }

    /// This node's addresses and port for encrypted overlay traffic.
    ///
    /// @param advertised the address that managers and other nodes use
    /// @param source the local interface address at which packets for `advertised` arrive
    /// @param port the UDP port, the same on all nodes
    public record LocalEndpoint(InetAddress advertised, InetAddress source, int port) {}

    /// The settings for offloading encryption to the kernel's IPsec.
    ///
    /// @param encryption the IPsec access; empty if unsupported or disabled
    /// @param onDirectPeers the callback that runs on the encryption thread after [#directPeers] has changed
    public record KernelOffload(Optional<KernelEncryption> encryption, Runnable onDirectPeers) {}

    /// Binds the UDP port for encrypted overlay traffic, and starts the encryption thread.
    ///
    /// @param host the namespace with the node's addresses
    /// @throws IOException if the node's addresses are not IPv4 or the port cannot be bound; the message is for
    ///     users
    public static EncryptionLink open(NetworkNamespace host, LocalEndpoint local, KernelOffload kernel)
            throws IOException {
        if (!(local.advertised() instanceof Inet4Address) || !(local.source() instanceof Inet4Address source)) {
            throw new IOException("encrypted networks need IPv4 addresses between the nodes, and this one has "
                    + local.advertised().getHostAddress());
        }
        UdpSocket datagrams;
        try {
            datagrams = UdpSocket.open(host, source, local.port());
        } catch (KernelException taken) {
            throw new IOException(
                    "encrypted networks need UDP port %d of this node: %s".formatted(local.port(), taken.getMessage()),
                    taken);
        }
        EncryptionLink link = new EncryptionLink(datagrams, new Epoll(), local, kernel);
        link.epoll.add(datagrams.descriptor(), Epoll.READABLE);
        link.thread.start();
        return link;
    }

    private long randomNonZero() {
        long number = random.nextLong();
        return number == 0 ? randomNonZero() : number;
    }

    /// Returns whether the encryption thread is still running.
    public boolean isOpen() {
        return thread.isAlive();
    }

    /// Returns whether a network has been started, and has neither stopped nor failed.
    public boolean isActive(String network) {
        return activeNetworkIds.contains(network);
    }

    /// Returns the nodes with which a network's frames are exchanged by kernel IPsec. Frames for other nodes pass
    /// through the TAP interface.
    public Set<InetAddress> directPeers(String network) {
        return ipsecStateOf(network).hosts();
    }

    /// Returns the last published IPsec peers and security associations for a network ID.
    private ActiveNetwork.IpsecState ipsecStateOf(String network) {
        return ipsecStateByNetwork.getOrDefault(network, ActiveNetwork.IpsecState.NONE);
    }

    /// Returns whether the kernel still has all IPsec security associations and policies of a network.
    public boolean isIpsecStateComplete(String network, int vni) throws IOException {
        ActiveNetwork.IpsecState before = ipsecStateOf(network);
        // If the two reads differ, the encryption thread is changing the IPsec state right now.
        return before.installed().equals(KernelEncryption.InstalledState.NOTHING)
                || shared.kernel().isEmpty()
                || shared.kernel().get().hasAll(vni, before.installed())
                || !before.equals(ipsecStateOf(network));
    }

    /// Asynchronously starts encrypting and forwarding a network's frames.
    ///
    /// @param device the network's TAP interface, which this link closes when the network is stopped or restarted
    public void start(EncryptedNetwork desired, TunnelDevice device) throws IOException {
        activeNetworkIds.add(desired.id());
        submit(() -> activateNetwork(desired, device));
    }

    /// Asynchronously applies new keys and peers to a network. Ignores a network that is not active.
    public void update(EncryptedNetwork desired) throws IOException {
        submit(() -> {
            ActiveNetwork active = networks.get(desired.id());
            if (active != null) {
                runOrStopNetwork(active, () -> active.update(desired));
                datagrams.flush();
            }
        });
    }

    /// Asynchronously stops a network and closes the network's TAP interface. Idempotent.
    public void stop(String network) throws IOException {
        activeNetworkIds.remove(network);
        submit(() -> close(network));
    }

    /// Asynchronously stops a network that is no longer on this node, and deletes the network's IPsec keys from
    /// the kernel. Idempotent.
    public void remove(String network, int vni) throws IOException {
        stop(network);
        submit(() -> removeKeys(network, vni));
    }

    /// Deletes an overlay's IPsec state from the kernel, and only logs a failure.
    private void removeKeys(String network, int vni) {
        try {
            if (shared.kernel().isPresent()) {
                shared.kernel().get().removeAll(vni);
            }
        } catch (IOException failure) {
            LOG.log(
                    Level.WARNING,
                    () -> "could not remove keys from the kernel network=%s reason=%s".formatted(network, failure));
        }
    }

    /// An operation on an encrypted network, whose failure stops the network.
    private interface NetworkOperation {
        /// Performs the operation on the encryption thread.
        ///
        /// @throws IOException if the network must be restarted
        void run() throws IOException;
    }

    /// Runs an operation on a network, and invokes the callback if the IPsec peers have changed. Stops the network
    /// if the operation fails.
    private void runOrStopNetwork(ActiveNetwork active, NetworkOperation step) {
        try {
            step.run();
            ActiveNetwork.IpsecState before = ipsecStateOf(active.id());
            ActiveNetwork.IpsecState now = active.ipsecState();
            ipsecStateByNetwork.put(active.id(), now);
            if (!now.hosts().equals(before.hosts())) {
                onDirectPeers.run();
            }
        } catch (IOException failure) {
            fail(active.id(), failure);
        }
    }

    /// Queues an action for the encryption thread, and wakes the thread.
    private void submit(Runnable work) throws IOException {
        pendingActions.add(work);
        epoll.wake();
    }

    /// Starts or restarts an encrypted overlay: polls the TAP interface, and begins the handshakes with other
    /// nodes.
    private void activateNetwork(EncryptedNetwork desired, TunnelDevice device) {
        close(desired.id());
        activeNetworkIds.add(desired.id());
        try {
            ActiveNetwork network = create(desired, device);
            networks.put(desired.id(), network);
            epoll.add(device.tap().descriptor(), Epoll.READABLE);
            runOrStopNetwork(network, () -> network.update(desired));
            datagrams.flush();
        } catch (IOException gone) {
            fail(desired.id(), gone);
        }
    }

    /// Builds the encryption state of an overlay, and closes `device` on failure.
    private ActiveNetwork create(EncryptedNetwork desired, TunnelDevice device) throws IOException {
        try {
            return new ActiveNetwork(desired, device, shared);
        } catch (IOException refused) {
            device.close();
            throw refused;
        }
    }

    /// Stops encrypting the overlay with this ID, and closes the overlay's TAP interface.
    private void close(String network) {
        activeNetworkIds.remove(network);
        ipsecStateByNetwork.remove(network);
        Optional.ofNullable(networks.remove(network)).ifPresent(EncryptionLink::close);
    }

    /// Closes an encrypted overlay's TAP interface and socket, and only logs a failure.
    private static void close(ActiveNetwork network) {
        try {
            network.device().close();
        } catch (IOException failure) {
            LOG.log(Level.WARNING, "could not close a socket of an encrypted network", failure);
        }
    }

    /// Logs a failure and stops the network. The next drift check of the overlay restarts the network.
    private void fail(String network, IOException reason) {
        LOG.log(
                Level.WARNING,
                () -> "encrypted network failed, starting it again network=%s reason=%s".formatted(network, reason));
        close(network);
    }

    /// Handles incoming packets, outgoing frames and queued network changes, until the link is closed.
    private void runEventLoop() {
        int[] ready = new int[EPOLL_EVENTS_MAX];
        try {
            while (!closed) {
                int count = epoll.await(ready);
                runPendingActions();
                for (int i = 0; i < count; i++) {
                    onReadable(ready[i]);
                }
            }
        } catch (IOException broken) {
            LOG.log(Level.ERROR, "encrypted networks have stopped", broken);
        } finally {
            runPendingActions();
            networks.values().forEach(EncryptionLink::close);
            activeNetworkIds.clear();
        }
    }

    /// Executes the queued starts, updates and stops of encrypted overlays.
    private void runPendingActions() {
        for (Runnable task = pendingActions.poll(); task != null; task = pendingActions.poll()) {
            task.run();
        }
    }

    /// Handles an epoll event: receives packets from the UDP socket, or encrypts frames from a TAP interface.
    private void onReadable(int descriptor) throws IOException {
        if (descriptor == datagrams.descriptor()) {
            receivePackets();
            return;
        }
        for (var entry : networks.entrySet()) {
            if (entry.getValue().device().tap().descriptor() == descriptor) {
                try {
                    entry.getValue().sendFrames();
                } catch (KernelException gone) {
                    fail(entry.getKey(), gone);
                }
                return;
            }
        }
    }

    /// Reads a batch of UDP packets from other nodes, and passes each packet to the encrypted overlay to which the
    /// packet belongs.
    private void receivePackets() throws IOException {
        byte[] sender = new byte[4];
        int count = datagrams.receive();
        for (int i = 0; i < count; i++) {
            dispatchPacket(datagrams.copyReceived(i, shared.buffers().packet, sender), sender);
        }
        datagrams.flush();
    }

    /// Passes the frame or handshake in the packet buffer to the network with the packet's VXLAN ID.
    private void dispatchPacket(int length, byte[] sender) throws IOException {
        Optional<Frames.Header> frame = Frames.Header.read(shared.buffers().packet, length);
        if (frame.isPresent()) {
            Inet4Address from = (Inet4Address) InetAddress.getByAddress(sender);
            network(frame.get().vni()).ifPresent(network -> network.receive(frame.get(), length, from));
            return;
        }
        Optional<PeerHandshake> handshake = PeerHandshake.read(shared.buffers().packet, length);
        Optional<ActiveNetwork> receiver = handshake.flatMap(read -> network(read.vni()));
        if (handshake.isPresent() && receiver.isPresent()) {
            runOrStopNetwork(receiver.get(), () -> receiver.get().receive(handshake.get()));
        }
    }

    /// Finds a running encrypted overlay by VXLAN ID.
    private Optional<ActiveNetwork> network(int vni) {
        return networks.values().stream()
                .filter(network -> network.vni() == vni)
                .findFirst();
    }

    /// Stops the encryption thread, and closes the UDP socket and the TAP interfaces of all networks.
    @Override
    public void close() throws IOException {
        closed = true;
        epoll.wake();
        SingleUseThread.awaitEnd(thread);
        epoll.close();
        datagrams.close();
        arena.close();
    }
}
