package io.panal.simulator;

import io.panal.core.codec.Codec;
import io.panal.core.manager.ManagerEffect;
import io.panal.core.model.Id;
import io.panal.core.model.Node;
import io.panal.core.model.Stored;
import io.panal.core.model.Voters;
import io.panal.core.store.Batch;
import io.panal.core.store.Change;
import io.panal.core.store.Kind;
import io.panal.core.store.View;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.function.Consumer;

/// The managers' log and all entries ever committed to it. Each entry must obey the [Invariants], and lead all managers
/// to the same state.
abstract class SimulatedLog {
    private final Invariants invariants = new Invariants();
    private final List<CommittedBatch> entries = new ArrayList<>();
    private final List<Long> digests = new ArrayList<>();
    private View view = View.EMPTY;
    private Instant proposedAt = World.BEGINNING;

    abstract void start();

    /// Without faults, the first manager in order is elected, and the log has no delays.
    abstract void setFaultFree(boolean faultFree);

    /// The leader, even if no manager knows it.
    abstract Optional<SimulatedManagerRole> leader();

    /// The leader, as far as one manager knows.
    abstract Optional<SimulatedManagerRole> leaderSeenBy(SimulatedManagerRole observer);

    /// Makes another manager the leader without a fault.
    abstract void transferLeadership();

    abstract NavigableSet<Id<Node>> members();

    /// The members as a manager's engine has them.
    abstract Voters voters(SimulatedManagerRole leader);

    /// Carries out an order of the leader, and answers it later.
    abstract void executeMembershipEffect(SimulatedManagerRole leader, ManagerEffect.OfMembers order);

    abstract void propose(SimulatedManagerRole proposer, long inTerm, long number, Batch changes);

    /// Whether the manager is the leader at this moment, and its state contains everything that was acknowledged
    /// before.
    abstract void confirmLeadership(SimulatedManagerRole leader, Consumer<Boolean> callback);

    /// Differences between the members and the state's managers.
    List<String> findDifferences() {
        return List.of();
    }

    /// Records that some manager, which may be deposed, has proposed a batch.
    final void onProposal(Instant now) {
        proposedAt = now;
    }

    /// Returns the time since the last proposal, by a machine's clock.
    final Duration idleTime(Instant now, SimulatedMachine machine) {
        return machine.measure(Duration.between(proposedAt, now));
    }

    /// The newest committed state.
    final View view() {
        return view;
    }

    final int length() {
        return entries.size();
    }

    final Batch entry(int index) {
        return entries.get(index).decoded();
    }

    /// @throws InvariantViolation if a manager's state after an entry differs from the others'
    final void checkDigest(SimulatedManagerRole manager, int index, long digest) {
        if (digests.get(index) != digest) {
            throw new InvariantViolation("all managers have the same state after the same entry: %s differs at %d"
                    .formatted(manager.machine(), index));
        }
    }

    /// A digest of an entry's change and of all previous ones.
    static long digest(long previous, Batch batch, View after) {
        long digest = previous;
        for (Change change : batch.changes()) {
            int hash = switch (change) {
                case Change.Put(Stored<?> object) ->
                    after.find(Kind.of(object).name(), object.id().value()).hashCode();
                case Change.Delete(String kind, String id) ->
                    after.find(kind, id).hashCode();
            };
            digest = digest * 31 + hash;
        }
        return digest * 31 + after.version();
    }

    /// @param decoded what the managers read from its bytes
    private record CommittedBatch(Batch proposed, Batch decoded) {}

    final void commit(Batch changes) {
        Batch batch = Codec.BINARY.read(Codec.BINARY.write(changes), Batch.class);
        View after = view.after(batch);
        invariants.check(view, batch, after);
        digests.add(digest(digests.isEmpty() ? 0 : digests.getLast(), batch, after));
        entries.add(new CommittedBatch(changes, batch));
        view = after;
    }

    /// @throws InvariantViolation if another entry was committed at this position
    final void commit(int index, Batch changes) {
        if (index == entries.size()) {
            commit(changes);
        } else if (!entries.get(index).proposed().equals(changes)) {
            throw new InvariantViolation("committed entries stay: entry %d has changed".formatted(index));
        }
    }

    final void truncateTo(int length, View state) {
        entries.subList(length, entries.size()).clear();
        digests.subList(length, digests.size()).clear();
        view = state;
    }
}
