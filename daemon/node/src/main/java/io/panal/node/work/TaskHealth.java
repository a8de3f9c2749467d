package io.panal.node.work;

import static java.lang.System.Logger.Level.DEBUG;

import io.panal.api.model.Id;
import io.panal.api.model.Task;
import io.panal.containers.lifecycle.Containers;
import io.panal.containers.plan.Container;
import io.panal.containers.plan.ContainerState;
import io.panal.containers.plan.Health;
import io.panal.core.agent.AgentEvent;
import io.panal.kernel.system.Interrupts;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/// Tells the agent when a started task is ready, by its health check or its port, and when its checks fail.
final class TaskHealth {
    private static final System.Logger LOG = System.getLogger(TaskExecutor.class.getName());

    private final Containers containers;
    private final NetworkReconciler network;
    private final Consumer<AgentEvent> agent;
    private final Executor threads;

    TaskHealth(Containers containers, NetworkReconciler network, Consumer<AgentEvent> agent, Executor threads) {
        this.containers = containers;
        this.network = network;
        this.agent = agent;
        this.threads = threads;
    }

    /// Reports a started task to the agent: as running, or as warming up while a health check or port is awaited.
    /// The PID is 0 if the container has already exited.
    void reportStarted(Id<Task> task, String container) {
        Optional<Container> started = containers.find(container);
        int pid = started.map(now -> now.state() instanceof ContainerState.Running running ? running.pid() : 0)
                .orElse(0);
        Optional<Health> health = started.flatMap(Container::health);
        if (health.isPresent()) {
            agent.accept(new AgentEvent.Warming(task, pid));
            // The health check may have had a result before the agent knew that there is one.
            onHealthChanged(task, container, health.get().status());
            reportFailingChecks(task, container);
        } else if (pid == 0 || !beginReadinessWait(task, started.get(), pid)) {
            agent.accept(new AgentEvent.Started(task, pid));
        }
    }

    /// Waits in the background until a task without a health check listens on the required ports, and meanwhile
    /// reports the task as starting.
    ///
    /// @return false if no wait is needed
    private boolean beginReadinessWait(Id<Task> task, Container container, int pid) {
        try {
            Optional<TaskReadiness> readiness = network.readiness(task, container, containers.images());
            if (readiness.isEmpty()) {
                return false;
            }
            agent.accept(new AgentEvent.Warming(task, pid));
            threads.execute(() -> awaitReadiness(task, container.id(), readiness.get()));
            return true;
        } catch (IOException gone) {
            LOG.log(DEBUG, () -> "could not inspect the task's container task=%s reason=%s".formatted(task, gone));
            return false;
        }
    }

    /// Waits until a task accepts connections, and then reports the task as healthy. Skips the report if the
    /// container has exited, because a task that seemed ready for a moment would replace another task.
    private void awaitReadiness(Id<Task> task, String container, TaskReadiness readiness) {
        BooleanSupplier isRunning = () -> containers
                .find(container)
                .filter(now -> now.state().isRunning())
                .isPresent();
        try {
            readiness.await(isRunning);
        } catch (IOException gone) {
            LOG.log(DEBUG, () -> "could not wait for the task's container task=%s reason=%s".formatted(task, gone));
        }
        if (isRunning.getAsBoolean() && !Thread.currentThread().isInterrupted()) {
            agent.accept(new AgentEvent.Healthy(task));
        }
    }

    /// Notifies the agent that a task has become healthy or unhealthy.
    void onHealthChanged(Id<Task> task, String container, Health.Status health) {
        switch (health) {
            case STARTING -> {}
            case HEALTHY -> agent.accept(new AgentEvent.Healthy(task));
            case UNHEALTHY -> agent.accept(new AgentEvent.Unhealthy(task, lastFailedCheckOutput(container)));
        }
    }

    /// Periodically reports the output of a starting task's failing health check. The intervals grow, because each
    /// new output is a write to the cluster state.
    void reportFailingChecks(Id<Task> task, String container) {
        threads.execute(() -> Interrupts.runOrReturn(() -> {
            for (int seconds = 5; isStarting(container); seconds = Math.min(60, seconds + 5)) {
                Thread.sleep(Duration.ofSeconds(seconds));
                agent.accept(new AgentEvent.CheckFailed(task, lastFailedCheckOutput(container)));
            }
        }));
    }

    /// Returns whether a container is running with the health status `starting`.
    private boolean isStarting(String container) {
        return containers
                .find(container)
                .filter(found ->
                        found.state().isRunning() && condition(found) == AgentEvent.FoundTask.Condition.WARMING)
                .isPresent();
    }

    /// Returns the output of the container's last failed health check; an empty string if no check has failed.
    private String lastFailedCheckOutput(String container) {
        return containers.find(container).flatMap(Container::health).stream()
                .flatMap(health -> health.log().reversed().stream())
                .filter(probe -> probe.code() != 0)
                .findFirst()
                .map(Health.Probe::summary)
                .orElse("");
    }

    /// Classifies a running task container by health status: starting, running or unhealthy.
    static AgentEvent.FoundTask.Condition condition(Container running) {
        return switch (running.health().map(Health::status).orElse(Health.Status.HEALTHY)) {
            case STARTING -> AgentEvent.FoundTask.Condition.WARMING;
            case HEALTHY -> AgentEvent.FoundTask.Condition.RUNNING;
            case UNHEALTHY -> AgentEvent.FoundTask.Condition.UNHEALTHY;
        };
    }
}
