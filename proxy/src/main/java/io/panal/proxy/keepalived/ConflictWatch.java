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

/// Detects an IP address conflict: another host on the link that uses a moving address while this node is the
/// holder.
final class ConflictWatch {
    private static final System.Logger LOG = System.getLogger(ConflictWatch.class.getName());
    private static final Duration PROBE_INTERVAL = Duration.ofSeconds(3);
    private static final Duration RESPONSE_TIMEOUT = Duration.ofMillis(500);
    private static final int MAC_BYTES = 6;

    private final InetAddress address;
    private Deadline nextProbe = Deadline.after(PROBE_INTERVAL);
    private Optional<String> lastResponse = Optional.empty();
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

    private void probe() throws InterruptedException {
        try {
            recordResponse(address instanceof Inet4Address ipv4 ? probeIpv4(ipv4) : probeIpv6());
        } catch (IOException down) {
            LOG.log(Level.DEBUG, () -> "could not probe a moving address reason=" + down);
        }
    }

    /// Records a probe's result, and reports or clears a conflict only when two probes in a row agree. During a
    /// failover, two nodes hold the address for a moment.
    ///
    /// @param mac the MAC of the other host that responded, if any
    private synchronized void recordResponse(Optional<String> mac) {
        if (mac.isPresent() == lastResponse.isPresent()) {
            conflictingMac = mac;
        }
        lastResponse = mac;
    }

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
