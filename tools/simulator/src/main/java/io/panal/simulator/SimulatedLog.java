package io.panal.simulator;

import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.Stored;
import io.panal.api.model.Voters;
import io.panal.core.manager.ManagerEffect;
import io.panal.core.store.Batch;
import io.panal.core.store.Change;
import io.panal.core.store.Kind;
import io.panal.core.store.LogEntries;
import io.panal.core.store.View;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.function.Consumer;

/// Simulates the managers' replicated log, and keeps all batches that were ever committed. Each batch must obey
/// the [Invariants], and lead all managers to the same state.
abstract class SimulatedLog {
    /// Validates the cluster state after each committed batch.
    private final Invariants invariants = new Invariants();
    /// All committed batches of state changes, in log order.
    private final List<CommittedBatch> entries = new ArrayList<>();
    /// The expected checksum of the cluster state after each entry, for detecting diverged managers.
    private final List<Long> digests = new ArrayList<>();
    /// The newest committed cluster state.
    private View view = View.EMPTY;
    /// The time at which any manager last proposed a batch.
    private Instant proposedAt = World.BEGINNING;

    /// Starts the log's periodic election and replication timer, if the implementation needs a shared timer.
    abstract void start();

    /// Turns the log's own random faults off or on. Without faults, the first manager by name is elected, and the
    /// log has no delays.
    abstract void setFaultFree(boolean faultFree);

    /// Returns the actual leader, even if no manager has learnt of the leader yet.
    abstract Optional<SimulatedManagerRole> leader();

    /// Returns the leader from the viewpoint of a particular manager, which may be stale.
    abstract Optional<SimulatedManagerRole> leaderSeenBy(SimulatedManagerRole observer);

    /// Makes another manager the leader, without any fault.
    abstract void transferLeadership();

    /// Returns the node IDs of the current Raft members.
    abstract NavigableSet<Id<Node>> members();

    /// Returns the voting members and their reachability, as the leader's Raft engine reports them.
    abstract Voters voters(SimulatedManagerRole leader);

    /// Executes a leader's liveness check of the Raft members, membership change or leadership transfer. The
    /// leader gets the result later, as an event.
    abstract void executeMembershipEffect(SimulatedManagerRole leader, ManagerEffect.OfMembers order);

    /// Proposes a batch for commit. The proposer gets the outcome as an event with the same `number`.
    abstract void propose(SimulatedManagerRole proposer, long inTerm, long number, Batch changes);

    /// Checks for a linearizable read that the manager is the leader at this moment, and has applied every
    /// acknowledged write. Passes the result to the callback.
    abstract void confirmLeadership(SimulatedManagerRole leader, Consumer<Boolean> callback);

    /// Returns a message for each way in which the log's members have not yet converged to the cluster state;
    /// empty if all have.
    List<String> findDifferences() {
        return List.of();
    }

    /// Records the time of the latest Raft proposal by any manager, including a deposed leader.
    final void onProposal(Instant now) {
        proposedAt = now;
    }

    /// Returns the time since the last proposal, by a machine's clock.
    final Duration idleTime(Instant now, SimulatedMachine machine) {
        return machine.measure(Duration.between(proposedAt, now));
    }

    /// Returns the newest committed cluster state.
    final View view() {
        return view;
    }

    /// Returns the number of committed batches.
    final int length() {
        return entries.size();
    }

    /// Returns the committed batch of state changes at a zero-based index.
    final Batch entry(int index) {
        return entries.get(index).decoded();
    }

    /// Checks the digest of a manager's state after the entry at `index`.
    ///
    /// @throws InvariantViolation if the state differs from the other managers' state
    final void checkDigest(SimulatedManagerRole manager, int index, long digest) {
        if (digests.get(index) != digest) {
            throw new InvariantViolation("all managers have the same state after the same entry: %s differs at %d"
                    .formatted(manager.machine(), index));
        }
    }

    /// Returns a running checksum that covers the objects that a batch has changed, and all previous batches.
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

    /// A committed batch, before and after serialization.
    ///
    /// @param decoded the batch that the managers parse from the serialized bytes
    private record CommittedBatch(Batch proposed, Batch decoded) {}

    /// Appends a batch to the committed log, applies the batch to the cluster state, and checks the invariants.
    final void commit(Batch changes) {
        Batch batch = LogEntries.read(LogEntries.write(changes, view));
        View after = view.after(batch);
        invariants.check(view, batch, after);
        digests.add(digest(digests.isEmpty() ? 0 : digests.getLast(), batch, after));
        entries.add(new CommittedBatch(changes, batch));
        view = after;
    }

    /// Commits a batch at the end of the log, or verifies a batch that another manager has already committed at
    /// `index`.
    ///
    /// @throws InvariantViolation if a different batch was committed at this index
    final void commit(int index, Batch changes) {
        if (index == entries.size()) {
            commit(changes);
        } else if (!entries.get(index).proposed().equals(changes)) {
            throw new InvariantViolation("committed entries stay: entry %d has changed".formatted(index));
        }
    }

    /// Keeps only the first `length` committed batches, and resets the cluster state to `state`.
    final void truncateTo(int length, View state) {
        entries.subList(length, entries.size()).clear();
        digests.subList(length, digests.size()).clear();
        view = state;
    }
}
