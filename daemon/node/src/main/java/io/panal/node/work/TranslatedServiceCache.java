package io.panal.node.work;

import io.panal.core.agent.NetworkOrders.BalancedService;
import io.panal.network.plan.OverlayNetwork;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/// Caches the conversion of services to the data plane's format, across the leader's network updates. Not
/// thread-safe.
///
/// Among thousands of services, usually a single service changes. The rest are the same objects in the next
/// update, in the same sequence.
final class TranslatedServiceCache {
    /// Limits how many entries a lookup searches in the ordered cache of converted services. Searching ahead skips
    /// the entries of removed services. A service that is not found counts as a cache miss, and is converted
    /// again.
    private static final int LOOKAHEAD = 16;

    /// A service as sent by the leader, with the equivalent in the data plane's format.
    private record Entry(BalancedService service, OverlayNetwork.Service translated) {}

    /// The services that were converted to the data plane's format for the leader's previous network update, kept
    /// in order for reuse.
    private List<Entry> previous = List.of();
    /// The services converted so far for the current network update.
    private List<Entry> current = new ArrayList<>();
    /// The position at which the next cache lookup starts searching the services of the previous network update.
    /// Services usually arrive in the same order each time.
    private int cursor;

    /// Starts processing a new network update from the leader. Services that the update lacks are evicted.
    void begin() {
        previous = current;
        current = new ArrayList<>(previous.size() + LOOKAHEAD);
        cursor = 0;
    }

    /// Returns a service in the data plane's format, from the cache if unchanged. Call this method for all
    /// services of a network update, in sequence.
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
