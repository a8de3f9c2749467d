package io.panal.program.lab;

import io.panal.client.session.CommandFailure;
import io.panal.kernel.time.Deadline;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/// Waits until a machine's daemon responds with a swarm state other than `pending`. A machine that was just
/// created or started, perhaps by an interrupted run of the lab, may need some time.
record LabReadiness(Supplier<LabCommands.CommandResult> swarmStateQuery) {
    /// The longest wait for a lab machine's daemon to respond.
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    /// Polls the machine's daemon for at most a minute.
    ///
    /// @throws CommandFailure with the client's last message, if the daemon does not respond in time
    void await(String machine) throws CommandFailure {
        Deadline deadline = Deadline.after(TIMEOUT);
        LabCommands.CommandResult result = swarmStateQuery.get();
        while (!isSettled(result) && !deadline.isOver()) {
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
            result = swarmStateQuery.get();
        }
        if (!result.isSuccess()) {
            throw CommandFailure.because(
                    "the daemon in %s does not respond after %d s:\n%s\nIts log: panal machine ssh %s tail /var/log/panal.log"
                            .formatted(
                                    machine,
                                    TIMEOUT.toSeconds(),
                                    result.output().strip(),
                                    machine));
        }
    }

    /// Returns whether `docker info` succeeded with a swarm state other than `pending`.
    private static boolean isSettled(LabCommands.CommandResult result) {
        return result.isSuccess() && !result.output().strip().equals("pending");
    }
}
