package io.panal.core.model;

import io.panal.core.codec.Since;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// All standbys of a volume.
///
/// @param previous those that get no more rounds, the newest first. One keeps its copy until the current
///     standby has one; its node then deletes it
/// @param takeover the last one
/// @param lastWriteAt the time after which no task can have written to the volume; empty while one may
/// @param failback the owner before the last failover, as long as it may get the volume back
@Since("0.3.0")
public record Standbys(
        Optional<Standby> current,
        List<Standby> previous,
        Optional<Standby.Failover> takeover,
        Optional<Instant> lastWriteAt,
        @Since("0.3.1") Optional<Failback> failback) {
    static final Standbys NONE =
            new Standbys(Optional.empty(), List.of(), Optional.empty(), Optional.empty(), Optional.empty());

    /// A node deletes a copy for which it has no order after a day by itself.
    private static final int PREVIOUS_MAX = 8;

    public Standbys {
        previous = List.copyOf(previous);
    }

    /// Names a previous owner that keeps its complete copy under the volume's name.
    ///
    /// @param isOffered whether the node is back, and has confirmed that it has the copy
    public record Failback(Id<Node> node, boolean isOffered) {}

    public Standbys withLastWriteAt(Optional<Instant> next) {
        return new Standbys(current, previous, takeover, next, failback);
    }

    public Standbys withFailback(Optional<Failback> next) {
        return new Standbys(current, previous, takeover, lastWriteAt, next);
    }

    public Stream<Standby> all() {
        return Stream.concat(current.stream(), previous.stream());
    }

    /// Changes the current standby, or replaces it by one with another id.
    public Standbys withCurrent(Standby next) {
        List<Standby> others = all().filter(other -> !other.id().equals(next.id()))
                .map(other -> next.copy().isPresent() ? other.withoutCopy() : other.withRoundCancelled())
                .limit(PREVIOUS_MAX)
                .toList();
        return new Standbys(Optional.of(next), others, takeover, lastWriteAt, failback);
    }

    /// The nodes delete these standbys.
    public Standbys retire(Predicate<Standby> which) {
        List<Standby> others = Stream.concat(current.filter(which).stream(), previous.stream())
                .map(other -> which.test(other) ? other.withoutCopy() : other)
                .toList();
        return new Standbys(current.filter(which.negate()), others, takeover, lastWriteAt, failback);
    }

    /// These standbys are gone.
    public Standbys without(Predicate<Standby> which) {
        return new Standbys(
                current.filter(which.negate()),
                previous.stream().filter(which.negate()).toList(),
                takeover,
                lastWriteAt,
                failback);
    }

    /// The volume has a new epoch.
    ///
    /// @param isMoved whether it has the same data as before
    Standbys forNewEpoch(Optional<Id<Node>> owner, boolean isMoved) {
        Standbys kept = isMoved
                ? new Standbys(current.map(Standby::withRoundCancelled), previous, takeover, lastWriteAt, Optional.empty())
                : new Standbys(
                        current.map(Standby::withoutCopy),
                        previous.stream().map(Standby::withoutCopy).toList(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty());
        return kept.retire(standby -> owner.isEmpty() || owner.get().equals(standby.node()));
    }
}
