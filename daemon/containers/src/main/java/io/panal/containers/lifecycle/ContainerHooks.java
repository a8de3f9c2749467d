package io.panal.containers.lifecycle;

import static java.lang.System.Logger.Level.WARNING;

import io.panal.api.model.ServiceExtensions.Hook;
import io.panal.api.model.ServiceExtensions.Hooks;
import io.panal.containers.plan.Container;
import io.panal.containers.plan.ContainersException;
import io.panal.containers.plan.Owner;
import io.panal.kernel.time.Deadline;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;

/// Executes the lifecycle hooks `post_start` and `pre_stop` inside a task's container.
public final class ContainerHooks {
    private static final System.Logger LOG = System.getLogger(ContainerHooks.class.getName());
    /// The minimum time that a task gets to exit after the `pre_stop` hooks have used up the grace period.
    private static final Duration GRACE_MIN = Duration.ofSeconds(1);

    private final Containers containers;

    /// Creates a runner that executes hooks in the given host's containers.
    public ContainerHooks(Containers containers) {
        this.containers = containers;
    }

    /// Returns the lifecycle hooks of a task's container; `Hooks.NONE` for a container that belongs to no task.
    public static Hooks of(Container task) {
        return task.plan().origin().task().map(Owner.OfTask::hooks).orElse(Hooks.NONE);
    }

    /// Creates the exception for a hook command that exited with an error.
    ///
    /// @param phase the hook's kind, such as `post_start`
    /// @param output the command's last output; may be empty
    public static ContainersException hookFailure(String phase, Hook hook, int code, String output) {
        return ContainersException.failure("%s command \"%s\" ended with exit code %d%s"
                .formatted(phase, String.join(" ", hook.command()), code, output.isEmpty() ? "" : ": " + output));
    }

    /// Runs each `post_start` hook to completion in the task's container, as long as the container runs.
    ///
    /// @throws ContainersException if a hook fails
    public void runPostStart(String id) throws IOException, InterruptedException {
        Optional<Container> task = containers.find(id);
        if (task.isPresent()) {
            for (Hook hook : of(task.get()).postStart()) {
                runHook("post_start", id, hook);
            }
        }
    }

    /// Executes one hook command in the container, and waits. A non-zero exit code is an error unless the
    /// container has stopped.
    private void runHook(String phase, String id, Hook hook) throws IOException, InterruptedException {
        Execution execution;
        try {
            execution = containers.exec(id, plan(hook));
        } catch (ContainersException refused) {
            if (isRunning(id)) {
                throw refused;
            }
            return;
        }
        var lastOutput = new StringBuilder();
        execution.forward((_, bytes) -> {
            lastOutput.setLength(0);
            lastOutput.append(new String(bytes, StandardCharsets.UTF_8));
        });
        int code = execution.await();
        if (code != 0 && isRunning(id)) {
            throw hookFailure(phase, hook, code, lastOutput.toString().strip().replaceFirst("(?s)^.*\n", ""));
        }
    }

    private boolean isRunning(String id) {
        return containers.find(id).filter(now -> now.state().isRunning()).isPresent();
    }

    /// Converts a lifecycle hook to the settings of an exec without terminal or stdin.
    private static ExecPlan plan(Hook hook) {
        return new ExecPlan(
                hook.command(),
                hook.environment(),
                hook.user().isEmpty() ? Optional.empty() : Optional.of(hook.user()),
                hook.workingDirectory().isEmpty() ? Optional.empty() : Optional.of(hook.workingDirectory()),
                false,
                false,
                hook.privileged(),
                Optional.empty());
    }

    /// Runs all `pre_stop` hooks in the task's container, for at most the grace period. A failing hook does not
    /// prevent the stop.
    ///
    /// @return the remaining grace period; at least 1 s if hooks ran
    public Duration runPreStop(String id, Duration grace) throws InterruptedException {
        Optional<Container> task = containers.find(id).filter(now -> now.state().isRunning());
        if (task.isEmpty() || of(task.get()).preStop().isEmpty()) {
            return grace;
        }
        Deadline end = Deadline.after(grace);
        Thread commands = Thread.ofVirtual().name("pre-stop-" + id).start(() -> runPreStopCommands(id, of(task.get())));
        if (!commands.join(grace)) {
            LOG.log(WARNING, "pre_stop still runs after the task's stop grace period container=" + id);
            commands.interrupt();
        }
        return end.remaining().compareTo(GRACE_MIN) < 0 ? GRACE_MIN : end.remaining();
    }

    /// Executes the `pre_stop` hooks in order, and only logs failures.
    private void runPreStopCommands(String id, Hooks hooks) {
        for (Hook hook : hooks.preStop()) {
            try {
                runHook("pre_stop", id, hook);
            } catch (IOException failed) {
                LOG.log(WARNING, () -> "pre_stop failed container=%s reason=%s".formatted(id, failed.getMessage()));
            } catch (InterruptedException _) {
                return;
            }
        }
    }
}
