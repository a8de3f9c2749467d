package io.panal.core.manager.turn;

import java.time.Duration;

/// All limits of the manager.
///
/// @param batchChanges objects that one turn may change before it leaves the rest to the next turn; an object has
///     about 700 bytes, and an entry of the log at most 1.5 MiB
/// @param proposalRetryDelay after a batch that may not be committed, the time before the leader tries the log
///     again
/// @param tasksOfService the most replicas or completions of a service
/// @param waitingRequests commands that may wait for a turn; more are refused
/// @param waitingReports reports that may wait for a turn; if there are more, the session with the most reports
///     ends, and its node reports everything again later
/// @param beatsMissed heartbeat periods after which a silent node counts as down
/// @param kernelTimeout time after which a host whose kernel does not answer counts as dead, and its node as down
/// @param orphanedAfter time after which a node that is down is not expected to return
/// @param oldTaskWait how long a replacement waits for its predecessor to end, in addition to the predecessor's
///     grace period
/// @param failureWindow the period in which a task's failures count against its node
/// @param failuresTolerated failures of a service on a node in this period before other nodes are preferred
/// @param restartsRemembered restarts remembered for each slot; policies cannot allow more attempts than this
/// @param sweepInterval how often every service is examined even if nothing has happened
/// @param sweepTasks tasks that one turn examines for this reason
/// @param drainGrace how long a stopped task continues after all nodes have acknowledged that they send it no new
///     connections, so that connections in transit arrive
/// @param drainTimeout how long it continues at most if a node does not acknowledge; enough for a daemon to
///     restart on a busy host, and as long as it takes until a silent node counts as down
/// @param orderSpacing time between two sets of orders for a node, so that several commits in a row cause only one
/// @param keyPeriod how often encrypted networks change their keys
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
        Duration orderSpacing,
        Duration keyPeriod) {
    /// Docker's defaults where it has the same limits (swarmkit: orphaned after 24 h, failures count for 5 min, 1
    /// min for an old task regardless of its grace period).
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
            Duration.ofMillis(20),
            Duration.ofHours(12));

    /// The same limits with another size of batches, after the log has refused a batch.
    public Limits withBatchChanges(int changes) {
        return with(changes, keyPeriod);
    }

    /// The same limits with another period for the keys of networks.
    public Limits withKeyPeriod(Duration period) {
        return with(batchChanges, period);
    }

    private Limits with(int changes, Duration period) {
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
                orderSpacing,
                period);
    }
}
