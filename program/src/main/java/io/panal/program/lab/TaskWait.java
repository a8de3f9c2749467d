package io.panal.program.lab;

import io.panal.api.ProgressTimeout;
import io.panal.client.session.CommandFailure;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;

/// Waits until a lab service has the desired number of running tasks.
record TaskWait(Function<String[], LabCommands.CommandResult> docker) {
    /// The time without a change in the replica count after which the wait fails.
    private static final Duration STALL_TIMEOUT = Duration.ofMinutes(2);
    /// The interval between polls of `service ls`. Each poll costs a TLS handshake on both sides, on CPUs that the
    /// machines need.
    private static final Duration POLL_INTERVAL = Duration.ofMillis(300);

    /// Polls until a service has this number of running tasks.
    ///
    /// @throws CommandFailure if the number does not change for two minutes; the message shows the cause of the
    ///     delay
    void await(String service, int tasks) throws CommandFailure {
        var timeout = new ProgressTimeout(STALL_TIMEOUT, System::nanoTime);
        String replicas = "";
        while (!timeout.isOver(replicas)) {
            LabCommands.CommandResult result = docker.apply(
                    new String[] {"service", "ls", "--filter", "name=" + service, "--format", "{{.Replicas}}"});
            replicas = result.isSuccess() ? result.output().strip() : "";
            if (replicas.startsWith(tasks + "/" + tasks)) {
                return;
            }
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
        }
        throw CommandFailure.because("not all %d tasks of %s run %s:\n%s"
                .formatted(
                        tasks,
                        service,
                        timeout.describeElapsed(),
                        docker.apply(new String[] {"service", "ps", "--no-trunc", service})
                                .output()));
    }
}
