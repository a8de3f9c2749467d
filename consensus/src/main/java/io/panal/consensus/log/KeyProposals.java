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

/// Proposes the steps of [KeyRotation] while this member leads.
final class KeyProposals {
    private static final System.Logger LOG = System.getLogger(KeyProposals.class.getName());
    /// Together larger than a segment of the log, so that every member begins a new one: only whole segments are
    /// deleted.
    private static final int PADDING_ENTRIES = 7;

    private static final int PADDING_BYTES = 5 << 18;

    private final KeyRing ring;
    private final Submissions submissions;
    private final AtomicBoolean inProgress = new AtomicBoolean();
    /// The newest key of each node that is being added.
    private final Queue<Integer> joinerKeyIds = new ConcurrentLinkedQueue<>();

    private volatile long desiredPurpose;
    private volatile long newestKeyIndex = -1;

    KeyProposals(KeyRing ring, Submissions submissions) {
        this.ring = ring;
        this.submissions = submissions;
    }

    /// @param purpose 0 requests nothing
    void requestRotation(long purpose) {
        desiredPurpose = purpose;
    }

    /// Members with the log up to this index have received the newest key.
    void onKeyReceived(long index) {
        newestKeyIndex = index;
    }

    /// Delays new keys while a node is being added, until [#release].
    ///
    /// @param joinerKeyId the newest key that the node has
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

    void release(int joinerKeyId) {
        boolean _ = joinerKeyIds.remove(joinerKeyId);
    }

    /// Checks for the next step; call this repeatedly on the leader.
    void proposeNextStep(RaftServer.Division division) {
        if (inProgress.get()) {
            return;
        }
        DataKeys keys = ring.keys();
        boolean isKnown =
                allMembersHaveNewestKey(division) && joinerKeyIds.stream().allMatch(known -> KeyRotation.mayJoin(known, keys.newestId()));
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
