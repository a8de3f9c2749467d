package io.panal.http;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.panal.kernel.listener.Budget;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// Limits the number and the memory of one listener's connections, each by a [Budget].
///
/// Connections without a request so far (fresh) and those that have sent one (used) are counted separately. A trusted
/// client's memory counts only until its first request, and its request in progress is never displaced.
final class ConnectionLimits {
    /// Netty frees a closed connection only after it has read all sockets of a round. With more than one,
    /// displaced connections would keep the memory that the budget has given to others.
    static final int SOCKETS_PER_ROUND = 1;

    private static final int PLAIN_BYTES = 8 << 10;
    /// A record of TLS, and the longest message of a handshake that Java accepts.
    private static final int TLS_BYTES = 64 << 10;

    private final ClientLimits.Connections limits;
    private final Budget fresh;
    private final Budget used;
    private final Budget memory = Budget.ofMemory("HTTP clients", 2, 1);
    /// Trusted connections with a request in progress.
    private int busy;

    ConnectionLimits(ClientLimits.Connections limits) {
        this.limits = limits;
        this.fresh = new Budget(limits.fresh());
        this.used = new Budget(limits.used());
    }

    /// What a connection needs memory for.
    enum MemoryUse {
        HEAD,
        BODY,
        BUFFERS
    }

    /// An open connection. Only the listener's event loop uses it, except for [#chargeMemory].
    final class Entry {
        private final Channel channel;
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

        /// Registers the memory that the connection now needs for one purpose; this may close it.
        void chargeMemory(MemoryUse use, long requested) {
            bytesByUse.put(use, requested);
            memoryShare.resize(baseBytes
                    + bytesByUse.values().stream().mapToLong(Long::longValue).sum());
        }

        /// Whether the connection has lost its share, so that nothing more of it may be parsed.
        boolean isDisplaced() {
            return isDisplaced;
        }

        /// Registers the beginning of a request.
        ///
        /// @return false if the limit is reached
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

        /// Registers the end of a request.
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

        /// Closes the socket without TLS's closing message, for which the client might never read.
        private void evict() {
            isDisplaced = true;
            ChannelHandlerContext first = channel.pipeline().firstContext();
            if (first != null) {
                var _ = first.close();
            }
        }
    }

    /// Registers a new connection.
    Entry register(Channel channel, boolean isTls) {
        Entry entry = new Entry(channel, isTls ? TLS_BYTES : PLAIN_BYTES);
        channel.closeFuture().addListener(_ -> {
            entry.releaseConnectionShare();
            entry.memoryShare.close();
        });
        return entry;
    }
}
