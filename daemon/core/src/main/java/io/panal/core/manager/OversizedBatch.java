package io.panal.core.manager;

import io.panal.api.model.Config;
import io.panal.api.model.Id;
import io.panal.api.model.Network;
import io.panal.api.model.Node;
import io.panal.api.model.Revision;
import io.panal.api.model.Secret;
import io.panal.api.model.Service;
import io.panal.api.model.Stored;
import io.panal.api.model.Task;
import io.panal.api.model.Volume;
import io.panal.api.reason.LeaderText;
import io.panal.api.text.Printable;
import io.panal.api.text.Sizes;
import io.panal.core.store.Batch;
import io.panal.core.store.Change;
import io.panal.core.store.Kind;
import io.panal.core.store.LogEntries;
import io.panal.core.store.Mounts;
import io.panal.core.store.View;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A batch that the log has refused as too large, measured to find whose changes take its room.
final class OversizedBatch {
    /// The source of the changes that take most of a batch.
    sealed interface Culprit {
        /// The requests in the batch.
        record Requests() implements Culprit {}

        /// The leader's own changes of a service, or of its tasks or volumes.
        record OfService(Id<Service> id) implements Culprit {}

        /// A node's reports about itself or its tasks.
        record OfNode(Id<Node> id) implements Culprit {}

        /// The entries for the history of decisions.
        record Decisions() implements Culprit {}

        /// The leader's own changes of an object that belongs to no service.
        record Nobody() implements Culprit {}
    }

    /// The room that a batch needs beside its changes.
    private static final int ENVELOPE_BYTES = 64;

    private final Batch batch;
    /// The state to which the batch would have been applied.
    private final View view;
    /// The size of the batch without compression.
    private final long bytes;
    /// The changes with their sizes.
    private final List<SizedChange> changes;
    /// The change that takes the most room; empty in a batch without changes.
    private final Optional<SizedChange> largest;
    /// Whether the largest change fits into no batch.
    private final boolean hasUnfitObject;

    private record SizedChange(Change change, long bytes) {}

    OversizedBatch(Batch batch, View view) {
        this.batch = batch;
        this.view = view;
        this.bytes = LogEntries.measure(batch);
        this.changes = batch.changes().stream()
                .map(change -> new SizedChange(change, LogEntries.measure(change)))
                .toList();
        this.largest = changes.stream().max(Comparator.comparingLong(SizedChange::bytes));
        this.hasUnfitObject = largest.filter(sized -> !LogEntries.fits(List.of(sized.change()), ENVELOPE_BYTES, view))
                .isPresent();
    }

    /// Returns whether a single object is too large, so that smaller batches would not help.
    boolean hasUnfitObject() {
        return hasUnfitObject;
    }

    /// Returns the source of the object that is too large, or else of the most bytes.
    ///
    /// @param requested the changes that the batch's requests have made
    /// @param reporters the nodes whose reports the batch stores
    Culprit findCulprit(List<Change> requested, Set<Id<Node>> reporters) {
        Set<String> requestedKeys =
                requested.stream().map(OversizedBatch::keyOf).collect(Collectors.toCollection(TreeSet::new));
        Map<Culprit, Long> shares = new LinkedHashMap<>();
        if (!hasUnfitObject) {
            shares.put(
                    new Culprit.Decisions(),
                    batch.decisions().stream().mapToLong(LogEntries::measure).sum());
        }
        for (SizedChange sized : hasUnfitObject ? List.of(largest.orElseThrow()) : changes) {
            Culprit source = requestedKeys.contains(keyOf(sized.change()))
                    ? new Culprit.Requests()
                    : findSource(sized.change(), reporters);
            shares.merge(source, sized.bytes(), Long::sum);
        }
        return shares.entrySet().stream()
                .filter(share -> share.getValue() > 0)
                .max(Map.Entry.comparingByValue())
                .map(Map.Entry::getKey)
                .orElseGet(Culprit.Nobody::new);
    }

    private static String keyOf(Change change) {
        return switch (change) {
            case Change.Put(Stored<?> object) -> Kind.of(object).name() + " " + object.id();
            case Change.Delete(String kind, String id) -> kind + " " + id;
        };
    }

    private Optional<Stored<?>> findObject(Change change) {
        return switch (change) {
            case Change.Put(Stored<?> written) -> Optional.of(written);
            case Change.Delete(String kind, String id) -> view.find(kind, id).map(found -> found);
        };
    }

    /// Returns the source of a change that no request has made.
    private Culprit findSource(Change change, Set<Id<Node>> reporters) {
        return findObject(change)
                .flatMap(found -> findNode(found)
                        .filter(reporters::contains)
                        .<Culprit>map(Culprit.OfNode::new)
                        .or(() -> findServices(found).findFirst().map(Culprit.OfService::new)))
                .orElseGet(Culprit.Nobody::new);
    }

    /// Returns the node whose reports change an object.
    private static Optional<Id<Node>> findNode(Stored<?> object) {
        return switch (object) {
            case Node node -> Optional.of(node.id());
            case Task task -> task.nodeId();
            case Stored<?> _ -> Optional.empty();
        };
    }

    /// Returns the services for which the leader changes an object.
    private Stream<Id<Service>> findServices(Stored<?> object) {
        return switch (object) {
            case Service service -> Stream.of(service.id());
            case Task task -> Stream.of(task.serviceId());
            case Revision revision when !revision.isStackHistory() -> Stream.of(revision.serviceId());
            case Volume volume -> view.mounts().usersOf(volume.name()).stream().map(Mounts.User::service);
            case Stored<?> _ -> Stream.empty();
        };
    }

    /// Describes the batch by its largest object: `a change of service web takes 4MiB, and an entry …`.
    String describe() {
        String size = Sizes.binary(bytes);
        String limit = LogEntries.describeLimit(view);
        return largest.flatMap(sized -> findObject(sized.change()))
                .map(object ->
                        LeaderText.CHANGE_OF_OBJECT_TAKES.format(Printable.line(nameOf(object), 200), size, limit))
                .orElseGet(() -> LeaderText.CHANGE_TAKES.format(size, limit));
    }

    private static String nameOf(Stored<?> object) {
        return switch (object) {
            case Service service
            when service.spec().ports().size() > 1 ->
                LeaderText.SERVICE_WITH_PORTS.format(
                        service.spec().name(), service.spec().ports().size());
            case Service service -> "service " + service.spec().name();
            case Revision revision
            when revision.isStackHistory() -> LeaderText.HISTORY_OF_STACK.format(revision.historyStack());
            case Revision revision -> "service " + revision.serviceId();
            case Volume volume -> "volume " + volume.name();
            case Node node -> LeaderText.THE_NODE.format(node.hostname());
            case Network network -> "network " + network.spec().name();
            case Secret secret -> "secret " + secret.spec().name();
            case Config config -> "config " + config.spec().name();
            case Stored<?> other -> Kind.of(other).name() + " " + other.id();
        };
    }
}
