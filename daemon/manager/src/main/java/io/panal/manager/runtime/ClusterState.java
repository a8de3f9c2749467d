package io.panal.manager.runtime;

import io.panal.api.codec.Codec;
import io.panal.api.codec.Release;
import io.panal.api.model.Task;
import io.panal.consensus.log.ReplicatedState;
import io.panal.core.store.Batch;
import io.panal.core.store.Change;
import io.panal.core.store.LogEntries;
import io.panal.core.store.Snapshot;
import io.panal.core.store.View;
import io.panal.kernel.time.Deadline;
import io.panal.manager.logs.LogHolders;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.exc.JacksonIOException;

/// Holds this manager's copy of the cluster state, applies committed Raft entries, and notifies watchers of
/// changes.
public final class ClusterState implements ReplicatedState {
    /// The size of the chunks in which a restored cluster state is written to a new Raft log. The size keeps the
    /// number of chunks far below the snapshot interval.
    static final int PART_BYTES = 1 << 20;

    /// The first byte of a Raft entry that holds a chunk of a restored cluster state. This byte distinguishes such
    /// an entry from an ordinary batch of changes, which begins with the colon of the Smile format's header.
    private static final byte PART_MARKER = 'p';
    /// The first byte of the Raft entry that holds the final chunk of a restored cluster state.
    private static final byte LAST_PART_MARKER = 'l';

    /// The chunks of a restored cluster state, collected from the Raft log until the last chunk arrives.
    private final List<InputStream> parts = new ArrayList<>();
    /// The callbacks that run after each applied change of the cluster state.
    private final List<Watcher> watchers = new CopyOnWriteArrayList<>();
    /// Wakes the threads that wait for a newer cluster state.
    private final ChangeSignal viewChanged = new ChangeSignal();
    /// The index of the nodes that keep the logs of removed tasks.
    private final LogHolders logHolders = new LogHolders();
    /// The immutable cluster state after the last applied Raft entry.
    private volatile View view = View.EMPTY;
    /// This manager's last Raft proposal, cached to skip decoding when the entry commits.
    private volatile Optional<Proposed> proposed = Optional.empty();

    /// The batch that this manager proposed last, with the serialized log entry, cached to avoid decoding on
    /// commit.
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Proposed(Batch batch, byte[] entry) {}

    /// A callback for each applied change of the cluster state. Runs on the log's thread, and must not block.
    @FunctionalInterface
    public interface Watcher {
        /// Handles a change of the cluster state. The batch is empty if a snapshot was restored.
        void onApplied(View before, Batch batch, View after);
    }

    /// Returns the latest applied cluster state, which is immutable.
    public View view() {
        return view;
    }

    /// Returns the index of the nodes that keep the logs of removed tasks.
    public LogHolders logHolders() {
        return logHolders;
    }

    /// Registers a watcher for all further changes of the state.
    ///
    /// @return an action that unregisters the watcher
    public Runnable watch(Watcher watcher) {
        watchers.add(watcher);
        return () -> watchers.remove(watcher);
    }

    /// Waits until this manager's view has reached a version, such as the version in a response of the leader.
    ///
    /// @return false on timeout
    public boolean await(long version, Duration timeout) throws InterruptedException {
        return await(now -> now.version() >= version, timeout);
    }

    /// Waits until the cluster state satisfies a condition.
    ///
    /// @return false on timeout
    boolean await(Predicate<View> condition, Duration timeout) throws InterruptedException {
        Deadline deadline = Deadline.after(timeout);
        long seen = viewChanged.count();
        while (!condition.test(view) && viewChanged.await(seen, deadline.remaining())) {
            seen = viewChanged.count();
        }
        return condition.test(view);
    }

    /// Serializes a batch of changes as a Raft entry. A batch that writes only tasks is cached, to skip decoding
    /// on commit.
    ///
    /// Other batches must be decoded, because serialization alters invalid Unicode in a client's strings.
    byte[] encodeProposal(Batch batch) {
        byte[] entry = LogEntries.write(batch, view);
        boolean isOfTasks = batch.changes().stream()
                .allMatch(change -> !(change instanceof Change.Put put) || put.object() instanceof Task);
        proposed = isOfTasks ? Optional.of(new Proposed(batch, entry)) : Optional.empty();
        return entry;
    }

    /// Returns the log entry for the chunk of a serialized state that begins at the offset `from`.
    static byte[] partOf(byte[] whole, int from) {
        int length = Math.min(PART_BYTES, whole.length - from);
        return ByteBuffer.allocate(1 + length)
                .put(from + length == whole.length ? LAST_PART_MARKER : PART_MARKER)
                .put(whole, from, length)
                .array();
    }

    /// Collects one chunk of a restored cluster state from the Raft log, and loads the state after the last chunk.
    private void applyPart(long index, byte[] entry) {
        parts.add(new ByteArrayInputStream(entry, 1, entry.length - 1));
        if (entry[0] == LAST_PART_MARKER) {
            try {
                restore(new SequenceInputStream(Collections.enumeration(List.copyOf(parts))), index);
            } catch (IOException impossible) {
                throw new IllegalStateException("cannot read from memory", impossible);
            }
        }
    }

    @Override
    public void apply(long term, long index, byte[] entry) {
        if (entry[0] == PART_MARKER || entry[0] == LAST_PART_MARKER) {
            applyPart(index, entry);
            return;
        }
        Batch batch = proposed.filter(proposal -> Arrays.equals(proposal.entry(), entry))
                .map(Proposed::batch)
                .orElseGet(() -> LogEntries.read(entry));
        Release.requireAtLeast(batch.needs());
        View before = view;
        View after = before.after(batch);
        logHolders.onBatchApplied(before, batch);
        publishView(after);
        for (Watcher watcher : watchers) {
            watcher.onApplied(before, batch, after);
        }
    }

    @Override
    public Frozen freeze() {
        View now = view;
        return to -> {
            try (JsonGenerator generator = Codec.BINARY.writer().createGenerator(to)) {
                Snapshot.write(now, generator);
            } catch (JacksonIOException failed) {
                throw failed.getCause();
            }
        };
    }

    /// Deserializes the cluster state from a Raft snapshot.
    private static View read(InputStream from) throws IOException {
        try (JsonParser parser = Codec.BINARY.reader().createParser(from)) {
            return Snapshot.read(parser);
        } catch (JacksonIOException failed) {
            throw failed.getCause();
        }
    }

    @Override
    public void restore(InputStream from, long index) throws IOException {
        View before = view;
        View restored = read(from);
        parts.clear();
        logHolders.onSnapshotRestored(restored);
        publishView(restored);
        for (Watcher watcher : watchers) {
            watcher.onApplied(before, new Batch(Instant.EPOCH, List.of()), restored);
        }
    }

    /// Makes `next` the current cluster state, and wakes the waiting threads.
    private void publishView(View next) {
        view = next;
        viewChanged.signal();
    }
}
