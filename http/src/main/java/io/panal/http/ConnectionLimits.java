package io.panal.http;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.panal.kernel.listener.Budget;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// Limits the number and the memory of one listener's connections, each with a [Budget].
///
/// Connections that have not sent a request yet (fresh) and connections that have (used) are counted separately. A
/// trusted client's memory counts only until the first request, and a trusted request in progress is never
/// evicted.
final class ConnectionLimits {
    /// The number of sockets that Netty reads in one iteration of the event loop.
    ///
    /// Netty frees a closed connection only after reading all sockets of an iteration. With a higher number,
    /// evicted connections would keep memory that the budget has already reassigned.
    static final int SOCKETS_PER_ROUND = 1;

    /// The minimum memory charged for a connection without TLS.
    private static final int PLAIN_BYTES = 8 << 10;
    /// The minimum memory charged for a TLS connection: one TLS record, and the longest handshake message that
    /// Java accepts.
    private static final int TLS_BYTES = 64 << 10;

    private final ClientLimits.Connections limits;
    /// Limits the connections that have not sent a request yet.
    private final Budget fresh;
    /// Limits the connections that have sent a request.
    private final Budget used;
    private final Budget memory = Budget.ofMemory("HTTP clients", 2, 1);
    /// The number of trusted connections with a request in progress.
    private int busy;

    ConnectionLimits(ClientLimits.Connections limits) {
        this.limits = limits;
        this.fresh = new Budget(limits.fresh());
        this.used = new Budget(limits.used());
    }

    /// The purposes for which a connection is charged memory: request headers, a collected body, and socket
    /// buffers.
    enum MemoryUse {
        HEAD,
        BODY,
        BUFFERS
    }

    /// Tracks one open connection's shares of the connection and memory budgets. Only the listener's event loop
    /// may call the methods, except for [#chargeMemory].
    final class Entry {
        private final Channel channel;
        /// The key of the client's address in the budgets.
        private final String source;
        private final int baseBytes;
        private final Budget.Share memoryShare;
        private final Map<MemoryUse, Long> bytesByUse = new ConcurrentHashMap<>();
        private Budget.Share connectionShare;
        private boolean isBusy;
        private volatile boolean isDisplaced;

        private Entry(Channel channel, int leastBytes) {
            this.channel = channel;
            this.source = Budget.source(channel.remoteAddress());
            this.baseBytes = leastBytes;
            this.connectionShare = fresh.take(source, 1, this::evict);
            this.memoryShare = memory.take(source, leastBytes, this::evict);
        }

        /// Records the memory that the connection now needs for one purpose. The budget may close the
        /// connection as a result.
        ///
        /// @param requested the number of bytes, which replaces the previous number for `use`
        void chargeMemory(MemoryUse use, long requested) {
            bytesByUse.put(use, requested);
            memoryShare.resize(baseBytes
                    + bytesByUse.values().stream().mapToLong(Long::longValue).sum());
        }

        /// Returns whether a budget has evicted the connection, so that no further input may be parsed.
        boolean isDisplaced() {
            return isDisplaced;
        }

        /// Counts the connection as used, because a request has begun.
        ///
        /// @return false if the connection limit is reached or the connection is closed
        boolean beginRequest() {
            if (!channel.isOpen() || busy >= limits.used()) {
                return false;
            }
            connectionShare.close();
            if (limits.areTrusted()) {
                memoryShare.close();
                isBusy = true;
                used.evictUntilFree(++busy);
            } else {
                connectionShare = used.take(source, 1, this::evict);
            }
            return true;
        }

        /// Releases the memory charge for the request body, and counts the connection as used but idle, which
        /// allows eviction.
        void endRequest() {
            chargeMemory(MemoryUse.BODY, 0);
            memoryShare.touch();
            releaseConnectionShare();
            connectionShare = used.take(source, 1, this::evict);
        }

        private void releaseConnectionShare() {
            busy -= isBusy ? 1 : 0;
            isBusy = false;
            connectionShare.close();
        }

        /// Closes the socket when a budget evicts the connection. Skips the TLS `close_notify` message, which
        /// the client might never read.
        private void evict() {
            isDisplaced = true;
            ChannelHandlerContext first = channel.pipeline().firstContext();
            if (first != null) {
                var _ = first.close();
            }
        }
    }

    /// Charges the budgets for a newly accepted connection, until the channel closes.
    Entry register(Channel channel, boolean isTls) {
        Entry entry = new Entry(channel, isTls ? TLS_BYTES : PLAIN_BYTES);
        channel.closeFuture().addListener(_ -> {
            entry.releaseConnectionShare();
            entry.memoryShare.close();
        });
        return entry;
    }
}
