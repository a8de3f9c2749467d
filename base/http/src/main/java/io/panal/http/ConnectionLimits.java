package io.panal.http;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.panal.kernel.listener.Budget;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// Limits the number and the memory of one HTTP listener's connections, each with a [Budget].
///
/// Connections without a request so far (fresh) are counted separately from the other connections (used). A
/// trusted client's memory counts only until the first request, and a trusted request in progress is never
/// evicted.
final class ConnectionLimits {
    /// The number of sockets that Netty reads in one iteration of the event loop.
    ///
    /// Netty frees a closed connection only after reading all sockets of an iteration. With a higher number,
    /// evicted connections would keep memory that the budget has already reassigned.
    static final int SOCKETS_PER_ROUND = 1;

    /// The minimum number of bytes that a connection without TLS counts towards the listener's memory limit.
    private static final int PLAIN_BYTES = 8 << 10;
    /// The minimum memory charged for a TLS connection: one TLS record, and the longest handshake message that
    /// Java accepts.
    private static final int TLS_BYTES = 64 << 10;

    /// The listener's configured maximum numbers of connections.
    private final ClientLimits.Connections limits;
    /// Limits the connections that have not sent a request yet.
    private final Budget fresh;
    /// Limits the number of active connections, meaning connections that have sent a request.
    private final Budget used;
    /// Limits the bytes that all connections of the listener hold in memory together.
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
        /// The memory for an HTTP request's line and headers.
        HEAD,
        /// The memory for a request body or message that the handler reads as a whole.
        BODY,
        /// The memory for buffered bytes that the handler or the client has not read yet.
        BUFFERS
    }

    /// Tracks one open connection's shares of the connection and memory budgets. Only the listener's event loop
    /// may call the methods, except for [#chargeMemory].
    final class Entry {
        /// The client's socket, which is closed on eviction.
        private final Channel channel;
        /// The client's address, as the key under which connections and memory are accounted.
        private String source;
        /// The fixed memory overhead counted for the connection, which is higher with TLS.
        private final int baseBytes;
        /// This connection's reservation within the listener's memory limit.
        private volatile Budget.Share memoryShare;
        /// The memory that the connection currently holds for headers, body and buffers.
        private final Map<MemoryUse, Long> bytesByUse = new ConcurrentHashMap<>();
        /// This connection's reservation within the listener's limit on the number of connections.
        private Budget.Share connectionShare;
        /// Indicates that a trusted client's request is in progress, which exempts the connection from
        /// eviction.
        private boolean isBusy;
        /// Indicates that the connection was evicted to enforce the connection or memory limit.
        private volatile boolean isDisplaced;

        private Entry(Channel channel, int leastBytes) {
            this.channel = channel;
            this.source = Budget.source(channel.remoteAddress());
            this.baseBytes = leastBytes;
            this.connectionShare = fresh.take(source, 1, this::evict);
            this.memoryShare = memory.take(source, leastBytes, this::evict);
        }

        /// Counts one kind of the connection's memory, such as the request body, against the listener's memory
        /// limit. Exceeding the limit may close the connection.
        ///
        /// @param requested the number of bytes, which replaces the previous number for `use`
        void chargeMemory(MemoryUse use, long requested) {
            bytesByUse.put(use, requested);
            memoryShare.resize(baseBytes
                    + bytesByUse.values().stream().mapToLong(Long::longValue).sum());
        }

        /// Moves an untrusted connection's shares to the account of another client.
        void attributeTo(String client) {
            if (client.equals(source) || !channel.isOpen() || limits.areTrusted()) {
                return;
            }
            source = client;
            connectionShare.close();
            connectionShare = used.take(source, 1, this::evict);
            memoryShare.close();
            memoryShare = memory.take(source, 0, this::evict);
            chargeMemory(MemoryUse.HEAD, bytesByUse.getOrDefault(MemoryUse.HEAD, 0L));
        }

        /// Returns whether the connection was evicted to enforce the connection or memory limit, so that no
        /// further input may be parsed.
        boolean isDisplaced() {
            return isDisplaced;
        }

        /// Admits a connection on which a request has begun. From now on, the connection counts against the
        /// limit for connections that have sent a request.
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

        /// Marks the connection as idle after a request, so that the connection may be evicted. Releases the
        /// memory reserved for the request's body.
        void endRequest() {
            chargeMemory(MemoryUse.BODY, 0);
            memoryShare.touch();
            releaseConnectionShare();
            connectionShare = used.take(source, 1, this::evict);
        }

        /// Stops counting this connection against the listener's connection limit.
        private void releaseConnectionShare() {
            busy -= isBusy ? 1 : 0;
            isBusy = false;
            connectionShare.close();
        }

        /// Closes the socket to enforce the listener's connection or memory limit. Skips the TLS
        /// `close_notify` message, which the client might never read.
        private void evict() {
            isDisplaced = true;
            ChannelHandlerContext first = channel.pipeline().firstContext();
            if (first != null) {
                var _ = first.close();
            }
        }
    }

    /// Counts a newly accepted connection against the listener's connection and memory limits, until the channel
    /// closes.
    Entry register(Channel channel, boolean isTls) {
        Entry entry = new Entry(channel, isTls ? TLS_BYTES : PLAIN_BYTES);
        channel.closeFuture().addListener(_ -> {
            entry.releaseConnectionShare();
            entry.memoryShare.close();
        });
        return entry;
    }
}
