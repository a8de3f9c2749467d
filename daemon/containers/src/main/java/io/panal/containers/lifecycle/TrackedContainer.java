package io.panal.containers.lifecycle;

import io.panal.containerd.types.Mount;
import io.panal.containers.plan.Container;
import io.panal.containers.plan.ContainerPlan;
import io.panal.containers.plan.ContainerState;
import io.panal.containers.plan.Health;
import io.panal.kernel.disk.DamagedData;
import io.panal.kernel.disk.DurableFile;
import io.panal.kernel.system.HeldLock;
import io.panal.kernel.system.Interrupts;
import io.panal.kernel.system.NetworkNamespace;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/// The daemon's in-memory object for one container: the plan, the state, and runtime resources such as streams and
/// locks.
///
/// Only the container's [LifeLoop] changes the state. Lifecycle steps and plan changes hold the lock; reading
/// needs no lock.
final class TrackedContainer {
    /// The longest time for which a pause waits for execs that are still starting.
    private static final int EXEC_START_TIMEOUT_SECONDS = 20;
    private static final System.Logger LOG = System.getLogger(TrackedContainer.class.getName());
    /// The file in the container's directory that persists the run state and restart count.
    private static final String STATE_FILE = "state.json";
    /// The file in the container's directory that persists the latest health check results.
    private static final String HEALTH_FILE = "health.json";

    /// Serializes the container's lifecycle steps and changes of settings.
    final ReentrantLock lock = new ReentrantLock(true);
    /// Lets callers wait while the daemon has briefly paused the container for internal work. The daemon holds the
    /// write lock during the pause; waiting callers take the read lock.
    final ReentrantReadWriteLock briefPause = new ReentrantReadWriteLock(true);

    /// The digest of the image from which the container was created.
    final String image;
    final Instant createdAt;
    /// The host directory with the container's log, state and files such as `resolv.conf`.
    final Path directory;
    /// Copies the container's stdout and stderr to the log and to attached clients.
    final ContainerOutput output;
    /// The event loop that processes this container's start, stop and removal requests.
    final LifeLoop life;

    /// Keeps a pause from freezing a starting exec. Exec starts hold the read lock, and a pause holds the write
    /// lock.
    private final ReentrantReadWriteLock execStartLock = new ReentrantReadWriteLock(true);
    /// The container's current configuration.
    private volatile ContainerPlan plan;
    /// The container's current run state and restart count.
    private volatile LifeRecord record;
    /// Opens when the current process exits. Replaced at each start.
    private volatile CountDownLatch exitLatch = new CountDownLatch(1);
    /// The latest health check results; empty without a health check, and before the first start.
    private volatile Optional<Health> health;
    /// Indicates that an OOM event has arrived since the last start.
    private volatile boolean outOfMemory;
    /// The cached mounts of the root file system; empty until fetched from containerd.
    private volatile List<Mount> mounts = List.of();
    /// The main process's stdin; null unless the container runs with stdin open.
    private volatile @Nullable InputPipe input;

    /// Creates the object for a container record, and loads any state and health that a previous daemon has
    /// stored.
    TrackedContainer(ContainerRecords.LoadedRecord found, Path directory, ContainerOutput output, Lifecycle lifecycle) {
        this.plan = found.kept().plan();
        this.image = found.kept().image();
        this.createdAt = found.createdAt();
        this.directory = directory;
        this.output = output;
        // This daemon decides anew about a restart.
        this.record = readJsonFile(STATE_FILE, LifeRecord.class)
                .orElse(LifeRecord.NEW)
                .withoutPendingRestart();
        // The health is not flushed, so an empty file is normal after a power failure.
        this.health = directory.resolve(HEALTH_FILE).toFile().length() == 0
                ? Optional.empty()
                : readJsonFile(HEALTH_FILE, Health.class);
        this.life = new LifeLoop(this, record, lifecycle);
    }

    /// Returns an immutable snapshot of the container's plan, state and health.
    Container view() {
        LifeRecord now = record;
        return new Container(plan, image, createdAt, now.state(), health, now.restarts());
    }

    String id() {
        return plan.id();
    }

    /// Returns the container's current configuration.
    ContainerPlan plan() {
        return plan;
    }

    /// Replaces the container's configuration, in memory only.
    void updatePlan(ContainerPlan other) {
        plan = other;
    }

    ContainerState state() {
        return record.state();
    }

    /// Returns the cached mounts of the root file system; empty until fetched from containerd.
    List<Mount> mounts() {
        return mounts;
    }

    /// Caches the root file system's mounts, to save further queries to containerd.
    void cacheMounts(List<Mount> rootMounts) {
        mounts = rootMounts;
    }

    /// Returns the main process's stdin; empty unless the container runs with stdin open.
    Optional<InputPipe> input() {
        return Optional.ofNullable(input);
    }

    /// Sets the pipe through which attached clients write to the container's stdin.
    void attachInput(InputPipe pipe) {
        input = pipe;
    }

    /// Closes the stdin pipe after the process's exit, so that blocked writers fail.
    void closeInput() {
        var open = input;
        input = null;
        if (open != null) {
            open.onProcessExited();
        }
    }

    /// Returns the latch that opens when the current process exits.
    CountDownLatch exitLatch() {
        return exitLatch;
    }

    /// Returns whether an OOM event has arrived since the last start.
    boolean wasOutOfMemory() {
        return outOfMemory;
    }

    /// Records an OOM event for the container's current run.
    void markOutOfMemory() {
        outOfMemory = true;
    }

    /// Runs work under the container's lock, so that no lifecycle step overlaps.
    <T> T runLocked(NetworkNamespace.NamespaceAction<T> work) throws IOException {
        try (var _ = HeldLock.lock(lock)) {
            return work.run();
        }
    }

    /// Starts a `docker exec` process, and prevents [#freeze] from pausing the container until the start is
    /// complete.
    Execution startExec(NetworkNamespace.NamespaceAction<Execution> start) throws IOException {
        try (var _ = HeldLock.lock(execStartLock.readLock())) {
            return start.run();
        }
    }

    /// Pauses the container, after waiting for any exec that is still starting. The wait prevents a deadlock: a
    /// frozen `runc exec` never returns, and containerd 1.6 unpauses nothing while waiting for that call.
    void freeze(ContainerTasks tasks) throws IOException {
        try {
            if (!execStartLock.writeLock().tryLock(EXEC_START_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                throw new IOException(
                        "cannot pause container %s while a process starts in it: try again".formatted(id()));
            }
        } catch (InterruptedException _) {
            throw Interrupts.failure("the pause was cancelled");
        }
        try {
            tasks.pause(id());
        } finally {
            execStartLock.writeLock().unlock();
        }
    }

    /// Persists the container's state for the next daemon, and publishes the state to readers even if the disk is
    /// full.
    void store(LifeRecord next) throws IOException {
        boolean begins = next.state().isRunning() && !state().isRunning();
        try {
            if (begins && plan.host().health().isPresent()) {
                updateHealth(Health.INITIAL);
            }
            // containerd reports a pause to the next daemon, and an fsync would prolong each pause for a backup.
            if (!next.differsOnlyInPause(record)) {
                new DurableFile(directory.resolve(STATE_FILE))
                        .writeSmallJson(JsonMapper.shared().writeValueAsBytes(next));
            }
        } finally {
            if (begins) {
                outOfMemory = false;
                exitLatch = new CountDownLatch(1);
            }
            record = next;
            if (!next.state().isRunning()) {
                exitLatch.countDown();
            }
        }
    }

    /// Returns the latest health check results; empty without a health check, and before the first start.
    Optional<Health> health() {
        return health;
    }

    /// Updates the container's health, and writes the health file for the next daemon.
    void updateHealth(Health next) throws IOException {
        health = Optional.of(next);
        Path draft = Files.write(
                directory.resolve(HEALTH_FILE + ".new"), JsonMapper.shared().writeValueAsBytes(next));
        Files.move(draft, directory.resolve(HEALTH_FILE), StandardCopyOption.ATOMIC_MOVE);
    }

    /// Parses a JSON file in the container's directory. A corrupt file counts as missing, because containerd still
    /// reports whether the container runs.
    private <T> Optional<T> readJsonFile(String name, Class<T> type) {
        Path file = directory.resolve(name);
        try {
            return Files.exists(file)
                    ? Optional.ofNullable(JsonMapper.shared().readValue(Files.readAllBytes(file), type))
                    : Optional.empty();
        } catch (IOException | JacksonException damaged) {
            LOG.log(
                    Level.WARNING,
                    () -> "set aside a container's damaged file path=%s reason=%s"
                            .formatted(file, DamagedData.reason(damaged)));
            return Optional.empty();
        }
    }
}
