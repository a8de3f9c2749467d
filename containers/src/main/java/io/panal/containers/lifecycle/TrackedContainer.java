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

/// This daemon's object for one container: its plan, its state, and what only exists while the daemon runs.
///
/// Only its [LifeLoop] changes the state. It holds the lock during each step, and so do changes of the plan; reading
/// needs none.
final class TrackedContainer {
    private static final int EXEC_START_TIMEOUT_SECONDS = 20;
    private static final System.Logger LOG = System.getLogger(TrackedContainer.class.getName());
    private static final String STATE_FILE = "state.json";
    private static final String HEALTH_FILE = "health.json";

    final ReentrantLock lock = new ReentrantLock(true);
    /// Written during a pause that the daemon makes for itself, and read by those who wait for its end.
    final ReentrantReadWriteLock briefPause = new ReentrantReadWriteLock(true);

    final String image;
    final Instant createdAt;
    final Path directory;
    final ContainerOutput output;
    final LifeLoop life;

    private final ReentrantReadWriteLock execStartLock = new ReentrantReadWriteLock(true);
    private volatile ContainerPlan plan;
    private volatile LifeRecord record;
    private volatile CountDownLatch exitLatch = new CountDownLatch(1);
    private volatile Optional<Health> health;
    private volatile boolean outOfMemory;
    private volatile List<Mount> mounts = List.of();
    private volatile @Nullable InputPipe input;

    /// Reads the state and the health that an earlier daemon has stored, if there are any.
    TrackedContainer(ContainerRecords.LoadedRecord found, Path directory, ContainerOutput output, Lifecycle lifecycle) {
        this.plan = found.kept().plan();
        this.image = found.kept().image();
        this.createdAt = found.createdAt();
        this.directory = directory;
        this.output = output;
        // This daemon decides anew about a restart.
        this.record = readJsonFile(STATE_FILE, LifeRecord.class).orElse(LifeRecord.NEW).withoutPendingRestart();
        // The health is not flushed, so an empty file is normal after a power failure.
        this.health = directory.resolve(HEALTH_FILE).toFile().length() == 0 ? Optional.empty() : readJsonFile(HEALTH_FILE, Health.class);
        this.life = new LifeLoop(this, record, lifecycle);
    }

    Container view() {
        LifeRecord now = record;
        return new Container(plan, image, createdAt, now.state(), health, now.restarts());
    }

    String id() {
        return plan.id();
    }

    ContainerPlan plan() {
        return plan;
    }

    void updatePlan(ContainerPlan other) {
        plan = other;
    }

    ContainerState state() {
        return record.state();
    }

    /// The mounts of the root file system; empty if containerd has not been asked yet.
    List<Mount> mounts() {
        return mounts;
    }

    void cacheMounts(List<Mount> rootMounts) {
        mounts = rootMounts;
    }

    Optional<InputPipe> input() {
        return Optional.ofNullable(input);
    }

    void attachInput(InputPipe pipe) {
        input = pipe;
    }

    void closeInput() {
        var open = input;
        input = null;
        if (open != null) {
            open.onProcessExited();
        }
    }

    /// Opens at the end of the present process.
    CountDownLatch exitLatch() {
        return exitLatch;
    }

    boolean wasOutOfMemory() {
        return outOfMemory;
    }

    void markOutOfMemory() {
        outOfMemory = true;
    }

    /// Runs work between two steps of the container's life.
    <T> T runLocked(NetworkNamespace.NamespaceAction<T> work) throws IOException {
        try (var _ = HeldLock.lock(lock)) {
            return work.run();
        }
    }

    /// Starts another process in the container, which [#freeze] waits for.
    Execution startExec(NetworkNamespace.NamespaceAction<Execution> start) throws IOException {
        try (var _ = HeldLock.lock(execStartLock.readLock())) {
            return start.run();
        }
    }

    /// Freezes the container while no process enters it. A frozen `runc exec` never returns, and containerd 1.6
    /// thaws nothing while it waits for that.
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

    /// Writes the record for the next daemon, and shows it to readers even if the disk is full.
    void store(LifeRecord next) throws IOException {
        boolean begins = next.state().isRunning() && !state().isRunning();
        try {
            if (begins && plan.host().health().isPresent()) {
                updateHealth(Health.INITIAL);
            }
            // containerd tells the next daemon of a pause, and a flush would prolong each pause for a backup.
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

    Optional<Health> health() {
        return health;
    }

    /// Changes the health and stores it for the next daemon.
    void updateHealth(Health next) throws IOException {
        health = Optional.of(next);
        Path draft = Files.write(
                directory.resolve(HEALTH_FILE + ".new"), JsonMapper.shared().writeValueAsBytes(next));
        Files.move(draft, directory.resolve(HEALTH_FILE), StandardCopyOption.ATOMIC_MOVE);
    }

    /// A damaged file counts as missing: containerd still knows whether the container runs.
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
