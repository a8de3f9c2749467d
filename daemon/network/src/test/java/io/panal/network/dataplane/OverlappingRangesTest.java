package io.panal.network.dataplane;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.kernel.system.NetworkNamespace;
import io.panal.kernel.testing.RequiresRoot;
import io.panal.network.plan.NetworkState;
import io.panal.network.plan.OverlayNetwork;
import io.panal.network.plan.TaskNetwork;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Verifies overlapping subnets on two hosts: the overlays `red` and `blue` have the same subnet, and external
/// clients have addresses within the swarm's subnets.
@RequiresRoot
class OverlappingRangesTest {
    private static final List<String> COLOURS = List.of("red", "blue");

    private Hosts hosts;
    private List<Dataplane> dataplanes;

    @BeforeEach
    void startHosts() throws IOException {
        hosts = new Hosts(2);
        dataplanes = List.of(hosts.dataplane(1), hosts.dataplane(2));
        for (int host = 1; host <= 2; host++) {
            Hosts.runOn(host, "ip", "route", "add", "default", "via", Hosts.CLIENT);
            assertThat(dataplanes.get(host - 1).apply(state(host))).isEmpty();
        }
    }

    @AfterEach
    void stopHosts() throws Exception {
        hosts.close();
    }

    private static NetworkState state(int host) {
        NetworkState mesh = Hosts.state(
                host,
                2,
                List.of(1, 2),
                List.of(new OverlayNetwork.Published(
                        "tcp", 8080, 80, List.of(Hosts.taskAddress(1), Hosts.taskAddress(2)))));
        List<OverlayNetwork> overlays = new ArrayList<>(mesh.overlays());
        for (String colour : COLOURS) {
            overlays.add(new OverlayNetwork(
                    colour + "network",
                    colour,
                    5000 + colour.length(),
                    List.of(new OverlayNetwork.Subnet("10.0.1.0/24", "10.0.1.1")),
                    0,
                    false,
                    false,
                    Optional.empty(),
                    false,
                    List.of(new OverlayNetwork.Peer("10.0.1.1" + (3 - host), Hosts.address(3 - host))),
                    List.of(new OverlayNetwork.Service(
                            "web",
                            List.of(),
                            List.of("10.0.1.2"),
                            List.of(new OverlayNetwork.Backend("10.0.1.12", List.of("web.1"))))),
                    List.of()));
        }
        return new NetworkState(mesh.nodeAddress(), mesh.dataPathPort(), overlays);
    }

    private NetworkNamespace attach(int host, String id, TaskNetwork.Attachment... attachments) throws IOException {
        TaskNetwork task = new TaskNetwork(id, id, List.of(attachments), List.of(), true, TaskNetwork.Names.NONE);
        NetworkNamespace inside =
                new NetworkNamespace(dataplanes.get(host - 1).attach(task).namespace());
        hosts.serve(inside, id, 80);
        return inside;
    }

    private static TaskNetwork.Attachment attachmentTo(String network, String address) {
        return new TaskNetwork.Attachment(network + "network", address + "/24", List.of());
    }

    @Test
    void separatesTwoNetworksWithTheSameSubnet() throws IOException {
        for (String colour : COLOURS) {
            attach(2, colour + "web", attachmentTo(colour, "10.0.1.12"));
        }
        for (String colour : COLOURS) {
            NetworkNamespace client = attach(1, colour + "client", attachmentTo(colour, "10.0.1.11"));
            for (String address : List.of("10.0.1.12", "10.0.1.2")) {
                assertThat(hosts.fetch(client, address, 80)).isEqualTo(colour + "web 10.0.1.11");
            }
        }
    }

    /// Verifies that replies reach an external client whose address lies within an overlay's subnet. The first
    /// address is in the ingress subnet, and the second address in the subnet of another network of the tasks.
    @ParameterizedTest
    @ValueSource(strings = {"10.0.0.200", "10.0.1.200"})
    void aClientWithAnAddressInTheSwarmsSubnetsReachesPublishedPorts(String address) throws IOException {
        attach(1, "one", attachmentTo("ingress", Hosts.taskAddress(1)), attachmentTo("red", "10.0.1.11"));
        attach(2, "two", attachmentTo("ingress", Hosts.taskAddress(2)), attachmentTo("red", "10.0.1.12"));
        NetworkNamespace client = hosts.addHostBehindClient(address);
        for (int host = 1; host <= 2; host++) {
            assertThat(Map.of(
                            hosts.fetch(client, Hosts.address(host), 8080), 1,
                            hosts.fetch(client, Hosts.address(host), 8080), 1))
                    .containsOnlyKeys("one " + address, "two " + address);
        }
    }

    /// Verifies that the return routes support an `onlink` default gateway. Some hosting providers give a machine
    /// a single address, and a gateway outside the machine's subnet.
    @Test
    void supportsAGatewayThatIsOnlyReachableOnTheLink() throws IOException {
        attach(1, "one", attachmentTo("ingress", Hosts.taskAddress(1)));
        Hosts.runOn(1, "ip", "route", "replace", "default", "via", "198.51.100.1", "dev", "eth0", "onlink");
        assertThat(dataplanes.getFirst().apply(state(1))).isEmpty();
        assertThat(Hosts.runOn(1, "ip", "route", "show", "table", String.valueOf(ReturnRoutes.MARK)))
                .contains("default via 198.51.100.1 dev eth0");
        assertThat(dataplanes.getFirst().attach(Hosts.task("late", 1)).endpoints())
                .isNotEmpty();
    }

    @Test
    void clearRemovesTheReturnRoutes() throws IOException {
        assertThat(Hosts.runOn(1, "ip", "rule")).contains("fwmark");
        dataplanes.getFirst().clear();
        assertThat(Hosts.runOn(1, "ip", "rule")).doesNotContain("fwmark");
        assertThat(Hosts.runOn(1, "ip", "route", "show", "table", "all")).doesNotContain("table " + ReturnRoutes.MARK);
    }
}
