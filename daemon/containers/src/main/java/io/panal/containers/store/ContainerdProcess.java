package io.panal.containers.store;

import io.grpc.Status;
import io.panal.api.ProgressTimeout;
import io.panal.containers.plan.ContainersException;
import io.panal.kernel.system.CommandLines;
import io.panal.kernel.system.HeldLock;
import io.panal.kernel.system.LastingThreads;
import io.panal.kernel.system.Priority;
import io.panal.kernel.system.ProcessActivity;
import io.panal.kernel.system.ProcessStatus;
import io.panal.kernel.system.UpgradeWatch;
import io.panal.kernel.time.Deadline;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Starts and supervises Panal's private containerd process, which has separate directories and a separate socket.
///
/// containerd runs in a new session, and so survives the daemon's exit. The next daemon finds the process by the
/// PID file. After a crash or an upgrade, containerd is restarted; the containers keep running under their shims.
public final class ContainerdProcess implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(ContainerdProcess.class.getName());
    /// The environment variables that systemd sets for the daemon, which containerd and runc must not inherit.
    private static final Set<String> SYSTEMD_VARIABLES =
            Set.of("NOTIFY_SOCKET", "LISTEN_PID", "LISTEN_FDS", "LISTEN_FDNAMES", "WATCHDOG_PID", "WATCHDOG_USEC");
    /// The time for which a starting containerd may use neither CPU nor disk before the start fails.
    private static final Duration STALL_TIMEOUT = Duration.ofSeconds(30);
    /// The wait between SIGTERM and SIGKILL when containerd is stopped.
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);
    /// The pause between connection attempts while containerd starts.
    private static final Duration POLL_INTERVAL = Duration.ofMillis(3);
    /// The backoff after a failed restart of containerd.
    private static final Duration PAUSE_BETWEEN_STARTS = Duration.ofSeconds(1);
    /// The time between two checks for an upgrade of containerd or its libraries.
    private static final Duration UPGRADE_CHECK_INTERVAL = Duration.ofSeconds(2);
    /// The longest wait for a moment without calls, before containerd is restarted for an upgrade.
    private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(45);
    /// The ID of containerd's metadata plugin, which also names the directory of the database.
    private static final String DATABASE_PLUGIN = "io.containerd.metadata.v1.bolt";
    /// Matches containerd's log line about a database that failed to open; group 1 is the cause.
    private static final Pattern DATABASE_FAILURE =
            Pattern.compile("failed to load plugin " + Pattern.quote(DATABASE_PLUGIN) + "\" error=\"?([^\"]*)");

    /// containerd's persistent directory, with images and snapshots.
    private final Path rootDirectory;
    /// containerd's runtime directory, with the socket, configuration, log and PID file.
    private final Path stateDirectory;
    /// The `PATH` on which containerd, its shim and runc are found.
    private final String searchPath;
    /// Serializes the restarts.
    private final ReentrantLock restartLock = new ReentrantLock(true);

    private final UpgradeWatch upgrades = new UpgradeWatch("containerd");
    private final CallGate gate = new CallGate();
    /// The newest connection from [#connect].
    private volatile Optional<Containerd> client = Optional.empty();
    /// The current containerd process, replaced at each restart.
    private volatile ProcessHandle process;
    /// Records that supervision has ended, so that containerd is not restarted after an exit.
    private volatile boolean stopping;

    private ContainerdProcess(Path root, Path state, String searchPath) throws IOException {
        this.searchPath = searchPath;
        this.rootDirectory = root;
        this.stateDirectory = state;
        Files.createDirectories(root);
        Files.createDirectories(state);
        var running = findRunningProcess();
        if (running.isPresent()) {
            process = running.get();
            awaitReady();
            LOG.log(Level.INFO, () -> "containerd adopted pid=" + process.pid());
            applyUpgrade();
        } else {
            process = launch();
            awaitReady();
            LOG.log(Level.INFO, () -> "containerd started pid=" + process.pid());
        }
        LastingThreads.platform("containerd-watch").start(this::supervise);
    }

    /// Starts or adopts the containerd of these directories, and returns when containerd responds. Times out after
    /// 30 seconds in which containerd uses neither CPU nor disk.
    ///
    /// @param data the directory whose subdirectory `containerd` stores images and snapshots; must not be on an
    ///     overlay file system
    /// @param run the directory whose subdirectory `containerd` holds the socket and the state that a reboot may
    ///     erase
    public static ContainerdProcess start(Path data, Path run) throws IOException {
        return start(data, run, System.getenv().getOrDefault("PATH", "/usr/bin:/bin"));
    }

    /// Starts or adopts containerd like [#start(Path, Path)], with the programs of another search path.
    public static ContainerdProcess start(Path data, Path run, String searchPath) throws IOException {
        return new ContainerdProcess(data.resolve("containerd"), run.resolve("containerd"), searchPath);
    }

    /// Opens a gRPC connection to this containerd.
    ///
    /// If containerd could not open its database, the process is stopped. containerd never retries, so the next
    /// daemon would otherwise adopt a broken process even after a repair.
    ///
    /// @throws IOException if containerd could not open its database
    public Containerd connect() throws IOException {
        try {
            Containerd connection = Containerd.connect(socket(), gate, this::applyUpgrade);
            client = Optional.of(connection);
            return connection;
        } catch (ContainersException refused) {
            if (Status.fromThrowable(refused).getCode() != Status.Code.UNIMPLEMENTED) {
                throw refused;
            }
            close();
            throw new IOException(describePluginFailure(refused), refused);
        }
    }

    /// Builds an error message from containerd's log after a required plugin failed to load. containerd 1.6
    /// listens despite a failed plugin, and reports the cause only in the log.
    private String describePluginFailure(ContainersException refused) throws IOException {
        Path log = stateDirectory.resolve("containerd.log");
        Optional<String> cause;
        try (var lines = Files.lines(log, StandardCharsets.ISO_8859_1)) {
            cause = lines.map(DATABASE_FAILURE::matcher)
                    .filter(Matcher::find)
                    .map(failure -> failure.group(1))
                    .reduce((_, later) -> later);
        }
        if (cause.isEmpty()) {
            return "containerd started without a part that Panal needs (%s); see %s".formatted(refused.text(), log);
        }
        // Moving only the file is not enough: the snapshotter's own database would still have the layers' names.
        return """
                containerd cannot open its database %s: %s. If the file is damaged, move the whole directory %s away \
                and start the daemon again, or restart the host if containers still run. Containers and images must \
                then be made again; volumes and the containers' log files stay. See %s""".formatted(
                        rootDirectory.resolve(DATABASE_PLUGIN).resolve("meta.db"), cause.get(), rootDirectory, log);
    }

    /// Returns the path of containerd's unix socket.
    public Path socket() {
        return stateDirectory.resolve("containerd.sock");
    }

    /// Returns the PID of the current containerd process, which changes after a restart.
    public long pid() {
        return process.pid();
    }

    /// Stops supervising containerd and leaves the process running, for a daemon shutdown that keeps the
    /// containers.
    public void stopSupervising() {
        stopping = true;
    }

    /// Stops containerd with SIGTERM, or SIGKILL after 10 seconds. The containers keep running.
    @Override
    public void close() throws IOException {
        stopping = true;
        try (var _ = HeldLock.lock(restartLock)) {
            stop();
            Files.deleteIfExists(pidFile());
        }
    }

    /// Ends the current process. Polls, because the JDK notices the exit of an adopted process only after seconds.
    private void stop() {
        var ending = process;
        ending.destroy();
        for (Deadline end = Deadline.after(STOP_TIMEOUT); !hasEnded(ending); ) {
            if (end.isOver()) {
                LOG.log(Level.WARNING, () -> "killed containerd because it did not stop in time pid=" + ending.pid());
                ending.destroyForcibly();
                return;
            }
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
        }
    }

    private static boolean hasEnded(ProcessHandle candidate) {
        return !candidate.isAlive()
                || ProcessStatus.of((int) candidate.pid())
                        .filter(ProcessStatus::hasEnded)
                        .isPresent();
    }

    private Path pidFile() {
        return stateDirectory.resolve("containerd.pid");
    }

    /// Returns the path of containerd's generated `config.toml`.
    private Path configuration() {
        return stateDirectory.resolve("config.toml");
    }

    /// Finds a containerd that a previous daemon has left running, by the PID file.
    private Optional<ProcessHandle> findRunningProcess() throws IOException {
        if (!Files.exists(pidFile())) {
            return Optional.empty();
        }
        var text = Files.readString(pidFile()).strip();
        return text.matches("[0-9]{1,9}")
                ? ProcessHandle.of(Long.parseLong(text)).filter(this::isOwnContainerd)
                : Optional.empty();
    }

    /// Returns whether a process runs with this containerd's configuration file. The kernel may have reused the
    /// stored PID for another process.
    private boolean isOwnContainerd(ProcessHandle candidate) {
        return CommandLines.of(candidate).contains(configuration().toString());
    }

    /// Writes the configuration, starts containerd in a new session, and records the PID. Does not wait for
    /// readiness.
    private ProcessHandle launch() throws IOException {
        Files.writeString(configuration(), ContainerdSettings.toml(rootDirectory, stateDirectory, socket()));
        Files.deleteIfExists(socket());
        var command = new ArrayList<>(Priority.normalPriorityCommand());
        command.addAll(
                List.of("setsid", "containerd", "--config", configuration().toString()));
        var builder = new ProcessBuilder(command);
        // These variables are only for the daemon. If runc saw them, it would treat a container as a service of
        // systemd.
        builder.environment().keySet().removeAll(SYSTEMD_VARIABLES);
        builder.environment().put("PATH", searchPath);
        var log = stateDirectory.resolve("containerd.log").toFile();
        builder.redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log))
                .redirectInput(ProcessBuilder.Redirect.from(Path.of("/dev/null").toFile()));
        try {
            var started = builder.start().toHandle();
            Files.writeString(pidFile(), Long.toString(started.pid()));
            return started;
        } catch (IOException failed) {
            throw new IOException(
                    "cannot start containerd; install it, on Debian: apt-get install containerd runc", failed);
        }
    }

    /// Blocks until containerd accepts connections; fails if the process exits or stalls.
    private void awaitReady() throws IOException {
        var timeout = new ProgressTimeout(STALL_TIMEOUT, System::nanoTime);
        while (!isListening()) {
            if (!process.isAlive()) {
                throw new IOException(
                        "containerd ended while it started; see " + stateDirectory.resolve("containerd.log"));
            }
            if (timeout.isOver(ProcessActivity.of(process))) {
                throw new IOException("containerd does not respond on %s %s; see %s"
                        .formatted(socket(), timeout.describeElapsed(), stateDirectory.resolve("containerd.log")));
            }
            if (timeout.isReminderDue()) {
                LOG.log(
                        Level.INFO,
                        () -> "waiting for containerd to respond pid=%d seconds=%d"
                                .formatted(process.pid(), timeout.elapsed().toSeconds()));
            }
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
        }
    }

    /// Returns whether containerd accepts connections. containerd opens the socket only when all plugins are
    /// ready.
    private boolean isListening() {
        try (var channel = SocketChannel.open(StandardProtocolFamily.UNIX)) {
            return channel.connect(UnixDomainSocketAddress.of(socket()));
        } catch (IOException _) {
            return false;
        }
    }

    /// Runs the supervisor loop, which restarts containerd after each unexpected exit and after each upgrade.
    private void supervise() {
        while (!stopping) {
            var watched = process;
            var exit = new CountDownLatch(1);
            var _ = watched.onExit().thenRun(exit::countDown);
            try {
                while (!exit.await(UPGRADE_CHECK_INTERVAL.toMillis(), TimeUnit.MILLISECONDS)
                        && !stopping
                        && watched.equals(process)) {
                    applyUpgrade();
                }
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
                return;
            }
            try (var _ = HeldLock.lock(restartLock)) {
                if (!stopping && watched.equals(process)) {
                    LOG.log(Level.WARNING, () -> "containerd died, starting it again pid=" + watched.pid());
                    relaunch();
                }
            }
        }
    }

    /// Restarts containerd if the program or a library was replaced. Each container's start runs the installed
    /// shim, and containerd 1 refuses the shim of containerd 2.
    private void applyUpgrade() {
        // The program is missing while one package takes the place of another.
        Optional<Path> installed = UpgradeWatch.findProgram("containerd", searchPath);
        try (var _ = HeldLock.lock(restartLock)) {
            if (installed.isPresent() && !stopping) {
                upgrades.restartIfReplaced(process, installed.get(), () -> restart(installed.get()));
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /// Replaces the running containerd by the installed one, between two calls if possible.
    private void restart(Path installed) throws IOException, InterruptedException {
        ContainerdUpgrade.requirePossible(process, installed);
        gate.close(IDLE_TIMEOUT);
        try {
            stop();
            process = launch();
            awaitReady();
            client.ifPresent(Containerd::onUpgraded);
        } finally {
            gate.open();
        }
    }

    /// Makes one attempt to restart containerd. After a failure, logs the error and pauses.
    private void relaunch() {
        try {
            process = launch();
            awaitReady();
            LOG.log(Level.INFO, () -> "containerd started pid=" + process.pid());
        } catch (IOException failed) {
            LOG.log(Level.ERROR, "cannot start containerd, trying again", failed);
            LockSupport.parkNanos(PAUSE_BETWEEN_STARTS.toNanos());
        }
    }
}
