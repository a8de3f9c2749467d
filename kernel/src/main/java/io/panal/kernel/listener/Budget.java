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

/// Limits the sum of what a listener's connections hold: their number, or their memory. Thread-safe.
///
/// A full budget refuses nobody, because idle connections could then keep all others out. Instead, the source that
/// holds the most loses its largest connection, and among equal ones the one that has been idle longest.
public final class Budget {
    private static final int IPV6_NETWORK_BYTES = 8;

    private final long capacity;
    private final long unitBytes;
    private final MemoryAccount.Claim memory;
    private final Map<Object, Source> sources = new HashMap<>();
    private long totalAmount;

    private static final class Source {
        private final Set<Share> shares = new LinkedHashSet<>();
        private long totalAmount;
    }

    /// Creates a budget that only counts connections.
    public Budget(long capacity) {
        this(capacity, 0, "connections");
    }

    private Budget(long capacity, long unitBytes, String name) {
        this.capacity = capacity;
        this.unitBytes = unitBytes;
        this.memory = MemoryAccount.OF_DAEMON.open(new MemoryOwner(name, 100), "the buffers");
    }

    /// Creates a budget that draws from the [MemoryAccount]. A full account shrinks it, to a quarter at least.
    ///
    /// @param name the clients, as a message names them
    /// @param eighths the largest size, in eighths of the account; one is 8 MB in the smallest daemon
    /// @param unitBytes the memory for which an amount of 1 stands
    public static Budget ofMemory(String name, int eighths, long unitBytes) {
        return new Budget(MemoryAccount.OF_DAEMON.capacityBytes() / 8 * eighths / unitBytes, unitBytes, name);
    }

    /// The source of a client. The owner of an IPv6 network has 2^64 addresses, so the whole network counts as one.
    public static String source(@Nullable SocketAddress from) {
        return switch (from) {
            case InetSocketAddress internet
            when internet.getAddress() instanceof Inet6Address six ->
                HexFormat.of().formatHex(six.getAddress(), 0, IPV6_NETWORK_BYTES);
            case InetSocketAddress internet -> internet.getAddress().getHostAddress();
            case null, default -> "";
        };
    }

    /// Makes room for a connection, and registers it.
    ///
    /// @param source who is charged: an address, a node or a task
    /// @param displace ends the connection; must not block, and is not called after the share's release
    public synchronized Share take(Object source, long amount, Runnable displace) {
        evictUntilFree(amount);
        var share = new Share(source, displace);
        sources.computeIfAbsent(source, _ -> new Source()).shares.add(share);
        share.resize(amount);
        return share;
    }

    /// Displaces connections until this amount is free, or none is left.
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

    private boolean tryHold(long amount) {
        return amount <= capacity && memory.tryResize(amount * unitBytes, capacity * unitBytes / 4);
    }

    /// What one connection holds.
    public final class Share implements AutoCloseable {
        private final Object source;
        private final Runnable onEviction;
        private long amount;
        private volatile long lastActiveNanos = System.nanoTime();

        private Share(Object source, Runnable displace) {
            this.source = source;
            this.onEviction = displace;
        }

        /// Notes that the connection is not idle.
        public void touch() {
            lastActiveNanos = System.nanoTime();
        }

        /// Changes the amount, which may displace this connection too. Does nothing after the release.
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

        /// @return false if the connection was displaced or released before
        public boolean release() {
            synchronized (Budget.this) {
                Source account = sources.get(source);
                if (account == null || !account.shares.remove(this)) {
                    return false;
                }
                account.totalAmount -= amount;
                totalAmount -= amount;
                // The sum may still contain a request that was not granted.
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
