package io.panal.manager.dashboard;

import static java.lang.System.Logger.Level.INFO;
import static java.lang.System.Logger.Level.WARNING;

import io.panal.api.model.Dashboard;
import io.panal.api.reason.RuntimeText;
import io.panal.api.text.Printable;
import io.panal.http.HttpServer;
import io.panal.http.SocketGroup;
import io.panal.kernel.system.Interrupts;
import io.panal.kernel.system.LastingThreads;
import io.panal.kernel.time.Deadline;
import io.panal.proxy.haproxy.DashboardLink.Admission;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;

/// Runs the page's process for one origin: starts it on demand, and restarts it after a failure. Thread-safe.
///
/// The process prints `ready` when it listens. It prints `ending` when it is idle, and then still serves the
/// requests that were admitted before. Later requests wait for the next process.
final class PageSupervisor {
    private static final System.Logger LOG = System.getLogger(PageSupervisor.class.getName());

    /// The time after which a process that is still starting or ending, or leaves a probe open, is killed.
    private static final Duration HANG_TIMEOUT = Duration.ofSeconds(40);
    /// The time between two liveness probes of a listening process.
    private static final Duration PROBE_INTERVAL = Duration.ofSeconds(5);
    /// The time for which a process must run until earlier failures are forgotten.
    private static final Duration STABLE_AFTER = Duration.ofMinutes(1);
    /// The delay after the first failure, which doubles with each further one.
    private static final Duration BACKOFF_INITIAL = Duration.ofMillis(250);
    /// Limits the delay to 16 seconds.
    private static final int BACKOFF_DOUBLINGS_MAX = 6;
    /// The number of failures in a row that is reported as a problem.
    private static final int CRASH_LOOP_FAILURES = 3;
    /// Limits the lines that one process adds to the daemon's log, because the process is untrusted.
    private static final int LOGGED_LINES_MAX = 200;

    private static final int LINE_BYTES_MAX = 500;

    private final Dashboard dashboard;
    private final PageSandbox sandbox;
    /// Creates the server of the session socket.
    private final Supplier<HttpServer> servers;
    /// Has a permit if a request waits for the process.
    private final Semaphore demand = new Semaphore(0);
    /// Starts and awaits the processes. A platform thread, because the kernel ends them with this thread.
    private final Thread thread = LastingThreads.platform("dashboard").unstarted(this::run);
    /// The server of the session socket; empty before the first request. Used only on [#thread].
    private Optional<HttpServer> sessions = Optional.empty();

    private volatile Optional<Process> process = Optional.empty();
    /// The moment from which the listening process counts as stable; empty while no process takes requests.
    private volatile Optional<Deadline> listening = Optional.empty();

    private volatile Failures failures = Failures.NONE;
    private volatile boolean isVerified;
    private volatile boolean isStopped;

    /// The failures in a row, with the reason of the last one.
    private record Failures(int count, String reason) {
        /// The state after a process has run or ended normally.
        static final Failures NONE = new Failures(0, "");
    }

    PageSupervisor(Dashboard dashboard, PageSandbox sandbox, Supplier<HttpServer> servers) {
        this.dashboard = dashboard;
        this.sandbox = sandbox;
        this.servers = servers;
        thread.start();
    }

    /// Returns whether the process's arguments fit these settings, and the supervisor has not been stopped.
    boolean isServing(Dashboard other) {
        return !isStopped
                && dashboard.origin().equals(other.origin())
                && dashboard.idle().equals(other.idle());
    }

    /// Starts the process if necessary, and returns what HAProxy does with the request.
    Admission admit() {
        if (listening.isPresent() && !isStopped) {
            if (Files.exists(sandbox.proxySocket())) {
                return Admission.READY;
            }
            // Somebody has deleted HAProxy's files.
            process.ifPresent(PageSupervisor::kill);
        }
        if (demand.availablePermits() == 0) {
            demand.release();
        }
        return (problem().isPresent() && process.isEmpty()) ? Admission.FAILED : Admission.WAIT;
    }

    /// Returns whether the trial of the sandbox has succeeded.
    boolean isVerified() {
        return isVerified && !isStopped;
    }

    /// Returns why the process cannot run, or keeps failing; empty normally.
    Optional<String> problem() {
        Failures recent = failures;
        if (isStopped || recent.count() < CRASH_LOOP_FAILURES || isStable()) {
            return Optional.empty();
        }
        return Optional.of((isVerified ? RuntimeText.DASHBOARD_KEEPS_FAILING : RuntimeText.DASHBOARD_CANNOT_START)
                .format(recent.reason()));
    }

    private boolean isStable() {
        return listening.filter(Deadline::isOver).isPresent();
    }

    /// Kills the process, and has the thread close the session socket. Does not wait.
    void stop() {
        if (!isStopped) {
            isStopped = true;
            thread.interrupt();
            process.ifPresent(PageSupervisor::kill);
        }
    }

    /// Returns whether the process and its files are gone, after [#stop].
    boolean hasEnded() {
        return !thread.isAlive();
    }

    /// Runs the trial and then the processes, until stopped.
    private void run() {
        try {
            while (!isStopped) {
                if (failures.count() > 0) {
                    Thread.sleep(
                            BACKOFF_INITIAL.multipliedBy(1L << Math.min(failures.count() - 1, BACKOFF_DOUBLINGS_MAX)));
                } else if (isVerified) {
                    demand.acquire();
                }
                runOnce();
            }
        } catch (InterruptedException _) {
            isStopped = true;
        } finally {
            cleanUp();
        }
    }

    /// Runs one process to its end, and records the outcome.
    private void runOnce() throws InterruptedException {
        try {
            sandbox.createDirectories();
            if (isVerified) {
                openSessionSocket();
            }
            Process started = isVerified ? sandbox.start(dashboard) : sandbox.startTrial();
            process = Optional.of(started);
            if (!isStopped) {
                follow(started);
            }
            failures = Failures.NONE;
            isVerified = true;
        } catch (IOException failed) {
            var next = new Failures(isStable() ? 1 : failures.count() + 1, String.valueOf(failed.getMessage()));
            failures = next;
            if (!isStopped && next.count() <= CRASH_LOOP_FAILURES) {
                LOG.log(WARNING, () -> "the dashboard's process failed, starting it again reason=" + next.reason());
            }
        } finally {
            listening = Optional.empty();
            process.ifPresent(Process::destroyForcibly);
            process = Optional.empty();
        }
    }

    /// Opens the session socket, unless it is open and its file exists.
    private void openSessionSocket() throws IOException {
        if (sessions.isEmpty() || !Files.exists(sandbox.sessionSocket())) {
            closeSessionSocket();
            sessions = Optional.of(servers.get());
            sessions.get().listenUnix(sandbox.sessionSocket(), SocketGroup.lookUp(Integer.toString(PageSandbox.UID)));
        }
    }

    private void closeSessionSocket() throws IOException {
        if (sessions.isPresent()) {
            sessions.get().close();
        }
    }

    /// Acts on the lines of a process until it ends.
    ///
    /// @throws IOException unless the process has announced its end, or is a successful trial
    private void follow(Process started) throws IOException, InterruptedException {
        boolean wasReady = false;
        boolean isEnding = false;
        String lastMessage = "";
        int loggedLines = 0;
        Thread watchdog = killLater(started);
        try (InputStream output = started.getInputStream()) {
            for (Optional<String> line = readLine(output); line.isPresent(); line = readLine(output)) {
                String text = line.get();
                if (text.equals("ready") && !wasReady) {
                    wasReady = true;
                    watchdog.interrupt();
                    sandbox.publishSocket();
                    watchdog = killIfUnresponsive(started);
                    listening = Optional.of(Deadline.after(STABLE_AFTER));
                    LOG.log(INFO, "the dashboard's process started");
                } else if (text.equals("ending") && listening.isPresent()) {
                    isEnding = true;
                    failures = Failures.NONE;
                    demand.drainPermits();
                    listening = Optional.empty();
                    watchdog.interrupt();
                    watchdog = killLater(started);
                } else if (text.startsWith("unshare: sigprocmask")) {
                    // util-linux 2.38 prints this if the child of `unshare --fork` gets SIGKILL.
                    lastMessage = "killed by SIGKILL ";
                } else if (!text.isBlank()) {
                    // The frames of a stack trace are indented.
                    lastMessage = text.startsWith("\t") ? lastMessage : Printable.line(text, LINE_BYTES_MAX) + " ";
                    if (loggedLines < LOGGED_LINES_MAX && failures.count() < CRASH_LOOP_FAILURES) {
                        loggedLines++;
                        LOG.log(
                                INFO,
                                () -> "the dashboard's process printed line=" + Printable.line(text, LINE_BYTES_MAX));
                    }
                }
            }
            int status = started.waitFor();
            if (!isEnding && (isVerified || status != 0)) {
                throw new IOException("%s(exit status %d)".formatted(lastMessage, status));
            }
        } finally {
            watchdog.interrupt();
        }
    }

    /// Reads a line, and drops what exceeds [#LINE_BYTES_MAX]; empty at the end of the stream.
    private static Optional<String> readLine(InputStream output) throws IOException {
        var line = new ByteArrayOutputStream();
        for (int next = output.read(); next != '\n'; next = output.read()) {
            if (next < 0) {
                return Optional.empty();
            }
            if (line.size() < LINE_BYTES_MAX) {
                line.write(next);
            }
        }
        return Optional.of(line.toString(StandardCharsets.UTF_8));
    }

    /// Returns a thread that kills the process after [#HANG_TIMEOUT], unless the thread is interrupted.
    private static Thread killLater(Process target) {
        return Thread.ofVirtual()
                .name("dashboard-timeout")
                .start(() -> Interrupts.runOrReturn(() -> {
                    Thread.sleep(HANG_TIMEOUT);
                    LOG.log(WARNING, "the dashboard's process does not respond, killing it");
                    kill(target);
                }));
    }

    /// Returns a thread that probes the process until the thread is interrupted, and kills a process that hangs.
    private Thread killIfUnresponsive(Process target) {
        return Thread.ofVirtual()
                .name("dashboard-probe")
                .start(() -> Interrupts.runOrReturn(() -> {
                    while (target.isAlive()) {
                        Thread.sleep(PROBE_INTERVAL);
                        probe(target);
                    }
                }));
    }

    private void probe(Process target) {
        Thread timeout = killLater(target);
        try {
            sandbox.probe();
        } catch (IOException _) {
            // A process that has ended, or that drops connections under a flood, does not hang.
        } finally {
            timeout.interrupt();
        }
    }

    /// Kills the sandbox. The process inside comes first, because it could have cleared its parent-death signal.
    private static void kill(Process target) {
        target.children().forEach(ProcessHandle::destroyForcibly);
        target.toHandle().destroyForcibly();
    }

    /// Closes the session socket, which ends all requests of browsers, and deletes the sandbox's files.
    private void cleanUp() {
        boolean _ = Thread.interrupted();
        try {
            closeSessionSocket();
            sandbox.remove();
        } catch (IOException failed) {
            LOG.log(WARNING, () -> "could not remove the dashboard's sockets reason=" + failed.getMessage());
        }
    }
}
