package io.panal.core.sharing;

import io.panal.core.Actor;
import io.panal.core.model.Id;
import io.panal.core.model.Node;
import io.panal.core.store.View;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Sends nodes that need a piece of an image to nodes that have it, or to the registry.
///
/// A node serves each piece as soon as it has received it, so the number of sources doubles again and again. While
/// a node fetches a piece from the registry, others wait for its copy.
public final class ImageDistribution implements Actor<SharingEvent, SharingEffect> {
    /// Used instead of a piece's digest for connections to the swarm's own registry.
    public static final String REGISTRY = "registry";

    /// Used instead of a digest for connections that announce a push to it.
    public static final String PUSH = "push";

    /// The most pieces that a node sends at the same time. With more, all would be slower and none would finish
    /// earlier.
    static final int UPLOADS_MAX = 3;
    /// The most transfers of one receiver that count towards this limit, so that it cannot block a source for
    /// others.
    static final int COUNTED_UPLOADS_PER_RECEIVER_MAX = 2;
    /// The most nodes that fetch one piece from the registry at the same time. The second is there in case the
    /// first is slow.
    static final int REGISTRY_FETCHES_MAX = 2;
    /// The most requests of a node that can wait or be served at the same time; usually there are only a few.
    static final int REQUESTS_PER_NODE_MAX = 200;
    /// How long to wait for nodes to report what they have; they answer immediately.
    static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(1);
    /// After this time without a report, a transfer counts as ended. Nodes report every few seconds.
    static final Duration SILENCE_LIMIT = Duration.ofSeconds(20);
    /// After this time, a node no longer waits for others to fetch a piece, and goes to the registry itself. If a
    /// node has the piece but is busy, the wait continues.
    static final Duration PEER_WAIT_TIMEOUT = Duration.ofMinutes(2);

    private static final Duration RETENTION = Duration.ofMinutes(1);

    private final Map<Id<Node>, Member> members = new TreeMap<>();
    private final Map<String, PieceLocations> images = new TreeMap<>();
    /// The waiting demands, in the order of the requests.
    private final Map<Request, Demand> waiting = new LinkedHashMap<>();

    private final Map<Request, Transfer> transfers = new TreeMap<>();
    /// The node that stores the images of the swarm's own registry, as last sent to the nodes.
    private Optional<Id<Node>> registryNode = Optional.empty();

    /// The version of the state that named this node. Events with an older state do not change it back.
    private long registryNodeVersion;

    private Optional<Instant> wake = Optional.empty();

    /// @param port 0 if the node serves no pieces
    private record Member(String session, int port) {}

    private record Request(Id<Node> node, long number) implements Comparable<Request> {
        private static final Comparator<Request> ORDER =
                Comparator.comparing(Request::node).thenComparingLong(Request::number);

        @Override
        public int compareTo(Request other) {
            return ORDER.compare(this, other);
        }
    }

    private record Demand(NodeImageMessage.Seeks message, PieceLocations locations, Instant since) {}

    /// A transfer of a piece.
    ///
    /// @param from empty for the registry
    /// @param lastProgressAt when the receiver last reported progress
    private record Transfer(String piece, Optional<Id<Node>> from, Instant lastProgressAt) {}

    @Override
    public List<SharingEffect> on(SharingEvent event, Instant now) {
        List<SharingEffect> effects = new ArrayList<>();
        announceRegistryChange(event.view(), effects);
        switch (event) {
            case SharingEvent.MessageReceived received -> onMessage(received, now, effects);
            case SharingEvent.SessionClosed(Id<Node> node, String session, View _) -> {
                if (isMember(node, session)) {
                    removeNode(node);
                }
            }
            case SharingEvent.Woken _ -> {}
        }
        transfers.values().removeIf(transfer -> !now.isBefore(transfer.lastProgressAt().plus(SILENCE_LIMIT)));
        assignSources(event.view(), now, effects);
        evictIdleImages(now);
        boolean isIdle = images.isEmpty() && transfers.isEmpty();
        wake = isIdle ? Optional.empty() : Optional.of(now.plus(waiting.isEmpty() ? SILENCE_LIMIT : RESPONSE_TIMEOUT));
        return effects;
    }

    @Override
    public Optional<Instant> wakeAt() {
        return wake;
    }

    private void announceRegistryChange(View view, List<SharingEffect> effects) {
        Optional<Id<Node>> requested =
                view.cluster().flatMap(cluster -> cluster.spec().registryNode());
        if (!requested.equals(registryNode) && view.version() >= registryNodeVersion) {
            registryNode = requested;
            registryNodeVersion = view.version();
            members.keySet().forEach(node -> effects.add(messageTo(node, new LeaderImageMessage.Registry(requested))));
        }
    }

    private static boolean isManager(Id<Node> node, View view) {
        return view.nodes().find(node).filter(Node::isManager).isPresent();
    }

    private boolean isMember(Id<Node> node, String session) {
        Member member = members.get(node);
        return member != null && member.session().equals(session);
    }

    private void onMessage(SharingEvent.MessageReceived received, Instant now, List<SharingEffect> effects) {
        Id<Node> node = received.node();
        if (received.message() instanceof NodeImageMessage.Lends(int port)) {
            removeNode(node);
            members.put(node, new Member(received.session(), port));
            effects.add(messageTo(node, new LeaderImageMessage.Registry(registryNode)));
            images.forEach((image, copies) -> queryPieces(node, image, copies, now, effects));
        } else if (isMember(node, received.session())) {
            onMemberMessage(received, now, effects);
        }
    }

    private void onMemberMessage(SharingEvent.MessageReceived received, Instant now, List<SharingEffect> effects) {
        Id<Node> node = received.node();
        switch (received.message()) {
            case NodeImageMessage.Lends _ -> throw new IllegalStateException("heard before");
            case NodeImageMessage.Seeks seeks -> onPieceRequested(received, seeks, now, effects);
            case NodeImageMessage.Visits(long number, boolean isPush) -> {
                // Who writes to the registry or keeps it decides what managers run.
                Optional<Id<Node>> reachableRegistry = registryNode.filter(kept -> members.containsKey(kept)
                        && member(kept).port() > 0
                        && isManager(kept, received.view())
                        && (!isPush || isManager(node, received.view())));
                effects.addAll(respond(new Request(node, number), isPush ? PUSH : REGISTRY, reachableRegistry, received.view()));
            }
            case NodeImageMessage.Spares(long number, List<String> keys) -> {
                NavigableSet<String> needed = NeededImages.of(received.view());
                effects.add(messageTo(
                        node,
                        new LeaderImageMessage.Needs(
                                number, keys.stream().filter(needed::contains).toList())));
            }
            case NodeImageMessage.Goes(long number) ->
                transfers.computeIfPresent(
                        new Request(node, number), (_, known) -> new Transfer(known.piece(), known.from(), now));
            case NodeImageMessage.Ends(long number) -> {
                transfers.remove(new Request(node, number));
                waiting.remove(new Request(node, number));
            }
            case NodeImageMessage.Has(String image, List<String> pieces) -> {
                if (images.containsKey(image)) {
                    images.get(image).recordPieces(node, pieces);
                }
            }
        }
    }

    private void onPieceRequested(SharingEvent.MessageReceived received, NodeImageMessage.Seeks seeks, Instant now, List<SharingEffect> effects) {
        Id<Node> node = received.node();
        long pending = Stream.concat(waiting.keySet().stream(), transfers.keySet().stream())
                .filter(one -> one.node().equals(node))
                .count();
        if (pending >= REQUESTS_PER_NODE_MAX || !ImageEntitlement.mayFetch(received.view(), node, seeks.image())) {
            // The registry checks the node's rights itself.
            effects.add(messageTo(node, new LeaderImageMessage.Source(seeks.request(), Optional.empty())));
            return;
        }
        boolean isNew = !images.containsKey(seeks.image());
        PieceLocations copies = images.computeIfAbsent(seeks.image(), _ -> new PieceLocations());
        if (isNew) {
            members.keySet().stream()
                    .filter(other -> !other.equals(node))
                    .forEach(other -> queryPieces(other, seeks.image(), copies, now, effects));
        }
        waiting.put(new Request(node, seeks.request()), new Demand(seeks, copies, now));
    }

    private void queryPieces(Id<Node> node, String image, PieceLocations copies, Instant now, List<SharingEffect> effects) {
        if (member(node).port() > 0) {
            copies.recordQuery(node, now.plus(RESPONSE_TIMEOUT));
            effects.add(messageTo(node, new LeaderImageMessage.Asks(image)));
        }
    }

    private Member member(Id<Node> node) {
        return Optional.ofNullable(members.get(node))
                .orElseThrow(() -> new IllegalStateException("node %s has no session".formatted(node)));
    }

    private SharingEffect messageTo(Id<Node> node, LeaderImageMessage message) {
        return new SharingEffect(node, member(node).session(), message);
    }

    private void removeNode(Id<Node> node) {
        members.remove(node);
        images.values().forEach(copies -> copies.removeNode(node));
        waiting.keySet().removeIf(request -> request.node().equals(node));
        transfers.keySet().removeIf(request -> request.node().equals(node));
    }

    /// Answers the requests for which there is a source now.
    private void assignSources(View view, Instant now, List<SharingEffect> effects) {
        for (Map.Entry<Request, Demand> entry : List.copyOf(waiting.entrySet())) {
            Request request = entry.getKey();
            Demand requested = entry.getValue();
            String piece = requested.message().piece();
            PieceLocations copies = requested.locations();
            copies.recordRequest(now);
            List<Id<Node>> lenders = copies.holders(piece).stream()
                    .filter(node -> !node.equals(request.node())
                            && !requested.message().without().contains(node))
                    .filter(node -> view.nodes().find(node).isPresent())
                    .toList();
            Optional<Id<Node>> lender = lenders.stream()
                    .filter(node -> uploadLoad(node) < UPLOADS_MAX && uploadsBetween(node, request.node()) < UPLOADS_MAX)
                    .min(Comparator.comparingLong(this::uploadLoad));
            boolean mayUseRegistry = countTransfersOf(piece) < REGISTRY_FETCHES_MAX
                    || !now.isBefore(requested.since().plus(PEER_WAIT_TIMEOUT));
            if (lender.isPresent() || (lenders.isEmpty() && !copies.isAwaitingReports(now) && mayUseRegistry)) {
                waiting.remove(request);
                transfers.put(request, new Transfer(piece, lender, now));
                effects.addAll(respond(request, piece, lender, view));
            }
        }
    }

    private List<SharingEffect> respond(Request request, String piece, Optional<Id<Node>> lender, View view) {
        List<SharingEffect> messages = new ArrayList<>();
        lender.ifPresent(node -> messages.add(messageTo(node, new LeaderImageMessage.Admits(request.node(), piece))));
        Optional<LeaderImageMessage.Lender> source = lender.map(node -> new LeaderImageMessage.Lender(
                node, view.nodes().require(node).status().addr(), member(node).port()));
        messages.add(messageTo(request.node(), new LeaderImageMessage.Source(request.number(), source)));
        return messages;
    }

    private long uploadLoad(Id<Node> lender) {
        return uploadsByReceiver(lender).values().stream()
                .mapToLong(count -> Math.min(count, COUNTED_UPLOADS_PER_RECEIVER_MAX))
                .sum();
    }

    private long uploadsBetween(Id<Node> lender, Id<Node> borrower) {
        return uploadsByReceiver(lender).getOrDefault(borrower, 0L);
    }

    private Map<Id<Node>, Long> uploadsByReceiver(Id<Node> lender) {
        Map<Id<Node>, Long> borrowers = new TreeMap<>();
        transfers.forEach((request, transfer) -> {
            if (transfer.from().filter(lender::equals).isPresent()) {
                borrowers.merge(request.node(), 1L, Long::sum);
            }
        });
        return borrowers;
    }

    private long countTransfersOf(String piece) {
        return transfers.values().stream()
                .filter(transfer -> transfer.piece().equals(piece))
                .count();
    }

    private void evictIdleImages(Instant now) {
        images.entrySet()
                .removeIf(entry -> !now.isBefore(
                                entry.getValue().lastRequested().plus(RETENTION))
                        && waiting.values().stream()
                                .noneMatch(requested -> requested.message().image().equals(entry.getKey())));
    }
}
