package io.panal.program.selftest;

import io.panal.kernel.system.Interrupts;
import java.io.IOException;
import java.time.Duration;

/// Polls for the conditions of one self-test check, and records the awaited condition for the message of a
/// timeout.
final class CheckProgress {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);
    /// The default description of what a self-test check was waiting for, shown in the timeout message if no
    /// specific condition was being polled.
    private static final String DEFAULT_STEP = "a response of the daemon";

    /// The self-test's temporary nodes, whose exit aborts a wait.
    private final TestCluster cluster;
    /// The description of the awaited condition, for the timeout message.
    private volatile String step = DEFAULT_STEP;

    CheckProgress(TestCluster cluster) {
        this.cluster = cluster;
    }

    /// A condition that a check polls until true.
    interface Condition {
        /// Returns whether the condition is true now.
        ///
        /// @throws IOException which counts as false, and is reported if the check times out
        boolean holds() throws IOException;
    }

    /// Waits until a condition holds, or until the check's timeout interrupts the thread.
    ///
    /// @param subject the end of the sentence "timed out while waiting for ..."
    void await(String subject, Condition condition) throws IOException {
        step = subject;
        while (!evaluate(subject, condition)) {
            if (!cluster.isAlive()) {
                throw new IOException("the test's nodes have ended");
            }
            Interrupts.runOrFail(() -> Thread.sleep(POLL_INTERVAL), "the check has timed out");
        }
        step = DEFAULT_STEP;
    }

    /// Tests a condition once. An I/O failure counts as false, and is kept for the timeout message.
    private boolean evaluate(String subject, Condition condition) {
        try {
            return condition.holds();
        } catch (IOException failure) {
            step = subject + ": " + failure.getMessage();
            return false;
        }
    }

    /// Returns the description of the condition that the check is currently waiting for.
    String step() {
        return step;
    }

    /// Fails the check with an `IOException` unless a value equals the expected value.
    static void expect(String subject, Object expected, Object actual) throws IOException {
        if (!expected.equals(actual)) {
            throw new IOException("%s is \"%s\", not \"%s\"".formatted(subject, actual, expected));
        }
    }
}
