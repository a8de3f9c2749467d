package io.panal.api.model;

import io.panal.api.reason.Reason;
import io.panal.api.reason.StandbyText;
import io.panal.api.text.Durations;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;

/// A replica of a volume on a second node, kept up to date by periodic replication rounds.
///
/// @param id an id shared by all volumes that a task uses together, which are copied at the same moment
/// @param origin the volume that keeps the id if the group splits
/// @param round the current or last round
/// @param copy the data on the standby's node; empty until a round has succeeded
/// @param failure the reason why the last round failed
/// @param unfitSince the time since which the standby's node has been unfit for a failover
/// @param outage the start and cause of the period in which the volume's owner node cannot serve the volume
public record Standby(
        String id,
        String origin,
        Id<Node> node,
        Round round,
        Optional<Copy> copy,
        Optional<Failure> failure,
        Optional<Instant> unfitSince,
        Optional<Outage> outage) {

    /// One replication pass, which copies a volume's changes to the replica on another node.
    ///
    /// @param number the round's sequence number; 0 before the first round
    public record Round(long number, Instant startedAt, boolean isRunning) {}

    /// The consistent copy that the last successful replication round has left on the standby's node.
    ///
    /// @param round the number of that round; 0 for the files that the standby has inherited from a previous owner
    /// @param at the time up to which the copy contains all writes
    /// @param took the round's duration; zero for the first round, which copies everything
    /// @param pause the time for which the round paused the tasks
    /// @param notice the reason why the standby's node lacks an image; empty if no image is missing
    /// @param isEmpty whether the round found no file in any of the volumes
    public record Copy(long round, Instant at, Duration took, Duration pause, String notice, boolean isEmpty) {
        /// Returns whether the copy is the one that a previous owner has left, and no round has changed it yet.
        public boolean isInherited() {
            return round == 0;
        }

        /// Returns why the node with the volume's replica could not pull the service's image; empty if the
        /// node has the image.
        public Optional<String> imagePullFailure() {
            return notice.isEmpty() ? Optional.empty() : Optional.of(notice);
        }
    }

    /// The failure of the last attempt (round) to replicate a volume to another node.
    ///
    /// @param since the start of the first failed round after a successful round
    /// @param isFull whether the node lacks disk space
    public record Failure(String reason, Instant since, boolean isFull) {}

    /// The reason why the node that owns a volume cannot serve the volume.
    public enum Fault {
        /// The node is down, or was removed from the swarm.
        DOWN,
        /// The owner node's disk rejects writes.
        DISK_FAILED,
        /// The owner node's disk hangs on writes.
        DISK_STALLED,
        /// The node runs, but a volume's files are gone.
        FILES_MISSING,
        /// The data is intact, but the tasks cannot work on the owner node, for example because the disk is
        /// full.
        IMPAIRED
    }

    /// An ongoing outage of the node that stores a volume's primary copy, with a single cause.
    ///
    /// @param isAnnounced whether the node announced the stop
    /// @param followsBlackout whether the swarm had no leader before, so that the node may just be booting more
    ///     slowly
    public record Outage(Instant since, boolean isAnnounced, Fault fault, boolean followsBlackout) {
        /// Defaults the fault to `DOWN`, because release 0.3.0 detects only owners that are down, and stores
        /// no fault.
        public Outage {
            fault = Objects.requireNonNullElse(fault, Fault.DOWN);
        }
    }

    /// Records a failover, in which a standby replica became the volume.
    ///
    /// @param copiedAt the time of the copy; later writes have stayed on the previous node
    /// @param from the previous node's host name
    /// @param loss the time from the copy to the last possible write; empty for a failover by release 0.3.0
    public record Failover(
            Instant at, Instant copiedAt, String from, String to, boolean isAutomatic, Optional<Duration> loss) {
        /// Returns whether the failover is known to have lost no writes.
        public boolean isLossless() {
            return loss.filter(Duration::isZero).isPresent();
        }
    }

    /// Creates the record of a new volume replica on `node`, with no data copied yet.
    public static Standby create(Id<Node> node, String id, String origin, Instant now) {
        var none = new Round(0, now, false);
        return new Standby(
                id, origin, node, none, Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());
    }

    /// Describes for users the writes that a volume's replica lacks, such as `no write` or `up to 36s of writes`.
    public static String describeLoss(Duration loss) {
        return explainLoss(loss).sentence();
    }

    /// Returns the loss of writes as a reason.
    public static Reason explainLoss(Duration loss) {
        return loss.isZero()
                ? StandbyText.NO_WRITE.with()
                : StandbyText.WRITES_OF.with(Durations.format(loss.toNanos()));
    }

    /// Returns whether the replication round with this number is in progress.
    public boolean isRunningRound(long number) {
        return round.isRunning() && round.number() == number;
    }

    /// Returns the volume replica's state with replication round `number` running since `now`.
    public Standby withRoundStarted(long number, Instant now) {
        return new Standby(id, origin, node, new Round(number, now, true), copy, failure, unfitSince, outage);
    }

    /// Returns the volume replica's state after the running replication round has succeeded. The durations
    /// reported by the node are clamped to the round's duration.
    ///
    /// @param capturedAfter the time from the round's start to the moment that the copy represents
    /// @param notice the reason why the replica's node lacks an image; empty if no image is missing
    public Standby withRoundSucceeded(Duration capturedAfter, Duration pause, String notice, Instant now) {
        Duration took = Duration.between(round.startedAt(), now);
        var next = new Copy(
                round.number(),
                round.startedAt().plus(clamp(capturedAfter, took)),
                copy.stream().allMatch(Copy::isInherited) ? Duration.ZERO : took,
                clamp(pause, took),
                notice,
                false);
        return withRoundEnded(Optional.of(next), Optional.empty());
    }

    /// Returns the standby with a previous owner's files as its copy, which lacks the writes after `until`.
    public Standby withInheritedCopy(Instant until) {
        return withRoundEnded(Optional.of(new Copy(0, until, Duration.ZERO, Duration.ZERO, "", false)), failure);
    }

    /// Returns the volume replica's state, marked with whether the last replication round found no files.
    public Standby withEmptyCopy(boolean isEmpty) {
        return withRoundEnded(
                copy.map(made -> new Copy(made.round(), made.at(), made.took(), made.pause(), made.notice(), isEmpty)),
                failure);
    }

    /// Limits a duration to the range from zero to `limit`.
    private static Duration clamp(Duration time, Duration limit) {
        if (time.isNegative()) {
            return Duration.ZERO;
        }
        return time.compareTo(limit) > 0 ? limit : time;
    }

    /// Returns the volume replica's state after the running replication round has failed. The last good copy is
    /// kept.
    ///
    /// @param isFull whether the node lacks disk space
    public Standby withRoundFailed(String reason, boolean isFull) {
        Instant since = failure.map(Failure::since).orElse(round.startedAt());
        return withRoundEnded(copy, Optional.of(new Failure(reason, since, isFull)));
    }

    /// Returns the volume replica's state with no replication round running. The last good copy is kept.
    public Standby withRoundCancelled() {
        return withRoundEnded(copy, failure);
    }

    /// Returns the volume replica's state without its last failure, whose cause may be gone.
    public Standby withoutFailure() {
        return new Standby(id, origin, node, round, copy, Optional.empty(), unfitSince, outage);
    }

    /// Returns whether the last round failed because the replica's node has no room.
    public boolean lacksRoom() {
        return failure.filter(Failure::isFull).isPresent();
    }

    /// Returns the volume replica's state with the data marked invalid, so that no failover uses the data until
    /// another replication round has succeeded.
    public Standby withoutCopy() {
        return withRoundEnded(Optional.empty(), failure);
    }

    /// Returns the replica's state after a replication round has ended. `validCopy` describes the usable
    /// replicated data, and `error` the round's failure, if any.
    private Standby withRoundEnded(Optional<Copy> validCopy, Optional<Failure> error) {
        var endedRound = new Round(round.number(), round.startedAt(), false);
        return new Standby(id, origin, node, endedRound, validCopy, error, unfitSince, outage);
    }

    /// Returns the volume replica's state with the current health of the replica's node and the source node. A
    /// fault that persists keeps the original start time.
    ///
    /// @param isFit whether the replica's node is fit for a failover
    public Standby withNodeHealth(boolean isFit, Optional<Outage> ownerOutage, Instant now) {
        Optional<Instant> unfit = isFit ? Optional.empty() : Optional.of(unfitSince.orElse(now));
        Optional<Outage> lasting = ownerOutage.map(
                next -> outage.filter(known -> known.fault() == next.fault()).orElse(next));
        return new Standby(id, origin, node, round, copy, failure, unfit, lasting);
    }
}
