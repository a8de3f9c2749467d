package io.panal.network.dataplane;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.kernel.netlink.Links;
import io.panal.kernel.netlink.Netlink;
import io.panal.kernel.netlink.Routes;
import io.panal.kernel.system.NetworkNamespace;
import io.panal.kernel.testing.RequiresRoot;
import io.panal.network.plan.NetworkState;
import io.panal.network.plan.OverlayNetwork;
import io.panal.network.plan.ServiceBackends;
import io.panal.network.task.BackendChains;
import io.panal.network.task.ServiceTable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Verifies that a virtual IP balances connections equally for services with few and with many tasks. Runs in a
/// single network namespace that has all task addresses.
@RequiresRoot
class ServiceTableTest {
    private static final InetAddress VIP = InetAddress.ofLiteral("10.9.0.1");
    private static final int LOOPBACK = 1;
    private static final int PORT = 7_000;
    private static final int CONNECTIONS_PER_TASK = 20;
    private static final long TIMEOUT_MILLIS = 10_000;

    private int sourcePort = 10_000;

    private static OverlayNetwork.Service service(int tasks) {
        List<OverlayNetwork.Backend> backends = IntStream.range(0, tasks)
                .mapToObj(task -> new OverlayNetwork.Backend("10.9.1." + (task + 1), List.of("task")))
                .toList();
        return new OverlayNetwork.Service("many", List.of(), List.of(VIP.getHostAddress()), backends);
    }

    private static List<ServiceBackends> backends(VirtualAddresses addresses, int tasks) {
        OverlayNetwork overlay = Hosts.overlay("net", "net", List.of(service(tasks)));
        return List.of(addresses
                .backendsByNetwork(new NetworkState("192.168.0.1", 4789, List.of(overlay)))
                .get("net"));
    }

    /// Opens `times` UDP flows to the virtual IP, and returns the number of flows that each backend address
    /// received.
    private Map<InetAddress, Integer> countConnections(Selector servers, int times) throws IOException {
        Map<InetAddress, Integer> counts = new HashMap<>();
        for (int time = 0; time < times; time++) {
            // A new port for each connection, because conntrack remembers the old
            // ones.
            sourcePort++;
            try (DatagramChannel client = DatagramChannel.open().bind(new InetSocketAddress(sourcePort))) {
                client.send(ByteBuffer.allocate(1), new InetSocketAddress(VIP, PORT));
                assertThat(servers.select(TIMEOUT_MILLIS)).isEqualTo(1);
            }
            DatagramChannel server =
                    (DatagramChannel) servers.selectedKeys().iterator().next().channel();
            server.receive(ByteBuffer.allocate(1));
            counts.merge(((InetSocketAddress) server.getLocalAddress()).getAddress(), 1, Integer::sum);
            servers.selectedKeys().clear();
        }
        return counts;
    }

    private Collection<Integer> connectionsPerTask(Selector servers, int tasks) throws IOException {
        Map<InetAddress, Integer> counts = countConnections(servers, tasks * CONNECTIONS_PER_TASK);
        assertThat(counts).hasSize(tasks);
        return counts.values();
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 63, 64, 65, 100, 127, 128, 129, 200})
    void allTasksGetEqualSharesAlsoAfterChanges(int tasks) throws IOException {
        int checked = NetworkNamespace.inTemporary(() -> {
            try (Netlink route = Netlink.routeHere();
                    Netlink netfilter = Netlink.netfilterHere();
                    Selector servers = Selector.open()) {
                route.send(Links.up(LOOPBACK), Routes.addAddress(LOOPBACK, InetAddress.ofLiteral("10.9.0.2"), 16));
                for (OverlayNetwork.Backend backend : service(tasks + 1).backends()) {
                    DatagramChannel server = DatagramChannel.open()
                            .bind(new InetSocketAddress(InetAddress.ofLiteral(backend.ip()), PORT));
                    server.configureBlocking(false);
                    server.register(servers, SelectionKey.OP_READ);
                }
                VirtualAddresses addresses = new VirtualAddresses();
                ServiceTable table = new ServiceTable(netfilter, 7, false);
                for (int now : new int[] {tasks, tasks + 1, tasks, tasks - 1}) {
                    table.reconcile(backends(addresses, now), new BackendChains.DifferenceCache());
                    assertThat(connectionsPerTask(servers, now))
                            .allSatisfy(share -> assertThat(share)
                                    .isBetween(CONNECTIONS_PER_TASK * 3 / 4, CONNECTIONS_PER_TASK * 5 / 4));
                }
                for (SelectionKey key : servers.keys()) {
                    key.channel().close();
                }
            }
            return tasks;
        });
        assertThat(checked).isEqualTo(tasks);
    }
}
