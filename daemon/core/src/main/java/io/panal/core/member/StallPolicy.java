package io.panal.core.member;

import java.time.Duration;
import java.util.OptionalLong;

/// Decides when a manager's turn (a pass of the reconciliation loop) counts as stuck, and when to transfer
/// leadership to another manager.
///
/// The policy counts checks instead of time, so that a pause of the whole process does not count as a stuck turn.
public final class StallPolicy {
    /// The interval at which the manager's event loop is checked for progress.
    public static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

    /// The number of consecutive checks without progress after which the manager counts as stuck.
    private static final int STUCK_CHECKS = 4;
    /// The pause between a stuck leader's attempts to transfer the leadership, counted in checks of one second.
    /// The pause lets task leases (permissions to run) be renewed, because the Raft log accepts no entry during an
    /// attempt.
    private static final int RETRY_CHECKS = 15;
    /// The number of healthy one-second checks that a stalled manager needs to count as recovered. Recovery resets
    /// the backoff between leadership transfers.
    private static final int RECOVERY_CHECKS = 600;

    /// Identifies the event that the manager was processing at the last check, to detect a manager that is stuck
    /// on one event. Holds the event's sequence number; empty if the manager was idle.
    private OptionalLong watchedEvent = OptionalLong.empty();
    /// Measures how long the manager has been stuck on one event, as a number of consecutive checks.
    private long stalledChecks;
    /// The number of consecutive checks in which the manager was not stuck.
    private long healthyChecks;
    /// The number of watchdog checks for which a turn may be stuck before leadership is
    /// transferred. Doubles after each stall that led to an attempted transfer.
    private long toleratedChecks = STUCK_CHECKS;
    /// Determines when a stuck leader next tries to transfer the leadership, as a number of checks that have found
    /// no progress.
    private long nextAttempt = STUCK_CHECKS;
    /// Records that this manager has already tried to transfer the Raft leadership since the reconciliation loop
    /// got stuck.
    private boolean hasAttemptedTransfer;
    /// The action that the last check for a stuck leader chose. Remembered so that the actions escalate in order:
    /// first waiting requests fail, then leadership is transferred.
    private Step previous = Step.NONE;

    /// The action that a manager takes after checking whether the reconciliation loop is stuck.
    public enum Step {
        /// Takes no action after this check for a stuck manager.
        NONE,
        /// Fails the waiting requests. A manager that has forwarded a request must get this response before
        /// the leader changes, or would retry the request on the next leader.
        FAIL_REQUESTS,
        /// Transfers the Raft leadership from this stuck manager to another manager.
        TRANSFER_LEADERSHIP
    }

    /// Records a periodic progress check of the manager, and returns the action to take.
    ///
    /// @param unfinishedEvent the number of the event that the actor has to finish next; empty if the actor is
    ///     idle
    /// @param canTransfer whether this manager is the leader and another manager responds
    public Step check(OptionalLong unfinishedEvent, boolean canTransfer) {
        if (unfinishedEvent.isPresent() && unfinishedEvent.equals(watchedEvent)) {
            stalledChecks++;
        } else {
            onProgress();
        }
        watchedEvent = unfinishedEvent;
        healthyChecks = isStuck() ? 0 : healthyChecks + 1;
        if (!canTransfer || stalledChecks < nextAttempt) {
            previous = Step.NONE;
        } else if (previous == Step.FAIL_REQUESTS) {
            previous = Step.TRANSFER_LEADERSHIP;
            hasAttemptedTransfer = true;
            nextAttempt = stalledChecks + RETRY_CHECKS;
        } else {
            previous = Step.FAIL_REQUESTS;
        }
        return previous;
    }

    /// Records that the manager is making progress, and resets the stall count. If a leadership transfer was
    /// attempted, also doubles the stall timeout. Otherwise a turn that is slow on every manager
    /// would never commit.
    private void onProgress() {
        if (hasAttemptedTransfer) {
            toleratedChecks *= 2;
        } else if (healthyChecks >= RECOVERY_CHECKS) {
            toleratedChecks = STUCK_CHECKS;
        }
        hasAttemptedTransfer = false;
        stalledChecks = 0;
        nextAttempt = toleratedChecks;
    }

    /// Returns whether the manager's event loop is running slowly: the last two watchdog checks found the loop
    /// busy with the same event.
    public boolean isSlow() {
        return stalledChecks > 0;
    }

    /// Returns whether the manager has made no progress for at least four consecutive checks.
    public boolean isStuck() {
        return stalledChecks >= STUCK_CHECKS;
    }
}
