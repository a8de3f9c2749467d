package io.panal.core.member;

import io.panal.core.model.Membership;
import io.panal.core.model.Node;
import java.time.Instant;
import java.util.Optional;

/// What a node observes about its membership at one moment.
///
/// @param orders the last orders since the daemon's start
/// @param newestGeneration the highest that another manager has proven; 0 if none has
public record NodeFacts(
        Optional<Membership.Orders> orders,
        long newestGeneration,
        Session session,
        Address address,
        Keys keys,
        Disk disk,
        Member member) {
    /// The agent's session with the leader.
    public enum Session {
        /// The agent does not run yet.
        STOPPED,
        /// It has been without one for a few seconds, or the leader is looking for another host with this identity.
        SEEKING,
        OPEN,
        LOST,
        /// The leader has found another host with this identity.
        REFUSED
    }

    /// Whether the host still has the address that the node has stored.
    public enum Address {
        SAME,
        /// No, and the node may choose another.
        CHANGED,
        /// No, and the user has named it, or the host has no other.
        GONE
    }

    /// The node's certificate and its keys.
    ///
    /// @param isOutdated whether the orders name another issuer, or the key was on disk before autolock
    /// @param hasOldRoots whether the orders name other roots
    /// @param isLocked whether an unlock key encrypts the files
    /// @param canIssue whether the open log has the swarm's authority
    public record Keys(
            Node.Role role,
            Validity validity,
            boolean isOutdated,
            boolean hasOldRoots,
            boolean isLocked,
            boolean canIssue) {}

    public record Validity(Instant begin, Instant renewAt, Instant end) {
        public boolean includes(Instant time) {
            return !time.isBefore(begin) && !time.isAfter(end);
        }
    }

    /// @param isStoredAsManager the role in the file `seat`
    /// @param isSeatOld whether that file lacks addresses that the node has learned
    /// @param hasLog whether the log's directory exists
    /// @param log empty also if its name cannot be read
    /// @param hasRoom whether there is enough free space to open a log
    public record Disk(
            boolean isStoredAsManager, boolean isSeatOld, boolean hasLog, Optional<Membership.LogId> log, boolean hasRoom) {}

    /// The running member of the log.
    public enum Member {
        CLOSED,
        /// It runs, and its log does not list it.
        UNLISTED,
        /// It runs, and its log lists it.
        LISTED,
        /// It has noticed that it is no longer listed.
        REMOVED,
        FULL_DISK,
        DAMAGED,
        /// It could not start for another reason, such as a port in use.
        FAILED;

        public boolean isRunning() {
            return this == UNLISTED || this == LISTED;
        }
    }
}
