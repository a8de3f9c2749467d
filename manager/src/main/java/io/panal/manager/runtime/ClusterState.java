package io.panal.manager.runtime;

import io.panal.consensus.log.ReplicatedState;
import io.panal.manager.logs.LogHolders;
import io.panal.core.codec.Codec;
import io.panal.core.codec.Release;
import io.panal.core.model.Task;
import io.panal.core.store.Batch;
import io.panal.core.store.Change;
import io.panal.core.store.Snapshot;
import io.panal.core.store.View;
import io.panal.kernel.time.Deadline;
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

/// This manager's copy of the cluster's state; notifies watchers of changes.
public final class ClusterState implements ReplicatedState {
    /// A restored swarm's log begins with its state in parts of this size, far fewer than lie between two
    /// snapshots.
    static final int PART_BYTES = 1 << 20;

    /// The first byte of such an entry. That of a batch is the colon of Smile's header.
    private static final byte PART_MARKER = 'p';
    private static final byte LAST_PART_MARKER = 'l';

    private final List<InputStream> parts = new ArrayList<>();
    private final List<Watcher> watchers = new CopyOnWriteArrayList<>();
    private final ChangeSignal viewChanged = new ChangeSignal();
    private final LogHolders logHolders = new LogHolders();
    private volatile View view = View.EMPTY;
    private volatile Optional<Proposed> proposed = Optional.empty();

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Proposed(Batch batch, byte[] entry) {}

    /// Receives each change after it is applied, on the log's thread; must not block.
    @FunctionalInterface
    public interface Watcher {
        void onApplied(View before, Batch batch, View after);
    }

    public View view() {
        return view;
    }

    public LogHolders logHolders() {
        return logHolders;
    }

    /// @return unregisters the watcher
    public Runnable watch(Watcher watcher) {
        watchers.add(watcher);
        return () -> watchers.remove(watcher);
    }

    /// Waits until this manager's view has at least the given version, which a reply of the leader named.
    ///
    /// @return whether it has, in time
    public boolean await(long version, Duration timeout) throws InterruptedException {
        return await(now -> now.version() >= version, timeout);
    }

    /// @return whether the view has fulfilled the condition in time
    boolean await(Predicate<View> condition, Duration timeout) throws InterruptedException {
        Deadline deadline = Deadline.after(timeout);
        long seen = viewChanged.count();
        while (!condition.test(view) && viewChanged.await(seen, deadline.remaining())) {
            seen = viewChanged.count();
        }
        return condition.test(view);
    }

    /// Encodes a batch that this manager proposes, and keeps one of only tasks, so that it need not decode it.
    ///
    /// Other objects may contain a client's text, which the encoding changes if it is not valid Unicode.
    byte[] encodeProposal(Batch batch) {
        byte[] entry = Codec.BINARY.write(batch);
        boolean isOfTasks = batch.changes().stream()
                .allMatch(change -> !(change instanceof Change.Put put) || put.object() instanceof Task);
        proposed = isOfTasks ? Optional.of(new Proposed(batch, entry)) : Optional.empty();
        return entry;
    }

    /// The entry with the part of a whole state that begins at `from`.
    static byte[] partOf(byte[] whole, int from) {
        int length = Math.min(PART_BYTES, whole.length - from);
        return ByteBuffer.allocate(1 + length)
                .put(from + length == whole.length ? LAST_PART_MARKER : PART_MARKER)
                .put(whole, from, length)
                .array();
    }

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
                .orElseGet(() -> Codec.BINARY.read(entry, Batch.class));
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

    private void publishView(View next) {
        view = next;
        viewChanged.signal();
    }
}
