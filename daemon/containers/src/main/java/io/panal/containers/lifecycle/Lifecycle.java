package io.panal.containers.lifecycle;

import io.panal.containers.logs.Forwarders;
import io.panal.containers.logs.KeptLogs;
import io.panal.containers.plan.ContainerState;
import io.panal.containers.plan.ContainersException;
import io.panal.containers.plan.ContainersSettings;
import io.panal.containers.plan.HostFiles;
import io.panal.containers.specification.AppArmor;
import io.panal.containers.specification.Propagation;
import io.panal.containers.specification.SharedNamespaces;
import io.panal.containers.specification.VolumeMounts;
import io.panal.kernel.system.SingleUseThread;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;

/// Executes the effects that each container's [ContainerLife] requests, on that container's thread. Makes no
/// decisions.
final class Lifecycle {
    private static final System.Logger LOG = System.getLogger(Lifecycle.class.getName());
    /// Limits the concurrent starts by restart policy, because a new daemon may find thousands of containers to
    /// start.
    private static final int CONCURRENT_RESTARTS_MAX = 64;

    /// The exit code reported for a process whose exit no daemon observed, as in Docker.
    static final int UNKNOWN_EXIT_CODE = 255;

    /// Sends containers' log lines to drivers such as syslog or Fluentd.
    final Forwarders forwarders = new Forwarders();
    /// Retains the logs of removed swarm tasks.
    final KeptLogs keptLogs;

    private final ContainersSettings settings;
    /// Stores the containers' metadata in containerd.
    private final ContainerRecords records;
    /// Creates, starts, signals and deletes the containers' processes through containerd.
    final ContainerTasks tasks;
    /// Mounts a container's volumes before the start, and unmounts the volumes after the exit.
    private final VolumeMounts volumes;
    /// Adds CDI devices, such as GPUs, to a container before each start.
    private final DeviceInjection devices;
    /// Adds the environment variables of `--link` before each start.
    private final LinkVariables links;
    /// The in-memory state of all containers on this host.
    private final TrackedContainers tracked;
    /// Receives the containers' lifecycle events.
    private final Consumer<ContainerEvent> eventSink;
    /// Limits how many containers their restart policies start at the same time.
    private final Semaphore restartPermits = new Semaphore(CONCURRENT_RESTARTS_MAX, true);
    /// Connects containers' networks, and supplies their restart policies.
    private volatile Supervisor supervisor = Supervisor.NONE;

    Lifecycle(
            ContainersSettings settings,
            ContainerRecords records,
            ContainerTasks tasks,
            VolumeMounts volumes,
            TrackedContainers tracked,
            Consumer<ContainerEvent> eventSink) {
        this.settings = settings;
        this.records = records;
        this.tasks = tasks;
        this.volumes = volumes;
        this.devices = new DeviceInjection(settings, records);
        this.links = new LinkVariables(settings, records);
        this.tracked = tracked;
        this.eventSink = eventSink;
        this.keptLogs = new KeptLogs(settings, forwarders);
    }

    /// Installs the component that connects containers' networks and supplies their restart policies.
    void useSupervisor(Supervisor next) {
        supervisor = next;
    }

    /// Returns the container's restart policy and `--rm` setting.
    LifePolicy policy(TrackedContainer container) {
        return supervisor.policy(container.view());
    }

    /// Executes one lifecycle effect for a container, and logs a failure instead of throwing.
    ///
    /// @return the success or failure of an action; empty for other effects
    Optional<LifeEvent.Result> perform(TrackedContainer container, LifeEffect effect) {
        try {
            switch (effect) {
                case LifeEffect.Action action -> {
                    return Optional.of(performAction(container, action));
                }
                // If the disk is full, a container's end still counts; the next daemon reports the exit code 255.
                case LifeEffect.Store(LifeRecord record) -> container.store(record);
                case LifeEffect.Tell(ContainerEvent event) -> eventSink.accept(event);
                case LifeEffect.Adopt _ -> adopt(container);
                case LifeEffect.Release _ -> {
                    tasks.closeStreams(container);
                    volumes.releaseAll(container.plan());
                }
                case LifeEffect.Disconnect _ -> supervisor.disconnect(container.view());
                case LifeEffect.Respond _ -> throw new IllegalStateException("responses go to callers: " + effect);
            }
            return Optional.empty();
        } catch (IOException failed) {
            return handleFailure(container, effect, failed);
        } catch (RuntimeException bug) {
            LOG.log(Level.ERROR, "a step in a container's life is broken id=" + container.id(), bug);
            return handleFailure(container, effect, ContainersException.failure(bug.toString()));
        }
    }

    /// Logs a failed lifecycle step, and returns a failure event if the container's state machine awaits a result.
    private static Optional<LifeEvent.Result> handleFailure(
            TrackedContainer container, LifeEffect effect, IOException reason) {
        LOG.log(
                isFailureReportedOrHarmless(effect) ? Level.DEBUG : Level.WARNING,
                () -> "a step in a container's life failed id=%s step=%s reason=%s"
                        .formatted(container.id(), effect.getClass().getSimpleName(), reason.getMessage()));
        return effect instanceof LifeEffect.Action action
                ? Optional.of(new LifeEvent.Failed(action, reason))
                : Optional.empty();
    }

    /// Returns whether the effect's failure reaches a caller or is harmless, and so needs no warning in the log.
    private static boolean isFailureReportedOrHarmless(LifeEffect effect) {
        return effect.equals(new LifeEffect.CreateTask(false))
                || effect instanceof LifeEffect.StartTask
                || effect instanceof LifeEffect.Signal
                || effect instanceof LifeEffect.Freeze
                || effect instanceof LifeEffect.Thaw;
    }

    /// Executes one lifecycle step, such as start, signal or delete, and returns the result for the container's
    /// state machine.
    private LifeEvent.Result performAction(TrackedContainer container, LifeEffect.Action action) throws IOException {
        Instant begin = Instant.now();
        switch (action) {
            case LifeEffect.CreateTask(boolean byPolicy) -> {
                int pid = byPolicy ? createTaskThrottled(container) : createTask(container);
                return new LifeEvent.TaskCreated(pid, Instant.now());
            }
            case LifeEffect.InspectTask _ -> {
                return tasks.inspect(container);
            }
            case LifeEffect.StartTask(LifeRecord record) -> tasks.start(container, record);
            case LifeEffect.Signal(int signal, boolean _) -> tasks.signal(container, signal);
            case LifeEffect.Freeze _ -> container.freeze(tasks);
            case LifeEffect.Thaw _ -> tasks.resume(container);
            case LifeEffect.DeleteTask(boolean kills) -> tasks.delete(container, kills);
            case LifeEffect.DeleteContainer _ -> delete(container);
            case LifeEffect.DeleteVolumes _ -> supervisor.removeVolumes(container.view());
        }
        return new LifeEvent.Succeeded(action, begin);
    }

    /// Creates the containerd task for an automatic restart, at most 64 at a time, and returns the PID.
    private int createTaskThrottled(TrackedContainer container) throws IOException {
        restartPermits.acquireUninterruptibly();
        try {
            return createTask(container);
        } finally {
            restartPermits.release();
        }
    }

    /// Prepares a container's networks, files, mounts and devices, and creates the containerd task.
    ///
    /// @return the PID of the waiting process
    private int createTask(TrackedContainer container) throws IOException {
        supervisor.connect(container.view());
        // These files follow from the plan and are not flushed, so a power failure may have emptied them.
        HostFiles.repair(
                container.directory,
                container.plan().host(),
                settings.defaults().resolvers());
        CollectorFile.write(container.directory, container.plan(), container.image, container.createdAt);
        VolumeMounts.requireNotFrozen(container.plan());
        VolumeMounts.requireResponsiveMounts(container.plan());
        Propagation.check(container.plan());
        mountVolumes(container);
        SharedNamespaces.mount(container.plan(), settings, this::pid);
        devices.inject(container.plan());
        links.inject(container.id(), supervisor.links(container.view()));
        AppArmor.reloadIfMissing();
        return tasks.create(container);
    }

    /// Returns the host PID of a container's main process; empty unless the container runs.
    private Optional<Integer> pid(String id) {
        return tracked.find(id)
                .flatMap(other -> other.state() instanceof ContainerState.Running running
                        ? Optional.of(running.pid())
                        : Optional.empty());
    }

    /// Mounts the container's volumes on the host, on a separate platform thread.
    private void mountVolumes(TrackedContainer container) throws IOException {
        if (!container.plan().mounts().isEmpty()) {
            // An unresponsive network mount would block one of the few carriers of virtual threads.
            boolean _ = SingleUseThread.run(() -> {
                volumes.acquireAll(container.plan());
                return true;
            });
        }
    }

    /// Reopens the streams and retains the volumes of a container that a previous daemon started.
    private void adopt(TrackedContainer container) throws IOException {
        if (!container.output.isOpen()) {
            tasks.openStreams(container);
            volumes.retainAll(container.plan());
            LOG.log(Level.INFO, () -> "container adopted id=" + container.id());
        }
    }

    /// Deletes a container's record, layer, files and cgroup. The order ensures that the next daemon can clean up
    /// after a crash between any two steps.
    private void delete(TrackedContainer container) throws IOException {
        String id = container.id();
        supervisor.disconnect(container.view());
        container.output.close();
        if (!keptLogs.keep(container.view())) {
            forwarders.drain(id);
        }
        var leftovers = new Leftovers(settings);
        leftovers.mark(id);
        records.delete(id);
        tasks.removeLayer(id);
        volumes.unmountContainerDirectory(container.plan());
        leftovers.delete(id);
        // The runtime removes the cgroup with the task, unless the runtime was killed while creating the
        // container.
        Cgroups.removeEmpty(settings.cgroup(container.plan()));
        tracked.remove(container);
        eventSink.accept(new ContainerEvent.Removed(container.view(), Instant.now()));
    }
}
