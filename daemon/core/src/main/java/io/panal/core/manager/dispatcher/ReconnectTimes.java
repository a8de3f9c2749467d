package io.panal.core.manager.dispatcher;

import java.time.Duration;
import java.util.Optional;

/// Scales the times of a reconnect with the swarm's size, because all nodes connect to a new leader at once.
public final class ReconnectTimes {
    /// The time for a node's TLS handshake and reports. With more than 500 nodes, the total exceeds the default
    /// timeout of three heartbeats.
    private static final Duration TIME_PER_NODE = Duration.ofMillis(30);

    /// The number of handshakes that a manager's port has open at once. Each further one evicts another, so with
    /// more nodes and quick retries hardly any handshake ends.
    public static final int CONCURRENT_HANDSHAKES = 256;

    private ReconnectTimes() {}

    /// Returns how long a new leader waits for the nodes.
    static Duration allowance(int nodes) {
        return TIME_PER_NODE.multipliedBy(nodes);
    }

    /// Returns the delay to which a node's backoff may grow; empty in a small swarm. With its jitter, the delay
    /// stays within the [#allowance]. It changes only when the swarm doubles.
    static Optional<Duration> backoffMax(int nodes) {
        return nodes < CONCURRENT_HANDSHAKES
                ? Optional.empty()
                : Optional.of(allowance(Integer.highestOneBit(nodes)).dividedBy(2));
    }
}
