package io.panal.simulator;

import io.panal.api.model.Id;
import io.panal.api.model.Volume;
import io.panal.core.agent.VolumeOrder;
import io.panal.core.agent.VolumeReports;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Simulates a machine's standby replicas of other nodes' volumes.
///
/// Each replication pass has three separate steps: read on the source, commit here, and report. Either machine can
/// fail between the steps.
final class SimulatedStandbys {
    /// The simulation's virtual clock and event queue.
    private final World world;
    /// The simulated host that stores the volume replicas.
    private final SimulatedMachine machine;
    /// Gives access to the other machines' volumes, as the sources of replication.
    private final VolumeInvariants invariants;
    /// Runs an action after a delay, unless the daemon has exited by then.
    private final BiConsumer<Duration, Runnable> scheduler;

    /// This machine's replicas of other nodes' volumes, keyed by volume ID followed by standby ID.
    private final Map<String, StandbyCopy> copies = new TreeMap<>();

    /// The results of volume replication passes, keyed by standby ID followed by the pass number. A result is
    /// empty while the pass runs.
    private final Map<String, Optional<VolumeReports.OrderStatus>> rounds = new TreeMap<>();

    /// The desired state of this node's volumes, as last sent by the leader.
    private List<VolumeOrder> orders = List.of();

    /// The additional time for a round that has no copy to start from.
    private Duration firstCopyTime = Duration.ZERO;

    /// Whether this machine refuses each replication pass, because the pass does not fit on the disk.
    private boolean lacksRoom;

    /// A complete standby copy of a volume.
    ///
    /// @param round the number of the replication round that produced the copy
    /// @param capturedAt the true time at which the data was read on the source
    record StandbyCopy(SimulatedVolumes.Copy copy, long round, Instant capturedAt) {}

    /// Creates a machine's standby store, without any copies.
    ///
    /// @param scheduler the function that runs an action after a delay, unless the daemon has exited by then
    SimulatedStandbys(
            World world,
            SimulatedMachine machine,
            VolumeInvariants invariants,
            BiConsumer<Duration, Runnable> scheduler) {
        this.world = world;
        this.machine = machine;
        this.invariants = invariants;
        this.scheduler = scheduler;
    }

    /// Makes each round that must copy a whole volume take this much longer, as for a large volume.
    void delayFirstCopies(Duration time) {
        firstCopyTime = time;
    }

    /// Discards the status of all replication passes. The volume replicas stay on disk.
    void onDaemonExit() {
        rounds.clear();
    }

    /// Makes this machine refuse all replication passes for lack of room, or accept them again.
    void refuseRounds(boolean isFull) {
        lacksRoom = isFull;
    }

    /// Stores the desired state of this node's volumes, which the leader has sent.
    void onOrders(List<VolumeOrder> next) {
        orders = next;
    }

    /// Returns whether this machine stores the volume's replica with the given standby ID.
    boolean has(Id<Volume> volume, String standby) {
        return copies.containsKey(volume + standby);
    }

    /// Returns the volume's replica with the given standby ID, if stored on this machine.
    Optional<StandbyCopy> find(Id<Volume> volume, String standby) {
        return Optional.ofNullable(copies.get(volume + standby));
    }

    /// Makes a previous owner's copy the standby with the given ID, as of round 0.
    void inherit(String standby, SimulatedVolumes.Copy copy, Instant now) {
        copies.put(copy.volume() + standby, new StandbyCopy(copy, 0, now));
    }

    /// Returns the number of volume replicas on this machine.
    int count() {
        return copies.size();
    }

    /// Deletes and returns the volume's replica with the given standby ID, if present.
    Optional<StandbyCopy> remove(Id<Volume> volume, String standby) {
        return Optional.ofNullable(copies.remove(volume + standby));
    }

    /// Starts the requested replication pass for a volume's replica, if not yet started. Returns the replica's
    /// status for the leader, if any.
    Optional<VolumeReports.OrderStatus> reconcile(VolumeOrder order, VolumeOrder.KeepStandby keep) {
        if (machine.disk() == DiskState.UNMOUNTED) {
            return Optional.of(new VolumeReports.NoStandby(keep.standby()));
        }
        String round = keep.standby() + keep.round();
        if (keep.source().isPresent() && rounds.putIfAbsent(round, Optional.empty()) == null) {
            Duration delay =
                    randomStepDelay().plus(has(order.volume(), keep.standby()) ? Duration.ZERO : firstCopyTime);
            scheduler.accept(delay, () -> runRound(keep, delay));
        }
        return rounds.getOrDefault(round, Optional.empty())
                .or(() -> has(order.volume(), keep.standby())
                        ? Optional.empty()
                        : Optional.of(new VolumeReports.NoStandby(keep.standby())));
    }

    /// Returns a random duration for one step of a replication pass, scaled by the disk's slowness.
    private Duration randomStepDelay() {
        return world.randomDuration(100, 1500).multipliedBy(machine.slowness());
    }

    /// Returns the leader's instructions for all volumes that are replicated together in the given pass.
    private List<VolumeOrder> ordersOf(VolumeOrder.KeepStandby keep) {
        return orders.stream()
                .filter(order -> order.role() instanceof VolumeOrder.KeepStandby other
                        && other.standby().equals(keep.standby())
                        && other.round() == keep.round())
                .toList();
    }

    /// Simulates one replication pass: reads a group of volumes from the source at the same moment, later commits
    /// the copies atomically, and records the result.
    private void runRound(VolumeOrder.KeepStandby keep, Duration after) {
        if (lacksRoom) {
            var refusal = new VolumeReports.RoundFailed(keep.standby(), keep.round(), "its disk is full", true);
            rounds.put(keep.standby() + keep.round(), Optional.of(refusal));
            return;
        }
        SimulatedVolumes source = invariants.diskOf(keep.source().orElseThrow().node());
        Predicate<VolumeOrder.ServeStandby> allows = serve -> serve.standby().equals(keep.standby())
                && serve.to().equals(machine.id())
                && serve.round() == keep.round()
                && (keep.isLast() ? serve.isLast() : source.isWritable());
        Map<String, StandbyCopy> journal = new TreeMap<>();
        for (VolumeOrder order : ordersOf(keep)) {
            source.send(
                            order.name(),
                            ownership -> ownership.standby().filter(allows).isPresent(),
                            machine)
                    .ifPresent(copy -> journal.put(
                            order.volume() + keep.standby(), new StandbyCopy(copy, keep.round(), world.now())));
        }
        boolean isComplete = journal.size() == ordersOf(keep).size();
        scheduler.accept(randomStepDelay(), () -> {
            boolean commits = isComplete
                    && !ordersOf(keep).isEmpty()
                    && !journal.isEmpty()
                    && journal.keySet().stream()
                            .flatMap(key -> Stream.ofNullable(copies.get(key)))
                            .allMatch(old -> old.round() <= keep.round());
            if (commits) {
                copies.putAll(journal);
            }
            VolumeReports.OrderStatus result = commits
                    ? new VolumeReports.RoundDone(
                            keep.standby(),
                            keep.round(),
                            after,
                            after.dividedBy(4),
                            "",
                            journal.values().stream()
                                    .allMatch(standbyCopy -> standbyCopy.copy().rows() == 0))
                    : new VolumeReports.RoundFailed(keep.standby(), keep.round(), "the copy broke off", false);
            scheduler.accept(randomStepDelay(), () -> rounds.put(keep.standby() + keep.round(), Optional.of(result)));
        });
    }
}
