package io.panal.node.host;

import io.panal.containers.lifecycle.Containers;
import io.panal.containers.plan.Container;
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
    public static void of(Containers containers, Consumer<Duration> announce) {
        List<Container> running = containers.list().stream()
                .filter(container ->
                        container.state().isRunning() || container.restarts().pending())
                .toList();
        running.stream()
                .map(container -> ContainerDetails.of(container).stopGrace())
                .map(grace -> grace.isNegative() || grace.compareTo(LONGEST_GRACE) > 0 ? LONGEST_GRACE : grace)
                .max(Duration::compareTo)
                .ifPresent(announce);
        try (ExecutorService each = Executors.newVirtualThreadPerTaskExecutor()) {
            running.forEach(container -> each.execute(() -> end(containers, container)));
        }
    }

    private static void end(Containers containers, Container container) {
        try {
            containers.endWithHost(
                    container.id(), ContainerDetails.of(container).stopGrace());
        } catch (IOException refused) {
            LOG.log(
                    Level.WARNING,
                    () -> "could not stop the container at host shutdown id=%s reason=%s"
                            .formatted(container.id(), refused.getMessage()));
        }
    }
}
