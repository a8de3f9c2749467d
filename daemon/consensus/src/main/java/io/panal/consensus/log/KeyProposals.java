package io.panal.consensus.log;

import static java.lang.System.Logger.Level.INFO;

import io.panal.consensus.identity.EncryptionKey;
import io.panal.core.member.KeyRotation;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.server.RaftServer;

/// Rotates the log's encryption keys on the leader, by proposing each step of [KeyRotation] as a log entry.
final class KeyProposals {
    private static final System.Logger LOG = System.getLogger(KeyProposals.class.getName());
    /// The number of filler entries that force a new Raft log segment at the end of a key rotation. Data under the
    /// previous key can be deleted only as whole segments.
    private static final int PADDING_ENTRIES = 7;

    /// The size of each filler entry that forces a new log segment during a key rotation.
    private static final int PADDING_BYTES = 5 << 18;

    /// This member's encryption keys for the Raft log.
    private final KeyRing ring;
    /// Appends the key rotation's entries to the Raft log.
    private final Submissions submissions;
    /// Indicates that a key rotation step was proposed and has no result yet.
    private final AtomicBoolean inProgress = new AtomicBoolean();
    /// The newest Raft log encryption key that each joining manager has, as a key ID.
    private final Queue<Integer> joinerKeyIds = new ConcurrentLinkedQueue<>();

    /// The number that identifies the requested key rotation; 0 if none is requested.
    private volatile long desiredPurpose;
    /// The Raft log position used to check whether members have received the newest encryption key; -1 if unknown.
    /// A member has the key once the member's log has reached this index.
    private volatile long newestKeyIndex = -1;

    KeyProposals(KeyRing ring, Submissions submissions) {
        this.ring = ring;
        this.submissions = submissions;
    }

    /// Requests a rotation of the key that encrypts the Raft log.
    ///
    /// @param purpose the number that identifies the rotation; 0 requests nothing
    void requestRotation(long purpose) {
        desiredPurpose = purpose;
    }

    /// Records the index of the Raft entry that distributed the log's newest encryption key. A member that has
    /// reached this index has the key.
    void onKeyReceived(long index) {
        newestKeyIndex = index;
    }

    /// Postpones switching to a new Raft log encryption key while a manager is joining, until [#release].
    ///
    /// @param joinerKeyId the ID of the joining node's newest key
    /// @return false if the node already lacks a key; then nothing is postponed
    boolean holdForJoiner(int joinerKeyId) {
        // Registered before the check, so that a new key is either seen here or waits.
        joinerKeyIds.add(joinerKeyId);
        boolean mayJoin = KeyRotation.mayJoin(joinerKeyId, ring.keys().newestId());
        if (!mayJoin) {
            release(joinerKeyId);
        }
        return mayJoin;
    }

    /// Ends the delay of key rotation that [#holdForJoiner] began for a joining node.
    void release(int joinerKeyId) {
        boolean _ = joinerKeyIds.remove(joinerKeyId);
    }

    /// Proposes the next step of the key rotation, if a step is due and none is in flight. Call this periodically
    /// on the leader.
    void proposeNextStep(RaftServer.Division division) {
        if (inProgress.get()) {
            return;
        }
        DataKeys keys = ring.keys();
        boolean isKnown = allMembersHaveNewestKey(division)
                && joinerKeyIds.stream().allMatch(known -> KeyRotation.mayJoin(known, keys.newestId()));
        var present = new KeyRotation.Keys(keys.newestId(), keys.activeId(), keys.settledId(), keys.purpose(), isKnown);
        KeyRotation.next(present, desiredPurpose).ifPresent(step -> {
            switch (step) {
                case KeyRotation.Step.Know(int id, long purpose) ->
                    propose(new KeyStep.Know(id, EncryptionKey.generate(), purpose));
                case KeyRotation.Step.Use(int id) -> propose(new KeyStep.Use(id));
                case KeyRotation.Step.Settle(int id) -> {
                    for (int i = 0; i < PADDING_ENTRIES; i++) {
                        submissions.send(Proposal.padding(PADDING_BYTES), _ -> {});
                    }
                    propose(new KeyStep.Settle(id));
                }
            }
        });
    }

    /// Returns whether every Raft member has committed the entry with the newest encryption key.
    private boolean allMembersHaveNewestKey(RaftServer.Division division) {
        long index = newestKeyIndex;
        Set<String> knowing = division.getCommitInfos().stream()
                .filter(info -> info.getCommitIndex() >= index)
                .map(CommitInfoProto::getServer)
                .map(server -> server.getId().toStringUtf8())
                .collect(Collectors.toSet());
        return index >= 0
                && division.getRaftConf().getAllPeers(RaftPeerRole.FOLLOWER).stream()
                        .allMatch(peer -> knowing.contains(peer.getId().toString()));
    }

    /// Submits one key rotation step to the Raft log, unless another step is in flight.
    private void propose(KeyStep step) {
        if (inProgress.compareAndSet(false, true)) {
            submissions.send(Proposal.keys(step), outcome -> {
                inProgress.set(false);
                LOG.log(
                        INFO,
                        () -> "data keys change step=%s id=%d outcome=%s"
                                .formatted(
                                        step.getClass().getSimpleName(),
                                        step.id(),
                                        outcome.getClass().getSimpleName()));
            });
        }
    }
}
