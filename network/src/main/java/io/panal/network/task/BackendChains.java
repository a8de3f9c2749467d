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

/// Chooses the order in which backends get new connections, and names the nf_tables chains that apply it.
///
/// Each chain has one counter. If all services with the same number of tasks shared a chain, a client that connects
/// to two services alternately would always reach the same task of each.
public final class BackendChains {
    /// A prime number, so that ports and addresses with round differences get different chains.
    private static final int CHAIN_BUCKETS = 61;

    private BackendChains() {}

    /// The difference between two lists of backends, whatever their order.
    record Difference(Set<InetAddress> removed, List<InetAddress> added) {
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

        boolean isEmpty() {
            return removed.isEmpty() && added.isEmpty();
        }
    }

    /// Caches differences during one change, because all tasks of a node need the same ones for their different
    /// orders.
    public static final class DifferenceCache {
        /// By identity of the lists, because comparing their content would take as long as computing the
        /// difference.
        private final IdentityHashMap<List<InetAddress>, IdentityHashMap<List<InetAddress>, Difference>> cache =
                new IdentityHashMap<>();

        Difference between(List<InetAddress> before, List<InetAddress> after) {
            return cache.computeIfAbsent(before, _ -> new IdentityHashMap<>())
                    .computeIfAbsent(after, _ -> Difference.between(before, after));
        }
    }

    /// The order in which backends get connections.
    ///
    /// @param changed slots that differ from the previous order, including removed ones
    record Order(List<InetAddress> slots, Set<Integer> changed) {}

    /// Changes an order as little as possible: a removed backend is replaced by an added one, or by the
    /// last one.
    ///
    /// @param before the previous order
    /// @param seed the seed for the random order of added backends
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

    /// The name of a chain.
    ///
    /// @param kind distinguishes protocols or address families
    /// @param backends the number of slots
    /// @param service the service's port or address as a number
    public static String chainName(String kind, int backends, int service) {
        return "%s_%d_%d".formatted(kind, backends, backends == 1 ? 0 : Math.floorMod(service, CHAIN_BUCKETS));
    }
}
