package io.panal.network.dataplane;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.kernel.system.NetworkNamespace;
import io.panal.kernel.testing.RequiresRoot;
import io.panal.network.plan.NetworkState;
import io.panal.network.plan.OverlayNetwork;
import io.panal.network.plan.TaskNetwork;
import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Verifies the handover of a slot's stable IP address from a task on host 1 to the task's replacement. Each of
/// the two hosts has a client.
@RequiresRoot
class SharedAddressTest {
    private static final int SLOT = 9;
    private static final String VIP = "10.0.1.100";

    private Hosts hosts;
    private List<Dataplane> dataplanes;
    private List<NetworkNamespace> clients;
    private List<SocketChannel> connections;

    @BeforeEach
    void startPredecessor() throws IOException {
        hosts = new Hosts(2);
        dataplanes = List.of(hosts.dataplane(1), hosts.dataplane(2));
        applyOrders(1, "old");
        clients = List.of(attach(1, "client1", 2), attach(2, "client2", 3));
        hosts.serve(attach(1, "old", SLOT), "old", 80);
        applyOrders(1, "old");
        connections = List.of(hosts.connect(clients.getFirst(), VIP, 80), hosts.connect(clients.getLast(), VIP, 80));
    }

    @AfterEach
    void stopHosts() throws Exception {
        hosts.close();
    }

    private static List<String> addresses(int number) {
        return List.of("10.0.1." + number, "fd01::a00:10" + number);
    }

    private void applyOrders(int slotHost, String slotTask) throws IOException {
        for (int host = 1; host <= 2; host++) {
            int other = 3 - host;
            List<OverlayNetwork.Peer> peers = Stream.concat(
                            peers(other + 1, other, ""),
                            slotHost == other ? peers(SLOT, other, slotTask) : Stream.empty())
                    .toList();
            var service = new OverlayNetwork.Service(
                    "db",
                    List.of(),
                    List.of(VIP),
                    List.of(new OverlayNetwork.Backend(addresses(SLOT).getFirst(), List.of(slotTask))));
            var subnets = List.of(
                    new OverlayNetwork.Subnet("10.0.1.0/24", "10.0.1.1"),
                    new OverlayNetwork.Subnet("fd01::/64", "fd01::1"));
            var overlay = new OverlayNetwork(
                    "backnetwork",
                    "back",
                    4097,
                    subnets,
                    0,
                    false,
                    true,
                    Optional.empty(),
                    false,
                    peers,
                    List.of(service),
                    List.of());
            assertThat(dataplanes.get(host - 1).apply(new NetworkState(Hosts.address(host), 4789, List.of(overlay))))
                    .isEmpty();
        }
    }

    private static Stream<OverlayNetwork.Peer> peers(int number, int host, String task) {
        return addresses(number).stream().map(ip -> new OverlayNetwork.Peer(ip, Hosts.address(host), task));
    }

    private NetworkNamespace attach(int host, String task, int number) throws IOException {
        var attachment = new TaskNetwork.Attachment(
                "backnetwork",
                addresses(number).getFirst() + "/24",
                List.of(),
                List.of(addresses(number).getLast() + "/64"),
                List.of());
        return new NetworkNamespace(dataplanes
                .get(host - 1)
                .attach(new TaskNetwork(task, task, List.of(attachment), List.of(), false, TaskNetwork.Names.NONE))
                .namespace());
    }

    private void assertServedBy(String task) throws IOException {
        for (NetworkNamespace client : clients) {
            for (String address : addresses(SLOT)) {
                assertThat(hosts.fetch(client, address, 80)).startsWith(task);
            }
        }
        for (Dataplane dataplane : dataplanes) {
            assertThat(dataplane.examine(false)).isEmpty();
        }
    }

    private void assertConnectionsEnd() throws IOException {
        for (SocketChannel connection : connections) {
            assertThat(Hosts.read(connection)).isEqualTo("ended");
        }
    }

    @Test
    void aPredecessorOnTheSameNodeServesUntilItIsDetached() throws IOException {
        hosts.serve(attach(1, "withdrawn", SLOT), "withdrawn", 80);
        hosts.serve(attach(1, "new", SLOT), "new", 80);
        applyOrders(1, "old");
        dataplanes.getFirst().detach("withdrawn");
        assertServedBy("old");
        for (SocketChannel connection : connections) {
            assertThat(Hosts.sendRequest(connection)).startsWith("old");
        }

        dataplanes.getFirst().detach("old");
        applyOrders(1, "new");

        assertConnectionsEnd();
        assertServedBy("new");
    }

    @Test
    void aSuccessorOnAnotherNodeTakesTheAddressFromAPredecessorThatStillRuns() throws IOException {
        hosts.serve(attach(2, "new", SLOT), "new", 80);
        applyOrders(2, "new");

        assertConnectionsEnd();
        assertServedBy("new");
        dataplanes.getFirst().detach("old");
        assertServedBy("new");
    }
}
