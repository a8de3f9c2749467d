package io.panal.core.health;

import io.panal.api.model.Condition;
import io.panal.api.model.Condition.Kind;
import io.panal.api.model.Condition.Severity;
import io.panal.api.model.Label;
import io.panal.api.model.Node;
import io.panal.api.model.Problem;
import io.panal.api.model.Standby;
import io.panal.api.model.Volume;
import io.panal.api.model.VolumeSettings;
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
    private static Condition failoverCondition(Volume volume, Standby.Failover last, Observation observation) {
        boolean isWarning = last.isAutomatic() && !observation.hasLasted(last.at(), FAILOVER_WARNING_RETENTION);
        String loss = last.loss().map(Standby::describeLoss).orElse("what was written there")
                + (last.isLossless() ? "" : " after " + displayTime(last.copiedAt(), observation));
        String remedy = last.isLossless()
                ? "when %s works again, `panal volume copies %s` lists its copy, which you may remove"
                : "when %s is up, `panal volume copies %s` lists its copy, from which you can rescue that";
        return new Condition(
                Kind.VOLUMES,
                "takeover/" + last.at().getEpochSecond(),
                isWarning ? Severity.WARNING : Severity.NOTE,
                observation.toWallClock(last.at()),
                "the standby of volume %s on %s has taken over from %s, and lacks %s"
                        .formatted(volume.name(), last.to(), last.from(), loss),
                remedy.formatted(last.from(), volume.name()));
    }

    /// Returns the advice to fail an unavailable volume over to its replica, with the expected data loss.
    /// Without a complete replica, returns the advice to use a previous owner's copy, if there may be one.
    static Optional<String> failoverRemedy(Volume volume, Observation observation) {
        View view = observation.view();
        Optional<StandbyGroup> found =
                StandbyGroup.of(volume, view).filter(group -> group.copy().isPresent());
        if (found.isEmpty()) {
            return VolumeWaits.adviseEarlierCopy(volume, view);
        }
        StandbyGroup group = found.get();
        Instant now = observation.now().plus(observation.ahead());
        String action = VolumeWaits.findDiskFault(volume, view).isPresent()
                ? "copies the last writes if they can be read; otherwise it starts"
                : "starts";
        String remedy = "`panal volume takeover %s` %s its standby of %s, which lacks %s"
                .formatted(
                        volume.name(),
                        action,
                        displayTime(group.copy().orElseThrow().at(), observation),
                        group.lastWriteAt().isPresent()
                                ? Standby.describeLoss(group.loss(now))
                                : "the writes since then");
        Optional<String> obstacle = Failovers.obstacle(group, view);
        if (obstacle.isPresent() || !group.isAutomatic()) {
            return Optional.of(remedy + obstacle.map(", but %s"::formatted).orElse(""));
        }
        return Optional.of(remedy
                + Failovers.obstacleToAuto(group, view, now)
                        .map(". That does not happen by itself, because %s"::formatted)
                        .orElseGet(() ->
                                ". If a task needs it, that happens by itself " + describeGrace(group, observation)));
    }

    /// Returns the ending of a sentence that states when the automatic failover will happen.
    private static String describeGrace(StandbyGroup group, Observation observation) {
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
                .map(end -> "unless the node serves it again by " + end)
                .orElse("once the node's lease has ended");
    }

    /// Returns the problems of a volume's standby replica: not ready, too costly to update, or unable to fail over
    /// automatically.
    private List<Problem> findAll(Problem.Subject object) {
        Optional<Node> missed = group.standby()
                .map(Standby::node)
                .flatMap(observation.view().nodes()::find)
                .filter(NodeProblems::isUnexpectedlyDown);
        Optional<Condition> readiness = group.standby().isEmpty()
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
    private Optional<Condition> findMissingStandby() {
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
            return Optional.of(
                    warning(
                            "standby",
                            group.origin().meta().updatedAt(),
                            "is missing: %s allows no second node that suits its services"
                                    .formatted(Label.VOLUME_COPY_NODES),
                            "start or label such a node, or change that label on the volume or with `panal swarm update --copy-nodes`"));
        }
        Optional<String> lack = isSuited
                ? Optional.empty()
                : VolumeDestinations.hostObstacleElsewhere(group.group(), observation.view());
        if (lack.isPresent()) {
            return Optional.of(warning(
                    "standby",
                    group.origin().meta().updatedAt(),
                    "is missing: " + lack.get(),
                    "provide that on a second node"));
        }
        return Optional.of(warning(
                "standby",
                group.origin().meta().updatedAt(),
                isSuited
                        ? "is missing: no suitable node has room for %s, or a node's release is too old"
                                .formatted(Sizes.decimal(group.sizeBytes()))
                        : "is missing: no second node suits its services",
                isSuited
                        ? "free a disk, or upgrade all nodes"
                        : "start or add a node, or change the services' constraints or reservations"));
    }

    /// Warns if the node with the volume's replica could not run the services after a failover.
    private Optional<Condition> findUnsuitableNode() {
        Standby standby = group.standby().orElseThrow();
        return observation
                .view()
                .nodes()
                .find(standby.node())
                .flatMap(node -> Failovers.obstacleOn(node, group, observation.view()))
                .map(reason -> warning(
                        "standby",
                        standby.unfitSince().orElse(standby.round().startedAt()),
                        "could not take over: " + reason,
                        "remove that cause; if another node suits, it gets the standby after two minutes"));
    }

    /// Reports a standby whose first copy is not whole yet. That is a warning after a failover, unless the previous
    /// owner is back with its copy. For a new standby it is only a note, because nothing has gone wrong.
    private Optional<Condition> findFirstCopy() {
        if (group.copy().isPresent() || group.isUnused()) {
            return Optional.empty();
        }
        View view = observation.view();
        Standby standby = group.standby().orElseThrow();
        Optional<Node> holder =
                group.origin().fallback().flatMap(fallback -> view.nodes().find(fallback.node()));
        String cause = "volume %s has no standby until its first copy on %s is whole"
                .formatted(volumeName, VolumeWaits.hostname(standby.node(), view));
        String wait = "wait before you stop " + group.origin().home().hostname();
        Condition condition = holder.filter(Node::isDown).isPresent()
                ? Condition.warning(
                        Kind.VOLUMES,
                        cause,
                        "%s, or start %s, whose copy could take over"
                                .formatted(wait, holder.get().hostname()))
                : Condition.note(
                        Kind.VOLUMES,
                        cause
                                + holder.map(node -> "; %s keeps its earlier copy".formatted(node.hostname()))
                                        .orElse(""),
                        wait);
        return Optional.of(condition
                .withSubject("standby")
                .withSince(observation.toWallClock(standby.round().startedAt())));
    }

    /// Warns if the node with the volume's replica cannot pull an image needed for a failover.
    private Optional<Condition> findMissingImage() {
        return group.copy()
                .filter(copy -> copy.imagePullFailure().isPresent())
                .map(copy -> warning(
                        "standby",
                        copy.at(),
                        "could not take over: " + copy.notice().replace("`", ""),
                        "push the image to a registry that its node reaches"));
    }

    /// Warns if a volume's replica has missed a whole replication interval, the initial copy is overdue, or
    /// replication keeps failing.
    private Optional<Condition> findReplicationLag() {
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
        String state = "on %s is late, and has %s"
                .formatted(
                        VolumeWaits.hostname(standby.node(), observation.view()),
                        copiedAt.map(at -> "the data of " + displayTime(at, observation))
                                .orElse("no whole copy"));
        if (failure.isPresent()) {
            return Optional.of(warning(
                    "standby",
                    failure.get().since(),
                    state + ": " + failure.get().reason(),
                    standby.lacksRoom()
                            ? "free space there or on another node, which then gets the standby"
                            : "remove that cause; the next round follows by itself"));
        }
        return Optional.of(
                group.isRunning()
                        ? warning(
                                "standby",
                                since.plus(limit),
                                state + ": its round still runs",
                                "check both nodes' disks and the network between them, or raise "
                                        + Label.VOLUME_STANDBY)
                        : warning(
                                "standby",
                                since.plus(limit),
                                state + ": a move or a disruption budget holds its round back",
                                "wait for the move, or bring the service's missing members back"));
    }

    /// Warns if replicating a volume pauses the services for over a tenth of the replication interval, or takes
    /// longer than the interval.
    private Optional<Condition> findCostlyRound(Standby.Copy copy) {
        long interval = group.interval().toSeconds();
        String remedy = "raise %s, put the volumes on btrfs, or let the database replicate itself"
                .formatted(Label.VOLUME_STANDBY);
        if (copy.pause().multipliedBy(10).compareTo(group.interval()) > 0) {
            String cause = "pauses its services for %s, more than a tenth of its interval of %d s"
                    .formatted(
                            Durations.format(
                                    copy.pause().truncatedTo(ChronoUnit.MILLIS).toNanos()),
                            interval);
            return Optional.of(warning("pause", copy.at(), cause, remedy));
        }
        String cause = "takes %d s for a round, more than its interval of %d s"
                .formatted(copy.took().toSeconds() + 1, interval);
        return copy.took().compareTo(group.interval()) > 0
                ? Optional.of(warning("pause", copy.at(), cause, remedy))
                : Optional.empty();
    }

    /// Warns if a volume's automatic failover cannot work. Either another volume that must fail over with this
    /// volume has no automatic failover, or a service writes to the volume without split-brain protection.
    private Optional<Condition> findAutoFailoverObstacle() {
        if (!group.isAutomatic()
                && group.volumes().stream()
                        .anyMatch(volume -> VolumeSettings.of(volume).hasAutomaticFailover())) {
            return Optional.of(warning(
                    "fence",
                    group.origin().meta().updatedAt(),
                    "would not take over by itself: a service ties it to another stack's volume, which lacks %s=auto"
                            .formatted(Label.VOLUME_FAILOVER),
                    "an administrator can give that volume the label, or mount the two in separate services"));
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
                        "would not take over by itself: " + reason,
                        "give that service the label %s=true".formatted(Label.FENCE)));
    }

    /// Creates a warning about the volume's standby replica.
    ///
    /// @param stamp the time at which the problem began
    private Condition warning(String subject, Instant stamp, String description, String remedy) {
        return Condition.warning(Kind.VOLUMES, "the standby of volume %s %s".formatted(volumeName, description), remedy)
                .withSubject(subject)
                .withSince(observation.toWallClock(stamp));
    }

    /// Converts a timestamp of the cluster state to wall clock time in whole seconds, for messages.
    private static Instant displayTime(Instant stamp, Observation observation) {
        return observation.toWallClock(stamp).truncatedTo(ChronoUnit.SECONDS);
    }
}
