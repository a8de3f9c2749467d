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
    /// The number of filler entries written before data under a previous key is deleted. Together the entries
    /// exceed a log segment, so every member begins a new segment; only whole segments can be deleted.
    private static final int PADDING_ENTRIES = 7;

    private static final int PADDING_BYTES = 5 << 18;

    private final KeyRing ring;
    private final Submissions submissions;
    private final AtomicBoolean inProgress = new AtomicBoolean();
    /// The ID of the newest data key of each node that is being added.
    private final Queue<Integer> joinerKeyIds = new ConcurrentLinkedQueue<>();

    private volatile long desiredPurpose;
    private volatile long newestKeyIndex = -1;

    KeyProposals(KeyRing ring, Submissions submissions) {
        this.ring = ring;
        this.submissions = submissions;
    }

    /// Requests a rotation of the data key.
    ///
    /// @param purpose the number that identifies the rotation; 0 requests nothing
    void requestRotation(long purpose) {
        desiredPurpose = purpose;
    }

    /// Records the log index that a member must have reached to hold the newest data key.
    void onKeyReceived(long index) {
        newestKeyIndex = index;
    }

    /// Delays the use of new data keys while a node is being added, until [#release].
    ///
    /// @param joinerKeyId the ID of the node's newest data key
    /// @return false if the node lacks a key; then nothing is delayed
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
