package io.panal.node.sharing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.panal.api.model.Id;
import io.panal.api.model.ImageBudget;
import io.panal.api.model.Node;
import io.panal.consensus.identity.NodeRole;
import io.panal.containers.store.ImageLayer;
import io.panal.containers.store.StoredImage;
import io.panal.core.agent.TaskImage;
import io.panal.core.sharing.ImageDistribution;
import io.panal.core.sharing.LeaderImageMessage;
import io.panal.images.client.RegistryClient;
import io.panal.images.client.RegistryCredentials;
import io.panal.images.manifest.Descriptor;
import io.panal.images.reference.Reference;
import io.panal.kernel.testing.RequiresRoot;
import io.panal.node.host.EventFeed;
import io.panal.node.registry.ImageCollector;
import io.panal.node.registry.SwarmRegistry;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Tests the swarm's built-in registry with up to three nodes.
@Timeout(120)
@RequiresRoot
class SwarmRegistryTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final Optional<Id<Node>> REGISTRY_NODE = Optional.of(new Id<>("keeper"));

    private final SharingCluster cluster = new SharingCluster();

    @AfterEach
    void tearDown() throws IOException {
        cluster.close();
    }

    private static void awaitOpen(SharingCluster.Member member) throws InterruptedException {
        assertThat(member.registry.await(now -> now.keeper().equals(REGISTRY_NODE), TIMEOUT))
                .isEqualTo(new SwarmRegistry.Status(REGISTRY_NODE, "", true));
    }

    private static String imageName(SharingCluster.Member member) {
        return "127.0.0.1:%d/app".formatted(member.registry.port());
    }

    private static StoredImage push(SharingCluster.Member member) throws Exception {
        return push(member, member.build("app"));
    }

    private static StoredImage push(SharingCluster.Member member, StoredImage image) throws Exception {
        Descriptor pushed = member.local.push(
                Reference.parse(imageName(member) + ":latest"), image, RegistryCredentials.anonymous(), _ -> {});
        return member.store.describe(pushed.digest().toString());
    }

    private static HttpResponse<String> sendRegistryRequest(SharingCluster.Member member, String method, String path)
            throws Exception {
        try (HttpClient client = HttpClient.newHttpClient()) {
            URI place = URI.create("http://127.0.0.1:%d/v2/%s".formatted(member.registry.port(), path));
            return client.send(
                    HttpRequest.newBuilder(place)
                            .header("Accept", "*/*")
                            .method(method, HttpRequest.BodyPublishers.noBody())
                            .build(),
                    HttpResponse.BodyHandlers.ofString());
        }
    }

    @Test
    void managersPushAndAllNodesPull() throws Exception {
        SharingCluster.Member keeper = cluster.join("keeper", NodeRole.MANAGER);
        SharingCluster.Member pushing = cluster.join("pushing", NodeRole.MANAGER);
        SharingCluster.Member pulling = cluster.join("pulling");
        cluster.setRegistryNode("keeper");
        for (SharingCluster.Member member : new SharingCluster.Member[] {keeper, pushing, pulling}) {
            awaitOpen(member);
        }

        StoredImage image = push(pushing);

        for (SharingCluster.Member member : new SharingCluster.Member[] {keeper, pulling}) {
            assertThat(member.images.ensure(new TaskImage(imageName(member) + ":latest", "", "")))
                    .isEqualTo(imageName(member) + ":latest");
            assertThat(member.store
                            .find(imageName(member) + ":latest")
                            .orElseThrow()
                            .digest())
                    .isEqualTo(image.digest());
            assertThat(sendRegistryRequest(member, "POST", "app/blobs/uploads/").statusCode())
                    .isEqualTo(403);
            assertThat(sendRegistryRequest(member, "PUT", "app/manifests/latest")
                            .statusCode())
                    .isEqualTo(403);
            assertThat(sendRegistryRequest(member, "DELETE", "app/manifests/latest")
                            .body())
                    .contains("`docker push` on a manager");
        }
        assertThatThrownBy(() -> push(pulling)).hasMessageContaining("workers can only read");
        cluster.demote("pushing");
        assertThatThrownBy(() -> push(pushing))
                .as("its certificate still says manager")
                .hasMessageContaining("no manager");
    }

    @Test
    void pushedImagesStayWhenTheHostsImagesAreRemoved() throws Exception {
        SharingCluster.Member keeper = cluster.join("keeper", NodeRole.MANAGER);
        cluster.setRegistryNode("keeper");
        awaitOpen(keeper);
        StoredImage image = push(keeper);
        ImageLayer layer = keeper.store.layers(image).getFirst();

        keeper.removeAllImages();
        assertThat(sendRegistryRequest(keeper, "GET", "app/blobs/" + layer.digest())
                        .body())
                .isNotEmpty();
        assertThat(keeper.store.size(layer.digest())).contains(layer.sizeBytes());

        assertThat(keeper.registry.clear()).isFalse();

        cluster.setRegistryNode("");
        assertThat(keeper.registry.await(now -> now.keeper().isEmpty(), TIMEOUT).keeper())
                .isEmpty();
        assertThat(keeper.registry.clear()).isTrue();
        assertThat(keeper.store.size(image.digest())).isEmpty();
    }

    @Test
    void clientsGetAnErrorWhenTheRegistrysNodeIsDown() throws Exception {
        SharingCluster.Member keeper = cluster.join("keeper", NodeRole.MANAGER);
        SharingCluster.Member other = cluster.join("other");
        cluster.setRegistryNode("keeper");
        awaitOpen(keeper);
        awaitOpen(other);
        assertThat(sendRegistryRequest(other, "GET", "").statusCode()).isEqualTo(200);

        keeper.sharing.close();

        HttpResponse<String> response = sendRegistryRequest(other, "GET", "app/manifests/latest");
        assertThat(response.statusCode()).isEqualTo(503);
        assertThat(response.body()).contains("the swarm's registry: ");
    }

    @Test
    void onlyNodesThatTheLeaderPermitsReachTheRegistry() throws Exception {
        SharingCluster.Member keeper = cluster.join("keeper", NodeRole.MANAGER);
        cluster.setRegistryNode("keeper");
        awaitOpen(keeper);

        assertThatThrownBy(() -> PieceDownload.connect(
                        cluster.identity("curious"),
                        new LeaderImageMessage.Lender(new Id<>("keeper"), "127.0.0.1", keeper.port),
                        ImageDistribution.REGISTRY))
                .hasMessageContaining("the leader has not allowed node curious");
    }

    @Test
    void aPortInUseIsReportedAndOpenedOnceItIsFree() throws Exception {
        SharingCluster.Member keeper = cluster.join("keeper", NodeRole.MANAGER);
        try (ServerSocket other = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"))) {
            int port = other.getLocalPort();
            SharedImages sharing = SharedImages.none();
            try (SwarmRegistry registry =
                    new SwarmRegistry(sharing, keeper.containers, keeper.directory.resolve("second"), port)) {
                registry.onKeeperChanged(REGISTRY_NODE, false);
                assertThat(registry.await(now -> now.keeper().equals(REGISTRY_NODE), TIMEOUT)
                                .problem())
                        .isEqualTo("port %d is already in use on this node by java (process %d)"
                                .formatted(port, ProcessHandle.current().pid()));
                try (var client = new RegistryClient("panal-test")) {
                    client.setOwnRegistry(registry);
                    assertThatThrownBy(() -> client.catalog("localhost:" + port, RegistryCredentials.anonymous()))
                            .as("the other program is not asked")
                            .hasMessageContaining("not open on this node");
                }

                other.close();
                assertThat(registry.await(now -> now.problem().isEmpty(), TIMEOUT)
                                .problem())
                        .isEmpty();
                assertThat(registry.port()).isEqualTo(port);
                sharing.close();
            }
            try (SwarmRegistry next =
                    new SwarmRegistry(sharing, keeper.containers, keeper.directory.resolve("second"), port)) {
                assertThatThrownBy(() -> next.check("LOCALHOST:" + port))
                        .as("the next daemon, before a leader has spoken")
                        .hasMessageContaining("once a leader responds");
                assertThat(next.await(_ -> true, TIMEOUT).isKnown()).isFalse();

                sharing.onSwarmLeft();
                next.check("localhost:" + port);
                assertThat(next.await(SwarmRegistry.Status::isKnown, TIMEOUT))
                        .isEqualTo(new SwarmRegistry.Status(Optional.empty(), "", true));
            }
        }
    }

    private static void collectAll(SharingCluster.Member member, EventFeed events) throws Exception {
        var sources = new ImageCollector.Sources(member.containers, member.sharing, member.registry, member.directory);
        try (var collector = new ImageCollector(sources, events, () -> new ImageBudget(0, 100, Duration.ZERO))) {
            collector.collect();
        }
    }

    @Test
    void onlyImagesThatNoServiceRollbackOrUserNeedsAreCollected() throws Exception {
        SharingCluster.Member keeper = cluster.join("keeper", NodeRole.MANAGER);
        SharingCluster.Member worker = cluster.join("worker");
        cluster.setRegistryNode("keeper");
        awaitOpen(keeper);
        awaitOpen(worker);
        List<String> digests = new ArrayList<>();
        List<String> layers = new ArrayList<>();
        for (int version = 0; version < 6; version++) {
            StoredImage image = push(keeper, keeper.build("app", version, 1));
            digests.add(image.digest());
            layers.add(keeper.store.layers(image).getFirst().digest());
            String _ = worker.images.ensure(new TaskImage(imageName(worker) + "@" + image.digest(), "", ""));
        }
        worker.store.tag(imageName(worker) + "@" + digests.get(1), "docker.io/library/mine:latest");
        var _ = worker.local.pull(
                Reference.parse(imageName(worker) + "@" + digests.get(2)), RegistryCredentials.anonymous(), _ -> {});
        cluster.deploy("app@" + digests.get(3), "app:1@" + digests.get(4));
        var events = new EventFeed();

        try (var _ = worker.store.beginImport()) {
            collectAll(worker, events);
            assertThat(worker.store.list()).as("during an import").hasSize(6);
        }
        collectAll(worker, events);
        int built = keeper.store.list().size();
        collectAll(keeper, events);

        assertThat(worker.store.list())
                .extracting(StoredImage::digest)
                .containsExactlyInAnyOrderElementsOf(digests.subList(1, 5));
        assertThat(worker.store.size(layers.getFirst())).isEmpty();
        assertThat(keeper.store.list()).hasSize(built);
        keeper.removeAllImages();
        assertThat(layers)
                .map(layer -> keeper.store.size(layer).isPresent())
                .containsExactly(false, false, false, true, true, true);
        assertThat(sendRegistryRequest(worker, "GET", "app/manifests/" + digests.get(3))
                        .statusCode())
                .isEqualTo(200);
        assertThat(events.count()).isEqualTo(2 + 3);

        worker.sharing.close();
        cluster.deploy("other:1", "other:2");
        collectAll(worker, events);
        assertThat(worker.store.list()).as("without a leader").hasSize(4);
    }
}
