package io.panal.node.work;

import static java.lang.System.Logger.Level.WARNING;

import io.panal.api.model.Id;
import io.panal.api.model.PortConfig;
import io.panal.api.model.Task;
import io.panal.containers.lifecycle.Containers;
import io.panal.containers.plan.Container;
import io.panal.containers.plan.ContainerState;
import io.panal.containers.plan.Owner;
import io.panal.core.agent.AgentEvent;
import io.panal.network.dataplane.Dataplane;
import io.panal.network.local.LocalNetworks;
import io.panal.network.plan.TaskNetwork;
import io.panal.node.host.ContainerNetworks;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/// Finds the containers of tasks that an earlier run of the daemon has left on this host.
public final class ExistingTasks {
    private static final System.Logger LOG = System.getLogger(ExistingTasks.class.getName());

    private final Containers containers;
    private final TaskFiles files;

    ExistingTasks(Containers containers, TaskFiles files) {
        this.containers = containers;
        this.files = files;
    }

    /// Describes the tasks' containers, and removes the network attachments that no container needs.
    List<AgentEvent.FoundTask> find(Dataplane dataplane, LocalNetworks networks) throws IOException {
        List<AgentEvent.FoundTask> found = new ArrayList<>();
        Set<String> connected = new TreeSet<>();
        for (Container container : containers.list()) {
            ContainerNetworks.registerWorkload(dataplane, container);
            Optional<Owner.OfTask> task = container.plan().origin().task();
            if (task.isEmpty()) {
                // A container that has ended may be about to start again, and its networks must be attached
                // before.
                connected.add(TaskNetwork.standaloneId(container.id()));
                continue;
            }
            // A reboot takes the namespace and the secrets of a prepared container, so the task is prepared again.
            if (container.state() instanceof ContainerState.Created && removeUnstarted(task.get(), container)) {
                continue;
            }
            if (!(container.state() instanceof ContainerState.Exited)) {
                connected.add(task.get().task().value());
            }
            found.add(describe(task.get(), container).withImage(describeImage(containers, container, false)));
        }
        dataplane.detachAllExcept(connected);
        networks.retainTasks(connected::contains);
        return found;
    }

    /// Removes a task's container that has never started, and returns whether that has worked.
    private boolean removeUnstarted(Owner.OfTask owner, Container container) {
        try {
            containers.removeWithVolumes(container.id(), true);
            files.remove(owner.task());
            return true;
        } catch (IOException refused) {
            LOG.log(WARNING, "could not remove the prepared container task=" + owner.task(), refused);
            return false;
        }
    }

    /// Removes the containers of all tasks, running or not, with their logs and the volumes that no service keeps.
    ///
    /// @throws IOException the last failure, after all containers were tried
    public static void removeAll(Containers containers) throws IOException {
        Optional<IOException> refused = Optional.empty();
        for (Container container : containers.list()) {
            if (container.isOfTask()) {
                try {
                    containers.removeWithVolumes(container.id(), true);
                } catch (IOException failed) {
                    refused = Optional.of(failed);
                }
            }
        }
        containers.fences().onOrders(List.of());
        containers.keptLogs().clear();
        if (refused.isPresent()) {
            throw refused.get();
        }
    }

    /// Summarizes a task container found at startup, for the agent.
    private AgentEvent.FoundTask describe(Owner.OfTask owner, Container container) {
        Id<Task> task = owner.task();
        List<PortConfig> ports = owner.ports();
        return switch (container.state()) {
            case ContainerState.Created _ ->
                new AgentEvent.FoundTask(task, container.id(), AgentEvent.FoundTask.Condition.CREATED, 0, 0, ports);
            case ContainerState.Running running ->
                new AgentEvent.FoundTask(
                        task, container.id(), TaskHealth.condition(container), running.pid(), 0, ports);
            case ContainerState.Exited exited ->
                new AgentEvent.FoundTask(task, container.id(), condition(task, exited), 0, exited.code(), ports);
        };
    }

    /// Describes a container's image for the leader, which always needs the digest of a substitute.
    static AgentEvent.ContainerImage describeImage(Containers containers, Container container, boolean needsDigest) {
        boolean isSubstitute = containers.images().isSubstitute(container.image());
        return new AgentEvent.ContainerImage(
                needsDigest || isSubstitute ? container.image() : "",
                isSubstitute,
                containers.images().stackOf(container.image()));
    }

    /// Classifies why a task's container ended: an expired lease from the leader, host shutdown, OOM kill or
    /// ordinary exit.
    private AgentEvent.FoundTask.Condition condition(Id<Task> task, ContainerState.Exited exited) {
        if (exited.code() != 0 && containers.fences().hasLapsed(task)) {
            return AgentEvent.FoundTask.Condition.LAPSED;
        }
        if (exited.withHost()) {
            return AgentEvent.FoundTask.Condition.ENDED_WITH_HOST;
        }
        return exited.outOfMemory()
                ? AgentEvent.FoundTask.Condition.OUT_OF_MEMORY
                : AgentEvent.FoundTask.Condition.EXITED;
    }
}
