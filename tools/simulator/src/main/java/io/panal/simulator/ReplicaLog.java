package io.panal.simulator;

import io.panal.core.member.MemberId;
import io.panal.core.store.Batch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/// A simulated manager's Raft log on disk, with the numbers of committed and of applied entries.
final class ReplicaLog {
    /// All members of the simulated Raft group.
    private final RaftGroup replicas;
    /// The Raft member that owns this log.
    private final Replica replica;
    /// All Raft entries in order, including uncommitted entries.
    private final List<RaftEntry> entries = new ArrayList<>();
    /// The number of committed entries.
    private int committed;
    /// The number of entries applied to the state machine.
    private int applied;
    /// The number of applied entries that contain a batch of changes to the cluster state.
    private int batches;

    ReplicaLog(RaftGroup replicas, Replica replica) {
        this.replicas = replicas;
        this.replica = replica;
    }

    /// Initializes the log of a new swarm with a committed entry that lists the first members.
    void bootstrap(List<MemberId> founders) {
        entries.add(new RaftEntry(0, new RaftEntry.Content.Members(founders, List.of()), Optional.empty()));
        committed = 1;
        applied = 1;
    }

    /// Returns the number of entries, committed or not.
    int length() {
        return entries.size();
    }

    /// Returns the number of committed entries.
    int committed() {
        return committed;
    }

    /// Returns the number of entries applied to the state machine.
    int applied() {
        return applied;
    }

    /// Returns the number of applied entries that contain a batch of changes to the cluster state.
    int batches() {
        return batches;
    }

    /// Returns the Raft term of the last of the first `length` entries, or 0 if `length` is 0.
    long termOf(int length) {
        return length == 0 ? 0 : entries.get(length - 1).term();
    }

    /// Returns the Raft term of the last entry, or 0 for an empty log.
    long lastTerm() {
        return termOf(entries.size());
    }

    /// Returns the entries from the zero-based index `from` to the exclusive index `until`.
    List<RaftEntry> between(int from, int until) {
        return List.copyOf(entries.subList(from, until));
    }

    /// Returns the current Raft membership: the newest membership entry, committed or not.
    RaftEntry.Content.Members members() {
        return RaftEntry.members(entries);
    }

    /// Returns the zero-based index of the newest membership entry, or -1 if there is none.
    int indexOfMembers() {
        return RaftEntry.indexOfMembers(entries);
    }

    /// Returns whether the current membership is committed, and no membership change is in progress.
    boolean isMembershipStable() {
        int place = indexOfMembers();
        return place >= 0 && place < committed && members().previous().isEmpty();
    }

    /// Appends an uncommitted entry to the log.
    void add(RaftEntry entry) {
        entries.add(entry);
    }

    /// Appends a leader's entries, after installing the request's snapshot if needed. Replaces conflicting
    /// uncommitted entries.
    ///
    /// @return the number of entries that now match the leader's log; empty if the preceding entries are missing
    ///     or differ
    /// @throws InvariantViolation if the leader lacks a committed entry
    OptionalInt appendFromLeader(AppendRequest request) {
        request.snapshot().filter(snapshot -> snapshot.length() > committed).ifPresent(this::install);
        if (request.after() > entries.size()
                || (request.after() > 0 && termOf(request.after()) != request.termBefore())) {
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

    /// Deletes the entries from the zero-based `index` on.
    ///
    /// @throws InvariantViolation if a committed entry would be deleted
    private void truncateFrom(int index) {
        if (index < committed) {
            throw new InvariantViolation("committed entries stay: %s must drop entry %d"
                    .formatted(replica.manager().machine(), index));
        }
        entries.subList(index, entries.size()).clear();
    }

    /// Installs a snapshot from the leader, and advances the manager's state accordingly. Later entries stay if
    /// the log matches the snapshot, because other members may rely on these entries.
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

    /// Marks the first `length` entries as committed, and applies the new entries.
    void commit(int length) {
        committed = length;
        applyCommitted();
    }

    /// Applies all newly committed entries to the manager's state, the Raft membership and the encryption keys.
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

    /// Reports the new Raft voters to the local manager, unless joint consensus is still in progress.
    private void notifyMembershipChange(RaftEntry.Content.Members membership) {
        if (membership.previous().isEmpty()) {
            replica.schedule(Duration.ZERO, replica.manager()::reportVotersIfChanged);
        }
    }
}
