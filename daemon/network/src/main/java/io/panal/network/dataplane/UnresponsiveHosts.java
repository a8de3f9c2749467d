package io.panal.network.dataplane;

import java.net.InetAddress;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/// Tracks the hosts that used to reply to pings, but have missed the last three.
///
/// A host that never replied may be behind a firewall, and so is not tracked. Pings are counted instead of
/// seconds, so that a suspended daemon does not mark all hosts as failed on resuming.
final class UnresponsiveHosts {
    /// The number of consecutive missed pings at which a host counts as unresponsive.
    private static final int MISSED_PINGS_THRESHOLD = 3;
    private final Map<InetAddress, Integer> missedPingsByHost = new HashMap<>();

    /// Updates the counts of missed pings after every host has been pinged.
    ///
    /// @param hosts all monitored hosts; other hosts are no longer tracked
    /// @param replied the hosts that have replied since the last round
    void recordRound(Set<InetAddress> hosts, Set<InetAddress> replied) {
        missedPingsByHost.keySet().retainAll(hosts);
        missedPingsByHost.replaceAll((_, requests) -> requests + 1);
        replied.stream().filter(hosts::contains).forEach(host -> missedPingsByHost.put(host, 0));
    }

    /// Stops tracking a host until the host's next ping reply.
    void forget(InetAddress host) {
        missedPingsByHost.remove(host);
    }

    /// Returns whether any host has missed a ping, but too few pings to count as unresponsive.
    boolean hasSuspects() {
        return missedPingsByHost.values().stream()
                .anyMatch(requests -> requests > 0 && requests < MISSED_PINGS_THRESHOLD);
    }

    /// Returns the hosts that have missed at least three pings in a row.
    Set<InetAddress> hosts() {
        Set<InetAddress> hosts = new HashSet<>();
        missedPingsByHost.forEach((host, requests) -> {
            if (requests >= MISSED_PINGS_THRESHOLD) {
                hosts.add(host);
            }
        });
        return hosts;
    }
}
