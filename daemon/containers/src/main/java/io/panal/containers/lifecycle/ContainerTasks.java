package io.panal.containers.lifecycle;

import com.google.protobuf.Any;
import io.panal.containerd.process.Process;
import io.panal.containerd.snapshots.MountsRequest;
import io.panal.containerd.snapshots.PrepareSnapshotRequest;
import io.panal.containerd.snapshots.RemoveSnapshotRequest;
import io.panal.containerd.tasks.CloseIORequest;
import io.panal.containerd.tasks.CreateTaskRequest;
import io.panal.containerd.tasks.DeleteTaskRequest;
import io.panal.containerd.tasks.GetRequest;
import io.panal.containerd.tasks.KillRequest;
import io.panal.containerd.tasks.PauseTaskRequest;
import io.panal.containerd.tasks.ResumeTaskRequest;
import io.panal.containerd.tasks.StartRequest;
import io.panal.containerd.types.Mount;
import io.panal.containers.fence.Freezer;
import io.panal.containers.fence.TaskFences;
import io.panal.containers.plan.ContainerState;
import io.panal.containers.plan.ContainersException;
import io.panal.containers.plan.ContainersException.Reason;
import io.panal.containers.plan.ContainersSettings;
import io.panal.containers.plan.Crun;
import io.panal.containers.plan.Runtimes;
import io.panal.containers.specification.MountTargets;
import io.panal.containers.store.Containerd;
import io.panal.kernel.system.CgroupShares;
import io.panal.kernel.system.FileTrees;
import io.panal.kernel.system.HostMounts;
import io.panal.kernel.system.ProcessStatus;
import io.panal.kernel.time.Deadline;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/// Creates, starts, signals and deletes containerd tasks, which hold a container's main process, and manages the
/// tasks' streams.
final class ContainerTasks {
    private static final System.Logger LOG = System.getLogger(ContainerTasks.class.getName());
    /// Limits the attempts to delete a task while containerd is cleaning up or restarting.
    private static final int DELETE_ATTEMPTS = 10;
    private static final Duration DELETE_RETRY_DELAY = Duration.ofMillis(100);
    /// The time to wait for containerd to remove a previous task's bundle: twice containerd's own 5 s for cleaning
    /// up after a shim.
    private static final Duration CLEANUP_TIMEOUT = Duration.ofSeconds(10);

    private final Containerd containerd;
    private final ContainersSettings settings;
    /// Provides each container's runtime options.
    private final ContainerRecords records;
    /// Transfers data through the containers' stdin, stdout and stderr pipes.
    private final StreamPump pump;
    /// Rejects the start of a task that needs a lease from the leader and has none.
    private final TaskFences fences;

    ContainerTasks(
            Containerd containerd,
            ContainersSettings settings,
            ContainerRecords records,
            StreamPump pump,
            TaskFences fences) {
        this.fences = fences;
        this.containerd = containerd;
        this.settings = settings;
        this.records = records;
        this.pump = pump;
    }

    /// Creates a container's writable layer, and returns the mounts. The container's record must already exist, or
    /// containerd collects the layer as garbage.
    List<Mount> prepareLayer(String id, String parent) throws ContainersException {
        var request = PrepareSnapshotRequest.newBuilder()
                .setSnapshotter(Containerd.SNAPSHOTTER)
                .setKey(id)
                .setParent(parent)
                .build();
        return Containerd.call(() -> containerd.snapshots().prepare(request)).getMountsList();
    }

    /// Removes a container's writable layer from containerd. Idempotent.
    void removeLayer(String id) throws ContainersException {
        var request = RemoveSnapshotRequest.newBuilder()
                .setSnapshotter(Containerd.SNAPSHOTTER)
                .setKey(id)
                .build();
        Containerd.callIgnoringMissing(() -> containerd.snapshots().remove(request));
    }

    /// Returns the mounts of the container's root file system, fetched from containerd once.
    private List<Mount> mounts(TrackedContainer container) throws ContainersException {
        if (container.mounts().isEmpty()) {
            var request = MountsRequest.newBuilder()
                    .setSnapshotter(Containerd.SNAPSHOTTER)
                    .setKey(container.id())
                    .build();
            container.cacheMounts(Containerd.call(() -> containerd.snapshots().mounts(request))
                    .getMountsList());
        }
        return container.mounts();
    }

    /// Creates a containerd task whose process waits for [#start].
    ///
    /// @return the PID of the process
    int create(TrackedContainer container) throws IOException {
        if (container.plan().origin().owner().isConfined()) {
            WritableLayer files = RootFiles.writable(mounts(container).getFirst());
            MountTargets.check(
                    container.plan(),
                    Stream.concat(Stream.of(files.upper()), files.lower().stream())
                            .toList(),
                    container.directory);
        }
        try {
            return create(container, records.runtimeOptions(container.plan()));
        } catch (ContainersException failed) {
            if (failed.text().contains(container.id() + ": file exists")) {
                removeBundle(container);
                return create(container, records.runtimeOptions(container.plan()));
            }
            if (!Crun.lacksRecursiveReadOnly(failed)) {
                throw failed;
            }
            LOG.log(
                    Level.WARNING,
                    () -> "this build of crun cannot mount a directory read-only, so runc runs the container id="
                            + container.id());
            return create(container, records.runtimeOptions(Runtimes.Program.OF_RUNC));
        }
    }

    /// Creates the stdio pipes and an unstarted containerd task with the given runtime options, and returns the
    /// PID.
    private int create(TrackedContainer container, Any options) throws IOException {
        containerd.applyUpgrade();
        var streams = streams(container);
        Files.createDirectories(settings.pipes(container.id()));
        streams.createPipes();
        openStreams(container);

        var create = CreateTaskRequest.newBuilder()
                .setContainerId(container.id())
                .addAllRootfs(mounts(container))
                .setStdin(streams.input())
                .setStdout(streams.output())
                .setStderr(streams.error())
                .setTerminal(container.plan().process().terminal());
        if (!options.getTypeUrl().isEmpty()) {
            create.setOptions(options);
        }
        try {
            return containerd
                    .shims()
                    .join(
                            container.plan().origin().owner().shim(),
                            container.id(),
                            () -> Containerd.call(() -> containerd.tasks().create(create.build()))
                                    .getPid());
        } catch (ContainersException failed) {
            cleanUpFailedStart(container);
            // dockerd's words.
            throw failed.text().startsWith("failed to create shim task")
                    ? new ContainersException(failed.reason(), "failed to create task for container: " + failed.text())
                    : failed;
        }
    }

    /// Removes the stale bundle directory of a previous task. containerd 1.7 leaves the directory when cleanup
    /// times out, as on a busy host, and then rejects every new task of the container.
    private void removeBundle(TrackedContainer container) throws IOException {
        Path root = containerd.taskRoot(container.id());
        Path bundle = root.resolve("..").normalize();
        // A cleanup that still runs would take the next task along.
        Deadline deadline = Deadline.after(CLEANUP_TIMEOUT);
        while (Files.exists(bundle) && !deadline.isOver()) {
            LockSupport.parkNanos(DELETE_RETRY_DELAY.toNanos());
        }
        // This ends a task that containerd has created meanwhile, or fails before any file is removed.
        delete(container, true);
        HostMounts.unmount(root);
        FileTrees.delete(bundle);
        LOG.log(Level.INFO, () -> "bundle of a previous task removed id=" + container.id());
    }

    /// Starts a container's main process (a created containerd task). A container with split-brain protection
    /// starts only with the leader's time-limited permission (lease). Stores the running state first, so that a
    /// restarted daemon finds every process.
    void start(TrackedContainer container, LifeRecord running) throws IOException {
        var request = StartRequest.newBuilder().setContainerId(container.id()).build();
        try {
            fences.admit(container.plan());
            container.store(running);
            var _ = Containerd.call(() -> containerd.tasks().start(request));
        } catch (IOException failed) {
            cleanUpFailedStart(container);
            throw failed;
        }
    }

    /// Kills and deletes the task of a failed start. containerd may have completed the last step and then stopped
    /// before responding.
    private void cleanUpFailedStart(TrackedContainer container) {
        try {
            delete(container, true);
        } catch (IOException refused) {
            LOG.log(Level.WARNING, "cannot remove task of a failed start id=" + container.id(), refused);
        }
    }

    /// Begins reading the container's stdout and stderr pipes, and opens stdin if configured.
    void openStreams(TrackedContainer container) throws IOException {
        var streams = streams(container);
        container.output.open(streams);
        if (!streams.input().isEmpty()) {
            container.attachInput(input(container.id(), streams));
        }
    }

    /// Closes stdin and drains the remaining output, after the container's process has exited.
    void closeStreams(TrackedContainer container) {
        container.closeInput();
        container.output.finish();
    }

    /// Opens the container's stdin pipe. Closing the pipe makes containerd send EOF to the process.
    private InputPipe input(String id, ProcessStreams streams) throws IOException {
        var request =
                CloseIORequest.newBuilder().setContainerId(id).setStdin(true).build();
        return new InputPipe(
                pump,
                Path.of(streams.input()),
                () -> Containerd.callIgnoringMissing(() -> containerd.tasks().closeIO(request)));
    }

    /// Returns the paths of the main process's stdin, stdout and stderr pipes.
    private ProcessStreams streams(TrackedContainer container) {
        var process = container.plan().process();
        return ProcessStreams.in(settings.pipes(container.id()), "", process.terminal(), process.stdin());
    }

    /// Deletes a container's task, if any, and the task's pipes.
    ///
    /// Retries for a while, because containerd rejects the request while cleaning up after a killed shim or
    /// process, and does not respond during a restart.
    ///
    /// @param kills whether to send SIGKILL first
    void delete(TrackedContainer container, boolean kills) throws IOException {
        if (kills) {
            Containerd.callIgnoringMissing(() -> containerd.tasks().kill(killRequest(container.id(), Signals.KILL)));
        }
        var request =
                DeleteTaskRequest.newBuilder().setContainerId(container.id()).build();
        for (int attempt = 1; ; attempt++) {
            try {
                containerd.shims().leave(container.plan().origin().owner().shim(), container.id(), () -> {
                    Containerd.callIgnoringMissing(() -> containerd.tasks().delete(request));
                    return true;
                });
                streams(container).remove();
                return;
            } catch (ContainersException refused) {
                if (refused.reason() == Reason.INVALID || attempt == DELETE_ATTEMPTS) {
                    throw refused;
                }
                LockSupport.parkNanos(DELETE_RETRY_DELAY.toNanos());
            }
        }
    }

    /// Queries containerd for the state of a container's task: running, exited or not started. A missing task
    /// counts as exited.
    LifeEvent.Result inspect(TrackedContainer container) throws ContainersException {
        var request = GetRequest.newBuilder().setContainerId(container.id()).build();
        Process task;
        try {
            task = Containerd.call(() -> containerd.tasks().get(request)).getProcess();
        } catch (ContainersException refused) {
            if (refused.reason() != Reason.MISSING) {
                throw refused;
            }
            // The host was switched off, or the shim was killed.
            return new LifeEvent.FoundEnded(describeExit(container, Lifecycle.UNKNOWN_EXIT_CODE, Instant.now())
                    .asUnobserved());
        }
        return switch (task.getStatus()) {
            case RUNNING -> new LifeEvent.FoundRunning(task.getPid(), false, Instant.now());
            case PAUSED, PAUSING -> new LifeEvent.FoundRunning(task.getPid(), true, Instant.now());
            case STOPPED ->
                new LifeEvent.FoundEnded(
                        describeExit(container, task.getExitStatus(), ContainerRecords.instant(task.getExitedAt())));
            case CREATED -> new LifeEvent.FoundUnstarted(Instant.now());
            case UNKNOWN, UNRECOGNIZED ->
                throw ContainersException.failure("the task has the state " + task.getStatus());
        };
    }

    /// Builds a process's exit status, including whether an OOM kill was the cause. containerd's OOM event may
    /// arrive after the exit event.
    LifeEvent.ProcessExit describeExit(TrackedContainer container, int code, Instant at) {
        boolean hadOomEvent = container.wasOutOfMemory();
        return new LifeEvent.ProcessExit(
                code,
                at,
                (hadOomEvent || code != 0) && wasKilledForMemory(container).orElse(hadOomEvent));
    }

    /// Returns whether the container's cgroup has counted an OOM kill. Events are unreliable, because cgroup v1
    /// sends a parent's event to all child cgroups.
    ///
    /// @return empty if the cgroup is gone
    Optional<Boolean> wasKilledForMemory(TrackedContainer container) {
        try {
            return Optional.of(new CgroupShares().oomKills(settings.cgroup(container.plan())) > 0);
        } catch (IOException gone) {
            return Optional.empty();
        }
    }

    /// Sends a signal to a container's main process.
    ///
    /// The shim starts runc for each signal. If that fails, as on a host without free PIDs, the daemon signals
    /// directly, because nothing else would free PIDs.
    ///
    /// @throws ContainersException MISSING if there is no process
    void signal(TrackedContainer container, int signal) throws IOException {
        try {
            var _ = Containerd.call(() -> containerd.tasks().kill(killRequest(container.id(), signal)));
        } catch (ContainersException refused) {
            if (refused.reason() != Reason.FAILED || !(container.state() instanceof ContainerState.Running running)) {
                throw refused;
            }
            ProcessStatus.of(running.pid())
                    .filter(process -> process.isInCgroup(container.id()))
                    .orElseThrow(() -> refused)
                    .signal(signal);
        }
    }

    private static KillRequest killRequest(String id, int signal) {
        return KillRequest.newBuilder().setContainerId(id).setSignal(signal).build();
    }

    /// Freezes all of the container's processes through containerd.
    void pause(String id) throws ContainersException {
        var request = PauseTaskRequest.newBuilder().setContainerId(id).build();
        var _ = Containerd.call(() -> containerd.tasks().pause(request));
    }

    /// Unpauses a container.
    ///
    /// If a [PauseGuard] watchdog has already thawed the cgroup, the shim still reports a pause and runc refuses
    /// to resume. This method then freezes the cgroup again and retries.
    void resume(TrackedContainer container) throws IOException {
        try {
            resume(container.id());
        } catch (ContainersException refused) {
            if (!(inspect(container) instanceof LifeEvent.FoundRunning found && found.paused())) {
                throw refused;
            }
            Freezer freezer = Freezer.of(settings.cgroup(container.plan()));
            try {
                freezer.freeze();
                resume(container.id());
            } finally {
                freezer.thaw();
            }
        }
    }

    /// Unpauses the container's processes through containerd.
    private void resume(String id) throws ContainersException {
        var request = ResumeTaskRequest.newBuilder().setContainerId(id).build();
        var _ = Containerd.call(() -> containerd.tasks().resume(request));
    }
}
