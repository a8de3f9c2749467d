package io.panal.program.selftest;

import io.panal.api.text.Durations;
import java.time.Duration;

/// The outcome of one self-test check.
///
/// @param detail the description of the success, or the reason why the check failed or was skipped
/// @param remedy the advice for an administrator; empty unless the check has failed
record CheckResult(Check check, Status status, Duration duration, String detail, String remedy) {
    /// Distinguishes passed, failed and skipped checks.
    enum Status {
        OK,
        FAILED,
        SKIPPED
    }

    static CheckResult ofSuccess(Check check, Duration duration) {
        return new CheckResult(check, Status.OK, duration, check.description(), "");
    }

    static CheckResult ofFailure(Check check, Duration duration, String reason) {
        return new CheckResult(check, Status.FAILED, duration, reason, check.remedy());
    }

    /// Returns the failure of a check that timed out.
    ///
    /// @param step the condition that the check was waiting for
    static CheckResult ofTimeout(Check check, Duration timeout, String step) {
        String reason = "timed out after %s while waiting for %s".formatted(Durations.format(timeout.toNanos()), step);
        String remedy = "on a slow or busy server, raise --timeout; otherwise " + check.remedy();
        return new CheckResult(check, Status.FAILED, timeout, reason, remedy);
    }

    static CheckResult ofSkip(Check check, String reason) {
        return new CheckResult(check, Status.SKIPPED, Duration.ZERO, reason, "");
    }
}
