package io.panal.consensus.log;

import static java.lang.System.Logger.Level.INFO;

import io.panal.kernel.system.FileTrees;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotRetentionPolicy;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;

/// Adapts the [ReplicatedState] to Ratis's state machine: encrypts entries for appending, decrypts and applies
/// committed entries, handles snapshots, and stops the member after a failure.
final class RatisStateMachine extends BaseStateMachine {
    /// The AES-GCM associated data that marks a ciphertext as a Raft log entry.
    static final byte[] ENTRY_ASSOCIATED_DATA = {'e'};

    private static final System.Logger LOG = System.getLogger(RatisStateMachine.class.getName());

    /// The application state to which committed entries are applied.
    private final ReplicatedState state;
    /// The keys that encrypt Raft entries and snapshots.
    private final KeyRing keys;
    /// Receives this member's leadership, snapshot and failure events.
    private final MemberEvents events;
    /// Supplies the current snapshot interval, and the number of old snapshots to keep.
    private final Supplier<Retention> retention;
    /// Locates the snapshot files, and deletes old snapshots.
    private final SnapshotStorage storage = new SnapshotStorage();
    /// The keys for decrypting a snapshot from the leader. Includes the keys in unapplied entries, because the
    /// snapshot may replace those entries.
    private volatile Optional<DataKeys> keysForIncomingSnapshot = Optional.empty();

    /// The lock that makes a change of the state and of the last applied index atomic.
    private final Object applyLock = new Object();
    /// The temporary directory in which Ratis receives the leader's snapshots.
    private volatile Optional<Path> incomingSnapshotDirectory = Optional.empty();

    /// The log index of the newest snapshot; 0 if there is no snapshot.
    private long snapshotIndex;

    /// The Raft snapshot that another thread is writing or has written, and that has not been handed to Ratis yet.
    private final AtomicReference<Optional<SnapshotDraft>> draft = new AtomicReference<>(Optional.empty());

    /// Stores Ratis's snapshots, and retains as many as the cluster's current settings specify.
    private final class SnapshotStorage extends SimpleStateMachineStorage {
        /// Indicates that no snapshot exists: none was found at the start, and none has been written since.
        private volatile boolean isEmpty;
        /// The replacement for a damaged Raft snapshot at the same log index. Tracked here because Ratis would
        /// keep using the damaged snapshot's checksum.
        private volatile Optional<SingleFileSnapshotInfo> rewritten = Optional.empty();

        // While there is none, Ratis would search the directory for each message.
        @Override
        public @Nullable SingleFileSnapshotInfo getLatestSnapshot() {
            SingleFileSnapshotInfo latest = isEmpty ? null : super.getLatestSnapshot();
            return rewritten
                    .filter(again -> latest != null && again.getIndex() == latest.getIndex())
                    .orElse(latest);
        }

        @Override
        public void cleanupOldSnapshots(SnapshotRetentionPolicy fixed) throws IOException {
            int kept = (int) Math.min(Integer.MAX_VALUE, 1 + retention.get().oldSnapshots());
            super.cleanupOldSnapshots(new SnapshotRetentionPolicy() {
                @Override
                public int getNumSnapshotsRetained() {
                    return kept;
                }
            });
        }
    }

    RatisStateMachine(ReplicatedState state, KeyRing keys, MemberEvents events, Supplier<Retention> retention) {
        this.state = state;
        this.keys = keys;
        this.events = events;
        this.retention = retention;
    }

    @Override
    public void initialize(RaftServer server, RaftGroupId group, RaftStorage place) throws IOException {
        super.initialize(server, group, place);
        storage.init(place);
        SnapshotDraft.deleteAll(place.getStorageDir().getStateMachineDir().toPath());
        incomingSnapshotDirectory =
                Optional.of(place.getStorageDir().getTmpDir().toPath());
        deletePartialSnapshots();
        getLifeCycle().startAndTransition(this::loadLatestSnapshot);
    }

    /// Returns the receiver of this member's leadership, snapshot and failure events.
    MemberEvents events() {
        return events;
    }

    /// Deletes the leftovers of failed snapshot transfers. Ratis 3.3.0 keeps the files of each attempt.
    void deletePartialSnapshots() {
        try {
            if (incomingSnapshotDirectory.isPresent()) {
                FileTrees.delete(incomingSnapshotDirectory.get());
            }
        } catch (IOException failed) {
            LOG.log(INFO, () -> "could not delete an incomplete snapshot; the next attempt does it reason=" + failed);
        }
    }

    // Ratis requires the state PAUSED before it loads an installed snapshot; the base class does nothing here.
    @Override
    public void pause() {
        // Ratis now stores the leader's snapshot, which must be visible before Ratis responds to a vote request.
        storage.isEmpty = false;
        try {
            RaftLog log = getServer().join().getDivision(getGroupId()).getRaftLog();
            TermIndex last = getLastAppliedTermIndex();
            keysForIncomingSnapshot =
                    Optional.of(KeyStep.collectKeys(log, last == null ? 0 : last.getIndex() + 1, keys.keys()));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read entries that a snapshot replaces", e);
        }
        getLifeCycle().transition(LifeCycle.State.PAUSING);
        getLifeCycle().transition(LifeCycle.State.PAUSED);
    }

    @Override
    public void reinitialize() throws IOException {
        try {
            synchronized (applyLock) {
                getLifeCycle().startAndTransition(this::loadLatestSnapshot);
            }
        } catch (IOException | RuntimeException e) {
            events.onFatalFailure("cannot load the leader's snapshot: " + e.getMessage());
            throw e;
        }
    }

    @Override
    public StateMachineStorage getStateMachineStorage() {
        return storage;
    }

    /// Replaces the replicated state with the newest snapshot on disk, if any.
    private void loadLatestSnapshot() throws IOException {
        SingleFileSnapshotInfo snapshot = storage.loadLatestSnapshot();
        storage.isEmpty = snapshot == null;
        snapshotIndex = snapshot == null ? 0 : snapshot.getIndex();
        if (snapshot == null) {
            return;
        }
        Path file = snapshot.getFile().getPath();
        try (var in = openDecryptingStream(file)) {
            mergeSnapshotKeys(in, snapshot.getIndex());
            state.restore(in, snapshot.getIndex());
        } catch (IOException | RuntimeException e) {
            // An intact snapshot can fail too, as when a later release has written it.
            verify(file);
            throw e;
        }
        keysForIncomingSnapshot = Optional.empty();
        setLastAppliedTermIndex(snapshot.getTermIndex());
    }

    /// Opens an encrypted snapshot file for reading the plain content.
    private InputStream openDecryptingStream(Path file) throws IOException {
        return new BufferedInputStream(new SealedInput(
                keysForIncomingSnapshot.orElseGet(keys::keys),
                new BufferedInputStream(new FileInputStream(file.toFile())),
                events::onSnapshotChunkLoaded));
    }

    /// Decrypts a whole snapshot file, and throws if the file is truncated or corrupt.
    private void verify(Path snapshot) throws DamagedLogException {
        try (var in = openDecryptingStream(snapshot)) {
            in.transferTo(OutputStream.nullOutputStream());
        } catch (IOException | RuntimeException unreadable) {
            var damaged = new DamagedLogException(snapshot, "it is incomplete, or its checksum is wrong");
            damaged.initCause(unreadable);
            throw damaged;
        }
    }

    // A member that receives a snapshot misses the entries with keys.
    /// Reads the log encryption keys at the start of a snapshot, and adds the keys to this member's key file.
    private void mergeSnapshotKeys(InputStream in, long index) throws IOException {
        var data = new DataInputStream(in);
        DataKeys snapshotKeys = DataKeys.decode(data.readNBytes(data.readInt()));
        keys.update(known -> known.merge(snapshotKeys));
        events.onKeyReceived(index);
    }

    @Override
    public long takeSnapshot() throws IOException {
        TermIndex last = getLastAppliedTermIndex();
        if (last == null || last.getIndex() < 0) {
            return -1;
        }
        // If the next snapshot is due already, entries come faster than snapshots, and must wait for this one.
        long outdated =
                Math.max(snapshotIndex, last.getIndex() - retention.get().snapshotEntries());
        Optional<SnapshotDraft> written =
                draft.getAndSet(Optional.empty()).filter(snapshot -> snapshot.isUsable(outdated, keys.keys()));
        try (SnapshotDraft next = written.isPresent() ? written.get() : createDraft(last)) {
            if (written.isEmpty()) {
                next.write();
            }
            storage.isEmpty = false;
            SingleFileSnapshotInfo snapshot = next.publish();
            storage.updateLatestSnapshot(snapshot);
            snapshotIndex = snapshot.getIndex();
            return snapshotIndex;
        }
    }

    /// Starts a Raft snapshot by capturing the currently applied state. The next call of [#takeSnapshot] publishes
    /// this snapshot.
    SnapshotDraft beginSnapshot() throws IOException {
        synchronized (applyLock) {
            SnapshotDraft next = createDraft(getLastAppliedTermIndex());
            draft.set(Optional.of(next));
            return next;
        }
    }

    /// Overwrites the newest Raft snapshot with a newly written snapshot of the same log index. Ratis itself takes
    /// no snapshot unless the index has advanced.
    void rewriteIfUnchanged(SnapshotDraft written) throws IOException {
        SingleFileSnapshotInfo latest = storage.getLatestSnapshot();
        if (latest != null && latest.getIndex() == written.index()) {
            draft.set(Optional.empty());
            storage.rewritten = Optional.of(written.publish());
        }
    }

    /// Captures the current replicated state in memory, to be written later as a Raft snapshot. `last` is the last
    /// log entry that the snapshot covers.
    private SnapshotDraft createDraft(TermIndex last) throws IOException {
        return new SnapshotDraft(
                last,
                state.freeze(),
                keys.keys(),
                storage.getSnapshotFile(last.getTerm(), last.getIndex()).toPath());
    }

    @Override
    public void close() throws IOException {
        Optional<SnapshotDraft> open = draft.getAndSet(Optional.empty());
        if (open.isPresent()) {
            open.get().close();
        }
        super.close();
    }

    @Override
    public TransactionContext startTransaction(RaftClientRequest request) {
        if (request.getMessage() instanceof Proposal proposal) {
            proposal.markAppendStarted();
        }
        byte[] content = request.getMessage().getContent().toByteArray();
        return TransactionContext.newBuilder()
                .setStateMachine(this)
                .setClientRequest(request)
                .setServerRole(RaftPeerRole.LEADER)
                .setLogData(ByteString.copyFrom(keys.keys().seal(content, ENTRY_ASSOCIATED_DATA)))
                .setStateMachineContext(content)
                .build();
    }

    @Override
    public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
        LogEntryProto entry = transaction.getLogEntry();
        try {
            byte[] content = transaction.getStateMachineContext() instanceof byte[] known
                    ? known
                    : keys.keys()
                            .open(entry.getStateMachineLogEntry().getLogData().toByteArray(), ENTRY_ASSOCIATED_DATA);
            Message response;
            synchronized (applyLock) {
                response = apply(entry.getTerm(), entry.getIndex(), ByteBuffer.wrap(content));
                updateLastAppliedTermIndex(entry.getTerm(), entry.getIndex());
            }
            requestSnapshotIfDue(entry.getIndex());
            return CompletableFuture.completedFuture(response);
        } catch (IOException | RuntimeException | Error e) {
            RatisInternals.abandonUnappliedEntries(getServer().join(), getGroupId());
            events.onFatalFailure("entry " + entry.getIndex() + " cannot be applied: " + e);
            // Ratis would treat a failed future as applied; only an exception here stops the member.
            throw new IllegalStateException("entry " + entry.getIndex() + " cannot be applied", e);
        }
    }

    /// Requests a snapshot once the configured number of entries has been applied since the last snapshot.
    private void requestSnapshotIfDue(long index) {
        if (index - snapshotIndex >= retention.get().snapshotEntries()) {
            events.onSnapshotDue();
        }
    }

    // An entry that was submitted in an earlier term changes nothing, on any member.
    /// Applies one decrypted, committed Raft entry, and returns the response for the submitter.
    private Message apply(long term, long index, ByteBuffer content) throws IOException {
        if (Proposal.isKeyStep(content)) {
            apply(index, Proposal.step(content));
            return Proposal.APPLIED;
        }
        if (!Proposal.isEntry(content)) {
            return Proposal.APPLIED;
        }
        if (Proposal.submissionTerm(content) != term) {
            return Proposal.STALE;
        }
        state.apply(term, index, Proposal.payload(content));
        return Proposal.APPLIED;
    }

    /// Applies a committed key rotation step to this member's encryption keys.
    private void apply(long index, KeyStep step) throws IOException {
        keys.update(step::applyTo);
        switch (step) {
            case KeyStep.Know _ -> events.onKeyReceived(index);
            case KeyStep.Use _ -> {}
            case KeyStep.Settle _ -> events.onKeysSettled();
        }
    }

    @Override
    public void notifyLeaderReady() {
        events.onLeaderReady();
    }

    @Override
    public void notifyNotLeader(Collection<TransactionContext> pending) {
        events.onNotLeader();
    }

    @Override
    public void notifyLeaderChanged(RaftGroupMemberId self, @Nullable RaftPeerId leader) {
        events.onLeaderChanged(Optional.ofNullable(leader).map(id -> Member.nodeOf(id.toString())));
    }

    @Override
    public void notifyConfigurationChanged(long term, long index, RaftConfigurationProto configuration) {
        events.onConfigurationChanged();
    }

    @Override
    public void notifyLogFailed(Throwable cause, @Nullable LogEntryProto entry) {
        events.onFatalFailure("cannot write the log: " + cause);
    }
}
