package io.panal.network.dataplane;

import io.panal.network.names.ListChange;
import io.panal.network.plan.NetworkState;
import io.panal.network.plan.OverlayNetwork;
import io.panal.network.plan.ServiceBackends;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.pcollections.PMap;

/// Computes the backend tasks of each service's virtual IP (VIP) in each overlay. Only changed services are
/// processed again, because there may be thousands of services.
final class VirtualAddresses {
    /// The initial cache entry, without services or backends, for an overlay whose virtual IPs have not been
    /// computed yet.
    private static final CacheEntry EMPTY_CACHE_ENTRY = new CacheEntry(List.of(), ServiceBackends.NONE);
    /// The last seen services and computed backends of each overlay.
    private final Map<String, CacheEntry> cacheByNetworkId = new HashMap<>();
    /// The last version number given to a mapping from service VIPs to backend tasks. Each changed mapping gets
    /// the next number.
    private long lastVersion;

    /// The last seen services of an overlay, and the backends computed from these services.
    private record CacheEntry(List<OverlayNetwork.Service> services, ServiceBackends backends) {}

    /// Returns the VIPs and backends of each overlay, by network ID. Omits the ingress network, whose VIPs tasks
    /// do not use.
    Map<String, ServiceBackends> backendsByNetwork(NetworkState state) {
        Map<String, ServiceBackends> found = new HashMap<>();
        for (OverlayNetwork overlay : state.overlays()) {
            if (!overlay.ingress()) {
                CacheEntry known = cacheByNetworkId.getOrDefault(overlay.id(), EMPTY_CACHE_ENTRY);
                ServiceBackends backends = updateBackends(known, overlay.services());
                cacheByNetworkId.put(overlay.id(), new CacheEntry(overlay.services(), backends));
                found.put(overlay.id(), backends);
            }
        }
        cacheByNetworkId.keySet().retainAll(found.keySet());
        return found;
    }

    /// Returns an overlay's mapping from service VIPs to task addresses, and recomputes only the changed services.
    private ServiceBackends updateBackends(CacheEntry previous, List<OverlayNetwork.Service> services) {
        ListChange<OverlayNetwork.Service> change = ListChange.between(previous.services(), services);
        if (change.removed().isEmpty() && change.added().isEmpty()) {
            return previous.backends();
        }
        PMap<InetAddress, List<InetAddress>> tasks = previous.backends().tasks();
        Set<InetAddress> changed = new HashSet<>();
        for (OverlayNetwork.Service service : change.removed()) {
            for (String vip : service.vips()) {
                changed.add(InetAddress.ofLiteral(vip));
            }
        }
        tasks = tasks.minusAll(changed);
        for (OverlayNetwork.Service service : change.added()) {
            List<InetAddress> backends = service.backends().stream()
                    .map(backend -> InetAddress.ofLiteral(backend.ip()))
                    .toList();
            for (String vip : service.vips()) {
                InetAddress address = InetAddress.ofLiteral(vip);
                changed.add(address);
                tasks = tasks.plus(address, filterSameFamily(address, backends));
            }
        }
        lastVersion++;
        return new ServiceBackends(lastVersion, previous.backends().version(), tasks, changed);
    }

    /// Returns the backends that have the same IP version as `address`.
    private static List<InetAddress> filterSameFamily(InetAddress address, List<InetAddress> backends) {
        return backends.stream()
                .filter(backend -> backend.getClass() == address.getClass())
                .toList();
    }
}
