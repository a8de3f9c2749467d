package io.panal.volumes.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.panal.containers.lifecycle.Containers;
import io.panal.containers.lifecycle.ExecPlan;
import io.panal.containers.lifecycle.Execution;
import io.panal.containers.logs.LogStream;
import io.panal.containers.plan.Container;
import io.panal.containers.plan.ContainerState;
import io.panal.containers.plan.Health;
import io.panal.containers.plan.MountPlan;
import io.panal.containers.plan.Owner;
import io.panal.containers.specification.Volumes;
import io.panal.core.model.Label;
import io.panal.core.model.VolumeSettings;
import io.panal.core.setting.Setting;
import io.panal.core.text.Durations;
import io.panal.core.text.Printable;
import io.panal.kernel.disk.DurableFile;
import io.panal.kernel.time.StallDeadline;
import io.panal.volumes.transfer.DiskSpacePolicy;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/// Runs a volume's commands `dump`, `load`, `flush` and `check` in a container whose mount has that label.
///
/// A dump goes to a file before restic sees it, because restic 0.14 would store the half output of one that fails.
final class VolumeCommands {
    private static final int EXIT_COMMAND_NOT_FOUND = 127;
    private static final int STDERR_CHARACTERS_MAX = 300;
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    private final Containers containers;
    private final VolumeContainers users;
    private final Duration outputTimeout;
    private final List<String> allowedTrialContainers;

    /// @param outputTimeout how long a command may go on without output. Loading has no limit, because it prints
    /// nothing for hours
    VolumeCommands(Containers containers, VolumeContainers users, Duration outputTimeout) {
        this(containers, users, outputTimeout, List.of());
    }

    private VolumeCommands(Containers containers, VolumeContainers users, Duration outputTimeout, List<String> allowedTrialContainers) {
        this.allowedTrialContainers = allowedTrialContainers;
        this.outputTimeout = outputTimeout;
        this.containers = containers;
        this.users = users;
    }

    /// The same for those containers of a trial for which the leader has judged the commands.
    VolumeCommands withTrialContainers(List<String> ids) {
        return new VolumeCommands(containers, users, outputTimeout, ids);
    }

    /// A command with its streams.
    ///
    /// @param label that has the command
    /// @param pidFile a file that names its process while it runs
    private record Invocation(Setting<String> label, String command, Optional<Path> input, Output output, DurableFile pidFile) {
        String kind() {
            return label.key().substring(label.key().lastIndexOf('.') + 1);
        }
    }

    private interface Output {
        void write(byte[] bytes) throws IOException;
    }

    /// @param pidFile a file for [#killLeftoverCommand]
    void dump(Path data, String command, Path file, DurableFile pidFile) throws IOException, InterruptedException {
        try (OutputStream to = Files.newOutputStream(file)) {
            FileStore disk = Files.getFileStore(file);
            long reserve = DiskSpacePolicy.reserveForServices(disk);
            Output guarded = bytes -> {
                if (disk.getUsableSpace() < reserve) {
                    throw new IOException("this node's disk has no room for the dump: free some space, and try again");
                }
                to.write(bytes);
            };
            run(data, new Invocation(Label.BACKUP_DUMP, command, Optional.empty(), guarded, pidFile));
        }
        if (Files.size(file) == 0) {
            throw new IOException("the dump command printed nothing: make it write to its standard output");
        }
    }

    void load(Path data, String command, Path file, DurableFile pidFile) throws IOException, InterruptedException {
        run(data, new Invocation(Label.BACKUP_LOAD, command, Optional.of(file), _ -> {}, pidFile));
    }

    void check(Path data, String command, DurableFile pidFile) throws IOException, InterruptedException {
        run(data, new Invocation(Label.BACKUP_CHECK, command, Optional.empty(), _ -> {}, pidFile));
    }

    /// Does nothing if no container is ready for it.
    void flush(Path data, String command, DurableFile pidFile) throws IOException, InterruptedException {
        var flush = new Invocation(Label.VOLUME_FLUSH, command, Optional.empty(), _ -> {}, pidFile);
        if (!candidates(data, flush).isEmpty()) {
            run(data, flush);
        }
    }

    /// The first container that has the program runs it: tasks first, and of those the ones that can write.
    private void run(Path data, Invocation run) throws IOException, InterruptedException {
        String failure =
                "the %s command needs a running and healthy task that mounts the volume with that label: see `panal service why`"
                        .formatted(run.kind());
        for (Container container : candidates(data, run)) {
            var errors = new StringBuilder();
            int status = execute(container, run, errors);
            if (status == 0) {
                return;
            }
            String stderr =
                    Printable.line(errors.toString()).replaceAll(" +", " ").strip();
            failure = "the %s command ended with status %d in %s%s: remove the cause, or correct the label %s"
                    .formatted(
                            run.kind(),
                            status,
                            container.plan().name(),
                            stderr.isEmpty() ? "" : " (" + stderr + ")",
                            run.label());
            if (status != EXIT_COMMAND_NOT_FOUND) {
                break;
            }
        }
        throw new IOException(failure);
    }

    /// Whoever wrote a label may not be allowed into the volume's other containers. The leader chooses a trial's.
    private boolean mayRun(Container container, Path data, Invocation run) {
        var origin = container.plan().origin();
        return origin.owner() instanceof Owner.Trial
                ? allowedTrialContainers.contains(container.id())
                : origin.hostConfig().files().mounts().stream()
                        .filter(mount -> mount.source().equals(Volumes.nameOf(data)))
                        .anyMatch(mount -> VolumeSettings.of(mount.volumeLabels())
                                .stringValue(run.label())
                                .equals(run.command()));
    }

    private List<Container> candidates(Path data, Invocation run) {
        return users.findRunning(data).stream()
                .filter(container -> mayRun(container, data, run))
                .map(containers::awaitBriefPauseEnd)
                .filter(container -> !VolumeContainers.isPaused(container))
                // Without its network, a trial's health check may never pass.
                .filter(container -> container.plan().origin().owner() instanceof Owner.Trial
                        || container
                                .health()
                                .filter(health -> health.status() != Health.Status.HEALTHY)
                                .isEmpty())
                .sorted(Comparator.comparing((Container container) -> !container.isOfTask())
                        .thenComparing(
                                container -> VolumeContainers.mounts(container, data).allMatch(MountPlan.Volume::readOnly)))
                .toList();
    }

    private int execute(Container container, Invocation run, StringBuilder errors) throws IOException, InterruptedException {
        var plan = new ExecPlan(
                List.of("sh", "-c", run.command()),
                List.of(),
                Optional.empty(),
                Optional.empty(),
                false,
                run.input().isPresent(),
                false,
                Optional.empty());
        Execution execution = containers.exec(container.id(), plan);
        var printed = new AtomicLong();
        var hung = new AtomicBoolean();
        Optional<Thread> feeder = Optional.empty();
        try {
            run.pidFile().write("%s %d".formatted(container.id(), execution.pid()).getBytes(UTF_8));
            feeder = Optional.of(Thread.ofVirtual()
                    .start(() -> run.input()
                            .ifPresentOrElse(file -> writeStdin(file, execution), () -> killWhenStalled(execution, printed, hung))));
            execution.forward((stream, bytes) -> {
                if (stream == LogStream.STDOUT) {
                    printed.addAndGet(bytes.length);
                    run.output().write(bytes);
                } else {
                    errors.append(new String(bytes, UTF_8)).delete(0, Math.max(0, errors.length() - STDERR_CHARACTERS_MAX));
                }
            });
            if (hung.get()) {
                throw new IOException(
                        "the %s command has printed nothing for %s, and was killed: find out what it waits for"
                                .formatted(run.kind(), Durations.format(outputTimeout.toNanos())));
            }
            return execution.await();
        } finally {
            if (execution.exitCode().isEmpty()) {
                kill(execution.pid());
            }
            feeder.ifPresent(Thread::interrupt);
            run.pidFile().remove();
        }
    }

    private void killWhenStalled(Execution execution, AtomicLong printed, AtomicBoolean hung) {
        try {
            for (var stall = new StallDeadline(outputTimeout, printed::get); !stall.isOver(); ) {
                Thread.sleep(POLL_INTERVAL);
            }
            hung.set(true);
            kill(execution.pid());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /// The input ends only after the whole file: a command would take an earlier end for that of the dump.
    private static void writeStdin(Path file, Execution execution) {
        OutputStream input = execution.input().orElseThrow();
        try {
            Files.copy(file, input);
            input.close();
        } catch (IOException _) {
            if (execution.exitCode().isEmpty()) {
                kill(execution.pid());
            }
        }
    }

    /// Kills the command that a killed daemon has left: it would wait for ever, and hold its database's locks.
    void killLeftoverCommand(DurableFile pidFile) throws IOException {
        String[] words =
                pidFile.read().map(bytes -> new String(bytes, UTF_8)).orElse("").split(" ", -1);
        boolean runs = containers
                .find(words[0])
                .filter(container -> container.state() instanceof ContainerState.Running)
                .isPresent();
        if (runs && containers.pids(words[0]).contains(Integer.valueOf(words[1]))) {
            kill(Integer.parseInt(words[1]));
        }
        pidFile.remove();
    }

    /// The last of a pipeline first, so that it sees no end of its input.
    private static void kill(int pid) {
        ProcessHandle.of(pid).ifPresent(shell -> {
            List<ProcessHandle> children = shell.descendants().toList();
            shell.destroyForcibly();
            children.reversed().forEach(ProcessHandle::destroyForcibly);
        });
    }
}
