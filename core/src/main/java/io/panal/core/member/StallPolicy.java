package io.panal.core.member;

import java.time.Duration;
import java.util.OptionalLong;

/// Decides when a manager's turn (a pass of the reconciliation loop) counts as stuck, and when to transfer
/// leadership to another manager.
///
/// The policy counts checks instead of time, so that a pause of the whole process does not count as a stuck turn.
public final class StallPolicy {
    public static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

    /// The number of consecutive checks without progress after which the manager counts as stuck.
    private static final int STUCK_CHECKS = 4;
    /// The number of checks between two attempts to transfer leadership. The Raft log accepts no entry during an
    /// attempt, so leases need time between attempts.
    private static final int RETRY_CHECKS = 15;
    /// The number of checks without a stuck turn after which the backoff from earlier leadership transfers is
    /// reset.
    private static final int RECOVERY_CHECKS = 600;

    private OptionalLong watchedEvent = OptionalLong.empty();
    private long stalledChecks;
    private long healthyChecks;
    private long toleratedChecks = STUCK_CHECKS;
    /// The count of stalled checks at which the next leadership transfer is attempted.
    private long nextAttempt = STUCK_CHECKS;
    private boolean hasAttemptedTransfer;
    private Step previous = Step.NONE;

    /// The action that a manager takes after a check for a stuck turn.
    public enum Step {
        NONE,
        /// Fails the waiting requests. A manager that has forwarded a request must get this response before
        /// the leader changes, or would retry the request on the next leader.
        FAIL_REQUESTS,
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

    /// Resets the stall count, and doubles the tolerated stall after an attempt to transfer leadership. Without
    /// the doubling, a turn that is slow on every manager would never commit.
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

    /// Returns whether the last two checks have found the same event unfinished.
    public boolean isSlow() {
        return stalledChecks > 0;
    }

    /// Returns whether the manager has made no progress for at least four consecutive checks.
    public boolean isStuck() {
        return stalledChecks >= STUCK_CHECKS;
    }
}
