package io.panal.simulator;

import io.panal.core.agent.VolumeOrder;
import io.panal.core.agent.VolumeReports;
import io.panal.core.model.Id;
import io.panal.core.model.Volume;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Simulates the standby replicas of volumes on a machine. A replication round is captured on the source,
/// committed here and reported at three separate times, so that either machine can fail in between.
final class SimulatedStandbys {
    private final World world;
    private final SimulatedMachine machine;
    private final VolumeInvariants invariants;
    private final BiConsumer<Duration, Runnable> scheduler;

    /// The standby copies on this machine's disk, keyed by volume ID followed by standby ID.
    private final Map<String, StandbyCopy> copies = new TreeMap<>();

    /// The results of replication rounds, keyed by standby ID followed by round number. A result is empty while
    /// the round runs.
    private final Map<String, Optional<VolumeReports.OrderStatus>> rounds = new TreeMap<>();

    private List<VolumeOrder> orders = List.of();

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

    void onDaemonExit() {
        rounds.clear();
    }

    void onOrders(List<VolumeOrder> next) {
        orders = next;
    }

    boolean has(Id<Volume> volume, String standby) {
        return copies.containsKey(volume + standby);
    }

    Optional<StandbyCopy> find(Id<Volume> volume, String standby) {
        return Optional.ofNullable(copies.get(volume + standby));
    }

    int count() {
        return copies.size();
    }

    Optional<StandbyCopy> remove(Id<Volume> volume, String standby) {
        return Optional.ofNullable(copies.remove(volume + standby));
    }

    /// Starts the ordered replication round if not yet started, and returns the standby's status for the leader,
    /// if any.
    Optional<VolumeReports.OrderStatus> reconcile(VolumeOrder order, VolumeOrder.KeepStandby keep) {
        if (machine.disk() == DiskState.UNMOUNTED) {
            return Optional.of(new VolumeReports.NoStandby(keep.standby()));
        }
        String round = keep.standby() + keep.round();
        if (keep.source().isPresent() && rounds.putIfAbsent(round, Optional.empty()) == null) {
            Duration delay = randomStepDelay();
            scheduler.accept(delay, () -> runRound(keep, delay));
        }
        return rounds.getOrDefault(round, Optional.empty())
                .or(() -> has(order.volume(), keep.standby())
                        ? Optional.empty()
                        : Optional.of(new VolumeReports.NoStandby(keep.standby())));
    }

    private Duration randomStepDelay() {
        return world.randomDuration(100, 1500).multipliedBy(machine.slowness());
    }

    private List<VolumeOrder> ordersOf(VolumeOrder.KeepStandby keep) {
        return orders.stream()
                .filter(order -> order.role() instanceof VolumeOrder.KeepStandby other
                        && other.standby().equals(keep.standby())
                        && other.round() == keep.round())
                .toList();
    }

    /// Reads all volumes of a standby from the source at the same moment, and later commits the copies atomically
    /// and records the result.
    private void runRound(VolumeOrder.KeepStandby keep, Duration after) {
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
