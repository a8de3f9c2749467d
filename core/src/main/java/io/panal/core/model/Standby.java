package io.panal.core.model;

import io.panal.core.codec.Since;
import io.panal.core.text.Durations;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;

/// A copy of a volume on a second node, which rounds keep up to date.
///
/// @param id the same for all volumes that share a task, and so are copied at one moment
/// @param origin the one of these volumes that keeps the id if they part
/// @param round the present round, or the last one
/// @param copy what the node has; empty until a round has succeeded
/// @param failure why the last round has failed
/// @param unfitSince since when its node could not take over
/// @param outage since when the volume's owner cannot serve it, and why
@Since("0.3.0")
public record Standby(
        String id,
        String origin,
        Id<Node> node,
        Round round,
        Optional<Copy> copy,
        Optional<Failure> failure,
        Optional<Instant> unfitSince,
        Optional<Outage> outage) {

    /// @param number 0 before the first round
    public record Round(long number, Instant startedAt, boolean isRunning) {}

    /// @param round the number of the round that has made it
    /// @param at it has all that was written until then
    /// @param took the length of its round; zero for the first, which copies everything
    /// @param pause how long that round has paused the tasks
    /// @param notice why its node lacks an image; empty if it does not
    /// @param isEmpty whether the round found no file in any of its volumes
    public record Copy(long round, Instant at, Duration took, Duration pause, String notice, boolean isEmpty) {
        /// Returns why the standby's node could not pull the service's image; empty if the node has the image.
        public Optional<String> imagePullFailure() {
            return notice.isEmpty() ? Optional.empty() : Optional.of(notice);
        }
    }

    /// @param since the start of the first round that has failed after a good one
    /// @param isFull whether the node lacks room
    public record Failure(String reason, Instant since, boolean isFull) {}

    /// A fault says why an owner does not serve its volumes.
    public enum Fault {
        /// The node is down, or was removed from the swarm.
        DOWN,
        /// Writes to the disk fail.
        DISK_FAILED,
        /// Writes to the disk do not return.
        DISK_STALLED,
        /// The node runs, but a volume's files are gone.
        FILES_MISSING,
        /// The data is intact, but the tasks cannot work there: the disk is full, for example.
        IMPAIRED
    }

    /// An outage is the period for which one fault of the owner lasts.
    ///
    /// @param isAnnounced whether the node announced its stop
    /// @param followsBlackout whether the swarm had no leader before, so that the node may just boot more slowly
    public record Outage(Instant since, boolean isAnnounced, Fault fault, boolean followsBlackout) {
        /// Release 0.3.0 knows only owners that are down, and stores no fault.
        public Outage {
            fault = Objects.requireNonNullElse(fault, Fault.DOWN);
        }
    }

    /// A standby has become the volume.
    ///
    /// @param copiedAt what was written after this time has stayed on the previous node
    /// @param from that node's host name
    /// @param loss the time from the copy to the last possible write; empty if release 0.3.0 has failed over
    @Since("0.3.0")
    public record Failover(
            Instant at, Instant copiedAt, String from, String to, boolean isAutomatic, Optional<Duration> loss) {
        public boolean isLossless() {
            return loss.filter(Duration::isZero).isPresent();
        }
    }

    /// A standby that has no copy yet.
    public static Standby create(Id<Node> node, String id, String origin, Instant now) {
        var none = new Round(0, now, false);
        return new Standby(
                id, origin, node, none, Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());
    }

    /// Returns what a standby lacks, such as `no write` or `up to 36s of writes`.
    public static String describeLoss(Duration loss) {
        return loss.isZero() ? "no write" : "up to %s of writes".formatted(Durations.format(loss.toNanos()));
    }

    public boolean isRunningRound(long number) {
        return round.isRunning() && round.number() == number;
    }

    public Standby withRoundStarted(long number, Instant now) {
        return new Standby(id, origin, node, new Round(number, now, true), copy, failure, unfitSince, outage);
    }

    /// The running round has succeeded. The node's times count only as far as they fit into the round.
    public Standby withRoundSucceeded(Duration capturedAfter, Duration pause, String notice, Instant now) {
        Duration took = Duration.between(round.startedAt(), now);
        var next = new Copy(
                round.number(),
                round.startedAt().plus(clamp(capturedAfter, took)),
                copy.isEmpty() ? Duration.ZERO : took,
                clamp(pause, took),
                notice,
                false);
        return withRoundEnded(Optional.of(next), Optional.empty());
    }

    /// Records whether the round that has just ended found no files.
    public Standby withEmptyCopy(boolean isEmpty) {
        return withRoundEnded(
                copy.map(made -> new Copy(made.round(), made.at(), made.took(), made.pause(), made.notice(), isEmpty)),
                failure);
    }

    private static Duration clamp(Duration time, Duration limit) {
        if (time.isNegative()) {
            return Duration.ZERO;
        }
        return time.compareTo(limit) > 0 ? limit : time;
    }

    public Standby withRoundFailed(String reason, boolean isFull) {
        Instant since = failure.map(Failure::since).orElse(round.startedAt());
        return withRoundEnded(copy, Optional.of(new Failure(reason, since, isFull)));
    }

    /// No round runs any more.
    public Standby withRoundCancelled() {
        return withRoundEnded(copy, failure);
    }

    /// What the node has must not become the volume, until another round has succeeded.
    public Standby withoutCopy() {
        return withRoundEnded(Optional.empty(), failure);
    }

    private Standby withRoundEnded(Optional<Copy> validCopy, Optional<Failure> error) {
        var endedRound = new Round(round.number(), round.startedAt(), false);
        return new Standby(id, origin, node, endedRound, validCopy, error, unfitSince, outage);
    }

    /// Notes the state of both nodes, and keeps the beginning of a state that lasts.
    public Standby withNodeHealth(boolean isFit, Optional<Outage> ownerOutage, Instant now) {
        Optional<Instant> unfit = isFit ? Optional.empty() : Optional.of(unfitSince.orElse(now));
        Optional<Outage> lasting = ownerOutage.map(
                next -> outage.filter(known -> known.fault() == next.fault()).orElse(next));
        return new Standby(id, origin, node, round, copy, failure, unfit, lasting);
    }
}
