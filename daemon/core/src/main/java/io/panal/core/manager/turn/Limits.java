package io.panal.core.manager.turn;

import java.time.Duration;

/// The size limits, timeouts and periods of the manager.
///
/// @param batchChanges the number of objects that one turn may change before leaving the rest to the next turn; an
///     object has about 700 bytes, and a Raft log entry at most 1.5 MiB
/// @param proposalRetryDelay the delay before the leader proposes again after a batch with unknown outcome
/// @param tasksOfService the maximum replicas or completions of a service
/// @param waitingRequests the maximum number of queued commands; further commands are rejected
/// @param waitingReports the maximum number of queued reports; beyond that, the session with the most reports
///     ends, and the node reports everything again later
/// @param beatsMissed the number of missed heartbeats after which a node counts as down
/// @param kernelTimeout the time after which a host with an unresponsive kernel counts as dead, and the node as
///     down
/// @param orphanedAfter the time after which a node that is down is not expected to return
/// @param oldTaskWait the time that a replacement waits for the predecessor to end, in addition to the
///     predecessor's grace period
/// @param failureWindow the period in which task failures count against a node
/// @param failuresTolerated the number of a service's failures on a node, within that period, at which other nodes
///     are preferred
/// @param restartsRemembered the number of restarts recorded per slot, which caps the attempts of a restart policy
/// @param sweepInterval the interval at which every service is reconciled even without a change
/// @param sweepTasks the number of tasks that one turn examines for the sweep
/// @param drainGrace the time that a stopping task keeps running after all nodes have acknowledged sending no new
///     connections, so that connections in transit arrive
/// @param drainTimeout the longest time that a stopping task waits for these acknowledgements; enough for a daemon
///     restart on a busy host, and equal to the heartbeat timeout
/// @param orderSpacing the minimum time between two order messages to a node, so that several commits in a row
///     cause only one message
public record Limits(
        int batchChanges,
        Duration proposalRetryDelay,
        long tasksOfService,
        int waitingRequests,
        int waitingReports,
        int beatsMissed,
        Duration kernelTimeout,
        Duration orphanedAfter,
        Duration oldTaskWait,
        Duration failureWindow,
        int failuresTolerated,
        int restartsRemembered,
        Duration sweepInterval,
        int sweepTasks,
        Duration drainGrace,
        Duration drainTimeout,
        Duration orderSpacing) {
    /// The default limits, with Docker's values where Docker has the same limit. In swarmkit, tasks are orphaned
    /// after 24 h, failures count for 5 min, and an old task gets 1 min regardless of the grace period.
    public static final Limits DEFAULT = new Limits(
            1_200,
            Duration.ofMillis(200),
            100_000,
            10_000,
            100_000,
            3,
            Duration.ofSeconds(5),
            Duration.ofHours(24),
            Duration.ofMinutes(1),
            Duration.ofMinutes(5),
            3,
            1_000,
            Duration.ofMinutes(1),
            5_000,
            Duration.ofMillis(250),
            Duration.ofSeconds(15),
            Duration.ofMillis(20));

    /// Returns a copy with another batch size limit, for example after the Raft log has rejected a batch.
    public Limits withBatchChanges(int changes) {
        return new Limits(
                changes,
                proposalRetryDelay,
                tasksOfService,
                waitingRequests,
                waitingReports,
                beatsMissed,
                kernelTimeout,
                orphanedAfter,
                oldTaskWait,
                failureWindow,
                failuresTolerated,
                restartsRemembered,
                sweepInterval,
                sweepTasks,
                drainGrace,
                drainTimeout,
                orderSpacing);
    }
}
