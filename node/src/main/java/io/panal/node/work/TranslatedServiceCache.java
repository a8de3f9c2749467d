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
    private static final int NEAR = 16;

    private record Entry(BalancedService service, OverlayNetwork.Service translated) {}

    private List<Entry> last = List.of();
    private List<Entry> now = new ArrayList<>();
    private int next;

    /// Begins new orders; services that they do not contain are dropped.
    void begin() {
        last = now;
        now = new ArrayList<>(last.size() + NEAR);
        next = 0;
    }

    /// Call this for all services of the orders, in their order.
    @SuppressWarnings("ReferenceEquality") // whatever is equal and another object is made anew
    OverlayNetwork.Service translate(BalancedService service, Supplier<OverlayNetwork.Service> made) {
        int end = Math.min(last.size(), next + NEAR);
        for (int at = next; at < end; at++) {
            Entry known = last.get(at);
            if (known.service() == service) {
                next = at + 1;
                now.add(known);
                return known.translated();
            }
        }
        Entry fresh = new Entry(service, made.get());
        now.add(fresh);
        return fresh.translated();
    }
}
