package io.panal.simulator;

import io.panal.core.member.KeyRotation;
import io.panal.core.member.MemberId;
import io.panal.core.model.Cluster;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// How a simulated manager encrypts its log: its keys, the snapshots that replace entries, and, while it leads, the
/// steps of [KeyRotation].
final class LogEncryption {
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
    /// Much less than in the daemon, so that many members get a snapshot.
    private static final int SNAPSHOT_ENTRIES = 60;

    private static final int KEPT_FOR_SLOW_FOLLOWERS = 20;

    private final Replica replica;
    private ManagerKeys keys = ManagerKeys.NONE;
    private Snapshot snapshot = new Snapshot(List.of(), 0, ManagerKeys.NONE, Optional.empty());
    /// Entries before this one exist only in the snapshot.
    private int purged;
    /// After this entry, old keys must not open anything.
    private int settledAt;
    /// Members that have committed this many entries know the newest key.
    private int knownAt;

    private final Map<MemberId, Integer> commits = new TreeMap<>();
    private long desired;
    private boolean isUnderway;
    private Instant looked = World.BEGINNING;

    /// Replaces the first entries.
    ///
    /// @param entries the number of replaced entries
    /// @param batches how many of them change the state
    /// @param seal empty at the beginning, when it has no content
    record Snapshot(List<RaftEntry> entries, int batches, ManagerKeys keys, Optional<ManagerKeys.KeyTag> seal) {
        int length() {
            return entries.size();
        }

        long lastTerm() {
            return entries.getLast().term();
        }
    }

    LogEncryption(Replica replica) {
        this.replica = replica;
    }

    ManagerKeys keys() {
        return keys;
    }

    /// The keys that a joining member gets, or those of a new log.
    void learn(ManagerKeys told) {
        keys = keys.and(told);
    }

    /// The daemon starts with what is on its disk.
    void begin() {
        commits.clear();
        desired = 0;
        isUnderway = false;
        snapshot.seal().ifPresent(seal -> open(seal, "the snapshot on its own disk"));
    }

    /// @throws InvariantViolation if this member does not have the key
    void open(ManagerKeys.KeyTag seal, String what) {
        if (!keys.opens(seal)) {
            throw new InvariantViolation("a manager can read everything that it gets: %s lacks data key %d of %s"
                    .formatted(replica.manager().machine(), seal.number(), what));
        }
    }

    /// @param place the number of entries including this one
    void apply(RaftEntry.Content.Keys change, int place) {
        keys = keys.after(change.step(), change.secret());
        switch (change.step()) {
            case KeyRotation.Step.Know _ -> knownAt = place;
            case KeyRotation.Step.Use _ -> {}
            case KeyRotation.Step.Settle _ -> settledAt = place;
        }
    }

    /// @param skipped entries that this member has but has not applied; they may contain the snapshot's key
    void install(Snapshot given, List<RaftEntry> skipped) {
        ManagerKeys before = keys;
        for (RaftEntry entry : skipped) {
            if (entry.content() instanceof RaftEntry.Content.Keys(KeyRotation.Step.Know step, long secret)) {
                keys = keys.after(step, secret);
            }
        }
        given.seal().ifPresent(seal -> open(seal, "a snapshot of %d entries".formatted(given.length())));
        keys = before.and(given.keys());
        knownAt = given.length();
        snapshot = given;
        purged = given.length();
    }

    /// The snapshot for a member with this many entries; empty if the log still contains the next one.
    Optional<Snapshot> missing(int length) {
        return length < purged ? Optional.of(snapshot) : Optional.empty();
    }

    void committed(MemberId member, int length) {
        commits.merge(member, length, Math::max);
    }

    void look(int applied, int batches) {
        if (settledAt > snapshot.length()) {
            take(applied, batches, applied);
        } else if (applied - snapshot.length() >= SNAPSHOT_ENTRIES) {
            take(applied, batches, applied - KEPT_FOR_SLOW_FOLLOWERS);
        }
        if (!looked.plus(POLL_INTERVAL).isAfter(replica.now())) {
            looked = replica.now();
            rotate();
        }
    }

    private void take(int applied, int batches, int purgedUntil) {
        snapshot = new Snapshot(replica.copy().between(0, applied), batches, keys, Optional.of(keys.seal()));
        purged = Math.max(purged, purgedUntil);
    }

    private void rotate() {
        long known = desired;
        // The member learns the state's new settings a moment later.
        desired = purpose();
        if (replica.isReady() && !isUnderway) {
            KeyRotation.next(keys.present(isKnownToAll()), known).ifPresent(step -> {
                isUnderway = true;
                replica.leaderState().propose(new RaftEntry.Content.Keys(step, replica.chance()), () -> isUnderway = false);
            });
        }
    }

    private long purpose() {
        return replica.manager()
                .view()
                .cluster()
                .flatMap(Cluster::unlockKey)
                .map(key -> 1 + Integer.toUnsignedLong(key.hashCode()))
                .orElse(0L);
    }

    private boolean isKnownToAll() {
        return KeyRotation.mayJoin(replica.leaderState().replacement().joinerKnows(), keys.newest())
                && replica.members().stream()
                        .allMatch(member -> member.equals(replica.id()) || commits.getOrDefault(member, -1) >= knownAt);
    }

    /// Whether old keys can no longer open anything on this disk, as the swarm wants.
    boolean isSettled() {
        long purpose = purpose();
        return keys.used() == keys.newest()
                && keys.settled() == keys.used()
                && (purpose == 0 || keys.present(true).purpose() == purpose)
                && snapshot.seal().stream().allMatch(seal -> seal.number() >= keys.settled())
                && replica.copy().between(purged, replica.copy().length()).stream()
                        .flatMap(entry -> entry.seal().stream())
                        .allMatch(seal -> seal.number() >= keys.settled());
    }

    @Override
    public String toString() {
        return "keys newest=%d used=%d settled=%d".formatted(keys.newest(), keys.used(), keys.settled());
    }
}
