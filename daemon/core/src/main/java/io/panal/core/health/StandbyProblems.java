package io.panal.core.health;

import io.panal.api.model.Condition.Kind;
import io.panal.api.model.Condition.Severity;
import io.panal.api.model.Finding;
import io.panal.api.model.Label;
import io.panal.api.model.Node;
import io.panal.api.model.Problem;
import io.panal.api.model.Standby;
import io.panal.api.model.Volume;
import io.panal.api.model.VolumeSettings;
import io.panal.api.reason.CommonText;
import io.panal.api.reason.Reason;
import io.panal.api.reason.ReasonKind;
import io.panal.api.reason.StandbyText;
import io.panal.api.text.Durations;
import io.panal.api.text.Sizes;
import io.panal.core.fence.Fences;
import io.panal.core.manager.scheduler.CopyNodes;
import io.panal.core.manager.scheduler.VolumeDestinations;
import io.panal.core.manager.volumes.Failovers;
import io.panal.core.store.View;
import io.panal.core.volume.StandbyGroup;
import io.panal.core.volume.VolumeWaits;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Reports standbys (replicas of volumes on other nodes) that are missing, lagging or too costly, and recent
/// failovers.
final class StandbyProblems {
    /// The minimum time for which a volume's replication may be late or failing before a warning.
    private static final Duration GRACE = Duration.ofSeconds(30);
    /// The time allowed for a volume's initial replication, in addition to the expected transfer time.
    private static final Duration FIRST_COPY_GRACE = Duration.ofMinutes(5);
    /// The transfer rate assumed when deciding whether a volume's initial replication is overdue.
    private static final long SLOWEST_BYTES_PER_SECOND = 5_000_000;

    /// The time for which an automatic volume failover is reported as a warning, long enough to reach every alert
    /// webhook. The failover stays listed as a note for a day.
    private static final Duration FAILOVER_WARNING_RETENTION = Duration.ofHours(1);

    /// The time for which a volume's failover stays in the list of problems.
    private static final Duration FAILOVER_NOTE_RETENTION = Duration.ofDays(1);

    /// The volumes being diagnosed, which are replicated together to another node.
    private final StandbyGroup group;
    /// The leader's cluster state and clock, from which volume replication is diagnosed.
    private final Observation observation;
    /// The volume name to use in messages. One name stands for all volumes that are replicated together.
    private final String volumeName;

    private StandbyProblems(StandbyGroup group, Observation observation) {
        this.group = group;
        this.observation = observation;
        volumeName = group.origin().name();
    }

    /// Returns the replication problems and recent failovers of all volumes.
    static List<Problem> of(Observation observation) {
        List<Problem> found = new ArrayList<>();
        for (Volume volume : observation.view().volumes().all()) {
            var object = new Problem.Subject("volume", volume.id().value(), volume.name());
            volume.standbys()
                    .takeover()
                    .filter(last -> !observation.hasLasted(last.at(), FAILOVER_NOTE_RETENTION))
                    .ifPresent(last -> found.add(Problem.of(object, failoverCondition(volume, last, observation))));
            StandbyGroup.of(volume, observation.view())
                    .filter(group -> group.origin().id().equals(volume.id()) && !group.isLost(observation.view()))
                    .ifPresent(group -> found.addAll(new StandbyProblems(group, observation).findAll(object)));
        }
        return found;
    }

    /// Reports a volume's recent failover to its replica, with the possible data loss and advice on the old copy.
    private static Finding failoverCondition(Volume volume, Standby.Failover last, Observation observation) {
        boolean isWarning = last.isAutomatic() && !observation.hasLasted(last.at(), FAILOVER_WARNING_RETENTION);
        Reason writes = last.loss().map(Standby::explainLoss).orElse(StandbyText.ALL_WRITES.with());
        Reason loss = last.isLossless()
                ? writes
                : StandbyText.WRITES_AFTER.with(writes, displayTime(last.copiedAt(), observation));
        Reason remedy = last.isLossless()
                ? StandbyText.REMOVE_OLD_COPY.with(last.from(), volume.name())
                : StandbyText.RESCUE_FROM_OLD_COPY.with(last.from(), volume.name());
        return new Finding(
                Kind.VOLUMES,
                "takeover/" + last.at().getEpochSecond(),
                isWarning ? Severity.WARNING : Severity.NOTE,
                observation.toWallClock(last.at()),
                StandbyText.STANDBY_TOOK_OVER.with(volume.name(), last.to(), last.from(), loss),
                remedy);
    }

    /// Returns the advice to fail an unavailable volume over to its replica, with the expected data loss.
    /// Without a complete replica, returns the advice to use a previous owner's copy, if there may be one.
    static Optional<Reason> failoverRemedy(Volume volume, Observation observation) {
        View view = observation.view();
        Optional<StandbyGroup> found =
                StandbyGroup.of(volume, view).filter(group -> group.copy().isPresent());
        if (found.isEmpty()) {
            return VolumeWaits.adviseEarlierCopy(volume, view);
        }
        StandbyGroup group = found.get();
        Instant now = observation.now().plus(observation.ahead());
        ReasonKind action = VolumeWaits.findDiskFault(volume, view).isPresent()
                ? StandbyText.COPY_OR_TAKE_OVER
                : StandbyText.TAKE_OVER;
        Reason remedy = action.with(
                volume.name(),
                displayTime(group.copy().orElseThrow().at(), observation),
                group.lastWriteAt().isPresent()
                        ? Standby.explainLoss(group.loss(now))
                        : StandbyText.WRITES_SINCE_THEN.with());
        Optional<String> obstacle = Failovers.obstacle(group, view);
        if (obstacle.isPresent() || !group.isAutomatic()) {
            return Optional.of(
                    obstacle.map(reason -> StandbyText.BUT.with(remedy, reason)).orElse(remedy));
        }
        return Optional.of(Failovers.obstacleToAuto(group, view, now)
                .map(reason -> StandbyText.NOT_AUTOMATIC.with(remedy, reason))
                .orElseGet(() -> StandbyText.AUTOMATIC.with(remedy, describeGrace(group, observation))));
    }

    /// Returns the ending of a sentence that states when the automatic failover will happen.
    private static Reason describeGrace(StandbyGroup group, Observation observation) {
        Optional<Instant> announcedAt = observation
                .view()
                .nodes()
                .find(group.owner())
                .flatMap(owner -> owner.status().stopAnnouncedAt());
        return announcedAt
                .map(at -> displayTime(at, observation).plus(Fences.PLANNED_STOP_GRACE))
                .or(() -> group.standby()
                        .flatMap(Standby::outage)
                        .filter(outage -> outage.fault() != Standby.Fault.DOWN || outage.followsBlackout())
                        .map(outage -> displayTime(outage.since(), observation).plus(Failovers.graceOf(outage))))
                .map(end -> StandbyText.UNLESS_SERVED_BY.with(end))
                .orElse(StandbyText.AFTER_LEASE.with());
    }

    /// Returns the problems of a volume's standby replica: not ready, too costly to update, or unable to fail over
    /// automatically.
    private List<Problem> findAll(Problem.Subject object) {
        Optional<Node> missed = group.standby()
                .map(Standby::node)
                .flatMap(observation.view().nodes()::find)
                .filter(NodeProblems::isUnexpectedlyDown);
        Optional<Finding> readiness = group.standby().isEmpty()
                ? findMissingStandby()
                : findUnsuitableNode()
                        .or(this::findReplicationLag)
                        .or(this::findMissingImage)
                        .or(this::findFirstCopy);
        return Stream.concat(
                        readiness.map(what -> Problem.of(object, what).withRootCause(missed)).stream(),
                        Stream.of(group.copy().flatMap(this::findCostlyRound), findAutoFailoverObstacle())
                                .flatMap(Optional::stream)
                                .map(what -> Problem.of(object, what)))
                .toList();
    }

    /// Returns a warning that explains why no second node hosts the volume's requested replica.
    private Optional<Finding> findMissingStandby() {
        if (group.origin().condition().state() != Volume.State.PRESENT) {
            return Optional.empty();
        }
        boolean isSuited = VolumeDestinations.forStandby(
                        group.group(), node -> !node.equals(group.owner()), observation.view())
                .isPresent();
        CopyNodes allowed = CopyNodes.of(group.volumes(), observation.view());
        boolean isAllowed = VolumeDestinations.forStandby(
                        group.group(),
                        node -> !node.equals(group.owner()) && allowed.allows(node, observation.view()),
                        observation.view())
                .isPresent();
        if (isSuited && !isAllowed) {
            return Optional.of(warning(
                    "standby",
                    group.origin().meta().updatedAt(),
                    StandbyText.STANDBY_NOT_ALLOWED.with(Label.VOLUME_COPY_NODES),
                    StandbyText.ALLOW_COPY_NODE.with()));
        }
        Optional<String> lack = isSuited
                ? Optional.empty()
                : VolumeDestinations.hostObstacleElsewhere(group.group(), observation.view());
        if (lack.isPresent()) {
            return Optional.of(warning(
                    "standby",
                    group.origin().meta().updatedAt(),
                    StandbyText.STANDBY_MISSING.with(lack.get()),
                    StandbyText.PROVIDE_ON_SECOND_NODE.with()));
        }
        return Optional.of(warning(
                "standby",
                group.origin().meta().updatedAt(),
                isSuited
                        ? StandbyText.STANDBY_LACKS_ROOM.with(Sizes.decimal(group.sizeBytes()))
                        : StandbyText.STANDBY_LACKS_NODE.with(),
                isSuited ? StandbyText.FREE_DISK_OR_UPGRADE.with() : StandbyText.ADD_STANDBY_NODE.with()));
    }

    /// Warns if the node with the volume's replica could not run the services after a failover.
    private Optional<Finding> findUnsuitableNode() {
        Standby standby = group.standby().orElseThrow();
        return observation
                .view()
                .nodes()
                .find(standby.node())
                .flatMap(node -> Failovers.obstacleOn(node, group, observation.view()))
                .map(reason -> warning(
                        "standby",
                        standby.unfitSince().orElse(standby.round().startedAt()),
                        StandbyText.STANDBY_UNFIT.with(reason),
                        StandbyText.FIX_OR_AWAIT_OTHER_NODE.with()));
    }

    /// Reports a standby whose first copy is not whole yet. That is a warning after a failover, unless the previous
    /// owner is back with its copy. For a new standby it is only a note, because nothing has gone wrong.
    private Optional<Finding> findFirstCopy() {
        if (group.copy().isPresent() || group.isUnused()) {
            return Optional.empty();
        }
        View view = observation.view();
        Standby standby = group.standby().orElseThrow();
        Optional<Node> holder =
                group.origin().fallback().flatMap(fallback -> view.nodes().find(fallback.node()));
        Reason cause = StandbyText.FIRST_COPY_RUNS.with(volumeName, VolumeWaits.hostname(standby.node(), view));
        Reason wait = StandbyText.WAIT_BEFORE_STOP.with(group.origin().home().hostname());
        Finding condition = holder.filter(Node::isDown).isPresent()
                ? Finding.warning(
                        Kind.VOLUMES,
                        cause,
                        StandbyText.OR_START_HOLDER.with(wait, holder.get().hostname()))
                : Finding.note(
                        Kind.VOLUMES,
                        cause.and(holder.map(node -> StandbyText.KEEPS_EARLIER_COPY.with(node.hostname()))
                                .orElse(Reason.NONE)),
                        wait);
        return Optional.of(condition
                .withSubject("standby")
                .withSince(observation.toWallClock(standby.round().startedAt())));
    }

    /// Warns if the node with the volume's replica cannot pull an image needed for a failover.
    private Optional<Finding> findMissingImage() {
        return group.copy()
                .filter(copy -> copy.imagePullFailure().isPresent())
                .map(copy -> warning(
                        "standby",
                        copy.at(),
                        StandbyText.STANDBY_UNFIT.with(copy.notice().replace("`", "")),
                        StandbyText.PUSH_IMAGE.with()));
    }

    /// Warns if a volume's replica has missed a whole replication interval, the initial copy is overdue, or
    /// replication keeps failing.
    private Optional<Finding> findReplicationLag() {
        if (group.isDormant()) {
            return Optional.empty();
        }
        Standby standby = group.standby().orElseThrow();
        Optional<Standby.Failure> failure = standby.failure();
        Optional<Instant> copiedAt = group.copy().map(Standby.Copy::at);
        // An inherited copy is old from the start, and its first round reads all files.
        Optional<Instant> renewedAt =
                group.copy().filter(copy -> !copy.isInherited()).map(Standby.Copy::at);
        Instant since = renewedAt.orElse(standby.round().startedAt());
        Duration limit = renewedAt.isPresent()
                ? group.interval().plus(Collections.max(List.of(group.interval(), GRACE)))
                : FIRST_COPY_GRACE.plusSeconds(group.sizeBytes() / SLOWEST_BYTES_PER_SECOND);
        boolean keepsFailing = failure.filter(first -> observation.hasLasted(first.since(), GRACE))
                .isPresent();
        if (!keepsFailing && !observation.hasLasted(since, limit)) {
            return Optional.empty();
        }
        Reason state = StandbyText.STANDBY_LATE.with(
                VolumeWaits.hostname(standby.node(), observation.view()),
                copiedAt.map(at -> StandbyText.DATA_OF.with(displayTime(at, observation)))
                        .orElse(StandbyText.NO_WHOLE_COPY.with()));
        if (failure.isPresent()) {
            return Optional.of(warning(
                    "standby",
                    failure.get().since(),
                    CommonText.BECAUSE.with(state, failure.get().reason()),
                    standby.lacksRoom()
                            ? StandbyText.FREE_STANDBY_SPACE.with()
                            : StandbyText.FIX_AND_AWAIT_ROUND.with()));
        }
        return Optional.of(
                group.isRunning()
                        ? warning(
                                "standby",
                                since.plus(limit),
                                state.because(StandbyText.ROUND_RUNS.with()),
                                StandbyText.CHECK_REPLICATION.with(Label.VOLUME_STANDBY))
                        : warning(
                                "standby",
                                since.plus(limit),
                                state.because(StandbyText.ROUND_HELD_BACK.with()),
                                StandbyText.AWAIT_MOVE_OR_MEMBERS.with()));
    }

    /// Warns if replicating a volume pauses the services for over a tenth of the replication interval, or takes
    /// longer than the interval.
    private Optional<Finding> findCostlyRound(Standby.Copy copy) {
        long interval = group.interval().toSeconds();
        Reason remedy = StandbyText.MAKE_ROUNDS_CHEAPER.with(Label.VOLUME_STANDBY);
        if (copy.pause().multipliedBy(10).compareTo(group.interval()) > 0) {
            Reason cause = StandbyText.ROUND_PAUSES_LONG.with(
                    Durations.format(copy.pause().truncatedTo(ChronoUnit.MILLIS).toNanos()), interval);
            return Optional.of(warning("pause", copy.at(), cause, remedy));
        }
        Reason cause = StandbyText.ROUND_TAKES_LONG.with(copy.took().toSeconds() + 1, interval);
        return copy.took().compareTo(group.interval()) > 0
                ? Optional.of(warning("pause", copy.at(), cause, remedy))
                : Optional.empty();
    }

    /// Warns if a volume's automatic failover cannot work. Either another volume that must fail over with this
    /// volume has no automatic failover, or a service writes to the volume without split-brain protection.
    private Optional<Finding> findAutoFailoverObstacle() {
        if (!group.isAutomatic()
                && group.volumes().stream()
                        .anyMatch(volume -> VolumeSettings.of(volume).hasAutomaticFailover())) {
            return Optional.of(warning(
                    "fence",
                    group.origin().meta().updatedAt(),
                    StandbyText.TIED_TO_MANUAL_VOLUME.with(Label.VOLUME_FAILOVER),
                    StandbyText.LABEL_OR_SEPARATE.with()));
        }
        if (!group.isAutomatic()
                || group.group().services().stream()
                        .allMatch(service -> service.spec().isFenced())) {
            return Optional.empty();
        }
        return Failovers.findUnfencedWriter(group, observation.view())
                .map(reason -> warning(
                        "fence",
                        group.origin().meta().updatedAt(),
                        StandbyText.NO_AUTOMATIC_FAILOVER.with(reason),
                        StandbyText.LABEL_FENCE.with(Label.FENCE)));
    }

    /// Creates a warning about the volume's standby replica.
    ///
    /// @param stamp the time at which the problem began
    private Finding warning(String subject, Instant stamp, Reason description, Reason remedy) {
        return Finding.warning(Kind.VOLUMES, StandbyText.OF_STANDBY.with(volumeName, description), remedy)
                .withSubject(subject)
                .withSince(observation.toWallClock(stamp));
    }

    /// Converts a timestamp of the cluster state to wall clock time in whole seconds, for messages.
    private static Instant displayTime(Instant stamp, Observation observation) {
        return observation.toWallClock(stamp).truncatedTo(ChronoUnit.SECONDS);
    }
}
