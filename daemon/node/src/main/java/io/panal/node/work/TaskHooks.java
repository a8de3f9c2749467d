package io.panal.node.work;

import io.panal.api.host.CreateContainer;
import io.panal.api.model.ServiceExtensions.Hook;
import io.panal.api.model.ServiceExtensions.Hooks;
import io.panal.containers.lifecycle.ContainerHooks;
import io.panal.containers.lifecycle.Containers;
import io.panal.containers.logs.LogQuery;
import io.panal.containers.plan.Container;
import io.panal.containers.plan.ContainerPlan;
import io.panal.containers.plan.ContainersException;
import io.panal.containers.plan.Owner;
import io.panal.core.agent.TaskRequests;
import io.panal.node.host.ContainerCreation;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// Runs a service's `pre_start` hooks. [ContainerHooks] runs the other hooks.
///
/// The hooks are stored in the container's record, and so survive a restart of the daemon.
final class TaskHooks {
    private final Containers containers;
    /// Creates the temporary containers of `pre_start` hooks.
    private final ContainerCreation creation;
    /// The container IDs of tasks that were cancelled while the hooks were running.
    private final Set<String> abandoned = ConcurrentHashMap.newKeySet();

    TaskHooks(Containers containers, ContainerCreation creation) {
        this.containers = containers;
        this.creation = creation;
    }

    /// Returns the container with this ID if any lifecycle hook is configured.
    private Optional<Container> findContainerWithHooks(String id) {
        return containers.find(id).filter(known -> !ContainerHooks.of(known).equals(Hooks.NONE));
    }

    /// Runs each `pre_start` hook of a task's container to completion, in a separate container with the task's
    /// networks and mounts.
    ///
    /// @throws ContainersException if a hook fails
    void runPreStart(String id) throws IOException, InterruptedException {
        Optional<Container> task = findContainerWithHooks(id);
        if (task.isPresent()) {
            for (Hook hook : ContainerHooks.of(task.get()).preStart()) {
                runInOwnContainer(task.get().plan(), hook);
            }
            refuseAbandoned(id);
        }
    }

    /// Runs a `pre_start` hook in a temporary container, and fails on a nonzero exit code.
    private void runInOwnContainer(ContainerPlan task, Hook hook) throws IOException, InterruptedException {
        ContainerPlan plan = createHookContainer(task, hook);
        try {
            boolean _ = containers.start(plan.id());
            // The hook's container may have been created after abandon() listed the containers to kill.
            refuseAbandoned(task.id());
            int code = containers.await(plan.id());
            if (code != 0) {
                throw ContainerHooks.hookFailure(
                        "pre_start", hook, code, plan.host().log().kept() ? lastLogLine(plan.id()) : "");
            }
        } finally {
            containers.removeWithVolumes(plan.id(), true);
        }
    }

    /// Fails if the task with this container ID was cancelled during the hooks.
    private void refuseAbandoned(String id) throws ContainersException {
        if (abandoned.contains(id)) {
            throw ContainersException.failure("the task is no longer desired");
        }
    }

    /// Cancels the hooks of a starting task, so that no further hook begins.
    ///
    /// @return the running containers to kill: the hooks' and the task's own
    List<String> abandon(String id) {
        if (findContainerWithHooks(id).isEmpty()) {
            return List.of();
        }
        abandoned.add(id);
        List<String> running = new ArrayList<>();
        for (Container container : containers.list()) {
            boolean isHook = container.plan().origin().owner() instanceof Owner.PreStart hook
                    && hook.container().equals(id);
            if (container.state().isRunning() && (isHook || container.id().equals(id))) {
                running.add(container.id());
            }
        }
        return running;
    }

    /// Discards the record that a task's `pre_start` hooks were cancelled, because the task's container is being
    /// removed.
    void onContainerRemoved(String id) {
        abandoned.remove(id);
    }

    /// Creates a `pre_start` hook's container, which shares the task's network and mounts.
    private ContainerPlan createHookContainer(ContainerPlan task, Hook hook) throws IOException {
        String id = ContainerCreation.newId();
        var prepared = new ContainerCreation.Prepared(
                id,
                "%s.pre_start.%s".formatted(task.name(), id.substring(0, 12)),
                new Owner.PreStart(
                        task.id(),
                        task.origin().owner().isConfined(),
                        task.origin().owner().stack()),
                hook.image().isEmpty() ? task.image() : hook.image(),
                Optional.of(task.host().network()),
                Optional.of(task.host().names()),
                task.mounts());
        CreateContainer request =
                TaskRequests.ofHook(task.origin().config(), task.origin().hostConfig(), hook);
        return creation.create(request, prepared).container().plan();
    }

    /// Returns a hook container's last output line, for the error message.
    private String lastLogLine(String id) throws IOException {
        var last = new StringBuilder();
        containers.logs(id, new LogQuery(true, true, Optional.empty(), Optional.empty(), 1, false), (_, _, text) -> {
            last.setLength(0);
            last.append(text(text));
        });
        return last.toString().strip();
    }

    /// Decodes a buffer as UTF-8, without consuming the buffer.
    private static String text(ByteBuffer bytes) {
        return StandardCharsets.UTF_8.decode(bytes.duplicate()).toString();
    }

    /// Removes the containers of `pre_start` hooks that a previous daemon has left.
    void removeLeftovers() throws IOException {
        for (Container container : containers.list()) {
            if (container.plan().origin().owner() instanceof Owner.PreStart) {
                containers.removeWithVolumes(container.id(), true);
            }
        }
    }
}
