package io.panal.volumes.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;

import io.panal.api.model.Label;
import io.panal.api.model.VolumeSettings;
import io.panal.api.reason.KeeperText;
import io.panal.api.setting.Setting;
import io.panal.api.text.Durations;
import io.panal.api.text.Printable;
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
import io.panal.kernel.disk.DurableFile;
import io.panal.kernel.time.StallDeadline;
import io.panal.volumes.transfer.DiskSpacePolicy;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/// Runs the commands from a volume's labels (`dump`, `load`, `flush` and `check`) in a container whose mount has
/// that label.
///
/// A dump is written to a file before restic reads it, because restic 0.14 would store the partial output of a
/// failed command. [StrictShell] makes a command fail if any part of it fails.
final class VolumeCommands {
    private static final int EXIT_COMMAND_NOT_FOUND = 127;
    /// The length of the stderr tail that is quoted when a command fails.
    private static final int STDERR_CHARACTERS_MAX = 300;
    /// The time between two checks for a command that has stopped producing output.
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    /// This node's container runtime, which executes the commands.
    private final Containers containers;
    /// Finds the running containers that mount a volume.
    private final VolumeContainers users;
    /// The time without stdout after which a dump, flush or check command is killed.
    private final Duration outputTimeout;
    /// The IDs of the temporary restore containers in which commands may run.
    private final List<String> allowedTrialContainers;

    /// Creates a runner that may not use any trial container yet.
    ///
    /// @param outputTimeout the time for which a command may run without output. Loading has no limit, because a
    ///     load may print nothing for hours
    VolumeCommands(Containers containers, VolumeContainers users, Duration outputTimeout) {
        this(containers, users, outputTimeout, List.of());
    }

    private VolumeCommands(
            Containers containers,
            VolumeContainers users,
            Duration outputTimeout,
            List<String> allowedTrialContainers) {
        this.allowedTrialContainers = allowedTrialContainers;
        this.outputTimeout = outputTimeout;
        this.containers = containers;
        this.users = users;
    }

    /// Returns a command runner that may also run a volume's backup commands in the given containers of a test
    /// restore. The leader has authorized the commands for these containers.
    VolumeCommands withTrialContainers(List<String> ids) {
        return new VolumeCommands(containers, users, outputTimeout, ids);
    }

    /// A shell command to execute in a container, with the source of stdin and the sink of stdout.
    ///
    /// @param label the volume label that defines the command
    /// @param pidFile the file that records the container and the PID while the command runs
    private record Invocation(
            Setting<String> label, String command, Optional<Path> input, Output output, DurableFile pidFile) {
        /// Returns the command's kind for messages: `dump`, `load`, `flush` or `check`, taken from the end of
        /// the label's key.
        String kind() {
            return label.key().substring(label.key().lastIndexOf('.') + 1);
        }

        /// Returns whether the volume's data passes through the command, so that a reader that ends early loses
        /// data.
        boolean carriesData() {
            return label.equals(Label.BACKUP_DUMP) || label.equals(Label.BACKUP_LOAD);
        }
    }

    /// Receives the stdout of a backup-related command from a volume's labels, such as a database dump.
    private interface Output {
        /// Consumes the next chunk of stdout. An exception aborts the command.
        void write(byte[] bytes) throws IOException;

        /// Discards the output so far, before the command runs in another container.
        default void reset() throws IOException {}
    }

    /// Runs a volume's dump command, and writes stdout to a file.
    ///
    /// @param pidFile the file that records the running process for [#killLeftoverCommand]
    /// @throws IOException if the command fails or prints nothing, or the disk is nearly full
    void dump(Path data, String command, Path file, DurableFile pidFile) throws IOException, InterruptedException {
        try (FileChannel channel = FileChannel.open(file, CREATE, TRUNCATE_EXISTING, WRITE)) {
            OutputStream to = Channels.newOutputStream(channel);
            FileStore disk = Files.getFileStore(file);
            long reserve = DiskSpacePolicy.reserveForServices(disk);
            Output guarded = new Output() {
                @Override
                public void write(byte[] bytes) throws IOException {
                    if (disk.getUsableSpace() < reserve) {
                        throw new IOException(KeeperText.NO_ROOM_FOR_DUMP.format());
                    }
                    to.write(bytes);
                }

                @Override
                public void reset() throws IOException {
                    channel.truncate(0);
                }
            };
            run(data, new Invocation(Label.BACKUP_DUMP, command, Optional.empty(), guarded, pidFile));
        }
        if (Files.size(file) == 0) {
            throw new IOException(KeeperText.DUMP_IS_EMPTY.format());
        }
    }

    /// Runs a volume's load command in a container that mounts `data`, with the dump `file` as stdin.
    void load(Path data, String command, Path file, DurableFile pidFile) throws IOException, InterruptedException {
        run(data, new Invocation(Label.BACKUP_LOAD, command, Optional.of(file), _ -> {}, pidFile));
    }

    /// Runs the command that verifies a restored backup, in a container that mounts `data`.
    void check(Path data, String command, DurableFile pidFile) throws IOException, InterruptedException {
        run(data, new Invocation(Label.BACKUP_CHECK, command, Optional.empty(), _ -> {}, pidFile));
    }

    /// Runs the user-defined command from a volume's `flush` label, in a container that mounts the volume. Does
    /// nothing if no such container is running and healthy.
    void flush(Path data, String command, DurableFile pidFile) throws IOException, InterruptedException {
        var flush = new Invocation(Label.VOLUME_FLUSH, command, Optional.empty(), _ -> {}, pidFile);
        if (!candidates(data, flush).isEmpty()) {
            run(data, flush);
        }
    }

    /// Runs a command in the first suitable container that has the program. Tasks are tried before standalone
    /// containers, and writable mounts before read-only mounts.
    ///
    /// @throws IOException if there is no such container, or the command fails
    private void run(Path data, Invocation run) throws IOException, InterruptedException {
        String failure = KeeperText.COMMAND_NEEDS_TASK.format(run.kind());
        for (Container container : candidates(data, run)) {
            var errors = new StringBuilder();
            run.output().reset();
            int status = execute(container, StrictShell.arguments(run.command()), run, errors);
            if (status == StrictShell.EXIT_BROKEN_PIPE && !run.carriesData()) {
                // As in `psql | grep -q`, where the last program has seen enough, and its status is the verdict.
                status = execute(container, List.of("sh", "-e", "-c", run.command()), run, errors);
            }
            if (status == 0) {
                return;
            }
            String stderr =
                    Printable.line(errors.toString()).replaceAll(" +", " ").strip();
            failure = KeeperText.VOLUME_COMMAND_FAILED.format(
                    run.kind(),
                    status,
                    container.plan().name() + (stderr.isEmpty() ? "" : " (" + stderr + ")"),
                    run.label());
            if (status != EXIT_COMMAND_NOT_FOUND) {
                break;
            }
        }
        throw new IOException(failure);
    }

    /// Returns whether a volume's command, such as a dump, is authorized to run in a container.
    ///
    /// The container's own mount must have the same command in a label, because the label's author may have no
    /// access to the volume's other containers. For a restore test, the leader chooses the containers.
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

    /// Returns the running containers that mount a volume and may run the command. Tasks and writable mounts come
    /// first.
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
                        .thenComparing(container ->
                                VolumeContainers.mounts(container, data).allMatch(MountPlan.Volume::readOnly)))
                .toList();
    }

    /// Executes a command with the arguments `shell` in a container, and returns the exit status.
    ///
    /// @param errors the buffer that receives the end of stderr
    private int execute(Container container, List<String> shell, Invocation run, StringBuilder errors)
            throws IOException, InterruptedException {
        var plan = new ExecPlan(
                shell,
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
            run.pidFile()
                    .write("%s %d".formatted(container.id(), execution.pid()).getBytes(UTF_8));
            feeder = Optional.of(Thread.ofVirtual()
                    .start(() -> run.input()
                            .ifPresentOrElse(
                                    file -> writeStdin(file, execution),
                                    () -> killWhenStalled(execution, printed, hung))));
            execution.forward((stream, bytes) -> {
                if (stream == LogStream.STDOUT) {
                    printed.addAndGet(bytes.length);
                    run.output().write(bytes);
                } else {
                    errors.append(new String(bytes, UTF_8))
                            .delete(0, Math.max(0, errors.length() - STDERR_CHARACTERS_MAX));
                }
            });
            if (hung.get()) {
                throw new IOException(
                        KeeperText.VOLUME_COMMAND_HUNG.format(run.kind(), Durations.format(outputTimeout.toNanos())));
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

    /// Kills a command and sets `hung` once the stdout byte count `printed` has not grown for the output timeout.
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

    /// Copies a file to a command's stdin. After a failure, kills the command instead of closing stdin, because
    /// the command would accept a truncated dump as complete.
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

    /// Kills the command that a killed daemon has left in a container, and removes the PID file. The command would
    /// otherwise block for ever, and hold database locks.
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

    /// Kills a shell and all descendants. The last process of a pipeline is killed first, so that the process does
    /// not see a regular end of input.
    private static void kill(int pid) {
        ProcessHandle.of(pid).ifPresent(shell -> {
            List<ProcessHandle> children = shell.descendants().toList();
            shell.destroyForcibly();
            children.reversed().forEach(ProcessHandle::destroyForcibly);
        });
    }
}
