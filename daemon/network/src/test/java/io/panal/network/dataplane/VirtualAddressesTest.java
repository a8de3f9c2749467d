package io.panal.network.dataplane;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.network.plan.NetworkState;
import io.panal.network.plan.OverlayNetwork;
import io.panal.network.plan.ServiceBackends;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

/// Verifies that [VirtualAddresses] reports exactly the virtual IPs whose backends have changed.
class VirtualAddressesTest {
    private final Random random = new Random(3);
    private final VirtualAddresses addresses = new VirtualAddresses();

    private static OverlayNetwork.Service service(int number, int backends) {
        List<OverlayNetwork.Backend> tasks = new ArrayList<>();
        for (int task = 0; task < backends; task++) {
            tasks.add(new OverlayNetwork.Backend("10.9.%d.%d".formatted(number, task), List.of("task")));
        }
        return new OverlayNetwork.Service("s" + number, List.of(), List.of("10.0.0." + number), tasks);
    }

    private static NetworkState state(List<OverlayNetwork.Service> services) {
        return new NetworkState("192.168.0.1", 4789, List.of(Hosts.overlay("net", "net", services)));
    }

    /// Verifies that a reader that applies only the reported changes ends up with the same backends as a reader of
    /// the full state.
    @Test
    void reportsEveryChange() {
        List<OverlayNetwork.Service> services = new ArrayList<>();
        Map<InetAddress, Optional<List<InetAddress>>> held = new HashMap<>();
        List<ServiceBackends> last = List.of();
        for (int step = 0; step < 2_000; step++) {
            for (int change = random.nextInt(4); change > 0; change--) {
                changeRandomService(services);
            }
            List<ServiceBackends> next =
                    List.of(addresses.backendsByNetwork(state(services)).get("net"));
            // A reader may skip versions.
            if (random.nextInt(10) == 0) {
                continue;
            }
            for (InetAddress address : ServiceBackends.changedVips(last, next)) {
                held.put(address, ServiceBackends.backendsOf(next, address));
            }
            last = next;

            held.values().removeIf(Optional::isEmpty);
            Map<InetAddress, Optional<List<InetAddress>>> desired = new HashMap<>();
            new VirtualAddresses()
                    .backendsByNetwork(state(services))
                    .get("net")
                    .tasks()
                    .forEach((address, tasks) -> desired.put(address, Optional.of(tasks)));
            assertThat(held).isEqualTo(desired);
        }
    }

    /// Adds, removes or replaces a random service in the list, which stays sorted by virtual IP.
    private void changeRandomService(List<OverlayNetwork.Service> services) {
        OverlayNetwork.Service other = service(random.nextInt(200), random.nextInt(3));
        int at = 0;
        while (at < services.size()
                && services.get(at).vips().getFirst().compareTo(other.vips().getFirst()) < 0) {
            at++;
        }
        if (at < services.size() && services.get(at).vips().equals(other.vips())) {
            services.remove(at);
        }
        if (random.nextInt(3) > 0) {
            services.add(at, other);
        }
    }

    @Test
    void reportsOnlyTheChangedService() {
        List<OverlayNetwork.Service> services = new ArrayList<>();
        for (int number = 0; number < 250; number++) {
            services.add(service(number, 1));
        }
        List<ServiceBackends> before =
                List.of(addresses.backendsByNetwork(state(services)).get("net"));
        services.set(100, service(100, 2));

        List<ServiceBackends> after =
                List.of(addresses.backendsByNetwork(state(services)).get("net"));

        assertThat(ServiceBackends.changedVips(before, after)).containsExactly(InetAddress.ofLiteral("10.0.0.100"));
        assertThat(ServiceBackends.changedVips(after, after)).isEmpty();
    }
}
