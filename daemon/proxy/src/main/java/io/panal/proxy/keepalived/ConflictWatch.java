package io.panal.proxy.keepalived;

import io.panal.kernel.netlink.ArpProbes;
import io.panal.kernel.system.Interrupts;
import io.panal.kernel.system.NeighbourSolicitation;
import io.panal.kernel.system.NetworkNamespace;
import io.panal.kernel.time.Deadline;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Optional;

/// Detects an IP address conflict: another host on the link uses a moving address that this node holds.
final class ConflictWatch {
    private static final System.Logger LOG = System.getLogger(ConflictWatch.class.getName());
    /// The time between two probes for another host with the same IP address.
    private static final Duration PROBE_INTERVAL = Duration.ofSeconds(3);
    /// The time to wait for replies to an ARP probe or a neighbour solicitation.
    private static final Duration RESPONSE_TIMEOUT = Duration.ofMillis(500);
    private static final int MAC_BYTES = 6;

    /// The moving address that no other host should use.
    private final InetAddress address;
    /// The time at which the next probe for an IP address conflict is due.
    private Deadline nextProbe = Deadline.after(PROBE_INTERVAL);
    /// The MAC of the other host that responded to the previous probe, if any.
    private Optional<String> lastResponse = Optional.empty();
    /// The MAC of another host with the same IP address, confirmed by two probes in a row.
    private Optional<String> conflictingMac = Optional.empty();

    ConflictWatch(InetAddress address) {
        this.address = address;
    }

    /// Returns the MAC of a conflicting host, if any, without blocking, and starts the next probe when due.
    ///
    /// @param isHeld whether this node holds the address; false resets the result
    synchronized Optional<String> poll(boolean isHeld) {
        if (!isHeld) {
            lastResponse = Optional.empty();
            conflictingMac = Optional.empty();
        } else if (nextProbe.isOver()) {
            nextProbe = Deadline.after(PROBE_INTERVAL);
            Thread.ofVirtual().name("address-probe").start(() -> Interrupts.runOrReturn(this::probe));
        }
        return conflictingMac;
    }

    /// Checks once whether another host responds for the IP address, and records the result.
    private void probe() throws InterruptedException {
        try {
            recordResponse(address instanceof Inet4Address ipv4 ? probeIpv4(ipv4) : probeIpv6());
        } catch (IOException down) {
            LOG.log(Level.DEBUG, () -> "could not probe a moving address reason=" + down);
        }
    }

    /// Records whether another host responded to a probe for this node's moving address. A conflict is reported or
    /// cleared only when two probes in a row agree, because during a failover two nodes briefly hold the address.
    ///
    /// @param mac the MAC of the other host that responded, if any
    private synchronized void recordResponse(Optional<String> mac) {
        if (mac.isPresent() == lastResponse.isPresent()) {
            conflictingMac = mac;
        }
        lastResponse = mac;
    }

    /// Sends ARP probes, and returns the MAC of another host that uses the address, if any.
    private static Optional<String> probeIpv4(Inet4Address address) throws IOException, InterruptedException {
        Optional<ArpProbes> sent = ArpProbes.send(NetworkNamespace.ofProcess(), address);
        if (sent.isEmpty()) {
            return Optional.empty();
        }
        try (ArpProbes probes = sent.get()) {
            Thread.sleep(RESPONSE_TIMEOUT);
            return probes.conflictingMac();
        }
    }

    /// Sends a neighbour solicitation, and returns the MAC of another host that uses the address, if any.
    private Optional<String> probeIpv6() throws IOException, InterruptedException {
        NetworkInterface device = NetworkInterface.getByInetAddress(address);
        if (device == null) {
            return Optional.empty();
        }
        byte[] mac = device.getHardwareAddress();
        if (mac == null || mac.length != MAC_BYTES) {
            return Optional.empty();
        }
        try (var solicitation = NeighbourSolicitation.send(address, device.getIndex(), mac)) {
            Thread.sleep(RESPONSE_TIMEOUT);
            String localMac = HexFormat.ofDelimiter(":").formatHex(mac);
            return solicitation.readMacs().stream()
                    .filter(other -> !other.equals(localMac))
                    .findFirst();
        }
    }
}
