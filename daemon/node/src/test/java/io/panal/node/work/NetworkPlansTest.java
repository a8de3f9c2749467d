package io.panal.node.work;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.codec.Codec;
import io.panal.api.model.Id;
import io.panal.api.model.PortConfig;
import io.panal.api.model.Task;
import io.panal.api.model.TaskSpec;
import io.panal.api.model.TaskState;
import io.panal.core.agent.Assignment;
import io.panal.core.agent.NetworkOrders;
import io.panal.network.plan.TaskNetwork;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests the translation of the leader's network orders into a node's network plans.
class NetworkPlansTest {
    private static String firstBackendOn(String nodeAddress) {
        List<NetworkOrders.Backend> backends = List.of(
                new NetworkOrders.Backend("web.1", "10.0.0.5", List.of()),
                new NetworkOrders.Backend("web.2", "10.0.0.6", List.of()),
                new NetworkOrders.Backend("web.3", "10.0.0.7", List.of()));
        NetworkOrders.BalancedService web = new NetworkOrders.BalancedService(
                new Id<>("s1"),
                "web",
                List.of(),
                "10.0.0.4",
                backends,
                List.of(new PortConfig("", PortConfig.Protocol.TCP, 80, 8000, PortConfig.PublishMode.INGRESS)));
        NetworkOrders.Overlay ingress = new NetworkOrders.Overlay(
                new Id<>("n1"),
                "ingress",
                4096,
                List.of(),
                0,
                true,
                false,
                Optional.empty(),
                "10.0.0.2/24",
                List.of(),
                List.of(web),
                List.of(),
                false);
        return NetworkPlans.state(
                        new NetworkOrders(nodeAddress, 4789, List.of(ingress), List.of(), List.of(), List.of()))
                .overlays()
                .getFirst()
                .published()
                .getFirst()
                .backends()
                .getFirst();
    }

    @Test
    void neighbouringNodesStartLoadBalancingAtDifferentTasks() {
        TreeSet<String> firsts = new TreeSet<>(List.of(
                firstBackendOn("192.168.66.100"), firstBackendOn("192.168.66.101"), firstBackendOn("192.168.66.102")));

        assertThat(firsts).hasSize(3);
    }

    private static NetworkOrders.Overlay overlay(String id, boolean internal) {
        return new NetworkOrders.Overlay(
                new Id<>(id),
                id,
                4097,
                List.of(),
                0,
                false,
                internal,
                Optional.empty(),
                "",
                List.of(),
                List.of(),
                List.of(),
                false);
    }

    private static Assignment assignment(String spec, String... networks) {
        return new Assignment(
                new Id<>("t1"),
                1,
                TaskState.RUNNING,
                new Assignment.ServiceIdentity(new Id<>("s1"), "web", Map.of()),
                Codec.JSON.read(spec.getBytes(StandardCharsets.UTF_8), TaskSpec.class),
                List.of(),
                Stream.of(networks)
                        .map(network -> new Task.Attachment(
                                new Id<>(network), List.of("10.0.1.5/24"), List.of(), network.equals("routes")))
                        .toList(),
                false,
                false,
                Map.of(),
                "");
    }

    private static NetworkOrders orders() {
        List<NetworkOrders.Overlay> overlays = List.of(overlay("inner", true), overlay("outer", false));
        return new NetworkOrders("192.168.66.100", 4789, overlays, List.of(), List.of(), List.of());
    }

    private static boolean reachesOutside(String... networks) {
        return NetworkPlans.reachesOutside(assignment("{}", networks), orders());
    }

    @Test
    void aTaskHasExternalAccessUnlessAllItsNetworksAreInternal() {
        assertThat(reachesOutside()).isTrue();
        assertThat(reachesOutside("inner")).isFalse();
        assertThat(reachesOutside("routes", "inner")).isFalse();
        assertThat(reachesOutside("routes")).isTrue();
        assertThat(reachesOutside("inner", "outer")).isTrue();
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            wget -q http://web/health        | [true]
            curl http://WEB:8080             | [true]
            grpc_health_probe -addr=web:5000 | [true]
            psql postgres://web:secret@db/   | [false]
            curl http://web.example.org      | [false]
            curl my-web:80                   | [false]
            web status                       | [false]
            NONE                             | []
            """)
    void aServiceNameAlwaysResolvesToTheOwnTaskOnlyIfTheHealthCheckUsesIt(String check, String always) {
        String spec = "{\"ContainerSpec\":{\"Healthcheck\":{\"Test\":[\"%s\"]}}}".formatted(check);

        assertThat(NetworkPlans.ownNames(assignment(spec, "outer"), orders()).stream()
                        .map(TaskNetwork.OwnName::isAlways)
                        .toList())
                .hasToString(always);
    }

    @ParameterizedTest
    @CsvSource({"192.0.2.1,192.0.2.2,1", "192.0.2.1,fd00::2,0", "fd00::1,fd00::2,1", "fd00::1,::ffff:192.0.2.2,0"})
    void aPeerOfTheOtherAddressFamilyIsOmitted(String nodeAddress, String peer, int peers) {
        var overlay = new NetworkOrders.Overlay(
                new Id<>("app"),
                "app",
                4097,
                List.of(),
                0,
                false,
                false,
                Optional.empty(),
                "",
                List.of(new NetworkOrders.Peer("10.0.1.7", peer)),
                List.of(),
                List.of(),
                false);
        var orders = new NetworkOrders(nodeAddress, 4789, List.of(overlay), List.of(), List.of(), List.of());

        assertThat(NetworkPlans.state(orders).overlays().getFirst().peers()).hasSize(peers);
    }

    @Test
    void anotherNodesContainerWithoutANameIsLeftOut() {
        var named = List.of(
                new NetworkOrders.NamedAddress("10.0.1.7", List.of()),
                new NetworkOrders.NamedAddress("10.0.1.8", List.of("a")));
        var overlay = new NetworkOrders.Overlay(
                new Id<>("app"),
                "app",
                4097,
                List.of(),
                0,
                false,
                false,
                Optional.empty(),
                "",
                List.of(),
                List.of(),
                named,
                false);
        var orders = new NetworkOrders("192.0.2.1", 4789, List.of(overlay), List.of(), List.of(), List.of());

        assertThat(NetworkPlans.state(orders).overlays().getFirst().services()).hasSize(1);
    }
}
