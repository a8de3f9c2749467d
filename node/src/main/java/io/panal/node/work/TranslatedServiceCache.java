package io.panal.node.work;

import io.panal.core.agent.NetworkOrders.BalancedService;
import io.panal.network.plan.OverlayNetwork;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/// Caches the services of the last orders, translated for the data plane. Of thousands of services usually one
/// changes; the others are the same objects in the next orders, in the same order. Not thread-safe.
final class TranslatedServiceCache {
    /// How many removed services in a row are skipped; a service that is not found within that distance is
    /// translated again.
    private static final int LOOKAHEAD = 16;

    private record Entry(BalancedService service, OverlayNetwork.Service translated) {}

    private List<Entry> previous = List.of();
    private List<Entry> current = new ArrayList<>();
    private int cursor;

    /// Begins new orders; services that they do not contain are dropped.
    void begin() {
        previous = current;
        current = new ArrayList<>(previous.size() + LOOKAHEAD);
        cursor = 0;
    }

    /// Call this for all services of the orders, in their order.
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
