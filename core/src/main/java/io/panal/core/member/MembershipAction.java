package io.panal.core.member;

import java.time.Duration;

/// What a node does next about its membership: one step, or what it waits for.
public sealed interface MembershipAction {
    /// A crash after any step leaves files from which the next start goes on.
    enum Step implements MembershipAction {
        /// Carry out the waiting init, join or restore. If a crash has lost the request, undo its beginning.
        ENTER("enter the swarm", 0),
        /// Stop everything, and remove the swarm from this host.
        LEAVE("leave the swarm", 0),
        /// Stop everything, and remove all tasks.
        STAY_OUT("stop its tasks", 0),
        /// Begin the next generation of the log with this member alone.
        REMOVE_OTHERS("restart the log", 0),
        /// Make all other managers workers, and apply the settings of the request.
        TAKE_OVER("restart the swarm", 0),
        START_AGENT("start its agent", 0),
        FOLLOW_ADDRESS("change its address", 0),
        /// Store whether there is a log, and the managers' addresses.
        STORE_SEAT("save its role", 0),
        /// Get the log's keys from the leader, and run an empty log under a new name.
        CREATE_LOG("create its log", 0),
        /// Run the log on disk, in place of a member that has stopped.
        OPEN_LOG("open its log", 5),
        ASK_FOR_VOTE("get a vote", 1),
        CLOSE_LOG("close its log", 0),
        ERASE_LOG("erase its log", 0),
        /// Move a log of an earlier generation to where `--force-new-cluster` finds it.
        KEEP_FORMER_LOG("move its previous log", 0),
        /// Move an unusable log away.
        KEEP_DAMAGED_LOG("move its damaged log", 0),
        /// Have the leader prove a majority without this member, and then move its damaged log away.
        REPLACE_LOG("replace its damaged log", 0),
        GET_MANAGER_CERTIFICATE("get a manager's certificate", 2),
        GET_WORKER_CERTIFICATE("get a worker's certificate", 2),
        RENEW_CERTIFICATE("renew its certificate", 30),
        /// Sign a manager's certificate with the authority in the own log.
        ISSUE_CERTIFICATE("issue its certificate", 2),
        TRUST_ROOTS("use the swarm's new root", 0),
        /// Store the keys without the unlock key, because a worker starts without one.
        UNLOCK_KEYS("unlock its keys", 0);

        private final String description;
        private final int pauseSeconds;

        Step(String description, int pauseSeconds) {
            this.description = description;
            this.pauseSeconds = pauseSeconds;
        }

        /// Continues "this node cannot".
        public String description() {
            return description;
        }

        /// How long the step rests. Those whose effect others decide also rest after a success.
        Duration retryDelay(boolean hasFailed) {
            return Duration.ofSeconds(Math.max(pauseSeconds, hasFailed ? 1 : 0));
        }
    }

    /// The step is needed, but was tried a moment ago.
    record Retry(Step step) implements MembershipAction {}

    /// Nothing that the node can do helps.
    enum Wait implements MembershipAction {
        /// All places agree.
        NOTHING,
        /// The certificate is not valid now: the user must set the clock, or join again.
        TOKEN,
        /// The disk may be a clone, so its log must not speak for the original before the leader has been asked.
        IDENTITY,
        ROOM,
        /// The log is damaged, and the others have no leader.
        QUORUM,
        /// The leader's order to erase the log.
        DISMISSAL,
        ADDRESS,
        LEADER
    }
}
