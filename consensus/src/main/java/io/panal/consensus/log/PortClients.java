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

/// Limits connections to the managers' port, so that strangers cannot keep nodes out: only a few connections without
/// a certificate may be open, and the address with the most of them loses one when another arrives.
///
/// Each connection costs a handshake, so each address may open only a limited number in a given time; connections of
/// nodes do not count.
final class PortClients {
    /// A thousand nodes that return at once each need a handshake of some milliseconds.
    static final int STRANGERS_MAX = 256;
    /// A joining node needs two.
    static final int HANDSHAKES_AT_ONCE = 100;

    /// A handshake takes up to 12 ms of a processor.
    static final Duration ANOTHER_AFTER = Duration.ofSeconds(2);
    /// For addresses that nodes use: their containers and other hosts behind the same router share the address.
    static final Duration ANOTHER_AFTER_OF_NODES = Duration.ofMillis(100);
    /// A node has one connection to each manager for its agent; a manager has a few more.
    static final int CONNECTIONS_PER_NODE = 100;

    private static final int SOURCES_REMEMBERED = 4096;

    private final InstantSource time;
    private final Budget strangers = new Budget(STRANGERS_MAX);
    private final Map<String, Allowance> allowances = new AllowanceCache();
    private final Map<String, Integer> nodes = new HashMap<>();

    /// How many handshakes an address may still begin.
    private static final class Allowance {
        private double left = HANDSHAKES_AT_ONCE;
        private Instant since;
        private boolean hasNodes;

        Allowance(Instant now) {
            since = now;
        }

        void refill(Instant now) {
            Duration each = hasNodes ? ANOTHER_AFTER_OF_NODES : ANOTHER_AFTER;
            double more = (double) Duration.between(since, now).toNanos() / each.toNanos();
            left = Math.min(HANDSHAKES_AT_ONCE, left + more);
            since = now;
        }
    }

    private static final class AllowanceCache extends LinkedHashMap<String, Allowance> {
        private static final long serialVersionUID = 1L;

        AllowanceCache() {
            super(16, 0.75f, true);
        }

        @Override
        protected boolean removeEldestEntry(Map.Entry<String, Allowance> eldest) {
            return size() > SOURCES_REMEMBERED;
        }
    }

    PortClients() {
        this(monotonicClock());
    }

    /// @param time must increase steadily, from any beginning
    PortClients(InstantSource time) {
        this.time = time;
    }

    private static InstantSource monotonicClock() {
        Stopwatch since = Stopwatch.start();
        return () -> Instant.EPOCH.plus(since.elapsed());
    }

    /// Registers a new connection.
    ///
    /// @param close closes the connection when another one needs its place; must not block
    /// @return empty if the address has opened too many connections recently
    synchronized Optional<Client> register(InetAddress from, Runnable close) {
        String source = Budget.source(new InetSocketAddress(from, 0));
        Instant now = time.instant();
        Allowance allowance = allowances.computeIfAbsent(source, _ -> new Allowance(now));
        allowance.refill(now);
        if (allowance.left < 1) {
            return Optional.empty();
        }
        allowance.left--;
        return Optional.of(new Client(source, close));
    }

    /// One connection.
    final class Client {
        private final String source;
        private final Budget.Share share;
        private Optional<String> node = Optional.empty();

        private Client(String source, Runnable close) {
            this.source = source;
            this.share = strangers.take(source, 1, close);
        }

        /// Registers the connection's node after it has sent its certificate.
        ///
        /// @return false if the node has too many connections
        boolean assignToNode(String nodeId) {
            synchronized (PortClients.this) {
                if (!share.release()) {
                    return false;
                }
                Allowance allowance = allowances.computeIfAbsent(source, _ -> new Allowance(time.instant()));
                allowance.left++;
                allowance.hasNodes = true;
                if (nodes.getOrDefault(nodeId, 0) >= CONNECTIONS_PER_NODE) {
                    return false;
                }
                int _ = nodes.merge(nodeId, 1, Integer::sum);
                node = Optional.of(nodeId);
                return true;
            }
        }

        /// Unregisters the connection.
        void unregister() {
            synchronized (PortClients.this) {
                share.close();
                node.ifPresent(known -> nodes.computeIfPresent(known, (_, open) -> open == 1 ? null : open - 1));
                node = Optional.empty();
            }
        }
    }
}
