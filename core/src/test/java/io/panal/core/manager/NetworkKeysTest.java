package io.panal.core.manager;

import static io.panal.core.manager.FakeCluster.replicatedSpec;
import static org.assertj.core.api.Assertions.assertThat;

import io.panal.core.agent.NetworkOrders;
import io.panal.core.api.ApiJson;
import io.panal.core.api.ClusterEvents;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.turn.Limits;
import io.panal.core.model.Id;
import io.panal.core.model.Network;
import io.panal.core.store.View;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/// Verifies how the leader creates, distributes and rotates the keys of encrypted overlay networks.
class NetworkKeysTest {
    private static final Duration ROTATION_PERIOD = Duration.ofMinutes(2);

    private static Command.CreateNetwork network(String name, Map<String, String> options) {
        return new Command.CreateNetwork(
                new Id<>(name),
                new Network.NetworkSpec(
                        name, Map.of(), "overlay", options, false, true, false, false, Optional.empty()));
    }

    private static FakeCluster clusterWithEncryptedNetwork() {
        FakeCluster cluster = FakeCluster.of(2, new Manager(Limits.DEFAULT.withKeyPeriod(ROTATION_PERIOD)));
        cluster.submit(network("safe", Map.of("encrypted", "")));
        cluster.submit(network("plain", Map.of()));
        cluster.create(
                replicatedSpec("web", 2, "web:1", ", \"Networks\": [{\"Target\": \"safe\"}, {\"Target\": \"plain\"}]"));
        cluster.settle();
        return cluster;
    }

    private static Network.KeyRing encryptionKeys(FakeCluster cluster) {
        return cluster.view.networks().require(new Id<>("safe")).sealing().orElseThrow();
    }

    private static List<NetworkOrders.Overlay> overlaysInOrders(FakeCluster cluster, String network) {
        return cluster.nodes.values().stream()
                .flatMap(node -> node.lastOrders.orElseThrow().network().overlays().stream())
                .filter(overlay -> overlay.name().equals(network))
                .toList();
    }

    @Test
    void onlyEncryptedNetworksHaveKeysAndTheirNodesReceiveThem() {
        FakeCluster cluster = clusterWithEncryptedNetwork();

        assertThat(cluster.view.networks().require(new Id<>("plain")).sealing()).isEmpty();
        assertThat(encryptionKeys(cluster).keys())
                .extracting(Network.Key::generation)
                .containsExactly(1, 2);
        assertThat(overlaysInOrders(cluster, "plain"))
                .isNotEmpty()
                .allSatisfy(overlay -> assertThat(overlay.sealing()).isEmpty());
        assertThat(overlaysInOrders(cluster, "safe"))
                .isNotEmpty()
                .allSatisfy(overlay -> assertThat(overlay.sealing()).contains(encryptionKeys(cluster)));
    }

    @Test
    void keysRotateEachPeriodAndThreeAreKept() {
        FakeCluster cluster = clusterWithEncryptedNetwork();
        List<Network.Key> present = new ArrayList<>();
        TreeSet<String> secrets = new TreeSet<>();
        for (int period = 0; period < 4; period++) {
            Network.KeyRing before = encryptionKeys(cluster);
            present.add(before.currentKey());
            before.keys().forEach(key -> secrets.add(key.secret()));
            cluster.advance(ROTATION_PERIOD.plusSeconds(6));

            assertThat(encryptionKeys(cluster).currentKey())
                    .isEqualTo(before.keys().getLast());
            assertThat(encryptionKeys(cluster).keys()).hasSize(3).contains(before.currentKey());
            assertThat(overlaysInOrders(cluster, "safe"))
                    .isNotEmpty()
                    .allSatisfy(overlay -> assertThat(overlay.sealing()).contains(encryptionKeys(cluster)));
        }
        assertThat(present).extracting(Network.Key::generation).containsExactly(1, 2, 3, 4);
        assertThat(secrets).hasSize(5);
    }

    @Test
    void aNewLeaderKeepsTheExistingKeys() {
        FakeCluster cluster = clusterWithEncryptedNetwork();
        Network.KeyRing before = encryptionKeys(cluster);
        cluster.changeLeader();
        cluster.settle();

        assertThat(encryptionKeys(cluster)).isEqualTo(before);
        assertThat(overlaysInOrders(cluster, "safe")).isNotEmpty();
    }

    @Test
    void theDefaultPeriodIsThatOfDocker() {
        assertThat(Limits.DEFAULT.keyPeriod()).isEqualTo(Duration.ofHours(12));
    }

    @Test
    void noKeyIsShownToUsersOrWrittenOut() {
        FakeCluster cluster = clusterWithEncryptedNetwork();
        View before = cluster.view;
        int logged = cluster.log.size();
        cluster.advance(ROTATION_PERIOD.plusSeconds(6));
        Network safe = cluster.view.networks().require(new Id<>("safe"));

        for (Network.Key key : encryptionKeys(cluster).keys()) {
            assertThat(safe.toString()).doesNotContain(key.secret());
            assertThat(ApiJson.network(safe).toString()).doesNotContain(key.secret());
        }
        assertThat(cluster.log.subList(logged, cluster.log.size()))
                .anyMatch(batch -> batch.toString().contains("safe"))
                .allSatisfy(batch -> assertThat(ClusterEvents.of(before, batch)).isEmpty());
    }
}
