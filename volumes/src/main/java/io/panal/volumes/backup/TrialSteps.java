package io.panal.volumes.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.panal.containers.lifecycle.Containers;
import io.panal.containers.logs.LogQuery;
import io.panal.containers.plan.Container;
import io.panal.containers.plan.Health;
import io.panal.core.text.Printable;
import io.panal.kernel.disk.DurableFile;
import io.panal.kernel.time.Deadline;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// Loads dumps into the containers of a trial, and finds out whether they can use their data.
///
/// @param ids the only containers that run a command, and whose health counts
/// @param note see [VolumeCommands#killLeftoverCommand]
/// @param startupGrace until then a failure may be that of another service which is still starting
record TrialSteps(
        Containers containers, VolumeCommands commands, List<String> ids, DurableFile note, Deadline startupGrace) {
    /// A database may have to recover first.
    private static final Duration START_TIMEOUT = Duration.ofMinutes(3);
    /// Then a healthy service has had its chance.
    private static final Duration HEALTHY_TIMEOUT = Duration.ofSeconds(15);

    private static final Duration RETRY_DELAY = Duration.ofMillis(500);
    private static final Duration RESTART_DELAY = Duration.ofSeconds(2);

    void load(Path data, String command, Path dump) throws IOException, InterruptedException {
        retry(() -> commands.withTrialContainers(ids).load(data, command, dump, note));
    }

    /// @param command empty for the health checks
    void check(Path data, String command) throws IOException, InterruptedException {
        if (!command.isEmpty()) {
            retry(() -> commands.withTrialContainers(ids).check(data, command, note));
        } else if (trialContainers().stream()
                .allMatch(container -> container.plan().host().health().isEmpty())) {
            throw new IOException(
                    "its service has no health check: give a command with --command, or in the label io.panal.backup.check");
        } else {
            retry(this::requireHealth);
        }
    }

    /// Returns at once for containers without a health check.
    void awaitHealth() throws IOException, InterruptedException {
        retry(this::requireHealth);
    }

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

    /// A database may listen before it is ready.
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
                            "its service ends at once with this data in a private network" + formatLastLogLines(), failed);
                }
                healthy = running.stream().allMatch(container -> hasHealthStatus(container, Health.Status.HEALTHY))
                        ? healthy
                        : Deadline.after(HEALTHY_TIMEOUT);
                if (end.isOver()
                        || healthy.isOver()
                        || running.stream().allMatch(container -> hasHealthStatus(container, Health.Status.UNHEALTHY))) {
                    throw failed;
                }
            }
            Thread.sleep(RETRY_DELAY);
        }
    }

    /// Many programs end if their database does not answer yet, and rely on the swarm to start them again.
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

    private List<Container> trialContainers() {
        return ids.stream().flatMap(id -> containers.find(id).stream()).toList();
    }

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
        return output.isEmpty() ? "" : ": " + Printable.line(output.toString(), 500).strip();
    }

    private interface Step {
        void run() throws IOException, InterruptedException;
    }
}
