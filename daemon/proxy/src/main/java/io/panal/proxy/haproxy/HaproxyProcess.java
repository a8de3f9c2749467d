package io.panal.proxy.haproxy;

import io.panal.api.reason.RouteText;
import io.panal.api.text.Printable;
import io.panal.kernel.system.CommandLines;
import io.panal.kernel.system.PortOwners;
import io.panal.kernel.system.Priority;
import io.panal.kernel.system.ProcessStatus;
import io.panal.kernel.system.UpgradeWatch;
import io.panal.kernel.time.Deadline;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Starts, monitors and stops the HAProxy process. HAProxy runs in a separate session (`setsid`), and so outlives
/// the daemon, as containers do.
final class HaproxyProcess {
    /// The HTTP and HTTPS ports on which HAProxy listens.
    static final List<Integer> PORTS = List.of(80, 443);

    private static final Duration START_TIMEOUT = Duration.ofSeconds(60);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);
    /// The time for which HAProxy may neither respond nor use the CPU before the process counts as hung.
    private static final Duration HANG_TIMEOUT = Duration.ofSeconds(20);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(10);
    /// Finds the name of a rejected certificate file in HAProxy's startup errors.
    private static final Pattern CERTIFICATE_FILE = Pattern.compile("[0-9a-f]{32}\\.pem");

    /// The paths of HAProxy's configuration, socket and stderr file.
    private final HaproxyFiles files;
    /// The access log that receives HAProxy's stdout.
    private final AccessLog log;
    /// Locates the `haproxy` executable.
    private final HaproxyProgram program;
    /// Notices that HAProxy or a library such as OpenSSL was replaced.
    private final UpgradeWatch upgrades = new UpgradeWatch("haproxy");
    /// The newest HAProxy process, which accepts new connections.
    private Optional<ProcessHandle> current = Optional.empty();
    /// The `cat` process that appends HAProxy's stdout to the access log.
    private Optional<ProcessHandle> appender = Optional.empty();
    /// Tracks how long HAProxy has failed the liveness check; empty while responsive.
    private Optional<UnresponsivePeriod> unresponsivePeriod = Optional.empty();
    /// Indicates that HAProxy is stuck or has lost the API socket, and must be replaced.
    private boolean isHung;

    /// The HAProxy processes from before a reload, which serve their remaining connections and no longer have a
    /// runtime API socket.
    private final List<ProcessHandle> predecessors = new ArrayList<>();

    /// A period in which HAProxy neither responds nor uses CPU time.
    ///
    /// @param cpuTime the total CPU time of the process when last seen active; empty if unknown
    /// @param end the deadline after which the process counts as hung
    private record UnresponsivePeriod(Optional<Duration> cpuTime, Deadline end) {}

    /// Signals that HAProxy failed to start because a particular certificate could not be loaded.
    static final class CertificateRefusedException extends IOException {
        private static final long serialVersionUID = 1;

        /// The file name of the rejected certificate, without the directory.
        final String file;

        CertificateRefusedException(String file, String reason) {
            super(reason);
            this.file = file;
        }
    }

    HaproxyProcess(HaproxyFiles files, AccessLog log, HaproxyProgram program) {
        this.program = program;
        this.files = files;
        this.log = log;
    }

    /// Finds the processes that a previous daemon started: the current HAProxy, the log appender, and older
    /// HAProxy processes that are still draining.
    void adopt() {
        current = new HaproxySocket(files).queryProcess().or(this::findListeningProcess);
        appender = current.flatMap(haproxy -> ProcessHandle.allProcesses()
                .filter(other -> CommandLines.of(other).equals("cat\0" + stdoutPath(haproxy) + "\0"))
                .findFirst());
        current.ifPresent(newest -> findOwnProcesses().stream()
                .filter(process -> !process.equals(newest))
                .forEach(predecessors::add));
    }

    /// Returns whether a HAProxy process from before a reload is still running.
    boolean hasPredecessors() {
        predecessors.removeIf(process -> !isOwnHaproxy(process));
        return !predecessors.isEmpty();
    }

    boolean isRunning() {
        return !isHung && current.filter(this::isOwnHaproxy).isPresent();
    }

    /// Returns whether HAProxy has failed the last liveness check.
    boolean isUnresponsive() {
        return unresponsivePeriod.isPresent();
    }

    /// Checks that HAProxy responds on the runtime API, and marks an unresponsive process as hung once the process
    /// has stopped using CPU time. A hung process no longer counts as running.
    ///
    /// A busy process is left alone, because a kill would cut all streams; HAProxy's own watchdog ends a process
    /// that loops.
    ///
    /// @throws IOException if HAProxy does not respond
    void checkLiveness() throws IOException {
        Optional<Duration> cpuTimeBefore = readCpuTime();
        var newPeriod = new UnresponsivePeriod(cpuTimeBefore, Deadline.after(HANG_TIMEOUT));
        if (new HaproxySocket(files).queryProcess().isPresent()) {
            unresponsivePeriod = Optional.empty();
            isHung = false;
            return;
        }
        UnresponsivePeriod period = unresponsivePeriod
                .filter(earlier -> earlier.cpuTime().equals(cpuTimeBefore))
                .orElse(newPeriod);
        unresponsivePeriod = Optional.of(period);
        boolean isHeld = current.flatMap(process -> ProcessStatus.of((int) process.pid()))
                .filter(ProcessStatus::isHeld)
                .isPresent();
        // Without the socket, HAProxy can never be reconfigured.
        isHung = !Files.exists(files.socket())
                || (period.cpuTime().equals(readCpuTime())
                        && (isHeld || period.end().isOver()));
        throw new IOException(isHung ? "HAProxy hangs, and will be replaced" : "HAProxy does not respond");
    }

    /// Runs `reload` if the program or a library of the running HAProxy was replaced.
    void reloadIfReplaced(UpgradeWatch.Restart reload) throws InterruptedException {
        Optional<Path> installed = program.findInstalled();
        if (current.isPresent() && installed.isPresent()) {
            upgrades.restartIfReplaced(current.get(), installed.get(), reload);
        }
    }

    /// Returns HAProxy's total CPU time, which distinguishes a busy process from a hung process.
    private Optional<Duration> readCpuTime() {
        return current.flatMap(process -> process.info().totalCpuDuration());
    }

    /// Returns whether a process is a live HAProxy with this daemon's configuration file. A zombie has no command
    /// line, and so does not count.
    private boolean isOwnHaproxy(ProcessHandle process) {
        return CommandLines.of(process).contains("-db\0-f\0" + files.configuration() + "\0");
    }

    /// Starts or reloads HAProxy from the configuration files, and waits until the new process responds.
    ///
    /// The new process takes over the listening sockets, and the previous process finishes its open connections.
    /// After a failure, the previous process keeps serving.
    ///
    /// @throws IOException if HAProxy does not start, with a message for the user
    void start() throws IOException, InterruptedException {
        var command = new ArrayList<>(Priority.normalPriorityCommand());
        command.addAll(List.of(
                "setsid",
                program.find().toString(),
                "-db",
                "-f",
                files.configuration().toString()));
        Optional<ProcessHandle> previous = new HaproxySocket(files).queryProcess();
        if (previous.isPresent()) {
            command.addAll(List.of(
                    "-x",
                    files.socket().toString(),
                    "-sf",
                    Long.toString(previous.get().pid())));
        } else if (isRunning()) {
            throw new IOException("HAProxy is too busy to take the newest routes; it goes on with the previous ones");
        } else {
            // A hung HAProxy, possibly of a previous daemon, holds the ports and cannot hand them over.
            killAndWait(findListeningProcess().isPresent() ? findOwnProcesses() : List.of());
            requireFreePorts();
        }
        var builder = new ProcessBuilder(command)
                .directory(files.directory().toFile())
                .redirectInput(Path.of("/dev/null").toFile())
                .redirectError(files.messages().toFile());
        builder.environment().keySet().retainAll(List.of("PATH"));
        // By default, glibc returns a few free buffers to the kernel at once, and the next requests fault them in.
        builder.environment().put("MALLOC_TRIM_THRESHOLD_", "16777216");
        Process started = builder.start();
        startAppender(started.toHandle());
        started.getInputStream().close();
        awaitResponse(started);
        previous.ifPresent(predecessors::add);
        current = Optional.of(started.toHandle());
        unresponsivePeriod = Optional.empty();
        isHung = false;
    }

    private static String stdoutPath(ProcessHandle haproxy) {
        return "/proc/%d/fd/1".formatted(haproxy.pid());
    }

    /// Starts a `cat` process that appends HAProxy's stdout to the access log.
    ///
    /// HAProxy 2.6 clears `O_APPEND` on the log's descriptor and would overwrite a file, so HAProxy writes into a
    /// pipe. With the batch scheduling policy, `cat` does not preempt HAProxy for each line.
    private void startAppender(ProcessHandle haproxy) throws IOException {
        appender = Optional.of(new ProcessBuilder("setsid", "chrt", "--batch", "0", "cat", stdoutPath(haproxy))
                .redirectInput(Path.of("/dev/null").toFile())
                .redirectOutput(
                        ProcessBuilder.Redirect.appendTo(log.createDirectory().toFile()))
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start()
                .toHandle());
    }

    /// Keeps the helper process running that appends HAProxy's output to the access log. Restarts the helper after
    /// an exit, which a full disk causes. Also restarts the helper if the log file was deleted or moved, which the
    /// helper does not notice.
    void ensureAppender() throws IOException {
        if (Files.notExists(log.file())) {
            appender.ifPresent(ProcessHandle::destroy);
            appender = Optional.empty();
        }
        if (current.isPresent() && appender.map(CommandLines::of).orElse("").isEmpty()) {
            startAppender(current.get());
        }
    }

    /// Lists all HAProxy processes that use this daemon's configuration file.
    private List<ProcessHandle> findOwnProcesses() {
        return ProcessHandle.allProcesses().filter(this::isOwnHaproxy).toList();
    }

    /// Returns the HAProxy of this node that listens on port 443, if any.
    private Optional<ProcessHandle> findListeningProcess() {
        return PortOwners.HERE
                .find("tcp", PORTS.getLast())
                .flatMap(owner -> owner instanceof PortOwners.Owner.Program(String _, long id)
                        ? ProcessHandle.of(id)
                        : Optional.empty())
                .filter(this::isOwnHaproxy);
    }

    /// Fails, naming the owner, if port 80 or 443 is in use.
    private static void requireFreePorts() throws IOException {
        for (int port : PORTS) {
            try (var probe = new ServerSocket()) {
                probe.bind(new InetSocketAddress(port));
            } catch (BindException taken) {
                String owner = PortOwners.HERE
                        .find("tcp", port)
                        .map(found -> found.isSelf()
                                ? "a container's published port (`docker ps --filter publish=%d`)".formatted(port)
                                : found.description())
                        .orElse("another program");
                throw new IOException(RouteText.ROUTE_PORT_TAKEN.format(port + "/tcp", owner), taken);
            }
        }
    }

    /// Waits until a new HAProxy responds on the runtime API, and fails on exit or timeout.
    private void awaitResponse(Process started) throws IOException, InterruptedException {
        Deadline end = Deadline.after(START_TIMEOUT);
        // A command that reaches the previous process during its shutdown gets no response.
        while (new HaproxySocket(files, Duration.ofSeconds(1))
                .queryProcess()
                .filter(process -> process.pid() == started.pid())
                .isEmpty()) {
            if (started.waitFor(POLL_INTERVAL)) {
                String alerts = Files.readAllLines(files.messages(), StandardCharsets.ISO_8859_1).stream()
                        .filter(line -> !line.startsWith("[NOTICE]") && !line.startsWith("[WARNING]"))
                        .collect(Collectors.joining(" "));
                String reason = "HAProxy does not start: " + Printable.line(alerts, 500);
                Matcher certificate = CERTIFICATE_FILE.matcher(alerts);
                throw certificate.find()
                        ? new CertificateRefusedException(certificate.group(), reason)
                        : new IOException(reason);
            }
            if (end.isOver()) {
                started.destroyForcibly();
                throw new IOException("HAProxy has not started within %d s; see %s"
                        .formatted(START_TIMEOUT.toSeconds(), files.messages()));
            }
        }
    }

    /// Kills HAProxy, including the processes from before a reload that still have connections.
    void stop() throws InterruptedException {
        killAndWait(findOwnProcesses());
        current = Optional.empty();
    }

    private void killAndWait(List<ProcessHandle> processes) throws InterruptedException {
        processes.forEach(ProcessHandle::destroyForcibly);
        Deadline end = Deadline.after(STOP_TIMEOUT);
        while (processes.stream().anyMatch(this::isOwnHaproxy) && !end.isOver()) {
            Thread.sleep(POLL_INTERVAL);
        }
    }
}
