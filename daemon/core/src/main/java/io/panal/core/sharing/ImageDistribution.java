package io.panal.core.sharing;

import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.core.Actor;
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
    /// A marker sent in place of a blob digest, to authorize a connection to the swarm's built-in registry.
    public static final String REGISTRY = "registry";

    /// A marker sent in place of a blob digest, to authorize a push to the swarm's built-in registry.
    public static final String PUSH = "push";

    /// Limits the image blobs that a node uploads at the same time. With more uploads, all would be slower and
    /// none would finish earlier.
    static final int UPLOADS_MAX = 3;
    /// Prevents one downloading node from occupying all of a peer's capacity for image uploads. At most this many
    /// uploads to the same node count towards [#UPLOADS_MAX].
    static final int COUNTED_UPLOADS_PER_RECEIVER_MAX = 2;
    /// Limits the nodes that fetch the same image blob from the registry at the same time. The second fetch is a
    /// hedge against a slow first fetch.
    static final int REGISTRY_FETCHES_MAX = 2;
    /// Limits a node's waiting and running requests for image blobs; normally there are only a few.
    static final int REQUESTS_PER_NODE_MAX = 200;
    /// Limits the digests of one tag that are tracked at the same time, because a node may name any digest.
    static final int DIGESTS_PER_TAG_MAX = 8;
    /// The time to wait for nodes to report which image blobs are available locally. Nodes normally respond
    /// immediately.
    static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(1);
    /// Replaces [#RESPONSE_TIMEOUT] for an image that no registry has, since its task fails without a report.
    static final Duration BUILD_RESPONSE_TIMEOUT = Duration.ofSeconds(20);
    /// The time without a progress report after which a transfer counts as ended. Nodes report every few seconds.
    static final Duration SILENCE_LIMIT = Duration.ofSeconds(20);
    /// The time after which a node stops waiting for peers to fetch an image blob, and uses the registry. If a
    /// peer has the blob but is busy, the wait continues.
    static final Duration PEER_WAIT_TIMEOUT = Duration.ofMinutes(2);

    /// The time for which the locations of an image's blobs stay cached after the last request.
    private static final Duration RETENTION = Duration.ofMinutes(1);

    /// The connected nodes that take part in peer-to-peer image distribution.
    private final Map<Id<Node>, Member> members = new TreeMap<>();
    /// The blob locations of each recently requested image, by image digest.
    private final Map<String, PieceLocations> images = new TreeMap<>();
    /// The requests for image blobs that have no source yet, in order of arrival.
    private final Map<Request, Demand> waiting = new LinkedHashMap<>();

    /// The running downloads of image blobs, from peers or from a registry.
    private final Map<Request, Transfer> transfers = new TreeMap<>();
    /// The node that stores the images of the swarm's built-in registry, as last announced to the nodes.
    private Optional<Id<Node>> registryNode = Optional.empty();

    /// The cluster state version from which the node of the built-in registry was last read. Prevents an event
    /// with an older state from switching back to a previous node.
    private long registryNodeVersion;

    /// The time of the next check for timeouts; empty while idle.
    private Optional<Instant> wake = Optional.empty();

    /// A node that has a session with the leader and takes part in image distribution.
    ///
    /// @param port the port that serves image blobs; 0 if the node serves none
    private record Member(String session, int port) {}

    /// Identifies a request by the requesting node and that node's request number.
    private record Request(Id<Node> node, long number) implements Comparable<Request> {
        /// Orders requests by node, then by request number.
        private static final Comparator<Request> ORDER =
                Comparator.comparing(Request::node).thenComparingLong(Request::number);

        @Override
        public int compareTo(Request other) {
            return ORDER.compare(this, other);
        }
    }

    /// A node's request for an image blob that has no source yet, with the known locations of the image's blobs.
    private record Demand(
            NodeImageMessage.Seeks message, PieceLocations locations, Instant since, Duration responseTimeout) {}

    /// A running download of an image blob.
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

    /// Notifies all connected nodes if the swarm's built-in registry has been assigned to another node.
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

    /// Returns whether the node has registered for image distribution in this session.
    private boolean isMember(Id<Node> node, String session) {
        Member member = members.get(node);
        return member != null && member.session().equals(session);
    }

    /// Handles a node's message about peer-to-peer image distribution. The first message of a session registers
    /// the node, and later messages are dispatched. Messages from any other session of the node are ignored.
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

    /// Handles an image distribution message from a registered node, and adds any responses to `effects`.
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

    /// Queues a node's request for a download source of an image blob. For a new image, asks the other nodes to
    /// list the blobs in stock. Directs unauthorized or excess requests to the registry.
    private void onPieceRequested(
            SharingEvent.MessageReceived received,
            NodeImageMessage.Seeks seeks,
            Instant now,
            List<SharingEffect> effects) {
        Id<Node> node = received.node();
        long pending = Stream.concat(waiting.keySet().stream(), transfers.keySet().stream())
                .filter(one -> one.node().equals(node))
                .count();
        boolean isNew = !images.containsKey(seeks.image());
        boolean isExcess =
                pending >= REQUESTS_PER_NODE_MAX || (isNew && countDigestsOfTag(seeks.image()) >= DIGESTS_PER_TAG_MAX);
        if (isExcess || !ImageEntitlement.mayFetch(received.view(), node, seeks.image())) {
            // The registry checks the node's rights itself.
            effects.add(messageTo(node, new LeaderImageMessage.Source(seeks.request(), Optional.empty())));
            return;
        }
        PieceLocations copies = images.computeIfAbsent(seeks.image(), _ -> new PieceLocations());
        if (isNew) {
            members.keySet().stream()
                    .filter(other -> !other.equals(node))
                    .forEach(other -> queryPieces(other, seeks.image(), copies, now, effects));
        }
        boolean isBuild = ImageEntitlement.isInNoRegistry(received.view(), node, seeks.image());
        waiting.put(
                new Request(node, seeks.request()),
                new Demand(seeks, copies, now, isBuild ? BUILD_RESPONSE_TIMEOUT : RESPONSE_TIMEOUT));
    }

    /// Counts the tracked images that have the tag of `NAME:TAG@DIGEST`; 0 for a digest alone.
    private long countDigestsOfTag(String image) {
        String tag = image.substring(0, image.indexOf('@') + 1);
        return tag.isEmpty()
                ? 0
                : images.keySet().stream()
                        .filter(other -> other.startsWith(tag))
                        .count();
    }

    /// Queries which blobs of an image a node has, unless the node serves no blobs.
    private void queryPieces(
            Id<Node> node, String image, PieceLocations copies, Instant now, List<SharingEffect> effects) {
        if (member(node).port() > 0) {
            copies.recordQuery(node, now);
            effects.add(messageTo(node, new LeaderImageMessage.Asks(image)));
        }
    }

    /// Returns a registered node's session and port; throws if the node has no session.
    private Member member(Id<Node> node) {
        return Optional.ofNullable(members.get(node))
                .orElseThrow(() -> new IllegalStateException("node %s has no session".formatted(node)));
    }

    /// Returns the effect that sends a message over a node's current session.
    private SharingEffect messageTo(Id<Node> node, LeaderImageMessage message) {
        return new SharingEffect(node, member(node).session(), message);
    }

    /// Discards a node's registration, reported blobs, requests and downloads.
    private void removeNode(Id<Node> node) {
        members.remove(node);
        images.values().forEach(copies -> copies.removeNode(node));
        waiting.keySet().removeIf(request -> request.node().equals(node));
        transfers.keySet().removeIf(request -> request.node().equals(node));
    }

    /// Assigns a download source, the least busy peer or the registry, to each waiting blob request that can start
    /// now.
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
            boolean hasNoPeer = lenders.isEmpty() && !copies.isAwaitingReports(now, requested.responseTimeout());
            if (lender.isPresent() || (hasNoPeer && mayUseRegistry)) {
                waiting.remove(request);
                transfers.put(request, new Transfer(piece, lender, now));
                effects.addAll(respond(request, piece, lender, view));
            }
        }
    }

    /// Builds the messages that direct a node to the download source of an image blob. If the source is another
    /// node, also authorizes the download at that node.
    private List<SharingEffect> respond(Request request, String piece, Optional<Id<Node>> lender, View view) {
        List<SharingEffect> messages = new ArrayList<>();
        lender.ifPresent(node -> messages.add(messageTo(node, new LeaderImageMessage.Admits(request.node(), piece))));
        Optional<LeaderImageMessage.Lender> source = lender.map(node -> new LeaderImageMessage.Lender(
                node, view.nodes().require(node).status().addr(), member(node).port()));
        messages.add(messageTo(request.node(), new LeaderImageMessage.Source(request.number(), source)));
        return messages;
    }

    /// Returns how busy a node is with uploading image blobs, for choosing the least busy source. Counts the
    /// running uploads, up to a cap per receiving node.
    private long uploadLoad(Id<Node> lender) {
        return uploadsByReceiver(lender).values().stream()
                .mapToLong(count -> Math.min(count, COUNTED_UPLOADS_PER_RECEIVER_MAX))
                .sum();
    }

    /// Counts the image blobs that `lender` is now uploading to `borrower`.
    private long uploadsBetween(Id<Node> lender, Id<Node> borrower) {
        return uploadsByReceiver(lender).getOrDefault(borrower, 0L);
    }

    /// Counts the running blob uploads of the node `lender`, per receiving node.
    private Map<Id<Node>, Long> uploadsByReceiver(Id<Node> lender) {
        Map<Id<Node>, Long> borrowers = new TreeMap<>();
        transfers.forEach((request, transfer) -> {
            if (transfer.from().filter(lender::equals).isPresent()) {
                borrowers.merge(request.node(), 1L, Long::sum);
            }
        });
        return borrowers;
    }

    /// Counts the running downloads of the blob with this digest, on all nodes.
    private long countTransfersOf(String piece) {
        return transfers.values().stream()
                .filter(transfer -> transfer.piece().equals(piece))
                .count();
    }

    /// Drops the cached blob locations of images without recent or waiting requests.
    private void evictIdleImages(Instant now) {
        images.entrySet()
                .removeIf(entry ->
                        !now.isBefore(entry.getValue().lastRequested().plus(RETENTION))
                                && waiting.values().stream()
                                        .noneMatch(requested ->
                                                requested.message().image().equals(entry.getKey())));
    }
}
