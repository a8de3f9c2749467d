package io.panal.node.host;

import io.panal.containers.lifecycle.ContainerHooks;
import io.panal.containers.lifecycle.Containers;
import io.panal.containers.plan.Container;
import io.panal.kernel.system.Interrupts;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;

/// Stops all containers in parallel when the host shuts down, with each container's own stop signal and grace
/// period.
public final class ContainerShutdown {
    private static final System.Logger LOG = System.getLogger(ContainerShutdown.class.getName());
    /// The substitute for an unlimited grace period. By default, systemd forces a shutdown after 30 minutes.
    private static final Duration LONGEST_GRACE = Duration.ofDays(1);

    private ContainerShutdown() {}

    /// Stops all containers, and returns when all have exited. Nothing may start containers afterwards.
    ///
    /// @param announce a callback that receives the longest grace period beforehand
    public static void stopAll(Containers containers, Consumer<Duration> announce) {
        List<Container> running = containers.list().stream()
                .filter(container ->
                        container.state().isRunning() || container.restarts().pending())
                .toList();
        runInParallel(running, announce, container -> stop(containers, container));
    }

    /// Runs the `pre_stop` hooks of all tasks. Call this method while the swarm still treats this node as up:
    /// afterwards no other task can reach this node's tasks.
    public static void runPreStopHooks(Containers containers, Consumer<Duration> announce) {
        List<Container> hooked = containers.list().stream()
                .filter(container -> !ContainerHooks.of(container).preStop().isEmpty())
                .toList();
        var hooks = new ContainerHooks(containers);
        runInParallel(hooked, announce, task -> Interrupts.runOrReturn(() -> hooks.runPreStop(task.id(), grace(task))));
    }

    /// Applies an action to all containers concurrently, and waits for completion.
    ///
    /// @param announce a callback that first receives the longest stop timeout
    private static void runInParallel(List<Container> all, Consumer<Duration> announce, Consumer<Container> action) {
        all.stream().map(ContainerShutdown::grace).max(Duration::compareTo).ifPresent(announce);
        try (ExecutorService executor = Executors.newVirtualThreadPerTaskExecutor()) {
            all.forEach(container -> executor.execute(() -> action.accept(container)));
        }
    }

    /// Returns a container's stop timeout, capped at a day.
    private static Duration grace(Container container) {
        Duration grace = ContainerDetails.of(container).stopGrace();
        return grace.isNegative() || grace.compareTo(LONGEST_GRACE) > 0 ? LONGEST_GRACE : grace;
    }

    /// Stops a container for the host's shutdown, and only logs a failure.
    private static void stop(Containers containers, Container container) {
        try {
            containers.stopForHostShutdown(
                    container.id(), ContainerDetails.of(container).stopGrace());
        } catch (IOException refused) {
            LOG.log(
                    Level.WARNING,
                    () -> "could not stop the container at host shutdown id=%s reason=%s"
                            .formatted(container.id(), refused.getMessage()));
        }
    }
}
