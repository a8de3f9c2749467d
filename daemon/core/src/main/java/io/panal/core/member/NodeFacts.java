package io.panal.core.member;

import io.panal.api.model.Membership;
import io.panal.api.model.Node;
import java.time.Instant;
import java.util.Optional;

/// A snapshot of everything that affects a node's swarm membership, as input to [NodeReconciler].
///
/// @param orders the membership state that the leader last requested; empty if nothing has arrived since the
///     daemon's start
/// @param newestGeneration the highest Raft log generation that another manager has proven; 0 if none
public record NodeFacts(
        Optional<Membership.Orders> orders,
        long newestGeneration,
        Session session,
        Address address,
        Keys keys,
        Disk disk,
        Member member) {
    /// The state of the agent's session with the leader.
    public enum Session {
        /// The agent does not run yet.
        STOPPED,
        /// The agent has been without a session for only a few seconds, or the leader is checking for another
        /// host with this node's identity.
        SEEKING,
        /// The node's agent is connected to the leader.
        OPEN,
        /// The node's agent has been without a leader connection for more than a few seconds.
        LOST,
        /// The leader has rejected the session, because another host has this node's identity.
        REFUSED
    }

    /// Indicates whether the host still has the IP address that the node has stored.
    public enum Address {
        /// The host still has the IP address that the node has stored.
        SAME,
        /// The host has lost the stored address, and the node may choose a new address.
        CHANGED,
        /// The host has lost the stored address, and either the user has specified that address or the host
        /// has no alternative.
        GONE
    }

    /// The state of the node's certificate and keys.
    ///
    /// @param isOutdated whether the leader requires another certificate issuer, or the key was already on disk
    ///     before autolock was enabled
    /// @param hasOldRoots whether the leader has sent other root certificates
    /// @param isLocked whether an unlock key encrypts the files
    /// @param canIssue whether the open Raft log contains the swarm's CA
    public record Keys(
            Node.Role role,
            Validity validity,
            boolean isOutdated,
            boolean hasOldRoots,
            boolean isLocked,
            boolean canIssue) {}

    /// The validity period of a node's certificate, and the time at which renewal is due.
    public record Validity(Instant begin, Instant renewAt, Instant end) {
        /// Returns whether the certificate is valid at `time`; both ends of the period are inclusive.
        public boolean includes(Instant time) {
            return !time.isBefore(begin) && !time.isAfter(end);
        }
    }

    /// The state of the node's membership files and Raft log on disk.
    ///
    /// @param isStoredAsManager whether the file `seat` records the manager role
    /// @param isSeatOld whether that file lacks manager addresses or a backoff that the node has learned
    /// @param hasLog whether the log's directory exists
    /// @param log the log's id; empty if there is no log or the id cannot be read
    /// @param hasRoom whether there is enough free space to open a log
    public record Disk(
            boolean isStoredAsManager,
            boolean isSeatOld,
            boolean hasLog,
            Optional<Membership.LogId> log,
            boolean hasRoom) {}

    /// The state of this node's local Raft member.
    public enum Member {
        /// The local Raft member is not started.
        CLOSED,
        /// The Raft member is running, but is not on the member list of the local log.
        UNLISTED,
        /// The Raft member is running, and is on the member list of the local log.
        LISTED,
        /// The Raft member has detected its removal from the member list.
        REMOVED,
        /// The local Raft member cannot run, because the disk is full.
        FULL_DISK,
        /// The local Raft member cannot run, because the log is corrupt.
        DAMAGED,
        /// The Raft member could not start for a reason other than a full disk or damage, such as a port in
        /// use.
        FAILED;

        /// Returns whether the local Raft member is running, whether or not on the member list.
        public boolean isRunning() {
            return this == UNLISTED || this == LISTED;
        }
    }
}
