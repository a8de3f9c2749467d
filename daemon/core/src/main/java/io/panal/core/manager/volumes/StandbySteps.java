package io.panal.core.manager.volumes;

import io.panal.api.model.Node;
import io.panal.api.model.Standby;
import io.panal.api.model.Task;
import io.panal.api.model.TaskState;
import io.panal.api.model.Volume;
import io.panal.core.manager.scheduler.DisruptionBudget;
import io.panal.core.manager.turn.Turn;
import io.panal.core.store.View;
import io.panal.core.volume.StandbyGroup;
import io.panal.core.volume.UnclaimedVolumes;
import io.panal.core.volume.VolumeWaits;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/// Reconciles standbys (volume replicas on other nodes): places the standbys, schedules replication rounds, and
/// triggers failovers. The only in-memory state is when to examine each volume again.
final class StandbySteps {
    /// The delay before rechecking volumes that are not being replicated. Also the initial backoff after a failed
    /// replication.
    private static final Duration RETRY_DELAY = Duration.ofSeconds(5);
    /// The interval for rechecking replicated volumes while a failover, switchover or task start is imminent.
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
    /// Limits how long a volume's first replication to a standby node is postponed while a task is still starting.
    private static final Duration START_TIMEOUT = Duration.ofMinutes(1);

    /// The assumed time that a newly started task without a health check needs to create or recover the files in a
    /// replicated volume.
    private static final Duration SETTLING_TIME = Duration.ofSeconds(15);

    /// The time at which to examine each volume's replication again, by volume name.
    private final Map<String, Instant> recheckTimes = new TreeMap<>();
    /// The timers for examining volumes' replication again, earliest first.
    private final NavigableSet<Recheck> byTime =
            new TreeSet<>(Comparator.comparing(Recheck::at).thenComparing(Recheck::volume));
    /// The volumes that wait for [#admitRounds] to start replication, or to recheck a service's limit of
    /// unavailable replicas. Volumes that replicate together have a single entry, under the name of the group's
    /// origin volume.
    private final NavigableSet<String> awaitingAdmission = new TreeSet<>();

    /// The names of the volumes whose standby replicas [#examineQueued] has yet to reconcile.
    private final NavigableSet<String> queued = new TreeSet<>();

    /// A timer for reconciling a volume's standby replica again.
    private record Recheck(Instant at, String volume) {}

    /// Returns when a volume's replication next needs attention: [Instant#EPOCH] for now, or [Instant#MAX] for
    /// never.
    Instant wakeAt() {
        if (!queued.isEmpty()) {
            return Instant.EPOCH;
        }
        return byTime.isEmpty() ? Instant.MAX : byTime.first().at();
    }

    /// Returns the names of the volumes whose standby replicas are due for reconciliation, and removes the expired
    /// timers.
    List<String> takeDue(Instant now) {
        List<String> names = new ArrayList<>();
        while (!byTime.isEmpty() && !byTime.first().at().isAfter(now)) {
            names.add(byTime.removeFirst().volume());
        }
        names.forEach(recheckTimes::remove);
        return names;
    }

    /// Sets the timer for reconciling the volume group's replication again, replacing any previous timer.
    private void recheckAt(StandbyGroup group, Instant at) {
        String name = group.origin().name();
        Optional.ofNullable(recheckTimes.put(name, at))
                .ifPresent(previous -> byTime.remove(new Recheck(previous, name)));
        byTime.add(new Recheck(at, name));
    }

    /// Queues a volume, by name, so that [#examineQueued] reconciles the volume's standby replica.
    void enqueue(String volume) {
        queued.add(volume);
    }

    /// Reconciles the standby replicas of the queued volumes, until the current Raft batch is full. Volumes that
    /// are replicated together are reconciled only once.
    void examineQueued(Turn turn, UnclaimedVolumes disks) {
        while (!queued.isEmpty() && !turn.isFull()) {
            String name = queued.removeFirst();
            if (turn.tryWorkOnVolume(name)) {
                turn.view().volumeNamed(name).ifPresent(volume -> examine(volume, turn, disks));
            }
        }
    }

    /// Reconciles the standby replica of a volume, and of the volumes replicated together with that volume.
    /// Chooses the replica's node, fails over if due, and schedules or cancels the next replication pass.
    private void examine(Volume volume, Turn turn, UnclaimedVolumes disks) {
        Optional<StandbyGroup> found = StandbyGroup.of(volume, turn.view());
        found.ifPresent(group -> group.volumes().forEach(member -> queued.remove(member.name())));
        if (found.isEmpty()) {
            // While the owner is lost, the standby may be the only copy.
            if (VolumeWaits.explainUnreachable(volume, turn.view()).isEmpty()) {
                storeIfStandbysChanged(
                        List.of(volume.withStandbys(volume.standbys().retire(_ -> true))
                                .withFallback(Optional.empty())
                                .withLastWriteAt(Optional.empty())),
                        turn);
            }
            return;
        }
        StandbyGroup group = LastWrites.update(
                found.get().withVolumes(StandbyPlacement.assignStandby(found.get(), turn, disks)), turn);
        storeIfStandbysChanged(group.volumes(), turn);
        if (group.volumes().stream().anyMatch(member -> member.handover().isPresent())
                || Failovers.reconcile(group, turn)) {
            recheckAt(group, turn.now().plus(POLL_INTERVAL));
        } else if (!canReplicate(group, turn.view())) {
            updateStandbys(group, Standby::withRoundCancelled, turn);
            boolean isNear = group.isLost(turn.view())
                    && Failovers.obstacleToAuto(group, turn.view(), turn.now()).isEmpty();
            recheckAt(group, turn.now().plus(isNear ? POLL_INTERVAL : RETRY_DELAY));
        } else if (hasPrematureCopy(group, turn.view())) {
            updateStandbys(group, Standby::withoutCopy, turn);
            recheckAt(group, turn.now());
        } else if (group.isDormant() || outlivesServices(group)) {
            updateStandbys(group, Standby::withRoundCancelled, turn);
            recheckAt(group, turn.now().plus(RETRY_DELAY));
        } else if (isPartial(group)) {
            updateStandbys(group, Standby::withRoundCancelled, turn);
            recheckAt(group, turn.now());
        } else if (awaitsStart(group, turn)) {
            recheckAt(group, turn.now().plus(POLL_INTERVAL));
        } else if (!group.isRunning() && hasReturned(found.get(), group)) {
            // Failures from before the outage do not lengthen the wait after the next one.
            updateStandbys(group, Standby::withoutFailure, turn);
            awaitingAdmission.add(group.origin().name());
            recheckAt(group, DisruptionBudget.retryAt(turn));
        } else if (!group.isRunning() && dueAt(group, turn.view()).isAfter(turn.now())) {
            boolean mayLeave = group.standby().flatMap(Standby::outage).isPresent()
                    || turn.view().nodes().require(group.owner()).spec().availability() == Node.Availability.DRAIN;
            recheckAt(group, mayLeave ? turn.now().plus(POLL_INTERVAL) : dueAt(group, turn.view()));
        } else if (!group.isRunning() || hasDisruptionBudget(group, turn.view())) {
            awaitingAdmission.add(group.origin().name());
            recheckAt(group, DisruptionBudget.retryAt(turn));
        }
    }

    /// Returns whether the standby's node has just become fit again, as after an outage. Its next round then does
    /// not wait for the interval, because whatever has hit that node may hit the owner next.
    private static boolean hasReturned(StandbyGroup before, StandbyGroup after) {
        Optional<Standby> unfit =
                before.standby().filter(standby -> standby.unfitSince().isPresent());
        Optional<Standby> fit =
                after.standby().filter(standby -> standby.unfitSince().isEmpty());
        return unfit.isPresent() && unfit.map(Standby::id).equals(fit.map(Standby::id));
    }

    /// Returns whether replicating the volumes of removed services would be premature, because the replication
    /// would miss the last writes of the stopping tasks.
    private static boolean outlivesServices(StandbyGroup group) {
        Instant startedAt = group.standby().orElseThrow().round().startedAt();
        return group.isUnused()
                && group.lastWriteAt()
                        .map(last -> group.isRunning() && startedAt.isBefore(last))
                        .orElse(true);
    }

    /// Returns true if the first replication round must wait for a task to start. The round would otherwise copy
    /// an empty directory or a partial installation, or slow down the recovery after a failover.
    private static boolean awaitsStart(StandbyGroup group, Turn turn) {
        Standby.Round round = group.standby().orElseThrow().round();
        if (round.number() > 0) {
            return false;
        }
        boolean isNew = round.startedAt().plus(START_TIMEOUT).isAfter(turn.now());
        boolean followsFailover = group.origin()
                .standbys()
                .takeover()
                .filter(last -> last.at().plus(START_TIMEOUT).isAfter(turn.now()))
                .isPresent();
        return group.desiredTasks(turn.view()).filter(Task::isLive).anyMatch(task -> {
            if (task.status().isReady()) {
                return followsFailover
                        && group.copy().isEmpty()
                        && settledAt(task).isAfter(turn.now());
            }
            boolean isInitializing = task.status().hasProcess()
                    && task.pace().crashes() == 0
                    && task.status().timestamp().plus(START_TIMEOUT).isAfter(turn.now());
            return task.isAssigned() ? isNew || isInitializing : followsFailover;
        });
    }

    /// Returns when a newly started task has had enough time to create or recover files, so that the volume is
    /// worth replicating; [Instant#MAX] if the task has not run.
    private static Instant settledAt(Task task) {
        return task.pace()
                .runningSince()
                .map(since -> since.plus(SETTLING_TIME))
                .orElse(Instant.MAX);
    }

    /// Returns true if the volumes' standby replica is empty only because the service had not yet created any
    /// files. Such a copy is invalid, because a failover would start the service without data.
    private static boolean hasPrematureCopy(StandbyGroup group, View view) {
        return group.copy()
                .filter(copy -> copy.isEmpty() && !group.isRunning())
                .filter(copy -> group.sizeBytes() > 0
                        || (copy.took().isZero()
                                && group.desiredTasks(view)
                                        .filter(task -> task.status().state() != TaskState.COMPLETE)
                                        .anyMatch(task -> settledAt(task).isAfter(copy.at()))))
                .isPresent();
    }

    /// Returns when the next replication round starts. The round starts early if the first copy was taken while
    /// the service was still starting up.
    private static Instant dueAt(StandbyGroup group, View view) {
        long lastRound = group.standby().orElseThrow().round().number();
        Stream<Instant> renewals =
                group.copy().filter(copy -> copy.took().isZero() && copy.round() == lastRound).stream()
                        .flatMap(first -> group.desiredTasks(view)
                                .map(StandbySteps::settledAt)
                                .filter(first.at()::isBefore));
        return Stream.concat(Stream.of(nextRoundAt(group)), renewals)
                .min(Comparator.naturalOrder())
                .orElseThrow();
    }

    /// Returns whether the running replication pass omits any of the volumes that must be replicated together. The
    /// replicas would then be from different points in time.
    private static boolean isPartial(StandbyGroup group) {
        return group.isRunning()
                && group.volumes().stream()
                        .anyMatch(volume -> volume.runningRound().isEmpty());
    }

    /// Returns true if a service that mounts any of the volumes limits the number of unavailable replicas.
    private static boolean hasDisruptionBudget(StandbyGroup group, View view) {
        return group.volumes().stream().anyMatch(volume -> VolumeDisruptions.hasBudget(volume, view));
    }

    /// Returns true if the source and the replica's node are available, and all volumes are ready and not
    /// switching nodes.
    private static boolean canReplicate(StandbyGroup group, View view) {
        boolean standbyIsUp = group.standby()
                .map(Standby::node)
                .flatMap(view.nodes()::find)
                .filter(node -> !node.isDown())
                .isPresent();
        boolean volumesAreIdle = group.volumes().stream()
                .allMatch(volume -> !volume.isHeld()
                        && volume.handover().isEmpty()
                        && Transfers.explainNotReady(volume).isEmpty());
        return !group.isLost(view) && standbyIsUp && volumesAreIdle && !group.awaitsInheritance();
    }

    /// Returns when the volumes are next due for replication to the standby node. A failed replication is retried
    /// with a backoff of at most the configured interval. If a replication has paused the tasks, the next
    /// replication waits at least as long as that pause.
    private static Instant nextRoundAt(StandbyGroup group) {
        Standby standby = group.standby().orElseThrow();
        Instant last = standby.round().startedAt();
        Optional<Standby.Copy> made = group.copy()
                .filter(copy ->
                        !copy.isInherited() && copy.round() == standby.round().number());
        if (made.isPresent()) {
            return last.plus(Collections.max(
                    List.of(group.interval(), made.get().took().plus(made.get().pause()))));
        }
        Duration failing =
                Duration.between(standby.failure().map(Standby.Failure::since).orElse(last), last);
        return standby.round().number() == 0
                ? last
                : last.plus(Collections.min(List.of(group.interval(), failing.plus(RETRY_DELAY))));
    }

    /// Starts the volume replication passes that are due, longest waiting first. Cancels a pass if pausing the
    /// volumes' tasks would exceed a service's disruption budget.
    void admitRounds(Turn turn) {
        if (awaitingAdmission.isEmpty()) {
            return;
        }
        turn.clearSuspect();
        View view = turn.view();
        List<StandbyGroup> groups = awaitingAdmission.stream()
                .flatMap(name -> view.volumeNamed(name).flatMap(volume -> StandbyGroup.of(volume, view)).stream())
                .filter(group -> canReplicate(group, view) && hasCommonStandby(group))
                .distinct()
                .sorted(Comparator.comparing((StandbyGroup group) -> !group.isRunning())
                        .thenComparing(StandbySteps::nextRoundAt))
                .toList();
        awaitingAdmission.clear();
        var budgets = new VolumeDisruptions(turn);
        for (StandbyGroup group : groups) {
            if (turn.isFull()) {
                recheckAt(group, turn.now());
            } else if (hasDisruptionBudget(group, view) && !budgets.tryDisrupt(group.volumes())) {
                updateStandbys(group, Standby::withRoundCancelled, turn);
            } else if (!group.isRunning()) {
                long number = nextRoundNumber(group, turn);
                updateStandbys(group, standby -> standby.withRoundStarted(number, turn.now()), turn);
            }
        }
    }

    /// Returns the number for a new replication round. The number is at least the epoch time in milliseconds, so
    /// numbers keep increasing after a restore of the swarm's state.
    static long nextRoundNumber(StandbyGroup group, Turn turn) {
        return Math.max(
                group.standby().orElseThrow().round().number() + 1, turn.now().toEpochMilli());
    }

    /// Returns whether all volumes that are replicated together are assigned to the same standby replica, compared
    /// by ID.
    private static boolean hasCommonStandby(StandbyGroup group) {
        return group.volumes().stream()
                        .map(volume -> volume.standby().map(Standby::id))
                        .distinct()
                        .count()
                == 1;
    }

    /// Updates the replication state of volumes that are replicated together. Applies `change` to each volume's
    /// standby replica record, and stores the changed volumes.
    private static void updateStandbys(StandbyGroup group, UnaryOperator<Standby> change, Turn turn) {
        storeIfStandbysChanged(
                group.volumes().stream()
                        .map(volume -> volume.standby()
                                .map(change)
                                .map(volume::withStandby)
                                .orElse(volume))
                        .toList(),
                turn);
    }

    /// Stores only the volumes whose replication state differs from the cluster state.
    private static void storeIfStandbysChanged(List<Volume> volumes, Turn turn) {
        View view = turn.view();
        for (Volume volume : volumes) {
            if (!view.volumes().require(volume.id()).standbys().equals(volume.standbys())) {
                turn.put(volume);
                turn.countPayload(VolumeSteps.CHANGE_BYTES);
            }
        }
    }
}
