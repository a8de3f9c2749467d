package io.panal.node.host;

import io.panal.containers.lifecycle.Containers;
import io.panal.containers.plan.Container;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/// Stops all containers when the host shuts down: all at once, each with its own signal and grace period.
public final class ContainerShutdown {
    private static final System.Logger LOG = System.getLogger(ContainerShutdown.class.getName());

    private ContainerShutdown() {}

    /// Returns when all containers have ended. Nothing may start containers afterwards.
    public static void of(Containers containers) {
        try (ExecutorService each = Executors.newVirtualThreadPerTaskExecutor()) {
            containers.list().stream()
                    .filter(container -> container.state().isRunning()
                            || container.restarts().pending())
                    .forEach(container -> each.execute(() -> end(containers, container)));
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
