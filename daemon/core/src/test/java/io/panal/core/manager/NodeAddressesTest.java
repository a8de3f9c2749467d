package io.panal.core.manager;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.model.Id;
import io.panal.api.model.Network;
import io.panal.api.model.Node;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.Response;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// Verifies the list of peer addresses that the leader sends to a node, and that the node allows through the
/// firewall.
class NodeAddressesTest {
    private static final Id<Node> LATE = new Id<>("late");

    private final FakeCluster cluster = FakeCluster.of(1);

    private List<String> nodeAddressesInOrders() {
        cluster.settle();
        return cluster.nodes
                .get(new Id<Node>("node1"))
                .lastOrders
                .orElseThrow()
                .network()
                .nodes();
    }

    @Test
    void aNodeHasAPeersAddressesFromAdmissionToRemovalWithoutASharedNetwork() {
        for (Network network : cluster.nodes
                .get(new Id<Node>("node1"))
                .lastOrders
                .orElseThrow()
                .network()
                .known()) {
            assertThat(cluster.submit(new Command.RemoveNetwork(network.id()))).isInstanceOf(Response.Done.class);
        }
        assertThat(nodeAddressesInOrders()).containsExactly("192.168.0.1", "192.168.0.2");

        cluster.submit(new Command.AdmitNode(LATE, Node.Role.WORKER, "192.168.0.9", Optional.empty()));
        assertThat(nodeAddressesInOrders()).contains("192.168.0.9");

        cluster.connectNode(LATE, "192.168.0.9", Map.of());
        cluster.setHostAddresses(LATE, List.of("10.9.0.9", "127.0.0.1", "fd00::9"));
        assertThat(nodeAddressesInOrders())
                .containsExactly("10.9.0.9", "192.168.0.1", "192.168.0.2", "192.168.0.9", "fd00::9");

        cluster.submit(new Command.RemoveNode(LATE, true));
        assertThat(nodeAddressesInOrders()).containsExactly("192.168.0.1", "192.168.0.2");
    }
}
