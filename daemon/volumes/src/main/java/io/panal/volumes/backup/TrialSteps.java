package io.panal.volumes.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.panal.api.text.Printable;
import io.panal.containers.lifecycle.Containers;
import io.panal.containers.logs.LogQuery;
import io.panal.containers.plan.Container;
import io.panal.containers.plan.Health;
import io.panal.kernel.disk.DurableFile;
import io.panal.kernel.time.Deadline;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// Loads database dumps and runs checks in temporary, isolated containers, to verify that restored data is usable.
///
/// @param ids the IDs of the only containers that run a command, and whose health counts
/// @param note the file that records a running command; see [VolumeCommands#killLeftoverCommand]
/// @param startupGrace the deadline until which a failure may be caused by another service that is still starting
record TrialSteps(
        Containers containers, VolumeCommands commands, List<String> ids, DurableFile note, Deadline startupGrace) {
    /// The time that a database has to start on a restored backup, including any crash recovery. A failed dump
    /// import or check is retried during this time.
    private static final Duration START_TIMEOUT = Duration.ofMinutes(3);
    /// Limits the retries of a failing dump import or check command when a backup is tested. The time counts from
    /// when all running test containers are healthy.
    private static final Duration HEALTHY_TIMEOUT = Duration.ofSeconds(15);

    /// The delay between two attempts to load or check a restored backup.
    private static final Duration RETRY_DELAY = Duration.ofMillis(500);
    /// The delay before the exited containers of a restore test are restarted.
    private static final Duration RESTART_DELAY = Duration.ofSeconds(2);

    /// Pipes a database dump into the load command, in a temporary container that mounts `data`. Retries failures.
    void load(Path data, String command, Path dump) throws IOException, InterruptedException {
        retry(() -> commands.withTrialContainers(ids).load(data, command, dump, note));
    }

    /// Verifies restored backup data by running a command in a temporary test container, with retries.
    ///
    /// @param command the check command; empty to use the containers' health checks
    /// @throws IOException if the check keeps failing, or there is neither a command nor a health check
    void check(Path data, String command) throws IOException, InterruptedException {
        if (!command.isEmpty()) {
            retry(() -> commands.withTrialContainers(ids).check(data, command, note));
        } else if (trialContainers().stream()
                .allMatch(container -> container.plan().host().health().isEmpty())) {
            throw new InconclusiveCheckException(
                    "its service has no health check: give a command with --command, or in the label io.panal.backup.check");
        } else {
            retry(this::requireHealth);
        }
    }

    /// Waits until all containers of the restore test that have a health check are healthy. Returns at once
    /// without any health check.
    void awaitHealth() throws IOException, InterruptedException {
        retry(this::requireHealth);
    }

    /// Throws if a container of the restore test has a health check and is not healthy.
    private void requireHealth() throws IOException {
        for (Container container : trialContainers()) {
            if (container.plan().host().health().isPresent() && !hasHealthStatus(container, Health.Status.HEALTHY)) {
                String lastProbeOutput = container.health().stream()
                        .flatMap(health -> health.log().reversed().stream())
                        .findFirst()
                        .map(probe -> ": " + probe.summary())
                        .orElse("");
                throw new IOException("%s does not become healthy with this data in a private network%s"
                        .formatted(container.plan().name(), lastProbeOutput));
            }
        }
    }

    /// Retries a step until success or a timeout, or until the containers have exited or are unhealthy. A database
    /// may listen before being ready.
    private void retry(Step work) throws IOException, InterruptedException {
        Deadline end = Deadline.after(START_TIMEOUT);
        Deadline healthy = Deadline.after(HEALTHY_TIMEOUT);
        while (true) {
            try {
                work.run();
                return;
            } catch (IOException failed) {
                if (!startupGrace.isOver()) {
                    restartExitedContainers();
                    continue;
                }
                List<Container> running = trialContainers().stream()
                        .filter(container -> container.state().isRunning())
                        .toList();
                if (running.isEmpty()) {
                    throw new IOException(
                            "its service ends at once with this data in a private network" + formatLastLogLines(),
                            failed);
                }
                healthy = running.stream().allMatch(container -> hasHealthStatus(container, Health.Status.HEALTHY))
                        ? healthy
                        : Deadline.after(HEALTHY_TIMEOUT);
                if (end.isOver()
                        || healthy.isOver()
                        || running.stream()
                                .allMatch(container -> hasHealthStatus(container, Health.Status.UNHEALTHY))) {
                    throw failed;
                }
            }
            Thread.sleep(RETRY_DELAY);
        }
    }

    /// Restarts, after a delay, the temporary containers that have exited while verifying a backup. Many programs
    /// exit if their database does not respond yet, and rely on the swarm for a restart.
    private void restartExitedContainers() throws IOException, InterruptedException {
        Thread.sleep(RESTART_DELAY);
        for (Container container : trialContainers()) {
            if (!container.state().isRunning()) {
                boolean _ = containers.start(container.id());
            }
        }
    }

    private static boolean hasHealthStatus(Container container, Health.Status status) {
        return container.state().isRunning()
                && container
                        .health()
                        .filter(health -> health.status() == status)
                        .isPresent();
    }

    /// Returns the current state of the temporary containers that run on the restored data.
    private List<Container> trialContainers() {
        return ids.stream().flatMap(id -> containers.find(id).stream()).toList();
    }

    /// Returns the last three log lines of each test container, as a suffix for an error message.
    private String formatLastLogLines() throws IOException {
        var output = new StringBuilder();
        for (Container container : trialContainers()) {
            if (container.plan().host().log().kept()) {
                containers.logs(
                        container.id(),
                        new LogQuery(true, true, Optional.empty(), Optional.empty(), 3, false),
                        (_, _, text) -> output.append(UTF_8.decode(text.duplicate())));
            }
        }
        return output.isEmpty()
                ? ""
                : ": " + Printable.line(output.toString(), 500).strip();
    }

    /// A retryable action of a restore test: loading a dump or checking the data.
    private interface Step {
        /// Makes a single attempt to load a dump or check the restored data.
        ///
        /// @throws IOException if the attempt fails
        void run() throws IOException, InterruptedException;
    }
}
