package io.panal.proxy.haproxy;

import static java.lang.System.Logger.Level.INFO;
import static java.nio.charset.StandardCharsets.US_ASCII;

import io.panal.api.codec.Codec;
import io.panal.core.agent.Downward.Surroundings;
import io.panal.core.health.PartitionCheck;
import io.panal.core.health.PartitionCheck.Neighbour;
import io.panal.core.member.Candidacy;
import io.panal.core.member.NodeFacts.Session;
import io.panal.network.dataplane.PeerProbes;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;

/// Makes HAProxy's readiness probe fail while this node is partitioned from the swarm, as [PartitionCheck]
/// decides. Not thread-safe.
final class IsolationMonitor {
    private static final System.Logger LOG = System.getLogger(IsolationMonitor.class.getName());

    /// The time for which HAProxy keeps telling other nodes that this node reaches a leader, unless the daemon
    /// confirms this again.
    ///
    /// The statement must expire, because HAProxy outlives the daemon, which may have been the leader. The expiry
    /// comes before the other nodes' sessions count as lost.
    private static final Duration LEADER_LEASE = Duration.ofSeconds(6);

    /// The connect and read timeout for probing another node's HAProxy.
    private static final int TIMEOUT_MILLIS = 900;
    /// The HTTP request that checks whether another node can reach a leader.
    private static final String LEADER_PROBE_REQUEST =
            "GET / HTTP/1.1\r\nHost: panal-leader\r\nConnection: close\r\n\r\n";
    /// The response by which another node's HAProxy confirms contact with a leader.
    private static final String HAS_LEADER_STATUS_LINE = "HTTP/1.1 204";

    /// Locates HAProxy's API socket and the saved list of peer nodes.
    private final HaproxyFiles files;
    /// The peer node list last saved to a file, to avoid needless writes.
    private Surroundings savedSurroundings = Surroundings.NONE;
    /// The previous result of the partition check, for logging changes.
    private boolean wasCutOff;

    IsolationMonitor(HaproxyFiles files) {
        this.files = files;
    }

    /// Determines whether this node is partitioned from the swarm, and passes the result to HAProxy's readiness
    /// probe. Also saves the list of neighbours for the next daemon.
    ///
    /// Blocks for two seconds if the session is lost and a neighbour does not respond.
    ///
    /// @param session the state of this node's session with the leader
    /// @param hasGuards whether any route has access control
    void updateReadiness(Session session, Surroundings surroundings, boolean hasGuards) throws IOException {
        // A daemon that starts while it is cut off learns no neighbours.
        if (!surroundings.equals(Surroundings.NONE)
                && !(surroundings.equals(savedSurroundings) && Files.exists(files.neighbours()))) {
            Files.write(files.neighbours(), Codec.BINARY.write(surroundings));
            savedSurroundings = surroundings;
        }
        if (session == Session.SEEKING) {
            return;
        }
        boolean isCutOff = session != Session.OPEN && PartitionCheck.isCutOff(probeNeighbours(), hasGuards);
        new HaproxySocket(files)
                .updateContactState(
                        isCutOff, session == Session.OPEN ? Instant.now().plus(LEADER_LEASE) : Instant.EPOCH);
        if (isCutOff != wasCutOff) {
            LOG.log(
                    INFO,
                    isCutOff
                            ? "the readiness probe fails, because this node is cut off"
                            : "the readiness probe passes again");
        }
        wasCutOff = isCutOff;
    }

    /// Probes all saved neighbouring nodes in parallel, and returns the state of each.
    private List<Neighbour> probeNeighbours() {
        List<Neighbour> responses = new CopyOnWriteArrayList<>();
        try (var scope = Executors.newVirtualThreadPerTaskExecutor()) {
            for (Surroundings.Peer peer : readSavedNeighbours()) {
                scope.execute(() -> responses.add(probe(peer)));
            }
        }
        return responses;
    }

    /// Reads the peer nodes to probe during a suspected partition; empty if the file is unreadable.
    private List<Surroundings.Peer> readSavedNeighbours() {
        try {
            return Codec.BINARY
                    .read(Files.readAllBytes(files.neighbours()), Surroundings.class)
                    .peers();
        } catch (IOException | Codec.Malformed _) {
            return List.of();
        }
    }

    /// Asks a peer's HAProxy on port 80 whether the peer has a leader. If that fails, checks only whether the
    /// peer's host is reachable.
    private static Neighbour probe(Surroundings.Peer peer) {
        try (var socket = new Socket(Proxy.NO_PROXY)) {
            socket.connect(new InetSocketAddress(InetAddress.ofLiteral(peer.address()), 80), TIMEOUT_MILLIS);
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.getOutputStream().write(LEADER_PROBE_REQUEST.getBytes(US_ASCII));
            String response = new String(socket.getInputStream().readNBytes(HAS_LEADER_STATUS_LINE.length()), US_ASCII);
            return response.equals(HAS_LEADER_STATUS_LINE) ? Neighbour.HAS_LEADER : Neighbour.ALIVE;
        } catch (IOException | IllegalArgumentException _) {
            // A firewall may open port 80 only to the load balancer.
            return PeerProbes.probeTcpPort(peer.address(), peer.port()) == Candidacy.ProbeResult.SILENT
                    ? Neighbour.SILENT
                    : Neighbour.ALIVE;
        }
    }
}
