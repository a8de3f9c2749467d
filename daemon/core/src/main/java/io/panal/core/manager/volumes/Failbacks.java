package io.panal.core.manager.volumes;

import io.panal.api.model.Handover;
import io.panal.api.model.Node;
import io.panal.api.model.Standby;
import io.panal.api.model.Standbys;
import io.panal.api.model.Task;
import io.panal.api.model.Volume;
import io.panal.core.decision.Decision;
import io.panal.core.decision.VolumeReason;
import io.panal.core.fence.Fences;
import io.panal.core.manager.turn.Turn;
import io.panal.core.store.View;
import io.panal.core.volume.StandbyGroup;
import io.panal.core.volume.VolumeClaims;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// Returns volumes to a previous owner node that recovers after a failover, unless the promoted replica has been
/// written to.
///
/// The new owner compares the files with the last replicated state twice: while the tasks run, so that a working
/// service is never stopped, and again after the tasks have stopped. Any difference makes the failover final.
final class Failbacks {
    private Failbacks() {}

    /// Drives a failback, which returns volumes to the node that owned them before a failover. The failback starts
    /// with a file comparison, once that node has reported intact copies of all these volumes. Abandons a failback
    /// that has become impossible.
    static void reconcile(Volume volume, Turn turn) {
        Optional<Standbys.Failback> failback = volume.standbys().failback();
        if (failback.isEmpty()) {
            return;
        }
        View view = turn.view();
        List<Volume> volumes = findCompanions(volume, view);
        Optional<Node> previous = view.nodes().find(failback.get().node());
        boolean isComplete = volumes.stream()
                .allMatch(other -> other.standbys().failback().isPresent()
                        && other.home().former().stream()
                                .anyMatch(owner ->
                                        owner.node().equals(failback.get().node()))
                        && other.condition().state() != Volume.State.REMOVING);
        if (previous.isEmpty() || !isComplete) {
            end(volumes, Optional.empty(), turn);
        } else if (previous.get().isDown()) {
            end(volumes, Optional.of(new Standbys.Failback(previous.get().id(), false)), turn);
        } else if (volumes.stream().allMatch(other -> other.transfer().isEmpty() && isOfferedByPreviousOwner(other))) {
            decideFailback(volumes, previous.get(), turn);
        }
    }

    /// Returns the volumes that failed over together with `volume`, including `volume` itself.
    private static List<Volume> findCompanions(Volume volume, View view) {
        return view.volumesOn(volume.owner().orElseThrow()).stream()
                .filter(other -> other.home().arrival().equals(volume.home().arrival()))
                .toList();
    }

    /// Returns true if the node that owned the volume before a failover has reported an intact copy.
    private static boolean isOfferedByPreviousOwner(Volume volume) {
        return volume.standbys().failback().filter(Standbys.Failback::isOffered).isPresent();
    }

    /// Decides what happens when the volumes' previous owner node returns after a failover.
    ///
    /// - If the new owner is down, makes the failover final, so that the previous owner's copy becomes the standby
    ///   for a second failover. With automatic failover, the new owner may return until its tasks' leases end.
    /// - If the service runs well and no writes can be regained, makes the failover final.
    /// - Otherwise starts a failback, if the previous owner is suitable.
    private static void decideFailback(List<Volume> volumes, Node previous, Turn turn) {
        View view = turn.view();
        Volume first = volumes.getFirst();
        Volume.Transfer transfer = Volume.Transfer.start(turn.newId().value(), previous.id(), Optional.empty())
                .withHandover(Handover.start(Handover.Cause.FAILBACK, turn.now()));
        boolean isSuitable = Transfers.revalidateMove(volumes, transfer, view).isEmpty();
        boolean isServed = VolumeClaims.tasksMounting(volumes, view).stream()
                .anyMatch(task -> task.status().isReady() && task.pace().crashes() == 0);
        boolean hasMoreWrites =
                first.standbys().takeover().filter(Standby.Failover::isLossless).isEmpty();
        if (!Transfers.isUp(first.owner(), view)) {
            Optional<StandbyGroup> group = StandbyGroup.of(first, view);
            if (group.flatMap(StandbyGroup::fallback).isPresent()) {
                if (!group.get().isAutomatic()
                        || group.get().writers(view).stream().noneMatch(Task::isLeased)) {
                    end(volumes, Optional.empty(), turn);
                }
            } else if (group.isPresent() && isSuitable && turn.isReachable(previous.id())) {
                failOverAgain(group.get(), transfer, turn);
            }
        } else if (isServed && !(isSuitable && hasMoreWrites && !previous.isFlapping())) {
            end(volumes, Optional.empty(), turn);
        } else if (isSuitable) {
            Transfers.begin(volumes, transfer, turn);
        }
    }

    /// Recovers from a second node failure after a volume failover, by switching back to the original node's copy.
    /// Applies only if the second node had not replicated the volumes yet, and the data loss is within the
    /// accepted limit. A swarm with nodes of 0.4.0 needs this, because it records no [Fallbacks].
    private static void failOverAgain(StandbyGroup group, Volume.Transfer transfer, Turn turn) {
        View view = turn.view();
        Optional<Standby.Failover> failover = group.origin().standbys().takeover();
        boolean graceIsOver = view.nodes().find(group.owner()).stream()
                .allMatch(owner -> !owner.isInPlannedStop()
                        && !turn.adjustForClockJumps(owner.meta().updatedAt())
                                .plus(Fences.LEASE)
                                .isAfter(turn.now()));
        if (failover.isEmpty()
                || !graceIsOver
                || !group.isAutomatic()
                || group.copy().isPresent()) {
            return;
        }
        Duration loss = group.lossSince(failover.get().at(), turn.now());
        if (group.writers(view).isEmpty()
                && Failovers.isNeededByTask(group, view)
                && loss.compareTo(group.acceptedLoss()) <= 0) {
            Node target = view.nodes().require(transfer.target());
            for (Volume volume : group.volumes()) {
                turn.put(volume.failBackTo(target, transfer.id(), turn.now()));
                turn.decide(new Decision.Failover(
                        volume,
                        volume.home().hostname(),
                        target.hostname(),
                        VolumeReason.NODE_DOWN,
                        loss,
                        Decision.Initiator.LEADER));
            }
        }
    }

    /// Continues moving volumes back to the node that owned the volumes before a failover. Enters the next phase,
    /// or aborts if a node is down or no longer suitable.
    static void advance(List<Volume> volumes, Turn turn) {
        View view = turn.view();
        Volume first = volumes.getFirst();
        Volume.Transfer transfer = first.transfer().orElseThrow();
        boolean isUnchanged = volumes.stream()
                .allMatch(volume -> volume.transfer().orElseThrow().progress().isDone());
        boolean bothNodesAreUp =
                Transfers.isUp(first.owner(), view) && Transfers.isUp(Optional.of(transfer.target()), view);
        boolean allAreOffered = findCompanions(first, view).stream().allMatch(Failbacks::isOfferedByPreviousOwner);
        if (!bothNodesAreUp
                || !allAreOffered
                || Transfers.revalidateMove(volumes, transfer, view).isPresent()) {
            volumes.forEach(volume ->
                    turn.put(volume.withFailbackEnded(volume.standbys().failback())));
            return;
        }
        switch (transfer.phase()) {
            case COPYING -> {
                if (isUnchanged && new VolumeDisruptions(turn).tryDisrupt(volumes)) {
                    Transfers.enterPhase(volumes, Volume.Phase.STOPPING, turn);
                }
            }
            case STOPPING -> {
                if (volumes.stream().allMatch(volume -> Transfers.isStopped(volume, view))) {
                    Transfers.enterPhase(volumes, Volume.Phase.FINISHING, turn);
                }
            }
            case FINISHING -> {
                if (isUnchanged) {
                    commit(volumes, transfer, turn);
                }
            }
        }
    }

    /// Completes a failback: returns the volumes to the node that owned the volumes before the failover, and
    /// records this in the decision history.
    private static void commit(List<Volume> volumes, Volume.Transfer transfer, Turn turn) {
        View view = turn.view();
        Node target = view.nodes().require(transfer.target());
        for (Volume volume : volumes) {
            turn.put(Fallbacks.record(volume, volume.failBackTo(target, transfer.id(), turn.now()), view, turn));
            turn.decide(new Decision.FailoverUndone(
                    volume, volume.home().hostname(), target.hostname(), VolumeReason.OWNER_RETURNED));
        }
    }

    /// Ends the failback attempt of these volumes.
    ///
    /// @param next the failback to keep pending; empty makes the failover final
    private static void end(List<Volume> volumes, Optional<Standbys.Failback> next, Turn turn) {
        for (Volume volume : volumes) {
            if (!volume.withFailbackEnded(next).equals(volume)) {
                turn.put(volume.withFailbackEnded(next));
            }
        }
    }
}
