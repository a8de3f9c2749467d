package io.panal.network.plan;

import java.net.InetAddress;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/// A versioned snapshot of an overlay's virtual IPs (VIPs) and the backend tasks.
///
/// @param version a number that is unique to this snapshot
/// @param previous the version to which `changed` refers
/// @param tasks the task addresses, by VIP
/// @param changed the VIPs whose tasks may differ from the previous version
public record ServiceBackends(
        long version, long previous, PMap<InetAddress, List<InetAddress>> tasks, Set<InetAddress> changed) {
    /// The initial snapshot, without any virtual IP.
    public static final ServiceBackends NONE = new ServiceBackends(0, 0, HashTreePMap.empty(), Set.of());

    /// Returns the service VIPs whose backends may have changed. Each list holds one snapshot per network.
    ///
    /// For consecutive versions, the result is usually a few VIPs out of thousands. Otherwise all VIPs are
    /// returned.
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

    /// Returns the task addresses behind a VIP, or empty for an unknown VIP. If several networks have the VIP, the
    /// last network wins.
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
