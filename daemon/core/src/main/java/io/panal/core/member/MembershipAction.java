package io.panal.core.member;

import io.panal.api.reason.MembershipText;
import java.time.Duration;

/// The next action in reconciling a node's swarm membership: a step to run, a step to retry later, or a reason to
/// wait.
public sealed interface MembershipAction {
    /// An operation that brings a node closer to the desired role. A crash after any step leaves files from which
    /// the next start can continue.
    enum Step implements MembershipAction {
        /// Executes the pending init, join or restore. If a crash has lost the request, undoes the partial
        /// work.
        ENTER(MembershipText.STEP_ENTER, 0),
        /// Stops all swarm components, and removes the swarm from this host.
        LEAVE(MembershipText.STEP_LEAVE, 0),
        /// Stops all swarm components and removes all tasks, because another host has this node's identity.
        STAY_OUT(MembershipText.STEP_STAY_OUT, 0),
        /// Starts the next generation of the Raft log with this node as the only member.
        REMOVE_OTHERS(MembershipText.STEP_REMOVE_OTHERS, 0),
        /// Demotes all other managers to workers, and applies the settings of the `--force-new-cluster` or
        /// restore request.
        TAKE_OVER(MembershipText.STEP_TAKE_OVER, 0),
        /// Starts the node's agent, which connects to the leader and runs the assigned tasks.
        START_AGENT(MembershipText.STEP_START_AGENT, 0),
        /// Switches the node to the host's new IP address.
        FOLLOW_ADDRESS(MembershipText.STEP_FOLLOW_ADDRESS, 0),
        /// Writes the file `seat`, which records whether the node has a Raft log, and the managers' addresses.
        STORE_SEAT(MembershipText.STEP_STORE_SEAT, 0),
        /// Fetches the data keys from the leader, and starts an empty Raft log under a new member id.
        CREATE_LOG(MembershipText.STEP_CREATE_LOG, 0),
        /// Starts a Raft member on the log on disk, replacing any member that has stopped.
        OPEN_LOG(MembershipText.STEP_OPEN_LOG, 5),
        /// Asks the leader to add this node as a voting Raft member.
        ASK_FOR_VOTE(MembershipText.STEP_ASK_FOR_VOTE, 1),
        /// Stops the local Raft member, leaving the log on disk.
        CLOSE_LOG(MembershipText.STEP_CLOSE_LOG, 0),
        /// Deletes the local Raft log, after the leader has dismissed this member.
        ERASE_LOG(MembershipText.STEP_ERASE_LOG, 0),
        /// Moves a Raft log of an earlier generation to the place where `--force-new-cluster` looks for a log.
        KEEP_FORMER_LOG(MembershipText.STEP_KEEP_FORMER_LOG, 0),
        /// Moves an unusable Raft log aside.
        KEEP_DAMAGED_LOG(MembershipText.STEP_KEEP_DAMAGED_LOG, 0),
        /// Moves a damaged Raft log aside, after the leader has proven a majority without this member.
        REPLACE_LOG(MembershipText.STEP_REPLACE_LOG, 0),
        /// Requests a node certificate with the manager role, after a promotion or to replace an outdated
        /// certificate.
        GET_MANAGER_CERTIFICATE(MembershipText.STEP_MANAGER_CERTIFICATE, 2),
        /// Requests a node certificate with the worker role, after a demotion or to replace an outdated
        /// certificate.
        GET_WORKER_CERTIFICATE(MembershipText.STEP_WORKER_CERTIFICATE, 2),
        /// Renews the node's certificate before expiry, with the same role.
        RENEW_CERTIFICATE(MembershipText.STEP_RENEW_CERTIFICATE, 30),
        /// Signs a manager certificate for this node with the CA from the local Raft log.
        ISSUE_CERTIFICATE(MembershipText.STEP_ISSUE_CERTIFICATE, 2),
        /// Adopts the swarm's new root certificates.
        TRUST_ROOTS(MembershipText.STEP_TRUST_ROOTS, 0),
        /// Stores the node's keys without encryption by the unlock key, because a worker starts without an
        /// unlock key.
        UNLOCK_KEYS(MembershipText.STEP_UNLOCK_KEYS, 0);

        /// The phrase that completes the error message "this node cannot", such as "leave the swarm".
        private final MembershipText description;
        /// The minimum delay before this step may run again, even after a success.
        private final int pauseSeconds;

        Step(MembershipText description, int pauseSeconds) {
            this.description = description;
            this.pauseSeconds = pauseSeconds;
        }

        /// Returns the step as a phrase that completes the error message "this node cannot", such as "leave
        /// the swarm".
        public String description() {
            return description.format();
        }

        /// Returns the delay before this action on the node's swarm membership may run again. An action whose
        /// outcome depends on other nodes is also delayed after a success.
        Duration retryDelay(boolean hasFailed) {
            return Duration.ofSeconds(Math.max(pauseSeconds, hasFailed ? 1 : 0));
        }
    }

    /// Postpones a necessary change to the node's swarm membership, because the retry delay after the last attempt
    /// has not elapsed.
    record Retry(Step step) implements MembershipAction {}

    /// The reason why a node currently takes no action on the node's swarm role, certificate or Raft membership.
    enum Wait implements MembershipAction {
        /// The membership is fully reconciled: the certificate, files and Raft member match the role that the
        /// leader has requested.
        NOTHING,
        /// The node's certificate is not valid now: the user must set the clock, or join again with a token.
        TOKEN,
        /// The disk may be a clone, so the Raft log must stay closed until the leader has checked the node's
        /// identity.
        IDENTITY,
        /// The disk lacks the free space for a Raft log.
        ROOM,
        /// The Raft log is damaged, and the other managers have no leader.
        QUORUM,
        /// The node waits for the leader's order to erase the Raft log.
        DISMISSAL,
        /// The host has lost the node's IP address, and the node cannot choose another address.
        ADDRESS,
        /// The node has lost the session with the leader.
        LEADER
    }
}
