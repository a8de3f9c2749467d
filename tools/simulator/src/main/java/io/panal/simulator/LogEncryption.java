package io.panal.simulator;

import io.panal.api.model.Cluster;
import io.panal.core.member.KeyRotation;
import io.panal.core.member.MemberId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Simulates the encryption and compaction of a manager's Raft log: the data keys, the snapshots that replace
/// entries and, on the leader, the steps of [KeyRotation].
final class LogEncryption {
    /// The time between two checks for the next step of a key rotation.
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
    /// The number of applied entries between two snapshots. Much lower than in the daemon, so that many members
    /// receive a snapshot.
    private static final int SNAPSHOT_ENTRIES = 60;

    /// The number of applied entries that stay in the log after a regular snapshot.
    private static final int ENTRIES_KEPT_FOR_SLOW_FOLLOWERS = 20;

    /// The simulated Raft member whose log is encrypted.
    private final Replica replica;
    /// The log encryption keys that this member has.
    private ManagerKeys keys = ManagerKeys.NONE;
    /// This member's latest Raft snapshot; initially without entries.
    private Snapshot snapshot = new Snapshot(List.of(), 0, ManagerKeys.NONE, Optional.empty());
    /// The number of entries at the log's start that exist only in the snapshot.
    private int purgedLength;
    /// The log position of the latest `Settle` step of a key rotation. Later entries must be unreadable with the
    /// old keys.
    private int settledAt;
    /// The Raft log length at which the newest encryption key was distributed. Any member that has committed this
    /// many entries has the key.
    private int knownAt;

    /// The number of Raft entries that each follower has committed. During a key rotation, this number shows
    /// whether the follower has received the new encryption key.
    private final Map<MemberId, Integer> committedByMember = new TreeMap<>();
    /// The hash of the swarm's unlock key at the previous poll, or 0 without autolock. Detects a changed unlock
    /// key, which triggers a rotation of the Raft log's encryption key.
    private long desiredKeyPurpose;
    /// Records whether a proposed step of a key rotation still awaits the commit.
    private boolean isStepInFlight;
    /// The time of the last check for the next step of a key rotation.
    private Instant lastRotationCheckAt = World.BEGINNING;

    /// A simulated Raft snapshot, which replaces the first entries of the log.
    ///
    /// @param entries the replaced entries
    /// @param batches the number of replaced entries that change the cluster state
    /// @param seal the key that encrypts the snapshot; empty for the initial snapshot without content
    record Snapshot(List<RaftEntry> entries, int batches, ManagerKeys keys, Optional<ManagerKeys.KeyTag> seal) {
        /// Returns the number of Raft entries that this snapshot replaces.
        int length() {
            return entries.size();
        }

        /// Returns the Raft term of the snapshot's last entry.
        long lastTerm() {
            return entries.getLast().term();
        }
    }

    LogEncryption(Replica replica) {
        this.replica = replica;
    }

    /// Returns the log encryption keys that this member has.
    ManagerKeys keys() {
        return keys;
    }

    /// Adds encryption keys for the simulated Raft log: the keys that a joining member receives, or the first key
    /// of a new log.
    void addKeys(ManagerKeys receivedKeys) {
        keys = keys.merge(receivedKeys);
    }

    /// Resets the in-memory state at the daemon's start, and checks that the snapshot on disk can be decrypted.
    void onDaemonStart() {
        committedByMember.clear();
        desiredKeyPurpose = 0;
        isStepInFlight = false;
        snapshot.seal().ifPresent(seal -> requireKey(seal, "the snapshot on its own disk"));
    }

    /// Checks that this member can decrypt an entry or a snapshot.
    ///
    /// @param description the name of the encrypted data, for the error message
    /// @throws InvariantViolation if this member does not have the key
    void requireKey(ManagerKeys.KeyTag seal, String description) {
        if (!keys.canDecrypt(seal)) {
            throw new InvariantViolation("a manager can read everything that it gets: %s lacks data key %d of %s"
                    .formatted(replica.manager().machine(), seal.number(), description));
        }
    }

    /// Applies a committed step of a key rotation to this member's keys.
    ///
    /// @param length the length of the log including the step's entry
    void apply(RaftEntry.Content.Keys change, int length) {
        keys = keys.withStep(change.step(), change.secret());
        switch (change.step()) {
            case KeyRotation.Step.Know _ -> knownAt = length;
            case KeyRotation.Step.Use _ -> {}
            case KeyRotation.Step.Settle _ -> settledAt = length;
        }
    }

    /// Installs a snapshot from the leader, and adopts the snapshot's keys.
    ///
    /// @param skipped the entries that this member has but has not applied, which may contain the snapshot's key
    /// @throws InvariantViolation if this member cannot decrypt the snapshot
    void install(Snapshot leaderSnapshot, List<RaftEntry> skipped) {
        ManagerKeys before = keys;
        for (RaftEntry entry : skipped) {
            if (entry.content() instanceof RaftEntry.Content.Keys(KeyRotation.Step.Know step, long secret)) {
                keys = keys.withStep(step, secret);
            }
        }
        leaderSnapshot
                .seal()
                .ifPresent(seal -> requireKey(seal, "a snapshot of %d entries".formatted(leaderSnapshot.length())));
        keys = before.merge(leaderSnapshot.keys());
        knownAt = leaderSnapshot.length();
        snapshot = leaderSnapshot;
        purgedLength = leaderSnapshot.length();
    }

    /// Returns the snapshot that a follower with `length` entries needs, or empty if the log still contains the
    /// follower's next entry.
    Optional<Snapshot> snapshotFor(int length) {
        return length < purgedLength ? Optional.of(snapshot) : Optional.empty();
    }

    /// Records that a follower has committed `length` entries, and so has the keys that these entries announce.
    void recordCommitIndex(MemberId member, int length) {
        committedByMember.merge(member, length, Math::max);
    }

    /// Runs the periodic maintenance of a simulated Raft log. Takes a snapshot when due or required by an
    /// encryption key rotation, and proposes the rotation's next step once a second.
    void tick(int applied, int batches) {
        if (settledAt > snapshot.length()) {
            takeSnapshot(applied, batches, applied);
        } else if (applied - snapshot.length() >= SNAPSHOT_ENTRIES) {
            takeSnapshot(applied, batches, applied - ENTRIES_KEPT_FOR_SLOW_FOLLOWERS);
        }
        if (!lastRotationCheckAt.plus(POLL_INTERVAL).isAfter(replica.now())) {
            lastRotationCheckAt = replica.now();
            proposeNextRotationStep();
        }
    }

    /// Takes an encrypted snapshot of the applied entries, and marks the first `purgedUntil` entries as purged.
    private void takeSnapshot(int applied, int batches, int purgedUntil) {
        snapshot = new Snapshot(replica.log().between(0, applied), batches, keys, Optional.of(keys.currentKeyTag()));
        purgedLength = Math.max(purgedLength, purgedUntil);
    }

    /// Proposes the next step in the rotation of the log's encryption key, if this member leads and a step is due.
    private void proposeNextRotationStep() {
        long known = desiredKeyPurpose;
        // The member learns the state's new settings a moment later.
        desiredKeyPurpose = currentKeyPurpose();
        if (replica.isReady() && !isStepInFlight) {
            KeyRotation.next(keys.toRotationState(isNewestKeyKnownToAll()), known)
                    .ifPresent(step -> {
                        isStepInFlight = true;
                        replica.leaderState()
                                .propose(
                                        new RaftEntry.Content.Keys(step, replica.randomLong()),
                                        () -> isStepInFlight = false);
                    });
        }
    }

    /// Returns a number that identifies the swarm's current unlock key, for detecting that the Raft log's
    /// encryption key must be rotated. The number is a positive hash, or 0 without autolock.
    private long currentKeyPurpose() {
        return replica.manager()
                .view()
                .cluster()
                .flatMap(Cluster::unlockKey)
                .map(key -> 1 + Integer.toUnsignedLong(key.hashCode()))
                .orElse(0L);
    }

    /// Returns whether every Raft member, including a joining member, has the newest log encryption key.
    private boolean isNewestKeyKnownToAll() {
        return KeyRotation.mayJoin(replica.leaderState().reconfiguration().joinerNewestKey(), keys.newest())
                && replica.members().stream()
                        .allMatch(member ->
                                member.equals(replica.id()) || committedByMember.getOrDefault(member, -1) >= knownAt);
    }

    /// Returns whether the rotation of the Raft log's encryption key has finished on this manager. The newest key
    /// must be in use and match the swarm's unlock key. Nothing on this disk may still be encrypted with an old
    /// key.
    boolean isRotationComplete() {
        long purpose = currentKeyPurpose();
        return keys.used() == keys.newest()
                && keys.settled() == keys.used()
                && (purpose == 0 || keys.toRotationState(true).purpose() == purpose)
                && snapshot.seal().stream().allMatch(seal -> seal.number() >= keys.settled())
                && replica.log().between(purgedLength, replica.log().length()).stream()
                        .flatMap(entry -> entry.seal().stream())
                        .allMatch(seal -> seal.number() >= keys.settled());
    }

    @Override
    public String toString() {
        return "keys newest=%d used=%d settled=%d".formatted(keys.newest(), keys.used(), keys.settled());
    }
}
