package io.panal.containers.lifecycle;

import io.panal.containerd.events.task.TaskExit;
import io.panal.containerd.process.Process;
import io.panal.containerd.tasks.ListTasksRequest;
import io.panal.containers.plan.ContainersException;
import io.panal.containers.plan.ContainersException.Reason;
import io.panal.containers.plan.ContainersSettings;
import io.panal.containers.specification.VolumeMounts;
import io.panal.containers.store.Containerd;
import io.panal.containers.store.OrphanedShims;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// Reconciles the containers' state machines with containerd: at the daemon's start, after each reconnection, and
/// on every event.
final class Reconciliation implements ContainerdEvents.Listener {
    private static final System.Logger LOG = System.getLogger(Reconciliation.class.getName());

    private final Containerd containerd;
    /// Determines whether the OOM killer has ended a container's process.
    private final ContainerTasks tasks;
    /// The in-memory state of all containers, which must match containerd's tasks.
    private final TrackedContainers tracked;
    /// Receives the exits of `docker exec` processes.
    private final Executions executions;
    /// Receives the containers' out-of-memory events.
    private final Consumer<ContainerEvent> eventSink;

    Reconciliation(
            Containerd containerd,
            ContainerTasks tasks,
            TrackedContainers tracked,
            Executions executions,
            Consumer<ContainerEvent> eventSink) {
        this.containerd = containerd;
        this.tasks = tasks;
        this.tracked = tracked;
        this.executions = executions;
        this.eventSink = eventSink;
    }

    /// Recovers the existing containers at the daemon's start. Loads the stored containers, cleans up leftovers,
    /// and blocks until each container's state matches containerd.
    void recover(ContainersSettings settings, ContainerRecords records, ContainerCreator creation, VolumeMounts volumes)
            throws IOException {
        creation.undoUnfinished();
        var leftovers = new Leftovers(settings);
        Set<String> recorded = records.readAll(leftovers.directories(), found -> {
            var container = creation.track(found);
            if (container.state().isRunning()) {
                keepMounted(container, volumes);
            } else {
                container.output.close();
            }
            tracked.add(container);
        });
        leftovers.sweep(recorded);
        Set<String> withTask = listTasks();
        for (var container : containersToCheck(withTask)) {
            try {
                boolean _ = container.life.check().await();
            } catch (IOException failed) {
                LOG.log(Level.ERROR, "cannot adopt container id=" + container.id(), failed);
            }
        }
        tracked.all().stream()
                .filter(container -> !container.state().isRunning())
                .forEach(container -> container.output.resumeForwarding());
        OrphanedShims.killAll(containerd.socket(), withTask);
    }

    /// Registers a recovered running container as a user of its mounted volumes. Must precede all state checks, or
    /// a container that has exited meanwhile would unmount a shared volume.
    private static void keepMounted(TrackedContainer container, VolumeMounts volumes) {
        try {
            volumes.retainAll(container.plan());
        } catch (IOException failed) {
            LOG.log(Level.WARNING, () -> "cannot retain mounts id=%s reason=%s".formatted(container.id(), failed));
        }
    }

    /// Returns the IDs of the containers that have a containerd task.
    ///
    /// containerd ignores filters and sends the whole list in one message. The message cannot become too large: an
    /// entry has less than 1 KB, while a task's shim needs megabytes of the host's memory.
    private Set<String> listTasks() throws ContainersException {
        var request = ListTasksRequest.getDefaultInstance();
        return Containerd.call(() -> containerd.tasks().list(request)).getTasksList().stream()
                .map(Process::getId)
                .collect(Collectors.toSet());
    }

    /// Returns the containers whose state may differ from containerd's: all that have a task or are recorded as
    /// running.
    private List<TrackedContainer> containersToCheck(Set<String> withTask) {
        return tracked.all().stream()
                .filter(container ->
                        withTask.contains(container.id()) || container.state().isRunning())
                .toList();
    }

    @Override
    public void onProcessExited(TaskExit exit) {
        if (!exit.getId().equals(exit.getContainerId())) {
            Thread.ofVirtual().name("exited-" + exit.getId()).start(() -> endExecution(exit));
            return;
        }
        Instant at = ContainerRecords.instant(exit.getExitedAt());
        tracked.find(exit.getId())
                .ifPresent(container -> container.life.post(() -> new LifeEvent.ProcessEnded(
                        exit.getPid(), tasks.describeExit(container, exit.getExitStatus(), at))));
    }

    @Override
    public void onOutOfMemory(String id, Instant at) {
        tracked.find(id)
                .filter(container -> container.plan().host().limits().memoryBytes() > 0
                        || tasks.wasKilledForMemory(container).orElse(true))
                .ifPresent(container -> {
                    container.markOutOfMemory();
                    eventSink.accept(new ContainerEvent.OutOfMemory(id, at));
                });
    }

    @Override
    public void resynchronize() throws ContainersException {
        for (var container : containersToCheck(listTasks())) {
            Reply _ = container.life.check();
        }
    }

    /// Handles containerd's exit event for a `docker exec` process, and only logs a cleanup failure.
    private void endExecution(TaskExit exit) {
        try {
            executions.onExited(exit.getId(), exit.getExitStatus());
        } catch (IOException failed) {
            boolean isAway = failed instanceof ContainersException refused && refused.reason() == Reason.UNAVAILABLE;
            LOG.log(isAway ? Level.DEBUG : Level.ERROR, "cannot clean up after an exec id=" + exit.getId(), failed);
        }
    }
}
