package io.panal.network.dataplane;

import io.panal.kernel.netlink.ArpProbes;
import io.panal.kernel.system.NetworkNamespace;
import java.io.Closeable;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.Optional;

/// Detects by ARP whether another host uses this node's IP address, and so receives this node's packets.
///
/// Only the owner of the address can detect the conflict: other nodes see merely intermittent responses.
final class DuplicateAddressCheck implements Closeable {
    /// The number of [PeerMonitor] ping rounds, each two seconds long, between two ARP probes.
    private static final int ROUNDS_PER_PROBE = 5;

    private static final System.Logger LOG = System.getLogger(DuplicateAddressCheck.class.getName());

    /// The network namespace from which ARP probes are sent.
    private final NetworkNamespace host;
    /// Schedules the next ARP probe for this node's address, by counting the ping intervals since the last probe.
    private int round;
    /// The sent ARP probe whose replies are awaited; empty between probes.
    private Optional<ArpProbes> probes = Optional.empty();
    /// This node's IP address, which no other host should use; empty until known.
    private volatile Optional<InetAddress> address = Optional.empty();
    /// The message for operators if the last probe found another host with this node's address.
    private volatile Optional<String> problem = Optional.empty();

    DuplicateAddressCheck(NetworkNamespace host) {
        this.host = host;
    }

    /// Sets the node address that is checked for duplicates.
    void watch(InetAddress local) {
        address = Optional.of(local);
    }

    /// Periodically sends an ARP probe to detect another host with this node's IPv4 address. Called for each round
    /// of pings; only every fifth call sends a probe.
    void beginRound() {
        round = (round + 1) % ROUNDS_PER_PROBE;
        if (round == 0 && address.orElse(InetAddress.getLoopbackAddress()) instanceof Inet4Address local) {
            try {
                probes = ArpProbes.send(host, local);
            } catch (IOException down) {
                // The interface may be up in a later round.
                LOG.log(Level.DEBUG, () -> "could not probe the own address reason=" + down);
            }
        }
    }

    /// Reads the replies to this round's ARP probe, if a probe was sent.
    ///
    /// @return whether [#problem] has changed
    boolean endRound() {
        if (probes.isEmpty()) {
            return false;
        }
        Optional<String> before = problem;
        try (ArpProbes sent = probes.get()) {
            problem = sent.conflictingMac().map(this::conflictMessage);
        } catch (IOException down) {
            LOG.log(Level.DEBUG, () -> "could not read replies for the own address reason=" + down);
        }
        probes = Optional.empty();
        return !problem.equals(before);
    }

    private String conflictMessage(String mac) {
        return ("another host, with the MAC %s, has this node's address %s, and receives packets for this node: remove"
                        + " the address there, or give this node another one")
                .formatted(mac, address.map(InetAddress::getHostAddress).orElse(""));
    }

    /// Returns a message for operators if the last probe found another host with this node's address.
    Optional<String> problem() {
        return problem;
    }

    @Override
    public void close() throws IOException {
        if (probes.isPresent()) {
            probes.get().close();
            probes = Optional.empty();
        }
    }
}
