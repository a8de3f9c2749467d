package io.panal.network.plan;

import java.net.InetAddress;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/// A version of the virtual addresses (VIPs) in one overlay, with the tasks behind them.
///
/// @param version a different number for each object
/// @param previous the version that `changed` refers to
/// @param tasks the tasks' addresses, by virtual address
/// @param changed the addresses whose tasks may differ from the previous version
public record ServiceBackends(
        long version, long previous, PMap<InetAddress, List<InetAddress>> tasks, Set<InetAddress> changed) {
    public static final ServiceBackends NONE = new ServiceBackends(0, 0, HashTreePMap.empty(), Set.of());

    /// The addresses whose tasks may differ between two lists of versions, one for each network: usually
    /// few of thousands.
    public static Set<InetAddress> changedVips(List<ServiceBackends> before, List<ServiceBackends> after) {
        boolean isNextVersion = before.size() == after.size();
        Set<InetAddress> changed = new HashSet<>();
        for (int i = 0; isNextVersion && i < after.size(); i++) {
            if (after.get(i).version() != before.get(i).version()) {
                isNextVersion = after.get(i).previous() == before.get(i).version();
                changed.addAll(after.get(i).changed());
            }
        }
        if (!isNextVersion) {
            before.forEach(backends -> changed.addAll(backends.tasks().keySet()));
            after.forEach(backends -> changed.addAll(backends.tasks().keySet()));
        }
        return changed;
    }

    /// The tasks behind an address. If two networks have the address, the last one counts.
    public static Optional<List<InetAddress>> backendsOf(List<ServiceBackends> networks, InetAddress address) {
        for (int last = networks.size() - 1; last >= 0; last--) {
            List<InetAddress> tasks = networks.get(last).tasks().get(address);
            if (tasks != null) {
                return Optional.of(tasks);
            }
        }
        return Optional.empty();
    }
}
