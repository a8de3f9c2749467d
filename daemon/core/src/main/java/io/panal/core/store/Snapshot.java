package io.panal.core.store;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.panal.api.codec.Codec;
import io.panal.api.codec.Release;
import io.panal.api.model.Stored;
import io.panal.core.decision.DecisionEntry;
import io.panal.core.decision.DecisionHistory;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/// Serializes the cluster state for Raft snapshots, and reads snapshots back. Streams object by object, because
/// the state may take a gigabyte.
public final class Snapshot {
    /// The serialized layout of a snapshot.
    ///
    /// @param format the format's version; only 1 exists
    /// @param needs the oldest Panal release that can read the objects; empty if all can
    /// @param latest the last allocated address of each network, which the objects do not contain
    /// @param removed the ids of the last removed objects
    /// @param decisions the decision history, which an older release skips
    private record Contents(
            int format,
            String needs,
            long version,
            Optional<Instant> committedAt,
            Map<String, Long> latest,
            List<String> removed,
            List<DecisionEntry> decisions,
            List<Entry> objects) {
        Contents {
            latest = latest == null ? new TreeMap<>() : new TreeMap<>(latest);
            removed = removed == null ? List.of() : List.copyOf(removed);
            decisions = decisions == null ? List.of() : List.copyOf(decisions);
        }
    }

    /// Wraps a stored object, so that the object is serialized with the type name.
    private record Entry(
            @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, include = JsonTypeInfo.As.WRAPPER_OBJECT)
            Stored<?> object) {}

    /// The most objects that are added to the view in a single step while a snapshot is loaded.
    private static final int LOAD_BATCH_SIZE = 50_000;

    private Snapshot() {}

    /// Serializes the cluster state to a byte array in the binary snapshot format.
    public static byte[] write(View view) {
        return Codec.BINARY.write(contents(view));
    }

    /// Streams the cluster state to a generator in the snapshot format.
    ///
    /// @param to a generator created by the writer of [Codec#BINARY]
    public static void write(View view, JsonGenerator to) {
        to.writePOJO(contents(view));
    }

    /// Collects all objects and metadata of the cluster state for serialization.
    private static Contents contents(View view) {
        List<Entry> objects = new ArrayList<>();
        for (Kind<?> kind : Kind.ALL) {
            for (Stored<?> object : view.table(kind).all()) {
                objects.add(new Entry(object));
            }
        }
        String release = Release.neededBy(objects).orElse(Release.OLDEST_SUPPORTED);
        return new Contents(
                1,
                release,
                view.version(),
                view.committedAt(),
                view.leases().lastAllocatedByNetwork(),
                view.recentlyRemovedIds().ids(),
                view.decisions().entries(),
                objects);
    }

    /// Deserializes the cluster state from a snapshot's bytes.
    ///
    /// @throws IllegalStateException if the format is unknown, or this release is too old for the objects
    public static View read(byte[] bytes) {
        try (JsonParser from = Codec.BINARY.reader().createParser(bytes)) {
            return read(from);
        }
    }

    /// Deserializes the cluster state from a snapshot stream.
    ///
    /// @param from a parser created by the reader of [Codec#BINARY]
    /// @throws IllegalStateException if the format is unknown, or this release is too old for the objects
    public static View read(JsonParser from) {
        ObjectNode fields = JsonNodeFactory.instance.objectNode();
        View view = View.EMPTY;
        from.nextToken();
        for (String name = from.nextName(); name != null; name = from.nextName()) {
            from.nextToken();
            if (name.equals("Objects")) {
                Contents _ = parseAndValidateHeader(fields);
                view = readObjects(from);
            } else {
                fields.set(name, from.readValueAs(JsonNode.class));
            }
        }
        Contents contents = parseAndValidateHeader(fields);
        return view.withCommittedAt(contents.committedAt())
                .completeSnapshotLoad(
                        contents.version(),
                        contents.latest(),
                        RecentlyRemovedIds.of(contents.removed()),
                        DecisionHistory.EMPTY.withEntries(contents.decisions()));
    }

    /// Reads a snapshot's array of stored objects into a new cluster state, in batches.
    private static View readObjects(JsonParser from) {
        View view = View.EMPTY;
        List<Stored<?>> run = new ArrayList<>();
        Kind<?> kind = Kind.CLUSTER;
        while (from.nextToken() != JsonToken.END_ARRAY) {
            Stored<?> object = from.readValueAs(Entry.class).object();
            if (run.size() == LOAD_BATCH_SIZE || !kind.type().isInstance(object)) {
                view = view.withSnapshotObjects(kind, run);
                run.clear();
                kind = Kind.of(object);
            }
            run.add(object);
        }
        return view.withSnapshotObjects(kind, run);
    }

    /// Parses a snapshot's metadata, and throws if the format is unknown or this Panal release is too old.
    private static Contents parseAndValidateHeader(ObjectNode fields) {
        Contents contents = Codec.BINARY.bind(fields, Contents.class);
        if (contents.format() != 1) {
            throw new IllegalStateException("a snapshot of format %d".formatted(contents.format()));
        }
        Release.requireAtLeast(contents.needs());
        return contents;
    }
}
