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

/// Stops all containers when the host shuts down: all at once, each with its own signal and grace period.
public final class ContainerShutdown {
    private static final System.Logger LOG = System.getLogger(ContainerShutdown.class.getName());
    /// Stands for a grace period without limit. By default systemd forces a shutdown after 30 minutes.
    private static final Duration LONGEST_GRACE = Duration.ofDays(1);

    private ContainerShutdown() {}

    /// Returns when all containers have ended. Nothing may start containers afterwards.
    ///
    /// @param announce first receives the longest of the grace periods
    public static void stopAll(Containers containers, Consumer<Duration> announce) {
        List<Container> running = containers.list().stream()
                .filter(container ->
                        container.state().isRunning() || container.restarts().pending())
                .toList();
        runInParallel(running, announce, container -> stop(containers, container));
    }

    /// Runs the tasks' `pre_stop` hooks. Call it while the swarm still counts on this node: afterwards no other
    /// task reaches them.
    public static void runPreStopHooks(Containers containers, Consumer<Duration> announce) {
        List<Container> hooked = containers.list().stream()
                .filter(container -> !ContainerHooks.of(container).preStop().isEmpty())
                .toList();
        var hooks = new ContainerHooks(containers);
        runInParallel(hooked, announce, task -> Interrupts.runOrReturn(() -> hooks.runPreStop(task.id(), grace(task))));
    }

    private static void runInParallel(List<Container> all, Consumer<Duration> announce, Consumer<Container> action) {
        all.stream().map(ContainerShutdown::grace).max(Duration::compareTo).ifPresent(announce);
        try (ExecutorService executor = Executors.newVirtualThreadPerTaskExecutor()) {
            all.forEach(container -> executor.execute(() -> action.accept(container)));
        }
    }

    private static Duration grace(Container container) {
        Duration grace = ContainerDetails.of(container).stopGrace();
        return grace.isNegative() || grace.compareTo(LONGEST_GRACE) > 0 ? LONGEST_GRACE : grace;
    }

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
