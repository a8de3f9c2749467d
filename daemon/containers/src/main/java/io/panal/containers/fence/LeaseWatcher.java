package io.panal.containers.fence;

import io.panal.api.model.Id;
import io.panal.api.model.Task;
import io.panal.core.agent.NodeLeases;
import io.panal.kernel.system.CommandLines;
import io.panal.kernel.system.Interrupts;
import io.panal.kernel.system.ProcessStatus;
import io.panal.kernel.time.Stopwatch;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.Collection;
import java.util.Optional;
import java.util.stream.Collectors;

/// Controls a shell process that kills a task's cgroups when the task's lease (time-limited permission from the
/// leader) expires. The process outlives the daemon.
///
/// The first line of `TASK.lease` holds the expiry, in hundredths of a second of `/proc/uptime`, and the fence's
/// number; each further line holds a cgroup. The watcher creates `TASK.lapsed` when killing.
final class LeaseWatcher {
    /// The suffix of the file with a task's kill deadline and cgroups.
    private static final String LEASE_SUFFIX = ".lease";
    /// The suffix of the marker file for a task that was stopped for lack of a valid lease from the leader.
    private static final String LAPSED_SUFFIX = ".lapsed";
    /// The suffix of a task's second lease file, which lets a renewal succeed on a full disk.
    private static final String SPARE_SUFFIX = ".spare";
    private static final long MILLIS_PER_CENTISECOND = 10;

    /// The shell function that kills all processes in a cgroup tree.
    ///
    /// Uses only shell builtins, because the host may be unable to fork. cgroup v1 has no `cgroup.kill`, and
    /// frozen processes there die only after thawing.
    private static final String KILL_CGROUP_FUNCTION = """
            end() {
                [ -d "$1" ] || return 0
                [ -e "$1/freezer.state" ] && echo FROZEN > "$1/freezer.state"
                while read -r pid; do
                    true > "$2"
                    [ "$pid" -gt 1 ] && kill -9 "$pid"
                done < "$1/cgroup.procs"
                for below in "$1"/*/; do end "${below%/}" "$2"; done
                [ -e "$1/cgroup.kill" ] && echo 1 > "$1/cgroup.kill"
                [ -e "$1/freezer.state" ] && echo THAWED > "$1/freezer.state"
            }
            """;

    /// The shell script that checks the lease files twice a second, and kills the cgroups of each task past its
    /// deadline.
    private static final String WATCH_SCRIPT = KILL_CGROUP_FUNCTION + """
            while [ -d "$1" ]; do
                read -r now _ < /proc/uptime
                for lease in "$1"/*.lease; do
                    {
                        read -r last _ && [ "${now%.*}${now#*.}" -ge "$last" ] &&
                            while read -r group; do end "$group" "${lease%.*}.lapsed"; done
                    } < "$lease"
                done
                sleep 0.5
            done
            """;

    /// The directory with the tasks' lease files and the watcher's script.
    private final Path directory;
    /// The file with the shell script that kills tasks whose lease has expired.
    private final Path script;
    /// The file with the watcher process's PID, by which a restarted daemon adopts the process.
    private final Path pidFile;
    /// The time since this object's creation, for estimating the uptime if `/proc/uptime` is unreadable.
    private final Stopwatch age = Stopwatch.start();
    /// The host's uptime at this object's creation, for estimating the uptime if `/proc/uptime` is unreadable.
    private Duration uptimeAtStart;
    /// The shell process that kills tasks whose lease has expired; empty if not started.
    private Optional<ProcessHandle> process = Optional.empty();

    /// Creates the controller for a directory of lease files, and adopts the previous daemon's watcher process if
    /// still running.
    LeaseWatcher(Path directory) throws IOException {
        this.directory = directory;
        script = directory.resolve("panal-fence");
        pidFile = directory.resolve("watcher.pid");
        uptimeAtStart = uptime();
        String pid = Files.exists(pidFile) ? Files.readString(pidFile).strip() : "";
        if (pid.matches("[0-9]{1,9}")) {
            process = ProcessHandle.of(Long.parseLong(pid))
                    .filter(found -> CommandLines.of(found).contains(script.toString()));
        }
    }

    /// Reads the time since the host's boot from `/proc/uptime`.
    private static Duration uptime() throws IOException {
        String seconds = Files.readString(Path.of("/proc/uptime")).split(" ", 2)[0];
        return Duration.ofMillis(Long.parseLong(seconds.replace(".", "")) * MILLIS_PER_CENTISECOND);
    }

    /// Returns the host's uptime, which is the clock of all leases. This clock cannot be set, and continues while
    /// the host is suspended.
    Duration now() {
        try {
            Duration now = uptime();
            uptimeAtStart = now.minus(age.elapsed());
            return now;
        } catch (IOException outOfDescriptors) {
            return uptimeAtStart.plus(age.elapsed());
        }
    }

    /// Loads the previous daemon's lease files into the given lease table.
    void restore(NodeLeases leases) throws IOException {
        if (!Files.isDirectory(directory)) {
            return;
        }
        try (var files = Files.newDirectoryStream(directory, "*" + LEASE_SUFFIX)) {
            for (Path file : files) {
                String[] words = Files.readString(file).split("\\s", 3);
                // A power failure may have emptied it.
                if (words.length == 3) {
                    leases.adopt(
                            new Id<>(file.getFileName().toString().replace(LEASE_SUFFIX, "")),
                            Long.parseLong(words[1]),
                            Duration.ofMillis(Long.parseLong(words[0]) * MILLIS_PER_CENTISECOND));
                }
            }
        }
    }

    /// Tells the watcher process to kill a task's cgroups when the task's lease expires, by writing the lease file
    /// atomically.
    ///
    /// Renewals alternate between two existing files, so that a renewal also succeeds on a full file system.
    void watch(Id<Task> task, NodeLeases.Lease lease, Collection<Path> cgroups) throws IOException {
        String lines = cgroups.stream().map(group -> group + "\n").collect(Collectors.joining());
        String text = lease.end().toMillis() / MILLIS_PER_CENTISECOND + " " + lease.fence() + "\n" + lines;
        Path file = directory.resolve(task + LEASE_SUFFIX);
        if (!Files.exists(file)) {
            writeAtomically(file, text);
            return;
        }
        Path spare = directory.resolve(task + SPARE_SUFFIX);
        try (var out = new RandomAccessFile(spare.toFile(), "rw")) {
            out.write(text.getBytes(StandardCharsets.UTF_8));
            out.setLength(out.getFilePointer());
        }
        Path previous = directory.resolve("previous");
        Files.deleteIfExists(previous);
        Files.createLink(previous, file);
        Files.move(spare, file, StandardCopyOption.ATOMIC_MOVE);
        Files.move(previous, spare, StandardCopyOption.ATOMIC_MOVE);
    }

    /// Rewrites all lease files to expire now.
    void expireAll() throws IOException {
        try (var files = Files.newDirectoryStream(directory, "*" + LEASE_SUFFIX)) {
            for (Path file : files) {
                String end = Long.toString(now().toMillis() / MILLIS_PER_CENTISECOND);
                writeAtomically(file, Files.readString(file).replaceFirst("^[0-9]+", end));
            }
        }
    }

    private void writeAtomically(Path file, String text) throws IOException {
        Path draft = Files.writeString(Files.createDirectories(directory).resolve("draft"), text);
        Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE);
    }

    /// Deletes a task's lease files, so that the watcher no longer kills the task.
    void unwatch(Id<Task> task) throws IOException {
        Files.deleteIfExists(directory.resolve(task + SPARE_SUFFIX));
        Files.deleteIfExists(directory.resolve(task + LEASE_SUFFIX));
    }

    /// Creates the marker file which records that a missing or expired lease has stopped the task.
    void markLapsed(Id<Task> task) throws IOException {
        writeAtomically(directory.resolve(task + LAPSED_SUFFIX), "");
    }

    /// Returns whether a marker file shows that the task was stopped for lack of a valid lease from the leader.
    boolean hasLapsed(Id<Task> task) {
        return Files.exists(directory.resolve(task + LAPSED_SUFFIX));
    }

    /// Deletes the file that marks the task as stopped by an expired lease.
    void clearLapseMarker(Id<Task> task) throws IOException {
        Files.deleteIfExists(directory.resolve(task + LAPSED_SUFFIX));
    }

    /// Ensures that the watchdog process runs that kills tasks whose lease (permission to run) has expired.
    /// Replaces a watchdog that was killed or stopped.
    void ensureRunning() throws IOException {
        boolean isWell = process.filter(ProcessHandle::isAlive)
                .flatMap(known -> ProcessStatus.of((int) known.pid()))
                .filter(status -> !status.isHeld() && !status.hasEnded())
                .isPresent();
        if (!isWell) {
            writeAtomically(script, WATCH_SCRIPT);
            ProcessHandle next = launch("setsid", "sh", script.toString(), directory.toString())
                    .toHandle();
            stop();
            process = Optional.of(next);
            writeAtomically(pidFile, next.pid() + "\n");
        }
    }

    /// Kills the watchdog shell process, if any, which would stop tasks once their permission to run has expired.
    void stop() {
        process.ifPresent(ProcessHandle::destroyForcibly);
        process = Optional.empty();
    }

    /// Kills all remaining processes in a cgroup tree at once.
    static void kill(Path cgroup) throws IOException {
        if (Files.isDirectory(cgroup)) {
            Process shell = launch("sh", "-c", KILL_CGROUP_FUNCTION + "end \"$0\" /dev/null", cgroup.toString());
            int _ = Interrupts.callOrFail(shell::waitFor, "interrupted while a fenced task was killed");
        }
    }

    /// Starts a program without stdin, and discards the output.
    private static Process launch(String... command) throws IOException {
        return new ProcessBuilder(command)
                .redirectInput(Path.of("/dev/null").toFile())
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
    }
}
