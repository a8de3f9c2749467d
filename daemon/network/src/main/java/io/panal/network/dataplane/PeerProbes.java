package io.panal.network.dataplane;

import io.panal.api.model.Condition;
import io.panal.api.model.Condition.Kind;
import io.panal.api.reason.NodeText;
import io.panal.api.reason.Remedy;
import io.panal.api.reason.RuntimeText;
import io.panal.core.agent.Downward.Surroundings;
import io.panal.core.member.Candidacy;
import io.panal.kernel.system.SocketFailure;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.PortUnreachableException;
import java.net.Proxy;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Tests the overlay data path to other nodes, by connecting to a closed port of each node through the ingress
/// network.
///
/// The remote kernel's refusal proves that the tunnel works in both directions, and requires neither ICMP nor the
/// remote daemon.
public final class PeerProbes {
    /// The destination port of probes: the discard service, which is closed on almost every host.
    static final int PORT = 9;

    /// The timeout of a probe, shorter than the second after which the kernel would retransmit a lost packet.
    private static final int TIMEOUT_MILLIS = 900;
    /// The number of probes sent to each peer after a lost probe. At least two must fail for a problem to be
    /// reported.
    private static final int BURST_PROBES = 20;
    /// The number of probes of a routine check, divided among the peers. If a node loses 20% of its packets in each
    /// direction, one check in 7,500 misses the loss. With one probe for each of four peers, one in six would.
    private static final int ROUTINE_PROBES = 20;

    /// The size of the IPv4 and UDP headers, subtracted from the MTU to build a full-size probe.
    private static final int IP_AND_UDP_BYTES = 28;

    /// Indicates that the previous check found packet loss, so the next check sends a full burst of probes.
    private boolean sawLossLastTime;
    /// The round-robin position of the peer that receives the next path MTU probe.
    private int mtuProbeIndex;

    /// Probes the peers, and returns conditions for packet loss, a low path MTU or this node's isolation. Takes
    /// some seconds if peers do not respond. Not thread-safe.
    public List<Condition> check(Surroundings around) {
        if (!sawLossLastTime && passesRoutineCheck(around)) {
            return around.peers().isEmpty() ? List.of() : checkPathMtu(around);
        }
        Map<Surroundings.Peer, Integer> lost;
        Set<Surroundings.Peer> reached = ConcurrentHashMap.newKeySet();
        try (var scope = Executors.newVirtualThreadPerTaskExecutor()) {
            for (Surroundings.Peer peer : around.peers()) {
                scope.execute(() ->
                        Optional.of(peer).filter(PeerProbes::isHostReachable).ifPresent(reached::add));
            }
            lost = countLostProbes(around, BURST_PROBES);
        }
        List<Condition> found = new ArrayList<>();
        for (Surroundings.Peer peer : around.peers()) {
            int count = lost.getOrDefault(peer, 0);
            if (count > 1) {
                String remedy = count < BURST_PROBES
                        ? Remedy.CHECK_NETWORK.text()
                        : remedy(around, peer, reached.contains(peer));
                found.add(Condition.warning(Kind.PEERS, NodeText.PACKETS_LOST.format(peer.hostname()), remedy)
                        .withSubject(peer.id().value()));
            }
        }
        sawLossLastTime = !found.isEmpty();
        if (sawLossLastTime && found.size() == around.peers().size()) {
            diagnoseIsolation(around, found, Collections.min(lost.values()) == BURST_PROBES)
                    .ifPresent(found::add);
        }
        return found;
    }

    /// Sends the probes of a routine check, and returns whether none is lost. Returns true without peers.
    private static boolean passesRoutineCheck(Surroundings around) {
        int probesPerPeer =
                Math.ceilDiv(ROUTINE_PROBES, Math.max(1, around.peers().size()));
        return countLostProbes(around, probesPerPeer).values().stream().allMatch(count -> count == 0);
    }

    /// Sends probes to all peers in parallel, and returns the number of lost probes for each peer.
    private static Map<Surroundings.Peer, Integer> countLostProbes(Surroundings around, int probesPerPeer) {
        Map<Surroundings.Peer, Integer> lost = new ConcurrentHashMap<>();
        try (var scope = Executors.newVirtualThreadPerTaskExecutor()) {
            for (Surroundings.Peer peer : around.peers()) {
                for (int probe = 0; probe < probesPerPeer; probe++) {
                    scope.execute(
                            () -> lost.merge(peer, reachesThroughOverlay(around.self(), peer) ? 0 : 1, Integer::sum));
                }
            }
        }
        return lost;
    }

    /// Returns a warning if full-size packets to the next peer are lost.
    ///
    /// If the path MTU is below the MTU of both ends, connections open and then stall. Small probes between the
    /// large probes prove that the cause is the size, and not a firewall.
    private List<Condition> checkPathMtu(Surroundings around) {
        Surroundings.Peer peer =
                around.peers().get(mtuProbeIndex % around.peers().size());
        int large = overlayMtu() - IP_AND_UDP_BYTES;
        if (large > 0
                && hasOverlayRoute(around.self(), peer)
                && IntStream.of(large, 1, large, 1, large)
                        .allMatch(bytes -> reachesByUdp(around.self(), peer, bytes) == (bytes == 1))) {
            return List.of(Condition.warning(
                            Kind.PEERS,
                            NodeText.PACKETS_LOST.format(peer.hostname()),
                            Remedy.SET_MTU.text(around.self().address(), peer.address()))
                    .withSubject(peer.id().value()));
        }
        mtuProbeIndex++;
        return List.of();
    }

    /// Returns the MTU of the host's ingress interface in bytes, or 0 without the ingress network.
    private static int overlayMtu() {
        try {
            return Integer.parseInt(Files.readString(Path.of("/sys/class/net", HostTable.INGRESS, "mtu"))
                    .strip());
        } catch (IOException _) {
            return 0;
        }
    }

    /// Sends a datagram of the given size through the overlay, and returns whether a reply or an ICMP port
    /// unreachable error comes back.
    private static boolean reachesByUdp(Surroundings.Peer self, Surroundings.Peer peer, int bytes) {
        try (var socket = new DatagramSocket(0, InetAddress.ofLiteral(self.tunnelled()))) {
            var packet = new DatagramPacket(new byte[bytes], bytes);
            socket.connect(new InetSocketAddress(InetAddress.ofLiteral(peer.tunnelled()), PORT));
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.send(packet);
            socket.receive(packet);
            return true;
        } catch (IOException | IllegalArgumentException failed) {
            return failed instanceof PortUnreachableException;
        }
    }

    /// Returns the advice for total packet loss: open the data path port if the peer's host is reachable, and
    /// otherwise repair the route.
    private static String remedy(Surroundings around, Surroundings.Peer peer, boolean isHostReachable) {
        return isHostReachable
                ? Remedy.OPEN_DATA_PATH.text(around.self().address(), peer.address(), around.dataPathPort())
                : Remedy.REPAIR_ROUTE.text(around.self().address(), peer.address());
    }

    /// Reports this node as the cause when packets to all peers are lost, as a critical health condition. Returns
    /// empty if there is only one peer, unless this node is cut off behind NAT.
    private static Optional<Condition> diagnoseIsolation(
            Surroundings around, List<Condition> links, boolean isAllLost) {
        if (isAllLost && !around.source().isEmpty()) {
            return Optional.of(Condition.critical(
                    Kind.PEERS,
                    RuntimeText.BEHIND_NAT.format(around.source(), around.self().address()),
                    Remedy.FORWARD_PORTS.text(
                            around.dataPathPort(), around.self().port(), around.source())));
        }
        String peers = around.peers().stream()
                .map(Surroundings.Peer::hostname)
                .sorted()
                .collect(Collectors.joining(", "));
        var isolated = Condition.critical(
                Kind.PEERS,
                RuntimeText.ALL_PACKETS_LOST.format(peers),
                links.getFirst().cure());
        return links.size() > 1 ? Optional.of(isolated) : Optional.empty();
    }

    /// Returns whether a TCP probe reaches a peer through the ingress network, or directly if either node has no
    /// ingress address.
    ///
    /// Binding to the local ingress address keeps the packet off the default route while the overlay is missing.
    private static boolean reachesThroughOverlay(Surroundings.Peer self, Surroundings.Peer peer) {
        return (self.tunnelled().isEmpty() || peer.tunnelled().isEmpty())
                ? isHostReachable(peer)
                : hasOverlayRoute(self, peer)
                        && probeTcpPort(Optional.of(self.tunnelled()), peer.tunnelled(), PORT)
                                != Candidacy.ProbeResult.SILENT;
    }

    /// Returns whether the kernel routes a peer's ingress address into the overlay. While the ingress interface is
    /// down, a probe would leave by the default route, to whichever host has that address there.
    private static boolean hasOverlayRoute(Surroundings.Peer self, Surroundings.Peer peer) {
        try {
            return Overlays.routeSource(InetAddress.ofLiteral(peer.tunnelled()))
                    .equals(Optional.of(InetAddress.ofLiteral(self.tunnelled())));
        } catch (IllegalArgumentException _) {
            return false;
        }
    }

    /// Returns whether another node responds to a direct TCP connection attempt, outside the overlay.
    private static boolean isHostReachable(Surroundings.Peer peer) {
        return probeTcpPort(peer.address(), peer.port()) != Candidacy.ProbeResult.SILENT;
    }

    /// Attempts a TCP connection to an IP address, and reports whether the port accepts, refuses or does not
    /// respond within 900 ms.
    public static Candidacy.ProbeResult probeTcpPort(String address, int port) {
        return probeTcpPort(Optional.empty(), address, port);
    }

    /// Reports whether a TCP port accepts, refuses or ignores a connection; `from` is an optional local source
    /// address.
    private static Candidacy.ProbeResult probeTcpPort(Optional<String> from, String address, int port) {
        try (var socket = new Socket(Proxy.NO_PROXY)) {
            if (from.isPresent()) {
                socket.bind(new InetSocketAddress(InetAddress.ofLiteral(from.get()), 0));
            }
            socket.connect(new InetSocketAddress(InetAddress.ofLiteral(address), port), TIMEOUT_MILLIS);
            return Candidacy.ProbeResult.LISTENS;
        } catch (IOException | IllegalArgumentException failed) {
            return SocketFailure.of(failed) == SocketFailure.REFUSED
                    ? Candidacy.ProbeResult.REFUSES
                    : Candidacy.ProbeResult.SILENT;
        }
    }
}
