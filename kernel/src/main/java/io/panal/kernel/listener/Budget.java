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
    private static final int IPV6_NETWORK_BYTES = 8;

    private final long capacity;
    /// The bytes of memory that one unit of the budget stands for; zero if the budget only counts connections.
    private final long unitBytes;
    private final MemoryAccount.Claim memory;
    private final Map<Object, Source> sources = new HashMap<>();
    private long totalAmount;

    /// The connections of one source (an address, a node or a task), and the total amount that the connections
    /// hold.
    private static final class Source {
        private final Set<Share> shares = new LinkedHashSet<>();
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

    /// Creates a budget that draws from the daemon's [MemoryAccount]. A full account shrinks the budget, but not
    /// below a quarter.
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

    /// Resizes the budget's memory claim to `amount` units, and returns false if the capacity or the memory
    /// account does not allow that.
    private boolean tryHold(long amount) {
        return amount <= capacity && memory.tryResize(amount * unitBytes, capacity * unitBytes / 4);
    }

    /// The part of a budget that one connection holds, until the connection is released or evicted.
    public final class Share implements AutoCloseable {
        private final Object source;
        private final Runnable onEviction;
        private long amount;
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

        /// Changes the amount that the connection holds, which may evict this connection or others. Does
        /// nothing after the release.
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

        /// Returns this connection's amount to the budget. Idempotent.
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
