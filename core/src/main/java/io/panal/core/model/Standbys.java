package io.panal.core.model;

import io.panal.core.codec.Since;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// All standbys of a volume.
///
/// @param previous those that get no more rounds, the newest first. One keeps its copy until the current
///     standby has one; its node then deletes it
/// @param takeover the last one
@Since("0.3.0")
public record Standbys(Optional<Standby> current, List<Standby> previous, Optional<Standby.Takeover> takeover) {
    static final Standbys NONE = new Standbys(Optional.empty(), List.of(), Optional.empty());

    /// A node deletes a copy for which it has no order after a day by itself.
    private static final int PREVIOUS_MAX = 8;

    public Standbys {
        previous = List.copyOf(previous);
    }

    public Stream<Standby> all() {
        return Stream.concat(current.stream(), previous.stream());
    }

    /// Changes the current standby, or replaces it by one with another id.
    public Standbys with(Standby next) {
        List<Standby> others = all().filter(other -> !other.id().equals(next.id()))
                .map(other -> next.copy().isPresent() ? other.invalidated() : other.cancelled())
                .limit(PREVIOUS_MAX)
                .toList();
        return new Standbys(Optional.of(next), others, takeover);
    }

    /// The nodes delete these standbys.
    public Standbys retired(Predicate<Standby> which) {
        List<Standby> others = Stream.concat(current.filter(which).stream(), previous.stream())
                .map(other -> which.test(other) ? other.invalidated() : other)
                .toList();
        return new Standbys(current.filter(which.negate()), others, takeover);
    }

    /// These standbys are gone.
    public Standbys without(Predicate<Standby> which) {
        return new Standbys(
                current.filter(which.negate()),
                previous.stream().filter(which.negate()).toList(),
                takeover);
    }

    /// The volume has a new epoch.
    ///
    /// @param isMoved whether it has the same data as before
    Standbys following(Optional<Id<Node>> owner, boolean isMoved) {
        Standbys kept = isMoved
                ? new Standbys(current.map(Standby::cancelled), previous, takeover)
                : new Standbys(
                        current.map(Standby::invalidated),
                        previous.stream().map(Standby::invalidated).toList(),
                        Optional.empty());
        return kept.retired(standby -> owner.isEmpty() || owner.get().equals(standby.node()));
    }
}
