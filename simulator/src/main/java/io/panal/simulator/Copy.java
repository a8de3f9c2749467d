package io.panal.simulator;

import io.panal.core.member.MemberId;
import io.panal.core.store.Batch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/// A manager's copy of the log on disk, with the number of committed entries and of those in its state.
final class Copy {
    private final Replicas all;
    private final Replica replica;
    private final List<Entry> entries = new ArrayList<>();
    private int committed;
    private int applied;
    /// The number of applied entries that change the state.
    private int batches;

    Copy(Replicas all, Replica replica) {
        this.all = all;
        this.replica = replica;
    }

    /// A log begins with its first members.
    void found(List<MemberId> founders) {
        entries.add(new Entry(0, new Entry.Content.Members(founders, List.of()), Optional.empty()));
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

    List<Entry> between(int from, int until) {
        return List.copyOf(entries.subList(from, until));
    }

    /// The current members.
    Entry.Content.Members members() {
        return Entry.members(entries);
    }

    /// The number of entries before the one that names the members; -1 without one.
    int placeOfMembers() {
        return Entry.placeOfMembers(entries);
    }

    /// Whether the current members are committed, and no change of them is in progress.
    boolean isSettled() {
        int place = placeOfMembers();
        return place >= 0 && place < committed && members().former().isEmpty();
    }

    void add(Entry entry) {
        entries.add(entry);
    }

    /// Replaces uncommitted entries by a leader's.
    ///
    /// @return the number of entries that now match the leader's; empty if some before these are missing
    /// @throws InvariantViolation if the leader lacks a committed entry
    OptionalInt take(Sent sent) {
        sent.snapshot().filter(given -> given.length() > committed).ifPresent(this::install);
        if (sent.after() > entries.size() || (sent.after() > 0 && termOf(sent.after()) != sent.termBefore())) {
            return OptionalInt.empty();
        }
        int at = sent.after();
        for (Entry entry : sent.entries()) {
            if (at < entries.size() && entries.get(at).term() != entry.term()) {
                dropFrom(at);
            }
            if (at == entries.size()) {
                entries.add(entry);
            }
            at++;
        }
        committed = Math.max(committed, Math.min(sent.committed(), at));
        return OptionalInt.of(at);
    }

    private void dropFrom(int place) {
        if (place < committed) {
            throw new InvariantViolation("committed entries stay: %s must drop entry %d"
                    .formatted(replica.manager().machine(), place));
        }
        entries.subList(place, entries.size()).clear();
    }

    /// Later entries stay if they match, because other members may count on them.
    private void install(Sealing.Snapshot snapshot) {
        replica.sealing().install(snapshot, between(applied, entries.size()));
        int length = snapshot.length();
        boolean isFollowed = entries.size() >= length && termOf(length) == snapshot.lastTerm();
        if (!isFollowed) {
            entries.clear();
            entries.addAll(snapshot.entries());
        }
        committed = length;
        applied = length;
        batches = snapshot.batches();
        replica.manager().applyTo(batches);
        tell(Entry.members(snapshot.entries()));
    }

    /// The leader says that this many entries are committed.
    void commit(int length) {
        committed = length;
        apply();
    }

    void apply() {
        while (applied < committed) {
            Entry entry = entries.get(applied);
            applied++;
            entry.seal().ifPresent(seal -> replica.sealing().open(seal, "entry " + applied));
            switch (entry.content()) {
                case Entry.Content.Changes(Batch batch) -> {
                    all.commit(batches, batch);
                    batches++;
                    replica.manager().applyTo(batches);
                }
                case Entry.Content.Members named -> {
                    all.committed(applied, named);
                    tell(named);
                    replica.leaderState().named(named);
                }
                case Entry.Content.Keys keys -> replica.sealing().apply(keys, applied);
                case Entry.Content.Nothing _ -> {}
            }
            replica.leaderState().applied(applied);
        }
        replica.leaderState().look();
    }

    private void tell(Entry.Content.Members named) {
        if (named.former().isEmpty()) {
            replica.later(Duration.ZERO, replica.manager()::observe);
        }
    }
}
