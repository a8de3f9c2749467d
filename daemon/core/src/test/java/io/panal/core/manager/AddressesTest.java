package io.panal.core.manager;

import static io.panal.core.manager.FakeCluster.replicatedSpec;
import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.codec.Codec;
import io.panal.api.model.Id;
import io.panal.api.model.Network;
import io.panal.api.model.Node;
import io.panal.api.model.Service;
import io.panal.api.model.Task;
import io.panal.api.model.TaskState;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.Response;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Verifies how the leader allocates and frees subnets, VXLAN IDs and IP addresses, and distributes the peers of
/// overlay networks.
class AddressesTest {
    private static Command.CreateNetwork createNetworkCommand(String name, String subnet) {
        Optional<Network.Ipam> ipam = subnet.isEmpty()
                ? Optional.empty()
                : Optional.of(new Network.Ipam("", Map.of(), List.of(Network.Subnet.of(subnet, "", ""))));
        return new Command.CreateNetwork(
                new Id<>(name + "id"),
                new Network.NetworkSpec(name, Map.of(), "overlay", Map.of(), false, true, false, false, ipam));
    }

    private static String networksJson(String network) {
        return ", \"Networks\": [{\"Target\": \"%s\"}]".formatted(network);
    }

    @Test
    void eachNetworkHasItsOwnSubnetAndVxlanId() {
        FakeCluster cluster = FakeCluster.of(0);
        cluster.submit(createNetworkCommand("one", ""));
        cluster.submit(createNetworkCommand("two", ""));

        assertThat(cluster.view.networks().all())
                .filteredOn(network -> !network.isNodeLocal())
                .extracting(
                        network -> network.spec().name(),
                        network -> network.allocation().orElseThrow().vxlanId(),
                        network -> network.allocation().orElseThrow().subnets().getFirst())
                .contains(
                        org.assertj.core.groups.Tuple.tuple(
                                "ingress", 4096, Network.Subnet.of("10.0.0.0/24", "", "10.0.0.1")),
                        org.assertj.core.groups.Tuple.tuple(
                                "one", 4097, Network.Subnet.of("10.0.1.0/24", "", "10.0.1.1")),
                        org.assertj.core.groups.Tuple.tuple(
                                "two", 4098, Network.Subnet.of("10.0.2.0/24", "", "10.0.2.1")));
    }

    @Test
    void aNodeLocalNetworkIsAttachedWithoutAllocatingAddresses() {
        FakeCluster cluster = FakeCluster.of(1);
        Network host = cluster.view.networkNamed("host").orElseThrow();
        Id<Service> web = cluster.create(
                replicatedSpec("web", 1, "web:1", networksJson(host.id().value())));
        cluster.settle();

        assertThat(host.spec().labels()).containsEntry("com.docker.swarm.predefined", "true");
        assertThat(host.allocation()).isEmpty();
        assertThat(cluster.view.services().require(web).endpoint().virtualIps())
                .containsExactly(new Service.VirtualIp(host.id(), ""));
        assertThat(cluster.view.tasksOf(web))
                .singleElement()
                .satisfies(task -> assertThat(task.networksAttachments())
                        .containsExactly(new Task.Attachment(host.id(), List.of(), List.of())));
        assertThat(cluster.view.nodes().all())
                .allSatisfy(node -> assertThat(node.attachments())
                        .noneMatch(attachment -> attachment.network().equals(host.id())));
    }

    @Test
    void theDefaultIngressNetworkDoublesWhenItIsFull() {
        FakeCluster cluster = FakeCluster.of(0);
        cluster.submit(createNetworkCommand("between", "10.0.1.0/24"));

        for (int i = 1; i < 1100; i++) {
            cluster.submit(
                    new Command.AdmitNode(new Id<>("late" + i), Node.Role.WORKER, "192.168.0.2", Optional.empty()));
        }

        assertThat(cluster.view
                        .ingress()
                        .flatMap(Network::allocation)
                        .orElseThrow()
                        .subnets())
                .extracting(Network.Subnet::subnet)
                .containsExactly("10.0.0.0/24", "10.0.2.0/24", "10.0.4.0/23", "10.0.8.0/22");
        assertThat(cluster.view.nodes().all())
                .extracting(node -> node.attachments().getFirst().addresses())
                .doesNotHaveDuplicates();
    }

    @Test
    void anIngressNetworkWithACustomSubnetKeepsItsSize() {
        FakeCluster cluster = FakeCluster.of(7);
        cluster.submit(
                new Command.RemoveNetwork(cluster.view.ingress().orElseThrow().id()));
        byte[] spec = """
                {"Name": "own", "Driver": "overlay", "Ingress": true, "IPAM": {"Config": [{"Subnet": "10.7.0.0/29"}]}}
                """.getBytes(StandardCharsets.UTF_8);

        cluster.submit(new Command.CreateNetwork(new Id<>("own"), Codec.JSON.read(spec, Network.NetworkSpec.class)));

        assertThat(cluster.settle().view.nodesIn(new Id<>("own"))).hasSize(5);
    }

    @Test
    void anExhaustedSubnetIsReportedAndNoAddressLeaks() {
        FakeCluster cluster = FakeCluster.of(0);
        cluster.submit(createNetworkCommand("small", "10.7.0.0/29"));
        Id<Service> web = cluster.create(replicatedSpec("web", 6, "web:1", networksJson("small")));
        cluster.settle();

        // The subnet has eight addresses. Without those for the network, gateway, broadcast and service, four are
        // left.
        assertThat(cluster.runningTasks(web)).hasSize(4);
        assertThat(cluster.liveTasks(web))
                .anyMatch(task -> task.status().err().equals("network small has no free address: 5 of 5 are in use"));

        for (int round = 0; round < 5; round++) {
            cluster.update(web, replicatedSpec("web", 0, "web:1", networksJson("small")));
            cluster.settle();
            cluster.update(web, replicatedSpec("web", 3, "web:1", networksJson("small")));
            cluster.settle();
            assertThat(cluster.runningTasks(web)).hasSize(3);
        }
    }

    @Test
    void aTaskThatWaitsForAnAddressStartsWhenOneIsFreed() {
        FakeCluster cluster = FakeCluster.of(0);
        cluster.submit(createNetworkCommand("small", "10.7.0.0/29"));
        Id<Service> first = cluster.create(replicatedSpec("first", 2, "web:1", networksJson("small")));
        Id<Service> second = cluster.create(replicatedSpec("second", 2, "web:1", networksJson("small")));
        cluster.settle();
        assertThat(cluster.runningTasks(second)).hasSize(1);

        cluster.update(first, replicatedSpec("first", 1, "web:1", networksJson("small")));
        cluster.settle();

        assertThat(cluster.runningTasks(second)).hasSize(2);
    }

    @Test
    void threeHundredTasksAreOnTwoSubnetsOfANetwork() {
        FakeCluster cluster = FakeCluster.of(2);
        createNetwork(
                cluster,
                "wide",
                false,
                Network.Subnet.of("10.7.0.0/24", "", ""),
                Network.Subnet.of("10.8.0.0/24", "", ""));
        Id<Service> web = cluster.create(replicatedSpec("web", 300, "web:1", networksJson("wide")));
        cluster.settle();

        assertThat(cluster.runningTasks(web)).hasSize(300);
        List<String> addresses = cluster.runningTasks(web).stream()
                .flatMap(task -> task.networksAttachments().stream())
                .flatMap(attachment -> attachment.addresses().stream())
                .toList();
        assertThat(addresses)
                .doesNotHaveDuplicates()
                .filteredOn(address -> address.startsWith("10.8."))
                .hasSize(48);
    }

    @Test
    void allocationSkipsGatewayAndAuxiliaryAddressesAndStaysInTheIpRange() {
        FakeCluster cluster = FakeCluster.of(0);
        createNetwork(
                cluster,
                "kept",
                false,
                new Network.Subnet(
                        "10.7.0.0/24", "10.7.0.64/29", "", Map.of("router", "10.7.0.66", "other", "10.7.0.2")));
        Id<Service> web = cluster.create(replicatedSpec("web", 9, "web:1", networksJson("kept")));
        cluster.settle();

        assertThat(subnets(cluster, "kept").getFirst().gateway()).isEqualTo("10.7.0.64");
        assertThat(cluster.runningTasks(web))
                .flatExtracting(task -> task.networksAttachments().getFirst().addresses())
                .containsExactlyInAnyOrder(
                        "10.7.0.67/24", "10.7.0.68/24", "10.7.0.69/24", "10.7.0.70/24", "10.7.0.71/24");
        assertThat(cluster.liveTasks(web))
                .anyMatch(task -> task.status().err().equals("network kept has no free address: 6 of 6 are in use"));
    }

    @Test
    void anIpv6AddressEndsWithTheIpv4Address() {
        FakeCluster cluster = FakeCluster.of(0);
        createNetwork(
                cluster,
                "named",
                true,
                Network.Subnet.of("fd00:1::/64", "", ""),
                Network.Subnet.of("10.7.0.0/24", "", ""));
        createNetwork(cluster, "ours", true);
        Id<Service> web = cluster.create(replicatedSpec("web", 1, "web:1", networksJson("named")));
        cluster.settle();

        assertThat(cluster.runningTasks(web)
                        .getFirst()
                        .networksAttachments()
                        .getFirst()
                        .addresses())
                .containsExactly("10.7.0.3/24", "fd00:1::a07:3/64");
        assertThat(subnets(cluster, "ours"))
                .hasSize(2)
                .satisfiesExactly(
                        narrow -> assertThat(narrow.subnet()).isEqualTo("10.0.1.0/24"),
                        wide -> assertThat(wide.subnet()).matches("fd[0-9a-f]{2}:[0-9a-f:]+::/64"));
    }

    @Test
    void automaticSubnetsAvoidTheHostsSubnetsAndRoutes() {
        FakeCluster cluster = FakeCluster.of(1);
        Id<Node> node = cluster.nodes.keySet().iterator().next();
        cluster.setHostSubnets(node, List.of("10.0.0.0/22", "10.0.5.0/24", "192.168.1.0/24"));
        createNetwork(cluster, "one", false);
        createNetwork(cluster, "two", false);
        assertThat(subnets(cluster, "one").getFirst().subnet()).isEqualTo("10.0.4.0/24");
        assertThat(subnets(cluster, "two").getFirst().subnet()).isEqualTo("10.0.6.0/24");

        cluster.setHostSubnets(node, List.of("10.0.0.0/8"));
        createNetwork(cluster, "three", false);
        assertThat(subnets(cluster, "three").getFirst().subnet())
                .as("a route to all of the pool leaves no other way")
                .isEqualTo("10.0.1.0/24");
    }

    @Test
    void aRequestedVxlanIdIsUsedAndNeverShared() {
        FakeCluster cluster = FakeCluster.of(0);
        cluster.submit(new Command.CreateNetwork(
                new Id<>("chosenid"),
                new Network.NetworkSpec(
                        "chosen",
                        Map.of(),
                        "overlay",
                        Map.of("com.docker.network.driver.overlay.vxlanid_list", "4097"),
                        false,
                        false,
                        false,
                        false,
                        Optional.empty())));
        createNetwork(cluster, "next", false);

        assertThat(cluster.view
                        .networkNamed("chosen")
                        .orElseThrow()
                        .allocation()
                        .orElseThrow()
                        .vxlanId())
                .isEqualTo(4097);
        assertThat(cluster.view
                        .networkNamed("next")
                        .orElseThrow()
                        .allocation()
                        .orElseThrow()
                        .vxlanId())
                .isEqualTo(4098);
    }

    @Test
    void aRemovedNetworkKeepsItsVxlanIdUntilItsTasksHaveStopped() {
        FakeCluster cluster = FakeCluster.of(1);
        cluster.submit(createNetworkCommand("back", "10.7.0.0/24"));
        Id<Service> web = cluster.create(replicatedSpec("web", 2, "web:1", networksJson("back")));
        cluster.settle();
        cluster.nodes.values().forEach(node -> node.stopsTasks = false);

        cluster.submit(new Command.RemoveService(web));
        assertThat(cluster.submit(new Command.RemoveNetwork(new Id<>("backid"))))
                .isInstanceOf(Response.Done.class);
        assertThat(cluster.view.networkNamed("back")).isEmpty();
        assertThat(cluster.submit(new Command.RemoveNetwork(new Id<>("backid"))))
                .isInstanceOf(Response.Missing.class);
        assertThat(cluster.nodes.values())
                .allMatch(node -> node.lastOrders.orElseThrow().network().overlays().stream()
                        .anyMatch(overlay -> overlay.name().equals("back")));
        cluster.submit(new Command.CreateNetwork(
                new Id<>("nextid"), createNetworkCommand("back", "10.7.0.0/24").spec()));
        assertThat(cluster.view
                        .networkNamed("back")
                        .orElseThrow()
                        .allocation()
                        .orElseThrow()
                        .vxlanId())
                .isEqualTo(4098);

        cluster.nodes.values().forEach(node -> node.stopsTasks = true);
        cluster.settle();
        assertThat(cluster.view.networks().find(new Id<>("backid"))).isEmpty();
    }

    /// Verifies that no network or peer is left over after services and networks are created and removed at
    /// random, with tasks that stop late. [Invariants] checks every commit.
    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void nothingLeaksUnderRandomServiceAndNetworkChurn(long seed) {
        FakeCluster cluster = FakeCluster.of(2);
        Random random = new Random(seed);
        Map<String, Id<Service>> services = new TreeMap<>();
        for (int step = 0; step < 60; step++) {
            String name = "n" + random.nextInt(3);
            cluster.submit(new Command.CreateNetwork(
                    new Id<>(name + step),
                    createNetworkCommand(name, "10.7%s.0.0/28".formatted(name.substring(1)))
                            .spec()));
            Id<Service> previous = services.remove(name);
            if (previous == null) {
                services.put(
                        name, cluster.create(replicatedSpec(name, random.nextInt(16), "web:1", networksJson(name))));
            } else {
                cluster.submit(new Command.RemoveService(previous));
                cluster.view
                        .networkNamed(name)
                        .ifPresent(network -> cluster.submit(new Command.RemoveNetwork(network.id())));
            }
            cluster.nodes.values().forEach(node -> node.stopsTasks = random.nextInt(3) > 0);
            cluster.advance(Duration.ofMillis(random.nextInt(900)));
        }
        cluster.nodes.values().forEach(node -> node.stopsTasks = true);
        services.values().forEach(service -> cluster.submit(new Command.RemoveService(service)));
        cluster.settle();
        for (FakeNode node : cluster.nodes.values()) {
            assertThat(node.lastOrders.orElseThrow().network().overlays())
                    .as("peers of whom nobody is left")
                    .allMatch(overlay -> overlay.ingress());
        }
        assertThat(cluster.view.networks().all()).noneMatch(Network::departing);
    }

    private static void createNetwork(FakeCluster cluster, String name, boolean ipv6, Network.Subnet... subnets) {
        var ipam = new Network.Ipam("default", Map.of(), List.of(subnets));
        assertThat(cluster.submit(new Command.CreateNetwork(
                        new Id<>(name + "id"),
                        new Network.NetworkSpec(
                                name, Map.of(), "overlay", Map.of(), false, false, false, ipv6, Optional.of(ipam)))))
                .isInstanceOf(Response.Done.class);
    }

    private static List<Network.Subnet> subnets(FakeCluster cluster, String name) {
        return cluster.view
                .networkNamed(name)
                .orElseThrow()
                .allocation()
                .orElseThrow()
                .subnets();
    }

    @Test
    void aNetworkCanBeRemovedOnceNoServiceUsesIt() {
        FakeCluster cluster = FakeCluster.of(1);
        cluster.submit(createNetworkCommand("back", ""));
        Id<Service> web = cluster.create(replicatedSpec("web", 2, "web:1", networksJson("back")));
        cluster.settle();

        assertThat(cluster.submit(new Command.RemoveNetwork(new Id<>("backid"))))
                .isEqualTo(
                        new Response.Refused("rpc error: code = FailedPrecondition desc = network backid is in use by"
                                + " service service1"));
        cluster.submit(new Command.RemoveService(web));
        assertThat(cluster.submit(new Command.RemoveNetwork(new Id<>("backid"))))
                .isInstanceOf(Response.Done.class);
        cluster.settle();

        assertThat(cluster.view.tasks().size()).isZero();
        assertThat(cluster.view.nodes().all())
                .allMatch(node -> node.attachments().size() == 1);
    }

    @Test
    void eachNodeOnANetworkReceivesItsPeersAndBackends() {
        FakeCluster cluster = FakeCluster.of(2);
        cluster.submit(createNetworkCommand("back", ""));
        Id<Service> web = cluster.create(replicatedSpec("web", 3, "web:1", networksJson("back")));
        cluster.settle();

        for (FakeNode node : cluster.nodes.values()) {
            var overlay = node.lastOrders.orElseThrow().network().overlays().stream()
                    .filter(candidate -> candidate.name().equals("back"))
                    .findFirst()
                    .orElseThrow();
            assertThat(overlay.peers()).as("the tasks on the other nodes").hasSize(2);
            assertThat(overlay.services().getFirst().vip())
                    .isEqualTo(cluster.service(web)
                            .endpoint()
                            .virtualIps()
                            .getFirst()
                            .addr()
                            .replace("/24", ""));
            assertThat(overlay.services().getFirst().backends()).hasSize(3);
        }
    }

    @Test
    void onlyTheFirstIngressPortReplacesTasks() {
        FakeCluster cluster = FakeCluster.of(0);
        Id<Service> web = cluster.create(replicatedSpec("web", 1, "web:1"));
        cluster.settle();
        Id<Task> before = cluster.runningTasks(web).getFirst().id();

        String port = ", \"EndpointSpec\": {\"Ports\": [{\"TargetPort\": 80, \"PublishedPort\": %d}]}";
        cluster.update(web, replicatedSpec("web", 1, "web:1", port.formatted(8080)));
        cluster.advance(Duration.ofSeconds(8));
        Id<Task> between = cluster.runningTasks(web).getFirst().id();
        cluster.update(web, replicatedSpec("web", 1, "web:1", port.formatted(8081)));
        cluster.advance(Duration.ofSeconds(8));

        assertThat(between).isNotEqualTo(before);
        assertThat(cluster.runningTasks(web)).extracting(Task::id).containsExactly(between);
        assertThat(cluster.service(web).endpoint().ports().getFirst().publishedPort())
                .isEqualTo(8081);
    }

    @Test
    void aTaskIsStoppedOnlyAfterItsRemovalFromAllLoadBalancers() {
        FakeCluster cluster = FakeCluster.of(1);
        cluster.submit(createNetworkCommand("back", ""));
        Id<Service> web = cluster.create(replicatedSpec("web", 2, "web:1", networksJson("back")));
        cluster.settle();

        cluster.update(web, replicatedSpec("web", 1, "web:1", networksJson("back")));

        assertThat(backendCounts(cluster)).containsOnly(1);
        assertThat(cluster.nodes.values().stream()
                        .mapToLong(FakeNode::runningCount)
                        .sum())
                .isEqualTo(2);
        assertThat(cluster.nodes.values())
                .allMatch(node -> node.lastOrders.orElseThrow().tasks().stream()
                        .allMatch(task -> task.desired() == TaskState.RUNNING));
        cluster.advance(Duration.ofMillis(600));
        assertThat(cluster.nodes.values().stream()
                        .mapToLong(FakeNode::runningCount)
                        .sum())
                .isEqualTo(1);
    }

    private static List<Integer> backendCounts(FakeCluster cluster) {
        return cluster.nodes.values().stream()
                .flatMap(node -> node.lastOrders.orElseThrow().network().overlays().stream())
                .filter(overlay -> overlay.name().equals("back"))
                .map(overlay -> overlay.services().getFirst().backends().size())
                .toList();
    }
}
