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

/// Directs each node that needs an image piece (a blob) to a peer with that piece, or to the registry. Runs on the
/// leader.
///
/// A node serves each piece as soon as the download is complete, so the number of sources keeps doubling. While a
/// node fetches a piece from the registry, other nodes wait for that copy.
public final class ImageDistribution implements Actor<SharingEvent, SharingEffect> {
    /// The stand-in for a piece's digest that identifies connections to the swarm's built-in registry.
    public static final String REGISTRY = "registry";

    /// The stand-in for a piece's digest that identifies connections announcing a push to the built-in registry.
    public static final String PUSH = "push";

    /// Limits the pieces that a node uploads at the same time. With more uploads, all would be slower and none
    /// would finish earlier.
    static final int UPLOADS_MAX = 3;
    /// Limits how many uploads to the same receiver count towards [#UPLOADS_MAX], so that a single receiver cannot
    /// block a source.
    static final int COUNTED_UPLOADS_PER_RECEIVER_MAX = 2;
    /// Limits the nodes that fetch the same piece from the registry at the same time. The second fetch is a hedge
    /// against a slow first fetch.
    static final int REGISTRY_FETCHES_MAX = 2;
    /// Limits a node's waiting and running piece requests; normally there are only a few.
    static final int REQUESTS_PER_NODE_MAX = 200;
    /// The time to wait for nodes to report which pieces are available locally. Nodes normally respond
    /// immediately.
    static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(1);
    /// The time without a progress report after which a transfer counts as ended. Nodes report every few seconds.
    static final Duration SILENCE_LIMIT = Duration.ofSeconds(20);
    /// The time after which a node stops waiting for peers to fetch a piece, and uses the registry. If a peer has
    /// the piece but is busy, the wait continues.
    static final Duration PEER_WAIT_TIMEOUT = Duration.ofMinutes(2);

    /// The time after an image's last request for which the locations of the pieces are cached.
    private static final Duration RETENTION = Duration.ofMinutes(1);

    private final Map<Id<Node>, Member> members = new TreeMap<>();
    private final Map<String, PieceLocations> images = new TreeMap<>();
    /// The piece requests that have no source yet, in order of arrival.
    private final Map<Request, Demand> waiting = new LinkedHashMap<>();

    private final Map<Request, Transfer> transfers = new TreeMap<>();
    /// The node that stores the images of the swarm's built-in registry, as last announced to the nodes.
    private Optional<Id<Node>> registryNode = Optional.empty();

    /// The version of the cluster state that named the registry's node. Events with an older state do not revert
    /// the choice.
    private long registryNodeVersion;

    private Optional<Instant> wake = Optional.empty();

    /// A node that has a session with the leader and takes part in image distribution.
    ///
    /// @param port the port that serves pieces; 0 if the node serves none
    private record Member(String session, int port) {}

    /// Identifies a request by the requesting node and that node's request number.
    private record Request(Id<Node> node, long number) implements Comparable<Request> {
        private static final Comparator<Request> ORDER =
                Comparator.comparing(Request::node).thenComparingLong(Request::number);

        @Override
        public int compareTo(Request other) {
            return ORDER.compare(this, other);
        }
    }

    /// A piece request that waits for a source, with the known locations of the image's pieces.
    private record Demand(NodeImageMessage.Seeks message, PieceLocations locations, Instant since) {}

    /// A running download of an image piece.
    ///
    /// @param from the source node; empty for the registry
    /// @param lastProgressAt the time of the receiver's last progress report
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
        transfers
                .values()
                .removeIf(transfer -> !now.isBefore(transfer.lastProgressAt().plus(SILENCE_LIMIT)));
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

    /// Registers a node at the first message of a session, dispatches later messages, and ignores messages of
    /// other sessions.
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
                // Only managers may push to or host the registry, because both control the images that managers
                // run.
                Optional<Id<Node>> reachableRegistry = registryNode.filter(kept -> members.containsKey(kept)
                        && member(kept).port() > 0
                        && isManager(kept, received.view())
                        && (!isPush || isManager(node, received.view())));
                effects.addAll(respond(
                        new Request(node, number), isPush ? PUSH : REGISTRY, reachableRegistry, received.view()));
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

    private void onPieceRequested(
            SharingEvent.MessageReceived received,
            NodeImageMessage.Seeks seeks,
            Instant now,
            List<SharingEffect> effects) {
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

    private void queryPieces(
            Id<Node> node, String image, PieceLocations copies, Instant now, List<SharingEffect> effects) {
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

    /// Responds to each waiting piece request that can start now, with the least busy peer or with the registry.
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
                    .filter(node ->
                            uploadLoad(node) < UPLOADS_MAX && uploadsBetween(node, request.node()) < UPLOADS_MAX)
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

    /// Returns the messages that authorize the download at the source node, if any, and name the source to the
    /// requester.
    private List<SharingEffect> respond(Request request, String piece, Optional<Id<Node>> lender, View view) {
        List<SharingEffect> messages = new ArrayList<>();
        lender.ifPresent(node -> messages.add(messageTo(node, new LeaderImageMessage.Admits(request.node(), piece))));
        Optional<LeaderImageMessage.Lender> source = lender.map(node -> new LeaderImageMessage.Lender(
                node, view.nodes().require(node).status().addr(), member(node).port()));
        messages.add(messageTo(request.node(), new LeaderImageMessage.Source(request.number(), source)));
        return messages;
    }

    /// Returns the number of a node's running uploads, counting only a limited number per receiver.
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
                .removeIf(entry ->
                        !now.isBefore(entry.getValue().lastRequested().plus(RETENTION))
                                && waiting.values().stream()
                                        .noneMatch(requested ->
                                                requested.message().image().equals(entry.getKey())));
    }
}
