package io.panal.core.sharing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.panal.core.codec.Codec;
import io.panal.core.model.Cluster;
import io.panal.core.model.Id;
import io.panal.core.model.Meta;
import io.panal.core.model.Node;
import io.panal.core.model.Revision;
import io.panal.core.model.Service;
import io.panal.core.model.Task;
import io.panal.core.model.TaskSpec;
import io.panal.core.model.TaskState;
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
import tools.jackson.databind.node.ObjectNode;

class ImageDistributionTest {
    private static final String IMAGE = "sha256:aa";
    private static final String LAYER = "sha256:bb";
    private static final Id<Revision> REVISION = new Id<>("revision");

    private final ImageDistribution sharing = new ImageDistribution();
    private final Map<Id<Node>, List<LeaderImageMessage>> told = new TreeMap<>();
    /// The node with the swarm's own registry, as last sent to each node.
    private final Map<Id<Node>, Optional<Id<Node>>> keepers = new TreeMap<>();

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

    private Id<Node> node(String name) {
        Id<Node> node = new Id<>(name);
        put(new Change.Put(Node.admitted(node, Node.Role.WORKER, "address of " + name)));
        say(node, new NodeImageMessage.Lends(7946));
        return node;
    }

    /// A node with a task that uses the image.
    private Id<Node> worker(String name) {
        Id<Node> node = node(name);
        Task.Origin origin = new Task.Origin(new Id<Service>("service"), 1, REVISION, 0);
        put(new Change.Put(Task.created(new Id<>("task of " + name), origin, TaskState.RUNNING, now)
                .assignedTo(node, now)));
        return node;
    }

    private void say(Id<Node> node, NodeImageMessage word) {
        hear(new SharingEvent.MessageReceived(node, "session of " + node, word, view));
    }

    private void hear(SharingEvent event) {
        for (SharingEffect effect : sharing.on(event, now)) {
            assertThat(effect.session()).isEqualTo("session of " + effect.node());
            if (effect.word() instanceof LeaderImageMessage.Registry(Optional<Id<Node>> keeper)) {
                keepers.put(effect.node(), keeper);
                continue;
            }
            told.computeIfAbsent(effect.node(), _ -> new ArrayList<>()).add(effect.word());
        }
    }

    private void later(Duration time) {
        now = now.plus(time);
        hear(new SharingEvent.Woken(view));
    }

    private void seek(Id<Node> node, long request, String... without) {
        List<Id<Node>> failed = IntStream.range(0, without.length)
                .mapToObj(i -> new Id<Node>(without[i]))
                .toList();
        say(node, new NodeImageMessage.Seeks(request, IMAGE, LAYER, failed));
    }

    /// Returns the lender, `registry`, or `nothing` if the request is still waiting.
    private String source(Id<Node> node, long request) {
        return told.getOrDefault(node, List.of()).stream()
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
    void aNodeIsSentToTheOneThatHasTheImageAndThatOneIsToldWhoComes() {
        Id<Node> builder = node("builder");
        Id<Node> worker = worker("worker");

        seek(worker, 1);
        assertThat(told.get(builder)).containsExactly(new LeaderImageMessage.Asks(IMAGE));
        assertThat(source(worker, 1)).isEqualTo("nothing");
        say(builder, new NodeImageMessage.Has(IMAGE, List.of(IMAGE, LAYER)));

        assertThat(told.get(worker))
                .contains(new LeaderImageMessage.Source(
                        1, Optional.of(new LeaderImageMessage.Lender(builder, "address of builder", 7946))));
        assertThat(told.get(builder)).contains(new LeaderImageMessage.Admits(worker, LAYER));
    }

    @Test
    void piecesThatOneNodeInventsHideNoneOfOthers() {
        Id<Node> builder = node("builder");
        Id<Node> liar = node("liar");
        Id<Node> worker = worker("worker");

        seek(worker, 1);
        say(
                liar,
                new NodeImageMessage.Has(
                        IMAGE,
                        IntStream.range(0, 3000).mapToObj(Integer::toString).toList()));
        say(builder, new NodeImageMessage.Has(IMAGE, List.of(IMAGE, LAYER)));

        assertThat(source(worker, 1)).isEqualTo("builder");
    }

    @Test
    void theLeaderKeepsFewAndShortRequestsOfANode() {
        Id<Node> builder = node("builder");
        Id<Node> worker = worker("worker");
        seek(worker, 0);
        say(builder, new NodeImageMessage.Has(IMAGE, List.of(IMAGE, LAYER)));
        for (int request = 1; request < ImageDistribution.SEEKS_PER_NODE; request++) {
            say(worker, new NodeImageMessage.Seeks(request, IMAGE, "invented " + request, List.of()));
        }

        seek(worker, 1000);

        assertThat(source(worker, 1000)).isEqualTo("registry");
        String name = "a".repeat(200);
        assertThatIllegalArgumentException().isThrownBy(() -> new NodeImageMessage.Seeks(1, IMAGE, name, List.of()));
        assertThatIllegalArgumentException().isThrownBy(() -> new NodeImageMessage.Has(IMAGE, List.of(name)));
    }

    @Test
    void aNodeWithoutATaskOfTheImageIsSentToNobody() {
        Id<Node> builder = node("builder");
        Id<Node> curious = node("curious");

        seek(curious, 1);
        say(builder, new NodeImageMessage.Has(IMAGE, List.of(IMAGE, LAYER)));

        assertThat(source(curious, 1)).isEqualTo("registry");
        assertThat(told).doesNotContainKey(builder);
    }

    @Test
    void aNodeWhoseTaskHasEndedIsSentToNobody() {
        Id<Node> builder = node("builder");
        Id<Node> worker = worker("worker");
        Task task = view.tasksOn(worker).iterator().next();
        put(new Change.Put(task.withDesiredState(TaskState.SHUTDOWN)));

        seek(worker, 1);

        assertThat(source(worker, 1)).isEqualTo("registry");
        assertThat(told).doesNotContainKey(builder);
    }

    @Test
    void aPieceOfAnotherImageIsLentByNobodyWhoDoesNotSayThatItBelongsToThisOne() {
        Id<Node> builder = node("builder");
        Id<Node> worker = worker("worker");

        say(worker, new NodeImageMessage.Seeks(1, IMAGE, "sha256:other", List.of()));
        say(worker, new NodeImageMessage.Has(IMAGE, List.of("sha256:other")));
        say(builder, new NodeImageMessage.Has(IMAGE, List.of(IMAGE, LAYER)));

        assertThat(told.get(builder)).containsExactly(new LeaderImageMessage.Asks(IMAGE));
        assertThat(source(worker, 1)).isEqualTo("registry");
    }

    @Test
    void oneThatSaysNothingIsWaitedForOnlyShortly() {
        Id<Node> silent = node("silent");
        Id<Node> worker = worker("worker");

        seek(worker, 1);
        assertThat(source(worker, 1)).isEqualTo("nothing");
        later(ImageDistribution.RESPONSE_TIMEOUT);

        assertThat(source(worker, 1)).isEqualTo("registry");
        assertThat(told.get(silent)).containsExactly(new LeaderImageMessage.Asks(IMAGE));
    }

    @Test
    void twentyNodesFetchAPieceFromTheRegistryTwice() {
        List<Id<Node>> nodes =
                IntStream.range(0, 20).mapToObj(i -> worker("n" + i)).toList();
        nodes.forEach(node -> seek(node, 1));
        nodes.forEach(node -> say(node, new NodeImageMessage.Has(IMAGE, List.of())));

        int rounds = 0;
        for (List<Id<Node>> ready = ready(nodes, List.of()); !ready.isEmpty(); ready = ready(nodes, ready), rounds++) {
            ready.forEach(node -> say(node, new NodeImageMessage.Has(IMAGE, List.of(LAYER))));
            ready.forEach(node -> say(node, new NodeImageMessage.Ends(1)));
        }

        assertThat(nodes).allMatch(node -> !source(node, 1).equals("nothing"));
        assertThat(nodes.stream().filter(node -> source(node, 1).equals("registry")))
                .hasSize(ImageDistribution.REGISTRY_AT_ONCE);
        assertThat(rounds).as("each round has more lenders").isLessThanOrEqualTo(4);
        assertThat(told.values().stream().mapToInt(words -> loans(words)).max().orElseThrow())
                .isLessThanOrEqualTo(ImageDistribution.LOANS_AT_ONCE * 3);
    }

    private final List<Id<Node>> done = new ArrayList<>();

    private List<Id<Node>> ready(List<Id<Node>> nodes, List<Id<Node>> before) {
        done.addAll(before);
        return nodes.stream()
                .filter(node -> !done.contains(node) && !source(node, 1).equals("nothing"))
                .toList();
    }

    private static int loans(List<LeaderImageMessage> words) {
        return (int) words.stream().filter(LeaderImageMessage.Admits.class::isInstance).count();
    }

    @Test
    void whoWasLetDownIsSentElsewhereAndToTheRegistryLast() {
        Id<Node> first = node("first");
        Id<Node> second = node("second");
        Id<Node> worker = worker("worker");
        seek(worker, 1);
        say(first, new NodeImageMessage.Has(IMAGE, List.of(LAYER)));
        say(second, new NodeImageMessage.Has(IMAGE, List.of(LAYER)));
        assertThat(source(worker, 1)).isEqualTo("first");

        say(worker, new NodeImageMessage.Ends(1));
        seek(worker, 2, "first");
        assertThat(source(worker, 2)).isEqualTo("second");

        say(worker, new NodeImageMessage.Ends(2));
        seek(worker, 3, "first", "second");
        assertThat(source(worker, 3)).isEqualTo("registry");
    }

    @Test
    void whoFetchesAndFallsSilentKeepsNobodyWaiting() {
        List<Id<Node>> nodes =
                IntStream.range(0, 4).mapToObj(i -> worker("n" + i)).toList();
        nodes.forEach(node -> seek(node, 1));
        nodes.forEach(node -> say(node, new NodeImageMessage.Has(IMAGE, List.of())));
        assertThat(nodes.stream().filter(node -> source(node, 1).equals("nothing")))
                .hasSize(2);

        later(ImageDistribution.SILENCE_LIMIT.minusSeconds(1));
        say(nodes.get(0), new NodeImageMessage.Goes(1));
        later(Duration.ofSeconds(2));

        assertThat(nodes.stream().filter(node -> source(node, 1).equals("nothing")))
                .hasSize(1);
    }

    @Test
    void aBusyLenderIsWaitedForButNotTheCopiesOfOthers() {
        Id<Node> builder = node("builder");
        List<Id<Node>> nodes =
                IntStream.range(0, 4).mapToObj(i -> worker("n" + i)).toList();
        nodes.forEach(node -> seek(node, 1));
        say(builder, new NodeImageMessage.Has(IMAGE, List.of(LAYER)));

        waitFor(nodes, ImageDistribution.TIMEOUT);
        assertThat(source(nodes.get(3), 1)).isEqualTo("nothing");

        hear(new SharingEvent.SessionClosed(builder, "session of builder", view));
        assertThat(source(nodes.get(3), 1)).isEqualTo("registry");
    }

    @Test
    void aNodeThatNeverHasEnoughLeavesALenderToOthers() {
        Id<Node> builder = node("builder");
        Id<Node> greedy = worker("greedy");
        Id<Node> worker = worker("worker");
        IntStream.range(1, 20).forEach(request -> seek(greedy, request));
        say(builder, new NodeImageMessage.Has(IMAGE, List.of(LAYER)));
        assertThat(IntStream.range(1, 20)
                        .filter(request -> source(greedy, request).equals("builder")))
                .hasSize(ImageDistribution.LOANS_AT_ONCE);

        seek(worker, 1);

        assertThat(source(worker, 1)).isEqualTo("builder");
    }

    /// Advances the time; nodes keep reporting their transfers.
    private void waitFor(List<Id<Node>> nodes, Duration time) {
        for (Duration gone = Duration.ZERO; gone.compareTo(time) < 0; gone = gone.plusSeconds(5)) {
            later(Duration.ofSeconds(5));
            nodes.forEach(node -> say(node, new NodeImageMessage.Goes(1)));
        }
    }

    @Test
    void aLenderThatIsGoneLendsNothing() {
        Id<Node> builder = node("builder");
        Id<Node> worker = worker("worker");
        seek(worker, 1);
        say(builder, new NodeImageMessage.Has(IMAGE, List.of(LAYER)));

        hear(new SharingEvent.SessionClosed(builder, "session of builder", view));
        say(worker, new NodeImageMessage.Ends(1));
        seek(worker, 2);

        assertThat(source(worker, 2)).isEqualTo("registry");
    }

    @Test
    void nothingIsKeptOfWhatNobodyWantsAnyMore() {
        Id<Node> worker = worker("worker");
        seek(worker, 1);
        say(worker, new NodeImageMessage.Ends(1));

        later(Duration.ofMinutes(2));

        assertThat(sharing.wakeAt()).isEmpty();
    }

    @Test
    void wordsSurviveTheWay() {
        NodeImageMessage seeks = new NodeImageMessage.Seeks(7, IMAGE, LAYER, List.of(new Id<>("other")));
        LeaderImageMessage source = new LeaderImageMessage.Source(7, Optional.of(new LeaderImageMessage.Lender(new Id<>("n"), "10.0.0.1", 1)));

        assertThat(Codec.BINARY.read(Codec.BINARY.write(seeks), NodeImageMessage.class)).isEqualTo(seeks);
        assertThat(Codec.BINARY.read(Codec.BINARY.write(source), LeaderImageMessage.class))
                .isEqualTo(source);
        assertThat(Codec.BINARY.read(Codec.BINARY.write(new LeaderImageMessage.Source(7, Optional.empty())), LeaderImageMessage.class))
                .isEqualTo(new LeaderImageMessage.Source(7, Optional.empty()));
    }

    private void keepRegistry(String label) {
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
        hear(new SharingEvent.Woken(view));
    }

    @Test
    void allNodesAreToldWhoKeepsTheSwarmsRegistry() {
        Id<Node> early = node("early");
        assertThat(keepers).containsExactly(Map.entry(early, Optional.empty()));

        keepRegistry("early");
        Id<Node> late = node("late");
        assertThat(keepers).containsOnly(Map.entry(early, Optional.of(early)), Map.entry(late, Optional.of(early)));

        keepRegistry("");
        assertThat(keepers).containsOnly(Map.entry(early, Optional.empty()), Map.entry(late, Optional.empty()));
    }

    @Test
    void aVisitorOfTheRegistryIsSentToItsKeeperWhoIsToldOfIt() {
        Id<Node> keeper = node("keeper");
        Id<Node> visitor = node("visitor");
        say(visitor, new NodeImageMessage.Visits(1, false));
        assertThat(source(visitor, 1)).isEqualTo("registry");

        cast(keeper, Node.Role.MANAGER);
        keepRegistry("keeper");
        say(visitor, new NodeImageMessage.Visits(2, false));
        assertThat(source(visitor, 2)).isEqualTo("keeper");
        assertThat(told.get(keeper)).containsExactly(new LeaderImageMessage.Admits(visitor, ImageDistribution.REGISTRY));

        hear(new SharingEvent.SessionClosed(keeper, "session of keeper", view));
        say(visitor, new NodeImageMessage.Visits(3, false));
        assertThat(source(visitor, 3)).isEqualTo("registry");
    }

    @Test
    void onlyManagersPushToTheRegistryOrKeepIt() {
        Id<Node> keeper = node("keeper");
        Id<Node> visitor = node("visitor");
        cast(keeper, Node.Role.MANAGER);
        keepRegistry("keeper");
        say(visitor, new NodeImageMessage.Visits(1, true));
        cast(visitor, Node.Role.MANAGER);
        say(visitor, new NodeImageMessage.Visits(2, true));
        cast(keeper, Node.Role.WORKER);
        say(visitor, new NodeImageMessage.Visits(3, false));

        assertThat(List.of(source(visitor, 1), source(visitor, 2), source(visitor, 3)))
                .containsExactly("registry", "keeper", "registry");
        assertThat(told.get(keeper)).containsExactly(new LeaderImageMessage.Admits(visitor, ImageDistribution.PUSH));
    }

    private void cast(Id<Node> node, Node.Role role) {
        put(new Change.Put(view.nodes().require(node).inRole(role)));
    }

    @Test
    void aWorkerMayFetchTheImageOfAJobFromAnotherNode() {
        Id<Node> builder = node("builder");
        Id<Node> worker = node("worker");
        var origin = new Task.Origin(new Id<Service>("service"), 1, REVISION, 0);
        put(new Change.Put(Task.created(new Id<>("run"), origin, TaskState.COMPLETE, now).assignedTo(worker, now)));

        seek(worker, 1);
        say(builder, new NodeImageMessage.Has(IMAGE, List.of(IMAGE, LAYER)));

        assertThat(source(worker, 1)).isEqualTo("builder");
    }
}
