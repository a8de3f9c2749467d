package io.panal.consensus.log;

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
    /// Limits the open connections that have not presented a node certificate. A thousand nodes that reconnect at
    /// once each need a handshake of some milliseconds.
    static final int UNTRUSTED_CONNECTIONS_MAX = 256;
    /// The TLS handshakes that one address may begin in a burst. A joining node needs two.
    static final int HANDSHAKE_BURST = 100;

    /// The time in which an address earns one more TLS handshake. A handshake takes up to 12 ms of CPU time.
    static final Duration HANDSHAKE_REFILL_INTERVAL = Duration.ofSeconds(2);
    /// The shorter time in which a node's address earns one more handshake, because containers and other hosts
    /// behind the same router share the address.
    static final Duration NODE_HANDSHAKE_REFILL_INTERVAL = Duration.ofMillis(100);
    /// Limits the open connections of one node. An agent has one connection to each manager; a manager has a few
    /// more.
    static final int CONNECTIONS_PER_NODE = 100;

    private static final int TRACKED_SOURCES_MAX = 4096;

    private final InstantSource time;
    private final Budget untrustedBudget = new Budget(UNTRUSTED_CONNECTIONS_MAX);
    private final Map<String, Allowance> allowances = new AllowanceCache();
    private final Map<String, Integer> connectionCountsByNodeId = new HashMap<>();

    /// The token bucket of TLS handshakes that one source address may still begin.
    private static final class Allowance {
        private double tokens = HANDSHAKE_BURST;
        private Instant lastRefill;
        private boolean hasNodes;

        Allowance(Instant now) {
            lastRefill = now;
        }

        void refill(Instant now) {
            Duration refillInterval = hasNodes ? NODE_HANDSHAKE_REFILL_INTERVAL : HANDSHAKE_REFILL_INTERVAL;
            double more = (double) Duration.between(lastRefill, now).toNanos() / refillInterval.toNanos();
            tokens = Math.min(HANDSHAKE_BURST, tokens + more);
            lastRefill = now;
        }
    }

    /// An LRU cache of the handshake allowances by source address.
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

    /// The registration of one open connection, counted either as untrusted or against a node's limit.
    final class Client {
        private final String source;
        private final Budget.Share share;
        private Optional<String> node = Optional.empty();

        private Client(String source, Runnable close) {
            this.source = source;
            this.share = untrustedBudget.take(source, 1, close);
        }

        /// Counts this connection for the node that has presented a certificate, and refunds the handshake.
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
