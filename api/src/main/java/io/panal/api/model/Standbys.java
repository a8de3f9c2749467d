package io.panal.api.model;

import io.panal.api.codec.Since;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// The replication state of a volume: the current and previous standby replicas, and the last failover.
///
/// @param previous the earlier standby replicas, which are no longer updated, newest first. Each is kept until the
///     current standby has a copy, and then deleted
/// @param takeover the last failover
/// @param lastWriteAt the time after which no task can have written to the volume; empty while a task may write
/// @param failback the node that stored the volume before the last failover, as long as that node may get the
///     volume back
/// @param fallback the previous owner's copy, until that copy is a standby, or a newer standby is whole
public record Standbys(
        Optional<Standby> current,
        List<Standby> previous,
        Optional<Standby.Failover> takeover,
        Optional<Instant> lastWriteAt,
        Optional<Failback> failback,
        @Since("0.5.0") Optional<Fallback> fallback) {
    /// The replication state of a volume with no replica and no past failover.
    static final Standbys NONE = new Standbys(
            Optional.empty(), List.of(), Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());

    /// Limits how many previous standby replicas of a volume the cluster state remembers. A node deletes an
    /// untracked replica after a day anyway.
    private static final int PREVIOUS_MAX = 8;

    public Standbys {
        previous = List.copyOf(previous);
    }

    /// The previous owner of a volume after a failover, which keeps a complete copy under the volume's name.
    ///
    /// @param isOffered whether the node is back and has confirmed having the copy
    public record Failback(Id<Node> node, boolean isOffered) {}

    /// The copy that a volume's last change of owner has left behind, still under the volume's name.
    ///
    /// @param until the time of that change. The copy lacks only the later writes
    /// @param isOffered whether the node has confirmed that the copy is intact
    /// @param standby the id of the standby that is to inherit the copy; empty while the node only holds the copy
    public record Fallback(Id<Node> node, Instant until, boolean isOffered, String standby) {
        /// Returns a copy that records whether the node's copy is intact.
        public Fallback withOffered(boolean next) {
            return new Fallback(node, until, next, standby);
        }

        /// Returns a copy with the id of the standby that is to inherit the files.
        public Fallback withStandby(String id) {
            return new Fallback(node, until, isOffered, id);
        }

        /// Returns whether the node has the order to turn its copy into a standby.
        public boolean isPromised() {
            return !standby.isEmpty();
        }
    }

    /// Returns a copy with the time of the last possible write to the volume; empty while a task may write.
    public Standbys withLastWriteAt(Optional<Instant> next) {
        return new Standbys(current, previous, takeover, next, failback, fallback);
    }

    /// Returns a copy with the previous owner to which the volume may return; empty rules a failback out.
    public Standbys withFailback(Optional<Failback> next) {
        return new Standbys(current, previous, takeover, lastWriteAt, next, fallback);
    }

    /// Returns a copy with the previous owner's copy; empty lets that node set its copy aside.
    public Standbys withFallback(Optional<Fallback> next) {
        return new Standbys(current, previous, takeover, lastWriteAt, failback, next);
    }

    /// Returns the volume's current standby replica, if any, followed by the previous replicas.
    public Stream<Standby> all() {
        return Stream.concat(current.stream(), previous.stream());
    }

    /// Returns a copy with `next` as the volume's current standby replica. Replaced standby replicas are kept as
    /// previous replicas, and stay usable until `next` has a complete copy.
    public Standbys withCurrent(Standby next) {
        List<Standby> others = all().filter(other -> !other.id().equals(next.id()))
                .map(other -> next.copy().isPresent() ? other.withoutCopy() : other.withRoundCancelled())
                .limit(PREVIOUS_MAX)
                .toList();
        return new Standbys(Optional.of(next), others, takeover, lastWriteAt, failback, fallback);
    }

    /// Returns a copy in which the matching standby replicas are obsolete, so that their nodes delete the data.
    public Standbys retire(Predicate<Standby> which) {
        List<Standby> others = Stream.concat(current.filter(which).stream(), previous.stream())
                .map(other -> which.test(other) ? other.withoutCopy() : other)
                .toList();
        return new Standbys(current.filter(which.negate()), others, takeover, lastWriteAt, failback, fallback);
    }

    /// Returns the state without the matching volume replicas, for replicas that no longer exist.
    public Standbys without(Predicate<Standby> which) {
        return new Standbys(
                current.filter(which.negate()),
                previous.stream().filter(which.negate()).toList(),
                takeover,
                lastWriteAt,
                failback,
                fallback);
    }

    /// Returns the replication state after the volume has changed owner or data, which begins a new ownership
    /// epoch.
    ///
    /// A replica on the new owner node is retired, as are all replicas if there is no owner.
    ///
    /// @param isMoved whether the volume has the same data as before; otherwise all copies are invalidated
    Standbys forNewEpoch(Optional<Id<Node>> owner, boolean isMoved) {
        Standbys kept = isMoved
                ? new Standbys(
                        current.map(Standby::withRoundCancelled),
                        previous,
                        takeover,
                        lastWriteAt,
                        Optional.empty(),
                        Optional.empty())
                : new Standbys(
                        current.map(Standby::withoutCopy),
                        previous.stream().map(Standby::withoutCopy).toList(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty());
        return kept.retire(standby -> owner.isEmpty() || owner.get().equals(standby.node()));
    }
}
