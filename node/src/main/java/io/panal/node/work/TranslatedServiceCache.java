package io.panal.node.work;

import io.panal.core.agent.NetworkOrders.BalancedService;
import io.panal.network.plan.OverlayNetwork;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/// Caches the services of the previous network orders, translated for the data plane. Not thread-safe.
///
/// Among thousands of services, usually a single service changes. The rest are the same objects in the next
/// orders, in the same sequence.
final class TranslatedServiceCache {
    /// The number of consecutive removed services that a lookup skips. A service that is not found within that
    /// distance is translated again.
    private static final int LOOKAHEAD = 16;

    /// A service from the orders, with the translation for the data plane.
    private record Entry(BalancedService service, OverlayNetwork.Service translated) {}

    private List<Entry> previous = List.of();
    private List<Entry> current = new ArrayList<>();
    private int cursor;

    /// Starts a pass over new orders. Services that the new orders lack are evicted.
    void begin() {
        previous = current;
        current = new ArrayList<>(previous.size() + LOOKAHEAD);
        cursor = 0;
    }

    /// Returns the cached translation of an unchanged service, or computes a new translation. Call this method for
    /// all services of the orders, in sequence.
    @SuppressWarnings("ReferenceEquality") // whatever is equal and another object is made anew
    OverlayNetwork.Service translate(BalancedService service, Supplier<OverlayNetwork.Service> translator) {
        int end = Math.min(previous.size(), cursor + LOOKAHEAD);
        for (int at = cursor; at < end; at++) {
            Entry known = previous.get(at);
            if (known.service() == service) {
                cursor = at + 1;
                current.add(known);
                return known.translated();
            }
        }
        Entry fresh = new Entry(service, translator.get());
        current.add(fresh);
        return fresh.translated();
    }
}
