package io.panal.core.manager.volumes;

import io.panal.core.manager.scheduler.DisruptionBudget;
import io.panal.core.manager.turn.Turn;
import io.panal.core.model.Node;
import io.panal.core.model.Standby;
import io.panal.core.model.Task;
import io.panal.core.model.TaskState;
import io.panal.core.model.Volume;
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

/// Reconciles standbys (volume replicas) in each turn: places the standbys, schedules replication rounds, and
/// triggers failovers. The only in-memory state is when to examine each volume again.
final class StandbySteps {
    private static final Duration RETRY_DELAY = Duration.ofSeconds(5);
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
    /// Limits how long the first replication round waits for a starting task.
    private static final Duration START_TIMEOUT = Duration.ofMinutes(1);

    /// The time after a task's start that a program without a health check gets to create or recover files.
    private static final Duration SETTLING_TIME = Duration.ofSeconds(15);

    private final Map<String, Instant> recheckTimes = new TreeMap<>();
    private final NavigableSet<Recheck> byTime =
            new TreeSet<>(Comparator.comparing(Recheck::at).thenComparing(Recheck::volume));
    /// The origin volumes of the groups whose replication round is due, or is running subject to a disruption
    /// budget.
    private final NavigableSet<String> awaitingAdmission = new TreeSet<>();

    /// The names of the volumes whose standbys [#examineQueued] has yet to examine.
    private final NavigableSet<String> queued = new TreeSet<>();

    /// A timer for examining a volume's standby again.
    private record Recheck(Instant at, String volume) {}

    Instant wakeAt() {
        if (!queued.isEmpty()) {
            return Instant.EPOCH;
        }
        return byTime.isEmpty() ? Instant.MAX : byTime.first().at();
    }

    /// Removes the expired timers, and returns the names of the volumes to examine.
    List<String> takeDue(Instant now) {
        List<String> names = new ArrayList<>();
        while (!byTime.isEmpty() && !byTime.first().at().isAfter(now)) {
            names.add(byTime.removeFirst().volume());
        }
        names.forEach(recheckTimes::remove);
        return names;
    }

    private void recheckAt(StandbyGroup group, Instant at) {
        String name = group.origin().name();
        Optional.ofNullable(recheckTimes.put(name, at))
                .ifPresent(previous -> byTime.remove(new Recheck(previous, name)));
        byTime.add(new Recheck(at, name));
    }

    void enqueue(String volume) {
        queued.add(volume);
    }

    /// Reconciles the standbys of the queued volumes, once per group, until the turn's batch is full.
    void examineQueued(Turn turn, UnclaimedVolumes disks) {
        while (!queued.isEmpty() && !turn.isFull()) {
            String name = queued.removeFirst();
            turn.clearSuspect();
            if (turn.view().mounts().usersOf(name).stream().allMatch(user -> turn.tryWorkOn(user.service()))) {
                turn.view().volumeNamed(name).ifPresent(volume -> examine(volume, turn, disks));
            }
        }
    }

    /// Reconciles the standby of a volume's group: places the standby, fails over if due, and schedules or cancels
    /// the next replication round.
    private void examine(Volume volume, Turn turn, UnclaimedVolumes disks) {
        Optional<StandbyGroup> found = StandbyGroup.of(volume, turn.view());
        found.ifPresent(group -> group.volumes().forEach(member -> queued.remove(member.name())));
        if (found.isEmpty()) {
            // While the owner is lost, the standby may be the only copy.
            if (VolumeWaits.explainUnreachable(volume, turn.view()).isEmpty()) {
                storeIfStandbysChanged(
                        List.of(volume.withStandbys(volume.standbys().retire(_ -> true))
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
        } else if (!group.isRunning() && dueAt(group, turn.view()).isAfter(turn.now())) {
            boolean mayLeave = group.standby().flatMap(Standby::outage).isPresent()
                    || turn.view().nodes().require(group.owner()).spec().availability() == Node.Availability.DRAIN;
            recheckAt(group, mayLeave ? turn.now().plus(POLL_INTERVAL) : dueAt(group, turn.view()));
        } else if (!group.isRunning() || hasDisruptionBudget(group, turn.view())) {
            awaitingAdmission.add(group.origin().name());
            recheckAt(group, DisruptionBudget.retryAt(turn));
        }
    }

    /// Returns true if the group's services were removed, and a replication round would miss the last writes of
    /// the stopping tasks.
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
                return followsFailover && settledAt(task).isAfter(turn.now());
            }
            boolean isInitializing = task.status().hasProcess()
                    && task.pace().crashes() == 0
                    && task.status().timestamp().plus(START_TIMEOUT).isAfter(turn.now());
            return task.isAssigned() ? isNew || isInitializing : followsFailover;
        });
    }

    /// Returns when a running task has had enough time to create or recover files; [Instant#MAX] if the task has
    /// not run.
    private static Instant settledAt(Task task) {
        return task.pace()
                .runningSince()
                .map(since -> since.plus(SETTLING_TIME))
                .orElse(Instant.MAX);
    }

    /// Returns true if the standby's copy is empty only because the service had not yet created any files. Such a
    /// copy is invalid, because a failover would start the service without data.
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

    /// Returns when the next replication round starts. A first copy from a service's first seconds is refreshed
    /// early.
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

    /// Returns true if the running replication round omits a volume of the group, whose copy would then be from a
    /// different point in time.
    private static boolean isPartial(StandbyGroup group) {
        return group.isRunning()
                && group.volumes().stream()
                        .anyMatch(volume -> volume.runningRound().isEmpty());
    }

    private static boolean hasDisruptionBudget(StandbyGroup group, View view) {
        return group.volumes().stream().anyMatch(volume -> VolumeDisruptions.hasBudget(volume, view));
    }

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
        return !group.isLost(view) && standbyIsUp && volumesAreIdle;
    }

    /// Returns the regular start of the next replication round. Failed rounds are retried with a backoff of up to
    /// the standby interval. After a round has paused the tasks, the tasks run at least as long as the pause.
    private static Instant nextRoundAt(StandbyGroup group) {
        Standby standby = group.standby().orElseThrow();
        Instant last = standby.round().startedAt();
        Optional<Standby.Copy> made =
                group.copy().filter(copy -> copy.round() == standby.round().number());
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

    /// Starts the due replication rounds, longest waiting first, and cancels the rounds that a disruption budget
    /// no longer allows.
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

    private static boolean hasCommonStandby(StandbyGroup group) {
        return group.volumes().stream()
                        .map(volume -> volume.standby().map(Standby::id))
                        .distinct()
                        .count()
                == 1;
    }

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
