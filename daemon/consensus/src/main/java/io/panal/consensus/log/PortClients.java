package io.panal.consensus.log;

import io.panal.core.manager.dispatcher.ReconnectTimes;
import io.panal.kernel.listener.Budget;
import io.panal.kernel.time.Stopwatch;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/// Limits the connections to the managers' port, so that untrusted clients cannot lock nodes out.
///
/// Only a few connections without a certificate may be open; a further arrival evicts a connection of the address
/// with the most. Each connection costs a TLS handshake, so each address is also rate-limited. Connections of
/// nodes do not count towards the rate.
final class PortClients {
    /// Limits the open connections to the managers' port that have not presented a node certificate yet.
    static final int UNTRUSTED_CONNECTIONS_MAX = ReconnectTimes.CONCURRENT_HANDSHAKES;
    /// The TLS handshakes that one address may begin in a burst. A joining node needs two.
    static final int HANDSHAKE_BURST = 100;

    /// The time in which an address earns one more TLS handshake. A handshake takes up to 12 ms of CPU time.
    static final Duration HANDSHAKE_REFILL_INTERVAL = Duration.ofSeconds(2);
    /// The rate limit for handshakes from a swarm node's IP address, as the time per handshake. The limit is more
    /// generous than for other addresses, because containers and other hosts behind the same router share the
    /// node's address.
    static final Duration NODE_HANDSHAKE_REFILL_INTERVAL = Duration.ofMillis(100);
    /// Limits the open connections of one node. An agent has one connection to each manager; a manager has a few
    /// more.
    static final int CONNECTIONS_PER_NODE = 100;

    /// Limits the source addresses whose TLS handshake rate is tracked.
    private static final int TRACKED_SOURCES_MAX = 4096;

    /// The monotonic clock for the handshake rate limits.
    private final InstantSource time;
    /// Limits the open connections without a node certificate, by evicting from the address with the most.
    private final Budget untrustedBudget = new Budget(UNTRUSTED_CONNECTIONS_MAX);
    /// The token buckets that rate-limit TLS handshakes, by source address.
    private final Map<String, Allowance> allowances = new AllowanceCache();
    private final Map<String, Integer> connectionCountsByNodeId = new HashMap<>();

    /// The token bucket of TLS handshakes that one source address may still begin.
    private static final class Allowance {
        /// The number of TLS handshakes that the address may still begin.
        private double tokens = HANDSHAKE_BURST;
        /// The time at which tokens were last added to this bucket.
        private Instant lastRefill;
        /// Indicates that a swarm node has connected from this address, which raises the handshake rate limit.
        private boolean hasNodes;

        Allowance(Instant now) {
            lastRefill = now;
        }

        /// Adds the handshake tokens earned since the last refill, up to the burst size.
        void refill(Instant now) {
            Duration refillInterval = hasNodes ? NODE_HANDSHAKE_REFILL_INTERVAL : HANDSHAKE_REFILL_INTERVAL;
            double more = (double) Duration.between(lastRefill, now).toNanos() / refillInterval.toNanos();
            tokens = Math.min(HANDSHAKE_BURST, tokens + more);
            lastRefill = now;
        }
    }

    /// An LRU cache of the token buckets that limit the rate of new connections, by source address.
    private static final class AllowanceCache extends LinkedHashMap<String, Allowance> {
        private static final long serialVersionUID = 1L;

        AllowanceCache() {
            super(16, 0.75f, true);
        }

        @Override
        protected boolean removeEldestEntry(Map.Entry<String, Allowance> eldest) {
            return size() > TRACKED_SOURCES_MAX;
        }
    }

    PortClients() {
        this(monotonicClock());
    }

    /// Creates a connection limiter with the given clock.
    ///
    /// @param time a monotonic clock with any origin
    PortClients(InstantSource time) {
        this.time = time;
    }

    private static InstantSource monotonicClock() {
        Stopwatch since = Stopwatch.start();
        return () -> Instant.EPOCH.plus(since.elapsed());
    }

    /// Registers a new connection, as untrusted until authenticated.
    ///
    /// @param close the callback that closes the connection on eviction; must not block
    /// @return empty if the address has opened too many connections recently
    synchronized Optional<Client> register(InetAddress from, Runnable close) {
        String source = Budget.source(new InetSocketAddress(from, 0));
        Instant now = time.instant();
        Allowance allowance = allowances.computeIfAbsent(source, _ -> new Allowance(now));
        allowance.refill(now);
        if (allowance.tokens < 1) {
            return Optional.empty();
        }
        allowance.tokens--;
        return Optional.of(new Client(source, close));
    }

    /// Tracks one open connection to the managers' port. The connection counts against the limit for untrusted
    /// clients until a node presents a certificate, and then against that node's limit.
    final class Client {
        /// The client's address, as the key for rate and connection limits.
        private final String source;
        /// This connection's slot among the limited connections without a certificate.
        private final Budget.Share share;
        /// The ID of the authenticated node; empty until the client has presented a certificate.
        private Optional<String> node = Optional.empty();

        private Client(String source, Runnable close) {
            this.source = source;
            this.share = untrustedBudget.take(source, 1, close);
        }

        /// Moves a connection from the limits for untrusted clients to the limit of the node that has
        /// authenticated with a certificate. The connection's handshake no longer counts against the rate
        /// limit.
        ///
        /// @return false if the node has too many connections, or the connection was already evicted
        boolean assignToNode(String nodeId) {
            synchronized (PortClients.this) {
                if (!share.release()) {
                    return false;
                }
                Allowance allowance = allowances.computeIfAbsent(source, _ -> new Allowance(time.instant()));
                allowance.tokens++;
                allowance.hasNodes = true;
                if (connectionCountsByNodeId.getOrDefault(nodeId, 0) >= CONNECTIONS_PER_NODE) {
                    return false;
                }
                int _ = connectionCountsByNodeId.merge(nodeId, 1, Integer::sum);
                node = Optional.of(nodeId);
                return true;
            }
        }

        /// Releases the slot of this connection after the connection has closed.
        void unregister() {
            synchronized (PortClients.this) {
                share.close();
                node.ifPresent(known ->
                        connectionCountsByNodeId.computeIfPresent(known, (_, open) -> open == 1 ? null : open - 1));
                node = Optional.empty();
            }
        }
    }
}
