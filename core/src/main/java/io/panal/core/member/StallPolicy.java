package io.panal.core.member;

import java.time.Duration;
import java.util.OptionalLong;

/// Decides when a manager's turn counts as stuck, and when its leadership goes to another manager.
///
/// It counts checks instead of time, so that a pause of the whole process is no stuck turn.
public final class StallPolicy {
    public static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

    private static final int STUCK_CHECKS = 4;
    /// The log takes no entry during an attempt to transfer, so leases need time between two attempts.
    private static final int RETRY_CHECKS = 15;
    /// After so many checks without a stuck turn, earlier transfers are forgotten.
    private static final int RECOVERY_CHECKS = 600;

    private OptionalLong watchedEvent = OptionalLong.empty();
    private long stalledChecks;
    private long healthyChecks;
    private long toleratedChecks = STUCK_CHECKS;
    private long nextAttempt = STUCK_CHECKS;
    private boolean hasAttemptedTransfer;
    private Step previous = Step.NONE;

    /// Says what the manager does after a check.
    public enum Step {
        NONE,
        /// Fail the waiting requests. A manager that has forwarded one must get this response before the leader
        /// changes, or it would repeat the request on the next leader.
        FAIL_REQUESTS,
        TRANSFER_LEADERSHIP
    }

    /// @param unfinishedEvent the number of the event that the actor has to finish next; empty if it is idle
    /// @param canTransfer whether this manager leads, and another one responds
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

    /// Doubles the tolerance after a transfer. Otherwise a turn that is slow on every manager would never commit.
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

    public boolean isStuck() {
        return stalledChecks >= STUCK_CHECKS;
    }
}
