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

/// The calls to containerd about a container's task, which holds its first process, and the task's streams.
final class ContainerTasks {
    private static final System.Logger LOG = System.getLogger(ContainerTasks.class.getName());
    private static final int DELETE_ATTEMPTS = 10;
    private static final Duration DELETE_RETRY_DELAY = Duration.ofMillis(100);
    /// Twice the 5 s that containerd gives itself to clean up after a shim.
    private static final Duration CLEANUP_TIMEOUT = Duration.ofSeconds(10);

    private final Containerd containerd;
    private final ContainersSettings settings;
    private final ContainerRecords records;
    private final StreamPump pump;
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

    /// Creates the writable layer. The container's record must already exist, otherwise containerd collects the
    /// layer as garbage.
    List<Mount> prepareLayer(String id, String parent) throws ContainersException {
        var request = PrepareSnapshotRequest.newBuilder()
                .setSnapshotter(Containerd.SNAPSHOTTER)
                .setKey(id)
                .setParent(parent)
                .build();
        return Containerd.call(() -> containerd.snapshots().prepare(request)).getMountsList();
    }

    /// Removes the writable layer, if it exists.
    void removeLayer(String id) throws ContainersException {
        var request = RemoveSnapshotRequest.newBuilder()
                .setSnapshotter(Containerd.SNAPSHOTTER)
                .setKey(id)
                .build();
        Containerd.callIgnoringMissing(() -> containerd.snapshots().remove(request));
    }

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

    /// Creates a task whose process waits for [#start].
    ///
    /// @return the process id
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

    private int create(TrackedContainer container, Any options) throws IOException {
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

    /// Removes the directory of a former task. containerd 1.7 leaves it if its cleanup runs out of time, as on a
    /// busy host, and then refuses every further task of the container.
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

    /// The record is stored before the process runs, so that the next daemon knows of every process.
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

    /// Removes what a failed start has left. containerd may have stopped after the last step, but before its
    /// answer.
    private void cleanUpFailedStart(TrackedContainer container) {
        try {
            delete(container, true);
        } catch (IOException refused) {
            LOG.log(Level.WARNING, "cannot remove task of a failed start id=" + container.id(), refused);
        }
    }

    void openStreams(TrackedContainer container) throws IOException {
        var streams = streams(container);
        container.output.open(streams);
        if (!streams.input().isEmpty()) {
            container.attachInput(input(container.id(), streams));
        }
    }

    void closeStreams(TrackedContainer container) {
        container.closeInput();
        container.output.finish();
    }

    private InputPipe input(String id, ProcessStreams streams) throws IOException {
        var request =
                CloseIORequest.newBuilder().setContainerId(id).setStdin(true).build();
        return new InputPipe(
                pump,
                Path.of(streams.input()),
                () -> Containerd.callIgnoringMissing(() -> containerd.tasks().closeIO(request)));
    }

    private ProcessStreams streams(TrackedContainer container) {
        var process = container.plan().process();
        return ProcessStreams.in(settings.pipes(container.id()), "", process.terminal(), process.stdin());
    }

    /// Deletes the task, if there is one, and its pipes.
    ///
    /// Repeats the request for a while: containerd refuses it while it cleans up after a killed shim or while a
    /// killed process ends, and does not respond while it restarts.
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

    /// Asks containerd what the task does.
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
            return new LifeEvent.FoundEnded(
                    describeExit(container, Lifecycle.UNKNOWN_EXIT_CODE, Instant.now()).asUnobserved());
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

    /// Adds whether memory ran out. containerd's event about that may come after the one about the end.
    LifeEvent.ProcessExit describeExit(TrackedContainer container, int code, Instant at) {
        boolean hadOomEvent = container.wasOutOfMemory();
        return new LifeEvent.ProcessExit(
                code, at, (hadOomEvent || code != 0) && wasKilledForMemory(container).orElse(hadOomEvent));
    }

    /// Asks the kernel, because version 1 sends a group's event to all groups in it.
    ///
    /// @return empty if its control group is gone
    Optional<Boolean> wasKilledForMemory(TrackedContainer container) {
        try {
            return Optional.of(new CgroupShares().oomKills(settings.cgroup(container.plan())) > 0);
        } catch (IOException gone) {
            return Optional.empty();
        }
    }

    /// The shim starts runc for each signal. If it cannot, as on a host without free processes, the daemon sends the
    /// signal itself: nothing else would free them.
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

    void pause(String id) throws ContainersException {
        var request = PauseTaskRequest.newBuilder().setContainerId(id).build();
        var _ = Containerd.call(() -> containerd.tasks().pause(request));
    }

    /// After a [PauseGuard] has thawed a container, its shim still calls it paused, and runc refuses to resume it.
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

    private void resume(String id) throws ContainersException {
        var request = ResumeTaskRequest.newBuilder().setContainerId(id).build();
        var _ = Containerd.call(() -> containerd.tasks().resume(request));
    }
}
