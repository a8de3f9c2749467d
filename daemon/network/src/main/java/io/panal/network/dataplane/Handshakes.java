package io.panal.network.dataplane;

import io.panal.api.model.WireGuardReport;
import io.panal.api.model.WireGuardStage;
import io.panal.kernel.time.Deadline;
import io.panal.network.plan.Cidr;
import io.panal.network.wireguard.WireGuardNamespace;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/// Tells the leader and `swarm join` how far this node's WireGuard tunnels are.
public final class Handshakes {
    private static final System.Logger LOG = System.getLogger(Dataplane.class.getName());
    /// The time between two looks at the handshakes, for which WireGuard has no notification.
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    private final Dataplane dataplane;
    private final WireGuardNamespace wireGuard;
    private final Overlays overlays;
    private final AtomicBoolean isLooking = new AtomicBoolean();
    /// The addresses of the peers without a handshake; empty until the first look in the stage `RECEIVING`.
    private volatile Optional<List<String>> unreached = Optional.empty();

    Handshakes(Dataplane dataplane, WireGuardNamespace wireGuard, Overlays overlays) {
        this.dataplane = dataplane;
        this.wireGuard = wireGuard;
        this.overlays = overlays;
    }

    /// Returns the report for the leader. Does not wait for the kernel, so the handshakes are those that the previous
    /// call has asked for.
    public WireGuardReport report() throws IOException {
        WireGuardStage stage = overlays.appliedStage().orElse(WireGuardStage.OFF);
        if (stage != WireGuardStage.RECEIVING) {
            unreached = Optional.empty();
            return new WireGuardReport(wireGuard.publicKey(), stage, List.of());
        }
        Optional<List<String>> known = unreached;
        if (isLooking.compareAndSet(false, true)) {
            Thread.ofVirtual().name("handshakes").start(this::look);
        }
        return new WireGuardReport(
                wireGuard.publicKey(), known.isPresent() ? stage : WireGuardStage.OFF, known.orElse(List.of()));
    }

    private void look() {
        try (var _ = dataplane.lock()) {
            unreached = Optional.of(wireGuard.findUnreached().stream()
                    .map(endpoint -> Cidr.formatAddress(endpoint.getAddress()))
                    .toList());
        } catch (IOException failed) {
            LOG.log(Level.WARNING, () -> "could not read WireGuard's handshakes reason=" + failed);
        } finally {
            isLooking.set(false);
        }
    }

    /// Waits for a handshake with any node, since the others may be down.
    ///
    /// @return the cause and its remedy if this node has peers, and none has responded in time
    public Optional<String> awaitFirst(Duration timeout) throws IOException, InterruptedException {
        Deadline end = Deadline.after(timeout);
        while (true) {
            try (var _ = dataplane.lock()) {
                List<InetSocketAddress> peers = wireGuard.endpoints();
                if (wireGuard.failure().isPresent()) {
                    return wireGuard.failure();
                }
                if (peers.isEmpty()
                        ? overlays.appliedStage().isPresent() || end.isOver()
                        : wireGuard.findUnreached().size() < peers.size()) {
                    return Optional.empty();
                }
                if (end.isOver()) {
                    return Optional.of(
                            "no other node responds to its WireGuard packets: open %d/udp in both directions between it and the other nodes, such as %s"
                                    .formatted(
                                            peers.getFirst().getPort(),
                                            Cidr.formatAddress(peers.getFirst().getAddress())));
                }
            }
            Thread.sleep(POLL_INTERVAL);
        }
    }
}
