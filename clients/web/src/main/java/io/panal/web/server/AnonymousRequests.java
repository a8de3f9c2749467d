package io.panal.web.server;

import io.panal.kernel.listener.Budget;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/// Limits the open requests of browsers whose sessions are unknown. A new request always gets in. Thread-safe.
///
/// A [Budget] evicts from the largest source, which is the real browser if slow clients use many addresses once.
/// Here the oldest request ends, unless an address has more requests than a browser needs.
final class AnonymousRequests {
    /// The number of concurrent requests with which a browser loads a page.
    private static final int BROWSER_REQUESTS_MAX = 16;

    private final int capacity;
    /// The open requests, oldest first.
    private final List<Slot> slots = new ArrayList<>();

    /// The place of one open request.
    final class Slot implements AutoCloseable {
        private final String source;
        private final Runnable onEviction;

        private Slot(String source, Runnable onEviction) {
            this.source = source;
            this.onEviction = onEviction;
        }

        @Override
        public void close() {
            synchronized (AnonymousRequests.this) {
                slots.remove(this);
            }
        }
    }

    AnonymousRequests(int capacity) {
        this.capacity = capacity;
    }

    /// Admits a request from an IP address, and evicts another request if there is no room.
    synchronized Slot admit(String address, Runnable onEviction) {
        if (slots.size() >= capacity) {
            Map<String, Long> counts =
                    slots.stream().collect(Collectors.groupingBy(slot -> slot.source, Collectors.counting()));
            Slot victim = slots.stream()
                    .filter(slot -> counts.getOrDefault(slot.source, 0L) > BROWSER_REQUESTS_MAX)
                    .findFirst()
                    .orElseGet(slots::getFirst);
            victim.close();
            victim.onEviction.run();
        }
        slots.add(new Slot(parseSource(address), onEviction));
        return slots.getLast();
    }

    /// Returns the IPv4 address or the IPv6 /64 prefix; an empty string for any other text.
    private static String parseSource(String address) {
        try {
            return Budget.source(new InetSocketAddress(InetAddress.ofLiteral(address), 0));
        } catch (IllegalArgumentException _) {
            return "";
        }
    }
}
