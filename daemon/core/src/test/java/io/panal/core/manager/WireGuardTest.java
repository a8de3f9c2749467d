package io.panal.core.manager;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.model.Cluster;
import io.panal.api.model.Id;
import io.panal.api.model.Label;
import io.panal.api.model.Membership;
import io.panal.api.model.Network;
import io.panal.api.model.Node;
import io.panal.api.model.Problem;
import io.panal.api.model.WireGuardReport;
import io.panal.api.model.WireGuardStage;
import io.panal.core.agent.NetworkOrders;
import io.panal.core.agent.WireGuardOrders;
import io.panal.core.health.Observation;
import io.panal.core.health.Problems;
import io.panal.core.manager.control.Command;
import io.panal.core.store.Batch;
import io.panal.core.store.Change;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Verifies which WireGuard peers the leader hands out, and when it moves a swarm's traffic into the tunnels.
class WireGuardTest {
    private final FakeCluster cluster = FakeCluster.of(2);

    private static Id<Node> node(int number) {
        return new Id<>("node" + number);
    }

    private static String key(int number) {
        return Base64.getEncoder()
                .encodeToString(ByteBuffer.allocate(32).putInt(number + 1).array());
    }

    private void report(int number, String key, WireGuardStage stage, String... unreached) {
        var report = new Membership.Report("", Optional.empty(), Optional.empty(), "", "")
                .withWireGuard(new WireGuardReport(key, stage, List.of(unreached)));
        cluster.deliver(
                new ManagerEvent.MembershipReported(node(number), cluster.nodes.get(node(number)).session, report));
    }

    private NetworkOrders orders(int number) {
        cluster.settle();
        return cluster.nodes.get(node(number)).lastOrders.orElseThrow().network();
    }

    /// Lets all three nodes report the stage of their orders, and returns the stage of the next orders.
    private WireGuardStage confirm() {
        WireGuardStage stage = orders(0).wireGuard().stage();
        IntStream.range(0, 3).forEach(number -> report(number, key(number), stage));
        return orders(1).wireGuard().stage();
    }

    private void encrypt() {
        assertThat(List.of(confirm(), confirm(), confirm(), confirm()))
                .containsExactly(
                        WireGuardStage.RECEIVING, WireGuardStage.SENDING, WireGuardStage.ON, WireGuardStage.ON);
    }

    private List<String> problems() {
        cluster.settle();
        return Problems.of(new Observation(cluster.view, FakeCluster.MANAGER, cluster.now, Duration.ZERO)).stream()
                .map(Problem::toString)
                .filter(text -> text.contains("not encrypted"))
                .toList();
    }

    private void downgrade(int number) {
        Node.Description was = cluster.nodes.get(node(number)).description;
        cluster.reconnectWithDescription(
                node(number),
                new Node.Description(
                        was.hostname(),
                        was.platform(),
                        was.resources(),
                        new Node.Engine("0.4.0", Map.of(), List.of()),
                        was.tlsInfo(),
                        List.of()));
    }

    @Test
    void anUpgradedSwarmSwitchesWhenEveryPairHasShakenHands() {
        downgrade(2);
        report(0, key(0), WireGuardStage.OFF);
        report(1, key(1), WireGuardStage.OFF);
        assertThat(orders(0).wireGuard().stage()).isEqualTo(WireGuardStage.OFF);
        assertThat(problems()).singleElement().asString().contains("the upgrade of host-node2");
        assertThat(cluster.log).allMatch(batch -> !batch.toString().contains("RECEIVING"));

        cluster.reconnect(cluster.nodes.get(node(2)));
        assertThat(confirm()).isEqualTo(WireGuardStage.RECEIVING);
        report(0, key(0), WireGuardStage.RECEIVING);
        report(1, key(1), WireGuardStage.RECEIVING, "192.168.0.3");
        report(2, key(2), WireGuardStage.RECEIVING, "192.168.0.2");
        assertThat(orders(0).wireGuard().stage()).isEqualTo(WireGuardStage.RECEIVING);
        assertThat(problems()).singleElement().asString().contains("host-node1 with host-node2", "open 7946/udp");

        assertThat(List.of(confirm(), confirm())).containsExactly(WireGuardStage.SENDING, WireGuardStage.ON);
        assertThat(problems()).isEmpty();
    }

    @Test
    void aTrustedNetworkIsReachedWithoutHandshakesOrNodesThatAreDown() {
        encrypt();
        cluster.nodes.get(node(2)).isUp = false;
        cluster.advance(Duration.ofMinutes(1));
        Cluster stored = cluster.view.cluster().orElseThrow();
        cluster.submit(new Command.UpdateCluster(
                stored.meta().version().index(),
                stored.spec().withLabels(Map.of(Label.NETWORK_TRUSTED.key(), "true")),
                new Command.FreshKeys(new Cluster.JoinTokens("", ""), Optional.empty(), Optional.empty())));
        for (WireGuardStage stage : List.of(WireGuardStage.SENDING, WireGuardStage.RECEIVING)) {
            assertThat(orders(0).wireGuard().stage()).isEqualTo(stage);
            report(0, key(0), stage, "192.168.0.2");
            report(1, key(1), stage, "192.168.0.1");
        }
        assertThat(orders(0).wireGuard()).isEqualTo(WireGuardOrders.NONE);
        assertThat(problems()).isEmpty();
    }

    @Test
    void aNodeThatIsDownStaysAPeerUntilItIsRemoved() {
        encrypt();
        cluster.nodes.get(node(2)).isUp = false;
        cluster.advance(Duration.ofMinutes(1));
        assertThat(orders(1).wireGuard().peers()).contains(new WireGuardOrders.Peer("192.168.0.3", 7946, key(2)));
        cluster.submit(new Command.RemoveNode(node(2), true));
        assertThat(orders(1).wireGuard().peers())
                .extracting(WireGuardOrders.Peer::publicKey)
                .containsExactly(key(0), key(1));
    }

    @Test
    void aNodeGetsNeitherTheKeyNorTheAddressOfAnother() {
        encrypt();
        report(1, key(2), WireGuardStage.ON);
        assertThat(orders(0).wireGuard().peers())
                .extracting(WireGuardOrders.Peer::address)
                .containsExactly("192.168.0.1", "192.168.0.3");
        report(1, key(1) + "\nAllowedIPs=0.0.0.0/0", WireGuardStage.ON);
        assertThat(orders(0).wireGuard().peers()).hasSize(2);

        cluster.connectNode(node(1), "192.168.0.3", Map.of());
        report(1, key(1), WireGuardStage.ON);
        assertThat(orders(0).wireGuard().peers())
                .extracting(WireGuardOrders.Peer::publicKey)
                .containsExactly(key(0), key(2));

        // The host has joined again as another node.
        cluster.nodes.get(node(2)).isUp = false;
        cluster.advance(Duration.ofMinutes(1));
        assertThat(orders(0).wireGuard().peers())
                .extracting(WireGuardOrders.Peer::publicKey)
                .containsExactly(key(0), key(1));
    }

    @Test
    void aNodeOfThePreviousReleaseGetsNoNetworkThatItWouldSendInClear() {
        cluster.submit(new Command.CreateNetwork(
                new Id<>("safe"),
                new Network.NetworkSpec(
                        "safe",
                        Map.of(),
                        "overlay",
                        Map.of("encrypted", ""),
                        false,
                        true,
                        false,
                        false,
                        Optional.empty())));
        cluster.create(FakeCluster.replicatedSpec("web", 3, "web:1", ", \"Networks\": [{\"Target\": \"safe\"}]"));
        cluster.settle();
        downgrade(2);
        assertThat(orders(2).overlays()).extracting(NetworkOrders.Overlay::name).containsExactly("ingress");
        assertThat(orders(1).overlays())
                .filteredOn(NetworkOrders.Overlay::encrypted)
                .extracting(NetworkOrders.Overlay::name)
                .containsExactly("safe");

        var keys = new Network.KeyRing(List.of(new Network.Key(1, key(7)), new Network.Key(2, key(8))), Instant.EPOCH);
        Network safe = cluster.view.networks().require(new Id<>("safe"));
        cluster.view = cluster.view.after(new Batch(
                cluster.now,
                List.of(new Change.Put(new Network(
                        safe.id(), safe.meta(), safe.spec(), safe.allocation(), false, Optional.of(keys))))));
        cluster.changeLeader();
        downgrade(2);
        assertThat(orders(2).overlays()).anyMatch(overlay -> overlay.sealing().equals(Optional.of(keys)));
        assertThat(orders(1).overlays()).noneMatch(overlay -> overlay.sealing().isPresent());

        cluster.reconnect(cluster.nodes.get(node(2)));
        encrypt();
        assertThat(cluster.view.networks().require(safe.id()).sealing()).isEmpty();
        downgrade(2);
        assertThat(orders(2).overlays()).isEmpty();
    }
}
