package io.panal.core.sharing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.panal.api.codec.Codec;
import io.panal.api.model.Cluster;
import io.panal.api.model.Id;
import io.panal.api.model.Meta;
import io.panal.api.model.Node;
import io.panal.api.model.Revision;
import io.panal.api.model.Service;
import io.panal.api.model.Task;
import io.panal.api.model.TaskSpec;
import io.panal.api.model.TaskState;
import io.panal.core.store.Batch;
import io.panal.core.store.Change;
import io.panal.core.store.View;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.node.ObjectNode;

/// Verifies how the leader's [ImageDistribution] directs a node to a peer or to the registry for each blob of an
/// image.
class ImageDistributionTest {
    private static final String IMAGE = "sha256:aa";
    private static final String LAYER = "sha256:bb";
    private static final Id<Revision> REVISION = new Id<>("revision");

    private final ImageDistribution sharing = new ImageDistribution();
    private final Map<Id<Node>, List<LeaderImageMessage>> sentMessages = new TreeMap<>();
    /// The node that hosts the swarm's built-in registry, as last announced to each node.
    private final Map<Id<Node>, Optional<Id<Node>>> registryHosts = new TreeMap<>();

    private View view = View.EMPTY;
    private Instant now = Instant.parse("2026-01-01T00:00:00Z");

    ImageDistributionTest() {
        TaskSpec spec = Codec.JSON.read(
                "{\"ContainerSpec\":{\"Image\":\"app:latest@%s\"}}"
                        .formatted(IMAGE)
                        .getBytes(StandardCharsets.UTF_8),
                TaskSpec.class);
        put(new Change.Put(new Revision(REVISION, Meta.UNSTAMPED, new Id<>("service"), spec, List.of(), "")));
    }

    private void put(Change change) {
        view = view.after(new Batch(now, List.of(change)));
    }

    private Id<Node> addNode(String name) {
        Id<Node> node = new Id<>(name);
        put(new Change.Put(Node.create(node, Node.Role.WORKER, "address of " + name)));
        sendFromNode(node, new NodeImageMessage.Lends(7946));
        return node;
    }

    /// Adds a node with an assigned task that uses the test image, and returns the node's ID.
    private Id<Node> addNodeWithTask(String name) {
        Id<Node> node = addNode(name);
        Task.Origin origin = new Task.Origin(new Id<Service>("service"), 1, REVISION, 0);
        put(new Change.Put(Task.create(new Id<>("task of " + name), origin, TaskState.RUNNING, now)
                .assignedTo(node, now)));
        return node;
    }

    private void sendFromNode(Id<Node> node, NodeImageMessage message) {
        deliver(new SharingEvent.MessageReceived(node, "session of " + node, message, view));
    }

    private void deliver(SharingEvent event) {
        for (SharingEffect effect : sharing.on(event, now)) {
            assertThat(effect.session()).isEqualTo("session of " + effect.node());
            if (effect.message() instanceof LeaderImageMessage.Registry(Optional<Id<Node>> keeper)) {
                registryHosts.put(effect.node(), keeper);
                continue;
            }
            sentMessages.computeIfAbsent(effect.node(), _ -> new ArrayList<>()).add(effect.message());
        }
    }

    private void advanceTime(Duration time) {
        now = now.plus(time);
        deliver(new SharingEvent.Woken(view));
    }

    private void requestLayer(Id<Node> node, long request, String... failedPeers) {
        List<Id<Node>> failed = IntStream.range(0, failedPeers.length)
                .mapToObj(i -> new Id<Node>(failedPeers[i]))
                .toList();
        sendFromNode(node, new NodeImageMessage.Seeks(request, IMAGE, LAYER, failed));
    }

    /// Returns the source that the leader has assigned to a node's blob request: the ID of a peer, `registry`, or
    /// `nothing` if the request is still pending.
    private String assignedSource(Id<Node> node, long request) {
        return sentMessages.getOrDefault(node, List.of()).stream()
                .flatMap(word -> word instanceof LeaderImageMessage.Source source && source.request() == request
                        ? Optional.of(source.lender()
                                        .map(lender -> lender.node().value())
                                        .orElse("registry"))
                                .stream()
                        : Optional.<String>empty().stream())
                .findFirst()
                .orElse("nothing");
    }

    @Test
    void aNodeIsDirectedToAPeerWithTheImageAndThePeerIsNotified() {
        Id<Node> builder = addNode("builder");
        Id<Node> worker = addNodeWithTask("worker");

        requestLayer(worker, 1);
        assertThat(sentMessages.get(builder)).containsExactly(new LeaderImageMessage.Asks(IMAGE));
        assertThat(assignedSource(worker, 1)).isEqualTo("nothing");
        sendFromNode(builder, new NodeImageMessage.Has(IMAGE, List.of(IMAGE, LAYER)));

        assertThat(sentMessages.get(worker))
                .contains(new LeaderImageMessage.Source(
                        1, Optional.of(new LeaderImageMessage.Lender(builder, "address of builder", 7946))));
        assertThat(sentMessages.get(builder)).contains(new LeaderImageMessage.Admits(worker, LAYER));
    }

    @Test
    void aTaskWithOnlyATagMayAskPeersForAFewDigestsOfThatTagAlone() {
        TaskSpec spec = Codec.JSON.read(
                "{\"ContainerSpec\":{\"Image\":\"app\"}}".getBytes(StandardCharsets.UTF_8), TaskSpec.class);
        put(new Change.Put(new Revision(REVISION, Meta.UNSTAMPED, new Id<>("service"), spec, List.of(), "")));
        Id<Node> peer = addNode("peer");
        Id<Node> worker = addNodeWithTask("worker");
        List<String> ofTag = IntStream.range(0, 20)
                .mapToObj("docker.io/library/app:latest@sha256:%064d"::formatted)
                .toList();
        List<String> images = new ArrayList<>(List.of(
                "sha256:%064d".formatted(0),
                "docker.io/library/app:other@sha256:%064d".formatted(0),
                "docker.io/library/secret:latest@sha256:%064d".formatted(0)));
        images.addAll(ofTag);

        for (String image : images) {
            sendFromNode(worker, new NodeImageMessage.Seeks(images.indexOf(image), image, LAYER, List.of()));
        }

        assertThat(sentMessages.get(peer))
                .containsExactlyElementsOf(ofTag.stream()
                        .limit(ImageDistribution.DIGESTS_PER_TAG_MAX)
                        .map(LeaderImageMessage.Asks::new)
                        .toList());
    }

    @Test
    void fakeBlobsOfOneNodeDoNotDisplaceTheBlobsOfOthers() {
        Id<Node> builder = addNode("builder");
        Id<Node> liar = addNode("liar");
        Id<Node> worker = addNodeWithTask("worker");

        requestLayer(worker, 1);
        sendFromNode(
                liar,
                new NodeImageMessage.Has(
                        IMAGE,
                        IntStream.range(0, 3000).mapToObj(Integer::toString).toList()));
        sendFromNode(builder, new NodeImageMessage.Has(IMAGE, List.of(IMAGE, LAYER)));

        assertThat(assignedSource(worker, 1)).isEqualTo("builder");
    }

    @Test
    void theRequestsOfANodeAreLimitedInNumberAndSize() {
        Id<Node> builder = addNode("builder");
        Id<Node> worker = addNodeWithTask("worker");
        requestLayer(worker, 0);
        sendFromNode(builder, new NodeImageMessage.Has(IMAGE, List.of(IMAGE, LAYER)));
        for (int request = 1; request < ImageDistribution.REQUESTS_PER_NODE_MAX; request++) {
            sendFromNode(worker, new NodeImageMessage.Seeks(request, IMAGE, "invented " + request, List.of()));
        }

        requestLayer(worker, 1000);

        assertThat(assignedSource(worker, 1000)).isEqualTo("registry");
        String name = "a".repeat(200);
        assertThatIllegalArgumentException().isThrownBy(() -> new NodeImageMessage.Seeks(1, IMAGE, name, List.of()));
        assertThatIllegalArgumentException().isThrownBy(() -> new NodeImageMessage.Has(IMAGE, List.of(name)));
    }

    @Test
    void aNodeWithoutATaskOfTheImageGetsNoPeer() {
        Id<Node> builder = addNode("builder");
        Id<Node> curious = addNode("curious");

        requestLayer(curious, 1);
        sendFromNode(builder, new NodeImageMessage.Has(IMAGE, List.of(IMAGE, LAYER)));

        assertThat(assignedSource(curious, 1)).isEqualTo("registry");
        assertThat(sentMessages).doesNotContainKey(builder);
    }

    @Test
    void aNodeWhoseTaskHasEndedGetsNoPeer() {
        Id<Node> builder = addNode("builder");
        Id<Node> worker = addNodeWithTask("worker");
        Task task = view.tasksOn(worker).iterator().next();
        put(new Change.Put(task.withDesiredState(TaskState.SHUTDOWN)));

        requestLayer(worker, 1);

        assertThat(assignedSource(worker, 1)).isEqualTo("registry");
        assertThat(sentMessages).doesNotContainKey(builder);
    }

    @Test
    void aPeerServesOnlyBlobsThatItListsForTheRequestedImage() {
        Id<Node> builder = addNode("builder");
        Id<Node> worker = addNodeWithTask("worker");

        sendFromNode(worker, new NodeImageMessage.Seeks(1, IMAGE, "sha256:other", List.of()));
        sendFromNode(worker, new NodeImageMessage.Has(IMAGE, List.of("sha256:other")));
        sendFromNode(builder, new NodeImageMessage.Has(IMAGE, List.of(IMAGE, LAYER)));

        assertThat(sentMessages.get(builder)).containsExactly(new LeaderImageMessage.Asks(IMAGE));
        assertThat(assignedSource(worker, 1)).isEqualTo("registry");
    }

    @Test
    void theWaitForAnUnresponsivePeerTimesOut() {
        Id<Node> silent = addNode("silent");
        Id<Node> worker = addNodeWithTask("worker");

        requestLayer(worker, 1);
        assertThat(assignedSource(worker, 1)).isEqualTo("nothing");
        advanceTime(ImageDistribution.RESPONSE_TIMEOUT);

        assertThat(assignedSource(worker, 1)).isEqualTo("registry");
        assertThat(sentMessages.get(silent)).containsExactly(new LeaderImageMessage.Asks(IMAGE));
    }

    @ParameterizedTest
    @CsvSource({"panal.internal/shop/web:latest@sha256:aa, ''", "app:latest, sha256:aa"})
    void anImageThatNoRegistryHasWaitsForItsBusyBuilder(String name, String managerDigest) {
        TaskSpec spec = Codec.JSON.read(
                "{\"ContainerSpec\":{\"Image\":\"%s\"}}".formatted(name).getBytes(StandardCharsets.UTF_8),
                TaskSpec.class);
        put(new Change.Put(new Revision(
                REVISION,
                Meta.UNSTAMPED,
                new Id<>("service"),
                spec,
                List.of(),
                Optional.empty(),
                "",
                managerDigest,
                false,
                Optional.empty(),
                false)));
        Id<Node> builder = addNode("builder");
        addNode("silent");
        Id<Node> worker = addNodeWithTask("worker");

        requestLayer(worker, 1);
        advanceTime(Duration.ofSeconds(10));
        sendFromNode(builder, new NodeImageMessage.Has(IMAGE, List.of(IMAGE, LAYER)));
        requestLayer(worker, 2, "builder");
        advanceTime(ImageDistribution.BUILD_RESPONSE_TIMEOUT);

        assertThat(assignedSource(worker, 1)).isEqualTo("builder");
        assertThat(assignedSource(worker, 2)).isEqualTo("registry");
    }

    @Test
    void twentyNodesFetchABlobFromTheRegistryOnlyTwice() {
        List<Id<Node>> nodes =
                IntStream.range(0, 20).mapToObj(i -> addNodeWithTask("n" + i)).toList();
        nodes.forEach(node -> requestLayer(node, 1));
        nodes.forEach(node -> sendFromNode(node, new NodeImageMessage.Has(IMAGE, List.of())));

        int rounds = 0;
        for (List<Id<Node>> ready = nextNodesWithSource(nodes, List.of());
                !ready.isEmpty();
                ready = nextNodesWithSource(nodes, ready), rounds++) {
            ready.forEach(node -> sendFromNode(node, new NodeImageMessage.Has(IMAGE, List.of(LAYER))));
            ready.forEach(node -> sendFromNode(node, new NodeImageMessage.Ends(1)));
        }

        assertThat(nodes).allMatch(node -> !assignedSource(node, 1).equals("nothing"));
        assertThat(nodes.stream().filter(node -> assignedSource(node, 1).equals("registry")))
                .hasSize(ImageDistribution.REGISTRY_FETCHES_MAX);
        assertThat(rounds).as("each round has more lenders").isLessThanOrEqualTo(4);
        assertThat(sentMessages.values().stream()
                        .mapToInt(words -> uploadCount(words))
                        .max()
                        .orElseThrow())
                .isLessThanOrEqualTo(ImageDistribution.UPLOADS_MAX * 3);
    }

    private final List<Id<Node>> finishedNodes = new ArrayList<>();

    private List<Id<Node>> nextNodesWithSource(List<Id<Node>> nodes, List<Id<Node>> before) {
        finishedNodes.addAll(before);
        return nodes.stream()
                .filter(node -> !finishedNodes.contains(node)
                        && !assignedSource(node, 1).equals("nothing"))
                .toList();
    }

    private static int uploadCount(List<LeaderImageMessage> messages) {
        return (int) messages.stream()
                .filter(LeaderImageMessage.Admits.class::isInstance)
                .count();
    }

    @Test
    void aFailedDownloadFallsBackToOtherPeersAndThenToTheRegistry() {
        Id<Node> first = addNode("first");
        Id<Node> second = addNode("second");
        Id<Node> worker = addNodeWithTask("worker");
        requestLayer(worker, 1);
        sendFromNode(first, new NodeImageMessage.Has(IMAGE, List.of(LAYER)));
        sendFromNode(second, new NodeImageMessage.Has(IMAGE, List.of(LAYER)));
        assertThat(assignedSource(worker, 1)).isEqualTo("first");

        sendFromNode(worker, new NodeImageMessage.Ends(1));
        requestLayer(worker, 2, "first");
        assertThat(assignedSource(worker, 2)).isEqualTo("second");

        sendFromNode(worker, new NodeImageMessage.Ends(2));
        requestLayer(worker, 3, "first", "second");
        assertThat(assignedSource(worker, 3)).isEqualTo("registry");
    }

    @Test
    void aDownloadWithoutProgressReportsDoesNotBlockOtherNodes() {
        List<Id<Node>> nodes =
                IntStream.range(0, 4).mapToObj(i -> addNodeWithTask("n" + i)).toList();
        nodes.forEach(node -> requestLayer(node, 1));
        nodes.forEach(node -> sendFromNode(node, new NodeImageMessage.Has(IMAGE, List.of())));
        assertThat(nodes.stream().filter(node -> assignedSource(node, 1).equals("nothing")))
                .hasSize(2);

        advanceTime(ImageDistribution.SILENCE_LIMIT.minusSeconds(1));
        sendFromNode(nodes.get(0), new NodeImageMessage.Goes(1));
        advanceTime(Duration.ofSeconds(2));

        assertThat(nodes.stream().filter(node -> assignedSource(node, 1).equals("nothing")))
                .hasSize(1);
    }

    @Test
    void aNodeWaitsForABusyPeerButNotForOtherNodesDownloads() {
        Id<Node> builder = addNode("builder");
        List<Id<Node>> nodes =
                IntStream.range(0, 4).mapToObj(i -> addNodeWithTask("n" + i)).toList();
        nodes.forEach(node -> requestLayer(node, 1));
        sendFromNode(builder, new NodeImageMessage.Has(IMAGE, List.of(LAYER)));

        advanceWithProgress(nodes, ImageDistribution.PEER_WAIT_TIMEOUT);
        assertThat(assignedSource(nodes.get(3), 1)).isEqualTo("nothing");

        deliver(new SharingEvent.SessionClosed(builder, "session of builder", view));
        assertThat(assignedSource(nodes.get(3), 1)).isEqualTo("registry");
    }

    @Test
    void oneNodeCannotMonopolizeAPeer() {
        Id<Node> builder = addNode("builder");
        Id<Node> greedy = addNodeWithTask("greedy");
        Id<Node> worker = addNodeWithTask("worker");
        IntStream.range(1, 20).forEach(request -> requestLayer(greedy, request));
        sendFromNode(builder, new NodeImageMessage.Has(IMAGE, List.of(LAYER)));
        assertThat(IntStream.range(1, 20)
                        .filter(request -> assignedSource(greedy, request).equals("builder")))
                .hasSize(ImageDistribution.UPLOADS_MAX);

        requestLayer(worker, 1);

        assertThat(assignedSource(worker, 1)).isEqualTo("builder");
    }

    /// Advances the time in steps of five seconds, while the nodes keep reporting that the transfers are in
    /// progress.
    private void advanceWithProgress(List<Id<Node>> nodes, Duration time) {
        for (Duration gone = Duration.ZERO; gone.compareTo(time) < 0; gone = gone.plusSeconds(5)) {
            advanceTime(Duration.ofSeconds(5));
            nodes.forEach(node -> sendFromNode(node, new NodeImageMessage.Goes(1)));
        }
    }

    @Test
    void aDisconnectedPeerIsNotChosenAsASource() {
        Id<Node> builder = addNode("builder");
        Id<Node> worker = addNodeWithTask("worker");
        requestLayer(worker, 1);
        sendFromNode(builder, new NodeImageMessage.Has(IMAGE, List.of(LAYER)));

        deliver(new SharingEvent.SessionClosed(builder, "session of builder", view));
        sendFromNode(worker, new NodeImageMessage.Ends(1));
        requestLayer(worker, 2);

        assertThat(assignedSource(worker, 2)).isEqualTo("registry");
    }

    @Test
    void theStateOfAnImageWithoutRequestsExpires() {
        Id<Node> worker = addNodeWithTask("worker");
        requestLayer(worker, 1);
        sendFromNode(worker, new NodeImageMessage.Ends(1));

        advanceTime(Duration.ofMinutes(2));

        assertThat(sharing.wakeAt()).isEmpty();
    }

    @Test
    void messagesSurviveASerializationRoundTrip() {
        NodeImageMessage seeks = new NodeImageMessage.Seeks(7, IMAGE, LAYER, List.of(new Id<>("other")));
        LeaderImageMessage source = new LeaderImageMessage.Source(
                7, Optional.of(new LeaderImageMessage.Lender(new Id<>("n"), "10.0.0.1", 1)));

        assertThat(Codec.BINARY.read(Codec.BINARY.write(seeks), NodeImageMessage.class))
                .isEqualTo(seeks);
        assertThat(Codec.BINARY.read(Codec.BINARY.write(source), LeaderImageMessage.class))
                .isEqualTo(source);
        assertThat(Codec.BINARY.read(
                        Codec.BINARY.write(new LeaderImageMessage.Source(7, Optional.empty())),
                        LeaderImageMessage.class))
                .isEqualTo(new LeaderImageMessage.Source(7, Optional.empty()));
    }

    private void setRegistryHost(String label) {
        ObjectNode labelled = (ObjectNode) Codec.JSON.tree(Cluster.ClusterSpec.DEFAULT);
        labelled.putObject("Labels").put(Cluster.ClusterSpec.REGISTRY, label);
        Cluster.ClusterSpec spec = Codec.JSON.bind(labelled, Cluster.ClusterSpec.class);
        put(new Change.Put(new Cluster(
                new Id<>("swarm"),
                Meta.UNSTAMPED,
                spec,
                new Cluster.RootCa(
                        "", "", new Cluster.JoinTokens("", ""), new Node.TlsInfo("", "", ""), Optional.empty(), ""),
                new Cluster.Addressing(List.of(), 24, 4789),
                Optional.empty())));
        deliver(new SharingEvent.Woken(view));
    }

    @Test
    void allNodesAreNotifiedOfTheRegistryHost() {
        Id<Node> early = addNode("early");
        assertThat(registryHosts).containsExactly(Map.entry(early, Optional.empty()));

        setRegistryHost("early");
        Id<Node> late = addNode("late");
        assertThat(registryHosts)
                .containsOnly(Map.entry(early, Optional.of(early)), Map.entry(late, Optional.of(early)));

        setRegistryHost("");
        assertThat(registryHosts).containsOnly(Map.entry(early, Optional.empty()), Map.entry(late, Optional.empty()));
    }

    @Test
    void aRegistryClientIsDirectedToTheRegistryHostWhichIsNotified() {
        Id<Node> keeper = addNode("keeper");
        Id<Node> visitor = addNode("visitor");
        sendFromNode(visitor, new NodeImageMessage.Visits(1, false));
        assertThat(assignedSource(visitor, 1)).isEqualTo("registry");

        setRole(keeper, Node.Role.MANAGER);
        setRegistryHost("keeper");
        sendFromNode(visitor, new NodeImageMessage.Visits(2, false));
        assertThat(assignedSource(visitor, 2)).isEqualTo("keeper");
        assertThat(sentMessages.get(keeper))
                .containsExactly(new LeaderImageMessage.Admits(visitor, ImageDistribution.REGISTRY));

        deliver(new SharingEvent.SessionClosed(keeper, "session of keeper", view));
        sendFromNode(visitor, new NodeImageMessage.Visits(3, false));
        assertThat(assignedSource(visitor, 3)).isEqualTo("registry");
    }

    @Test
    void onlyManagersPushToTheRegistryOrHostIt() {
        Id<Node> keeper = addNode("keeper");
        Id<Node> visitor = addNode("visitor");
        setRole(keeper, Node.Role.MANAGER);
        setRegistryHost("keeper");
        sendFromNode(visitor, new NodeImageMessage.Visits(1, true));
        setRole(visitor, Node.Role.MANAGER);
        sendFromNode(visitor, new NodeImageMessage.Visits(2, true));
        setRole(keeper, Node.Role.WORKER);
        sendFromNode(visitor, new NodeImageMessage.Visits(3, false));

        assertThat(List.of(assignedSource(visitor, 1), assignedSource(visitor, 2), assignedSource(visitor, 3)))
                .containsExactly("registry", "keeper", "registry");
        assertThat(sentMessages.get(keeper))
                .containsExactly(new LeaderImageMessage.Admits(visitor, ImageDistribution.PUSH));
    }

    private void setRole(Id<Node> node, Node.Role role) {
        put(new Change.Put(view.nodes().require(node).withRole(role)));
    }

    @Test
    void aWorkerMayFetchTheImageOfAJobFromAnotherNode() {
        Id<Node> builder = addNode("builder");
        Id<Node> worker = addNode("worker");
        var origin = new Task.Origin(new Id<Service>("service"), 1, REVISION, 0);
        put(new Change.Put(
                Task.create(new Id<>("run"), origin, TaskState.COMPLETE, now).assignedTo(worker, now)));

        requestLayer(worker, 1);
        sendFromNode(builder, new NodeImageMessage.Has(IMAGE, List.of(IMAGE, LAYER)));

        assertThat(assignedSource(worker, 1)).isEqualTo("builder");
    }
}
