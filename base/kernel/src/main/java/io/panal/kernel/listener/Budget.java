package io.panal.kernel.listener;

import io.panal.kernel.memory.MemoryAccount;
import io.panal.kernel.memory.MemoryOwner;
import java.net.Inet6Address;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Limits the total number or the total memory of a listener's connections. Thread-safe.
///
/// A full budget rejects nobody, because idle connections could then lock out all other clients. Instead, the
/// budget evicts the largest connection of the source that holds the most; among equal connections, the connection
/// that has been idle longest.
public final class Budget {
    /// The length of the /64 prefix by which IPv6 clients are grouped as a single source.
    private static final int IPV6_NETWORK_BYTES = 8;

    /// The listener's total limit, either as a number of connections or in units of memory.
    private final long capacity;
    /// The bytes of memory that one unit of the budget stands for; zero if the budget only counts connections.
    private final long unitBytes;
    /// The heap reserved for the connections from the daemon-wide memory limit.
    private final MemoryAccount.Claim memory;
    /// The open connections, grouped by the responsible client address, node or task.
    private final Map<Object, Source> sources = new HashMap<>();
    /// The part of the budget in use, as a number of connections or an amount of memory.
    private long totalAmount;

    /// The open connections of one client (an address, a node or a task), and how much of the connection or memory
    /// limit that client uses.
    private static final class Source {
        /// The open connections of this client address, node or task, which are the candidates for eviction.
        private final Set<Share> shares = new LinkedHashSet<>();
        /// This client's total usage of the listener's budget, counted in connections or in units of memory.
        private long totalAmount;
    }

    /// Creates a budget that allows `capacity` connections and charges no memory.
    public Budget(long capacity) {
        this(capacity, 0, "connections");
    }

    private Budget(long capacity, long unitBytes, String name) {
        this.capacity = capacity;
        this.unitBytes = unitBytes;
        this.memory = MemoryAccount.OF_DAEMON.open(new MemoryOwner(name, 100), "the buffers");
    }

    /// Creates a limit on the memory of connections, drawn from the daemon's [MemoryAccount]. Under memory
    /// pressure the limit shrinks, but not below a quarter.
    ///
    /// @param name the name of the clients in messages
    /// @param eighths the maximum size, in eighths of the account; an eighth is 8 MB in the smallest daemon
    /// @param unitBytes the bytes that an amount of 1 stands for
    public static Budget ofMemory(String name, int eighths, long unitBytes) {
        return new Budget(MemoryAccount.OF_DAEMON.capacityBytes() / 8 * eighths / unitBytes, unitBytes, name);
    }

    /// Returns the key under which a client is charged: the IPv4 address, the IPv6 /64 prefix, or an empty string
    /// for other sockets.
    ///
    /// The owner of an IPv6 network has 2^64 addresses, so the whole network counts as one source.
    public static String source(@Nullable SocketAddress from) {
        return switch (from) {
            case InetSocketAddress internet
            when internet.getAddress() instanceof Inet6Address six ->
                HexFormat.of().formatHex(six.getAddress(), 0, IPV6_NETWORK_BYTES);
            case InetSocketAddress internet -> internet.getAddress().getHostAddress();
            case null, default -> "";
        };
    }

    /// Registers a new connection, after evicting other connections if the budget is full.
    ///
    /// @param source the party to charge: an address, a node or a task
    /// @param amount the units that the connection holds
    /// @param displace a callback that closes the connection on eviction; must not block, and is not called after
    ///     the share's release
    public synchronized Share take(Object source, long amount, Runnable displace) {
        evictUntilFree(amount);
        var share = new Share(source, displace);
        sources.computeIfAbsent(source, _ -> new Source()).shares.add(share);
        share.resize(amount);
        return share;
    }

    /// Evicts connections until `amount` units are free, or no connection is left.
    public synchronized void evictUntilFree(long amount) {
        while (totalAmount > 0 && !tryHold(totalAmount + amount)) {
            Source largest = Collections.max(sources.values(), Comparator.comparingLong(source -> source.totalAmount));
            Share victim = Collections.max(
                    largest.shares,
                    Comparator.<Share>comparingLong(share -> share.amount)
                            .thenComparingLong(share -> -share.lastActiveNanos));
            boolean _ = victim.release();
            victim.onEviction.run();
        }
        memory.resize(totalAmount * unitBytes);
    }

    /// Tries to reserve heap for the listener's connections, with `amount` as the new total usage. Returns false
    /// if the total exceeds this budget's capacity, or the memory is not available.
    private boolean tryHold(long amount) {
        return amount <= capacity && memory.tryResize(amount * unitBytes, capacity * unitBytes / 4);
    }

    /// The part of a listener's connection limit or memory limit that one connection occupies. Reserved until the
    /// connection is released or evicted.
    public final class Share implements AutoCloseable {
        /// The client address, node or task to which the connection is attributed.
        private final Object source;
        /// The callback that closes the connection to make room for other connections.
        private final Runnable onEviction;
        /// The units that this connection holds: 1 in a connection limit, or an amount of memory.
        private long amount;
        /// The `System.nanoTime()` of the connection's last activity, for choosing which connection to evict.
        private volatile long lastActiveNanos = System.nanoTime();

        private Share(Object source, Runnable displace) {
            this.source = source;
            this.onEviction = displace;
        }

        /// Records activity on the connection, so that connections that have been idle longer are evicted
        /// first.
        public void touch() {
            lastActiveNanos = System.nanoTime();
        }

        /// Changes how much of the listener's limit this connection reserves. Exceeding the limit evicts this
        /// connection or others. Does nothing once the reservation has been released.
        public void resize(long requested) {
            synchronized (Budget.this) {
                Source account = sources.get(source);
                if (account != null && account.shares.contains(this)) {
                    account.totalAmount += requested - amount;
                    totalAmount += requested - amount;
                    amount = requested;
                    evictUntilFree(0);
                }
            }
        }

        /// Frees this connection's reservation within the listener's connection or memory limit. Idempotent.
        ///
        /// @return false if the connection was already evicted or released
        public boolean release() {
            synchronized (Budget.this) {
                Source account = sources.get(source);
                if (account == null || !account.shares.remove(this)) {
                    return false;
                }
                account.totalAmount -= amount;
                totalAmount -= amount;
                // The total may still include a requested amount that was not granted.
                boolean _ = tryHold(totalAmount);
                if (account.shares.isEmpty()) {
                    sources.remove(source);
                }
                return true;
            }
        }

        @Override
        public void close() {
            boolean _ = release();
        }
    }
}
