package io.panal.simulator;

import io.panal.core.member.MemberId;
import io.panal.core.store.Batch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/// A manager's copy of the log on disk, with the number of committed entries and of those in its state.
final class ReplicaLog {
    private final RaftGroup replicas;
    private final Replica replica;
    private final List<RaftEntry> entries = new ArrayList<>();
    private int committed;
    private int applied;
    /// The number of applied entries that change the state.
    private int batches;

    ReplicaLog(RaftGroup replicas, Replica replica) {
        this.replicas = replicas;
        this.replica = replica;
    }

    /// A log begins with its first members.
    void bootstrap(List<MemberId> founders) {
        entries.add(new RaftEntry(0, new RaftEntry.Content.Members(founders, List.of()), Optional.empty()));
        committed = 1;
        applied = 1;
    }

    int length() {
        return entries.size();
    }

    int committed() {
        return committed;
    }

    int applied() {
        return applied;
    }

    int batches() {
        return batches;
    }

    /// The term of the last of this many entries; 0 for none.
    long termOf(int length) {
        return length == 0 ? 0 : entries.get(length - 1).term();
    }

    long lastTerm() {
        return termOf(entries.size());
    }

    List<RaftEntry> between(int from, int until) {
        return List.copyOf(entries.subList(from, until));
    }

    /// The current members.
    RaftEntry.Content.Members members() {
        return RaftEntry.members(entries);
    }

    /// The number of entries before the one that names the members; -1 without one.
    int indexOfMembers() {
        return RaftEntry.indexOfMembers(entries);
    }

    /// Whether the current members are committed, and no change of them is in progress.
    boolean isMembershipStable() {
        int place = indexOfMembers();
        return place >= 0 && place < committed && members().previous().isEmpty();
    }

    void add(RaftEntry entry) {
        entries.add(entry);
    }

    /// Replaces uncommitted entries by a leader's.
    ///
    /// @return the number of entries that now match the leader's; empty if some before these are missing
    /// @throws InvariantViolation if the leader lacks a committed entry
    OptionalInt appendFromLeader(AppendRequest request) {
        request.snapshot().filter(snapshot -> snapshot.length() > committed).ifPresent(this::install);
        if (request.after() > entries.size() || (request.after() > 0 && termOf(request.after()) != request.termBefore())) {
            return OptionalInt.empty();
        }
        int at = request.after();
        for (RaftEntry entry : request.entries()) {
            if (at < entries.size() && entries.get(at).term() != entry.term()) {
                truncateFrom(at);
            }
            if (at == entries.size()) {
                entries.add(entry);
            }
            at++;
        }
        committed = Math.max(committed, Math.min(request.committed(), at));
        return OptionalInt.of(at);
    }

    private void truncateFrom(int index) {
        if (index < committed) {
            throw new InvariantViolation("committed entries stay: %s must drop entry %d"
                    .formatted(replica.manager().machine(), index));
        }
        entries.subList(index, entries.size()).clear();
    }

    /// Later entries stay if they match, because other members may count on them.
    private void install(LogEncryption.Snapshot snapshot) {
        replica.encryption().install(snapshot, between(applied, entries.size()));
        int length = snapshot.length();
        boolean matchesSnapshot = entries.size() >= length && termOf(length) == snapshot.lastTerm();
        if (!matchesSnapshot) {
            entries.clear();
            entries.addAll(snapshot.entries());
        }
        committed = length;
        applied = length;
        batches = snapshot.batches();
        replica.manager().applyUpTo(batches);
        notifyMembershipChange(RaftEntry.members(snapshot.entries()));
    }

    /// The leader says that this many entries are committed.
    void commit(int length) {
        committed = length;
        applyCommitted();
    }

    void applyCommitted() {
        while (applied < committed) {
            RaftEntry entry = entries.get(applied);
            applied++;
            entry.seal().ifPresent(seal -> replica.encryption().requireKey(seal, "entry " + applied));
            switch (entry.content()) {
                case RaftEntry.Content.Changes(Batch batch) -> {
                    replicas.commit(batches, batch);
                    batches++;
                    replica.manager().applyUpTo(batches);
                }
                case RaftEntry.Content.Members membership -> {
                    replicas.onMembershipApplied(applied, membership);
                    notifyMembershipChange(membership);
                    replica.leaderState().onMembershipApplied(membership);
                }
                case RaftEntry.Content.Keys keys -> replica.encryption().apply(keys, applied);
                case RaftEntry.Content.NoOp _ -> {}
            }
            replica.leaderState().onApplied(applied);
        }
        replica.leaderState().becomeReadyIfCaughtUp();
    }

    private void notifyMembershipChange(RaftEntry.Content.Members membership) {
        if (membership.previous().isEmpty()) {
            replica.schedule(Duration.ZERO, replica.manager()::reportVotersIfChanged);
        }
    }
}
