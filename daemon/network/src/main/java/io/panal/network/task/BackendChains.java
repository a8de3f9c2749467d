package io.panal.network.task;

import java.net.InetAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;

/// Determines the round-robin order of a service's backends, and names the nf_tables load-balancing chains.
///
/// Each chain has a single counter. If all services with the same number of tasks shared a chain, a client that
/// alternates between two services would always reach the same task of each service.
public final class BackendChains {
    /// The number of nftables load-balancing chains that services with the same number of backends share. The
    /// number is prime, so that evenly spaced ports and addresses hash to different chains.
    private static final int CHAIN_BUCKETS = 61;

    private BackendChains() {}

    /// The backends removed and added between two lists, ignoring order.
    record Difference(Set<InetAddress> removed, List<InetAddress> added) {
        /// Computes which backend addresses were removed and added between two lists.
        static Difference between(List<InetAddress> before, List<InetAddress> after) {
            Set<InetAddress> known = new HashSet<>(before);
            Set<InetAddress> removed = new HashSet<>(known);
            List<InetAddress> added = new ArrayList<>();
            for (InetAddress backend : after) {
                if (!known.contains(backend)) {
                    added.add(backend);
                }
                removed.remove(backend);
            }
            return new Difference(removed, added);
        }

        /// Returns whether no backend was added or removed.
        boolean isEmpty() {
            return removed.isEmpty() && added.isEmpty();
        }
    }

    /// Caches which backend addresses a service has gained and lost, for the duration of one load balancer update.
    /// Each task on the node has a separately ordered backend list, but all lists need the same changes.
    public static final class DifferenceCache {
        /// The computed differences, keyed by the identity of the old and the new list. Comparing the contents
        /// would cost as much as computing the difference.
        private final IdentityHashMap<List<InetAddress>, IdentityHashMap<List<InetAddress>, Difference>> cache =
                new IdentityHashMap<>();

        /// Returns the backend addresses removed and added between two lists, cached by the lists' identity.
        Difference between(List<InetAddress> before, List<InetAddress> after) {
            return cache.computeIfAbsent(before, _ -> new IdentityHashMap<>())
                    .computeIfAbsent(after, _ -> Difference.between(before, after));
        }
    }

    /// The assignment of a service's backends to round-robin slots.
    ///
    /// @param changed the indexes of the slots that differ from the previous order, including removed slots
    record Order(List<InetAddress> slots, Set<Integer> changed) {}

    /// Updates a service's round-robin list for added and removed backends, changing as few positions as possible.
    /// A removed backend's position goes to an added backend, or else to the last backend.
    ///
    /// @param before the previous order
    /// @param seed the seed for shuffling the added backends
    static Order updateOrder(List<InetAddress> before, Difference difference, long seed) {
        List<InetAddress> shuffled = new ArrayList<>(difference.added());
        Collections.shuffle(shuffled, new Random(seed));
        Deque<InetAddress> added = new ArrayDeque<>(shuffled);
        List<InetAddress> order = new ArrayList<>(before);
        Set<Integer> changed = new TreeSet<>();
        Set<InetAddress> removed = difference.removed();
        for (int slot = 0; !removed.isEmpty() && slot < order.size(); slot++) {
            while (slot < order.size() && removed.contains(order.get(slot))) {
                changed.add(slot);
                if (added.isEmpty()) {
                    InetAddress last = order.removeLast();
                    changed.add(order.size());
                    if (slot < order.size()) {
                        order.set(slot, last);
                    }
                } else {
                    order.set(slot, added.removeFirst());
                }
            }
        }
        for (InetAddress more : added) {
            changed.add(order.size());
            order.add(more);
        }
        return new Order(order, changed);
    }

    /// Returns the name of the load-balancing chain for a service.
    ///
    /// @param kind the prefix that distinguishes protocols or address families
    /// @param backends the number of slots
    /// @param service the service's port or address as a number
    public static String chainName(String kind, int backends, int service) {
        return "%s_%d_%d".formatted(kind, backends, backends == 1 ? 0 : Math.floorMod(service, CHAIN_BUCKETS));
    }
}
