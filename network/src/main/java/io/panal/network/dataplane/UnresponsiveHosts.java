package io.panal.network.dataplane;

import java.net.InetAddress;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/// The hosts that have stopped replying: they replied before, but not to the last three requests.
///
/// A host that never replied may be behind a firewall, so nothing is known about it. Requests are counted instead of
/// seconds, so that a daemon that was suspended does not believe that all hosts have failed.
final class UnresponsiveHosts {
    private static final int MISSED_PINGS_THRESHOLD = 3;
    private final Map<InetAddress, Integer> missedPingsByHost = new HashMap<>();

    /// Evaluates a round, in which all hosts got a request.
    ///
    /// @param hosts all monitored hosts; others are forgotten
    /// @param replied the hosts that have replied since the last round
    void recordRound(Set<InetAddress> hosts, Set<InetAddress> replied) {
        missedPingsByHost.keySet().retainAll(hosts);
        missedPingsByHost.replaceAll((_, requests) -> requests + 1);
        replied.stream().filter(hosts::contains).forEach(host -> missedPingsByHost.put(host, 0));
    }

    /// Forgets a host until it replies again.
    void forget(InetAddress host) {
        missedPingsByHost.remove(host);
    }

    /// Whether a host has missed a request, but not yet enough of them to count.
    boolean hasSuspects() {
        return missedPingsByHost.values().stream().anyMatch(requests -> requests > 0 && requests < MISSED_PINGS_THRESHOLD);
    }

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
