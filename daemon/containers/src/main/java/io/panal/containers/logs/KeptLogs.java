package io.panal.containers.logs;

import io.panal.api.model.Id;
import io.panal.api.model.Task;
import io.panal.containers.plan.Container;
import io.panal.containers.plan.ContainerState;
import io.panal.containers.plan.ContainersSettings;
import io.panal.containers.plan.LogPlan;
import io.panal.core.agent.LogRetention;
import io.panal.kernel.disk.Directories;
import io.panal.kernel.system.DiskSpace;
import io.panal.kernel.system.FileTrees;
import io.panal.kernel.system.HeldLock;
import io.panal.kernel.system.LastingThreads;
import io.panal.kernel.time.Deadline;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Retains the logs of this host's removed tasks. A removal only creates hard links; a background thread later
/// compresses the logs and enforces the retention limits.
public final class KeptLogs implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(KeptLogs.class.getName());
    /// The time between two passes that compress and expire the removed tasks' logs.
    private static final Duration TIDY_INTERVAL = Duration.ofSeconds(15);
    /// The delay before the logs of removed tasks are compressed, so that compression does not slow down the
    /// removal of further tasks.
    private static final Duration TIDY_DELAY = Duration.ofSeconds(2);
    /// The free space below which retained logs are deleted. On a small disk, a twentieth of the capacity applies
    /// instead.
    private static final long FREE_BYTES_MIN = 1 << 30;
    /// The number of free inodes below which the removed tasks' logs are deleted.
    private static final long FREE_INODES_MIN = 1000;

    /// The directory `kept-logs`, with one subdirectory for each removed task's log.
    private final Path root;
    private final ContainersSettings settings;
    /// Sends a removed task's remaining lines to log drivers such as syslog.
    private final Forwarders forwarders;
    /// The retained logs of removed tasks, by container ID.
    private final Map<String, KeptLog> logs = new ConcurrentHashMap<>();
    /// Opens when the retained logs on disk have been indexed after the daemon's start.
    private final CountDownLatch loaded = new CountDownLatch(1);
    /// Serializes adding, loading and clearing retained logs.
    private final ReentrantLock addLock = new ReentrantLock();
    /// Wakes the cleanup thread after a log was added or the retention limits changed.
    private final Semaphore changed = new Semaphore(0);
    /// Loads, compresses and expires the removed tasks' logs in the background.
    private final Thread thread = LastingThreads.platform("kept-logs").unstarted(this::run);
    /// The age and size limits for removed tasks' logs. Empty until the leader has sent the settings, because the
    /// default might delete logs that an administrator wants to keep.
    private volatile Optional<LogRetention> retention = Optional.empty();

    /// Creates the store of retained logs in the data root's `kept-logs`. Reads block until [#start] has loaded
    /// the logs.
    public KeptLogs(ContainersSettings settings, Forwarders forwarders) {
        this.root = settings.data().resolve("kept-logs");
        this.settings = settings;
        this.forwarders = forwarders;
    }

    /// Starts the thread that loads, compresses and expires the retained logs.
    public void start() {
        thread.start();
    }

    /// Applies the retention limits that the leader has ordered.
    ///
    /// @param ordered the new limits; empty to keep the current limits, or else the default
    public void updateRetention(Optional<LogRetention> ordered) {
        Optional<LogRetention> next = Optional.of(ordered.orElse(retention.orElse(LogRetention.DEFAULT)));
        if (!next.equals(retention)) {
            retention = next;
            changed.release();
        }
    }

    /// Retains the closed log of a container that belongs to a task. Idempotent. Never fails, because a removal
    /// must work on a full disk.
    ///
    /// @return whether the log is retained
    public boolean keep(Container container) {
        Optional<KeptTask> task = KeptTask.of(container);
        if (task.isEmpty()) {
            return false;
        }
        Path directory = root.resolve(container.id());
        try (var _ = HeldLock.lock(addLock)) {
            List<Path> files = KeptLog.filesIn(settings.directory(container.id()));
            if (!logs.containsKey(container.id())
                    && files.stream().anyMatch(file -> !file.endsWith(LogPosition.FILE))) {
                var description = new KeptLog.Description(
                        task.get(), container.plan().host().log(), Instant.now());
                KeptLog.create(directory, description, files);
                add(directory, description);
            }
        } catch (IOException failed) {
            LOG.log(Level.WARNING, () -> "cannot keep a task's log id=%s reason=%s".formatted(container.id(), failed));
            attempt(() -> FileTrees.delete(directory));
        }
        changed.release();
        return logs.containsKey(container.id());
    }

    /// Registers a removed task's log, and resumes any unfinished forwarding to the log driver.
    private void add(Path directory, KeptLog.Description description) {
        var log = new KeptLog(directory, description);
        if (description.plan().forwarding().isPresent() && !log.isPacked()) {
            forwarders.resume(description.plan(), KeptLog.file(directory, description.plan()));
        }
        logs.put(log.container(), log);
    }

    /// Streams the retained log of a removed container to a receiver. Does nothing if there is no such log.
    public void read(String container, LogQuery query, LogReceiver receiver) throws IOException, InterruptedException {
        loaded.await();
        KeptLog log = logs.get(container);
        if (log != null) {
            log.read(query, receiver);
        }
    }

    /// Streams the logs that a query selects, oldest first, each preceded by the task's description.
    ///
    /// @param present this host's existing containers, because the swarm deletes a task before the container is
    ///     removed
    public void read(KeptQuery query, List<Container> present, LogReceiver receiver)
            throws IOException, InterruptedException {
        loaded.await();
        Set<Id<Task>> except = new HashSet<>(query.except());
        Predicate<KeptTask> isSelected = task -> query.selects(task) && !except.contains(task.id());
        if (query.lines().isEmpty()) {
            Map<List<String>, KeptTask> examples = new HashMap<>();
            Stream.concat(
                            present.stream().flatMap(container -> KeptTask.of(container).stream()),
                            logs.values().stream().map(KeptLog::task))
                    .filter(isSelected)
                    .forEach(task -> examples.put(List.of(task.service().value(), task.stack()), task));
            for (KeptTask task : examples.values()) {
                receiver.onTask(task);
            }
            return;
        }
        LogQuery lines = query.lines().get();
        Map<String, TaskLog> sources = new HashMap<>();
        for (Container container : present) {
            // A following client receives a newly started task through the manager's next poll.
            if (lines.follow() && !(container.state() instanceof ContainerState.Exited)) {
                continue;
            }
            KeptTask.of(container)
                    .filter(isSelected)
                    .ifPresent(task -> sources.put(
                            container.id(), new TaskLog(task, (part, into) -> readPresent(container, part, into))));
        }
        var newest = new PriorityQueue<TaskLog>(
                Comparator.comparing((TaskLog source) -> source.task().endedAt())
                        .reversed());
        newest.addAll(sources.values());
        for (KeptLog log : logs.values()) {
            if (isSelected.test(log.task())
                    && !log.removedAt().isBefore(lines.since().orElse(Instant.MIN))
                    && (sources.isEmpty() || !sources.containsKey(log.container()))) {
                newest.add(new TaskLog(log.task(), log::read));
            }
        }
        send(newest, lines, receiver);
    }

    /// Reads one task's log, from either a retained log or an existing container.
    private interface TaskLogReader {
        /// Streams the lines that the query selects to the receiver.
        void read(LogQuery query, LogReceiver receiver) throws IOException;
    }

    /// A task together with the reader of the task's log.
    private record TaskLog(KeptTask task, TaskLogReader reader) {}

    /// Streams the log of a container that existed when the query began. Uses the retained copy if the container
    /// was removed since.
    private void readPresent(Container container, LogQuery query, LogReceiver receiver) throws IOException {
        KeptLog meanwhile = logs.get(container.id());
        if (meanwhile != null) {
            meanwhile.read(query, receiver);
            return;
        }
        LogPlan plan = container.plan().host().log();
        receiver.onAttributes(plan.details());
        new LogReader(KeptLog.file(settings.directory(container.id()), plan), query, receiver).read();
    }

    /// Streams several logs, oldest first, and applies the query's `tail` to all logs together.
    private static void send(PriorityQueue<TaskLog> newest, LogQuery query, LogReceiver receiver) throws IOException {
        List<Map.Entry<TaskLog, Long>> tails = new ArrayList<>();
        var missing = new AtomicLong(query.tail());
        while (missing.get() != 0 && !newest.isEmpty()) {
            TaskLog source = newest.remove();
            tails.add(Map.entry(source, missing.get()));
            if (missing.get() > 0 && !newest.isEmpty()) {
                source.reader()
                        .read(
                                LogQuery.all().withTail(missing.get()),
                                (_, _, _) -> missing.set(Math.max(0, missing.get() - 1)));
            }
        }
        for (Map.Entry<TaskLog, Long> tail : tails.reversed()) {
            receiver.onTask(tail.getKey().task());
            tail.getKey().reader().read(query.withTail(tail.getValue()), receiver);
        }
    }

    /// Deletes all retained logs, so that no later swarm of this host can read the logs.
    public void clear() throws IOException {
        try (var _ = HeldLock.lock(addLock)) {
            logs.values().forEach(this::delete);
            FileTrees.delete(root);
        }
    }

    /// Loads the retained logs from disk, and then compresses and expires logs periodically until interrupted.
    private void run() {
        attempt(() -> Directories.listIfPresent(root).forEach(directory -> attempt(() -> load(directory))));
        loaded.countDown();
        try {
            while (true) {
                if (logs.isEmpty()) {
                    changed.acquire();
                } else {
                    boolean _ = changed.tryAcquire(TIDY_INTERVAL.toSeconds(), TimeUnit.SECONDS);
                }
                Thread.sleep(TIDY_DELAY);
                changed.drainPermits();
                attempt(this::packAndEvict);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /// Registers one retained log from disk. Deletes a directory without valid metadata.
    private void load(Path directory) throws IOException {
        try (var _ = HeldLock.lock(addLock)) {
            Optional<KeptLog.Description> description = KeptLog.readDescription(directory);
            if (description.isEmpty()) {
                FileTrees.delete(directory);
            } else if (!logs.containsKey(directory.getFileName().toString())) {
                add(directory, description.get());
            }
        }
    }

    /// Compresses the logs of newly removed tasks, and deletes the logs that exceed the retention limits.
    /// Compression stops after a time limit, so that deletion still runs when logs arrive faster than they can be
    /// compressed.
    private void packAndEvict() throws IOException {
        Optional<LogRetention> known = retention;
        boolean mayPack = known.isPresent() && bytesToFree() == 0;
        LogRetention limits = known.orElse(new LogRetention(ChronoUnit.FOREVER.getDuration(), 1L << 60));
        Deadline end = Deadline.after(TIDY_INTERVAL);
        List<KeptLog> all = List.copyOf(logs.values());
        for (KeptLog log : all) {
            if (!log.isSettled() && !Thread.currentThread().isInterrupted()) {
                if (mayPack && !end.isOver() && !forwarders.isForwarding(log.container())) {
                    attempt(() -> log.pack(limits.bytes() / 2));
                }
                log.measureDiskUsage();
            }
        }
        if (!Thread.currentThread().isInterrupted()) {
            limits.selectForDeletion(all, bytesToFree(), Instant.now()).forEach(this::delete);
        }
    }

    /// Returns the bytes that the disk lacks for the minimum free space; 0 if there is enough. Each missing inode
    /// counts as one block.
    private long bytesToFree() throws IOException {
        DiskSpace disk = DiskSpace.of(settings.data());
        long inodes = Math.min(FREE_INODES_MIN, disk.inodes() / 20) - disk.freeInodes();
        return Math.max(Math.max(0, inodes) << 12, Math.min(FREE_BYTES_MIN, disk.bytes() / 20) - disk.freeBytes());
    }

    /// Stops forwarding a removed task's log, and deletes the log from disk.
    private void delete(KeptLog log) {
        logs.remove(log.container());
        forwarders.abandon(log.container());
        attempt(log::delete);
    }

    /// A maintenance action on retained logs, whose I/O failure is only logged.
    private interface Step {
        /// Performs the maintenance action on the retained logs.
        void run() throws IOException;
    }

    /// Runs a step and logs an I/O failure, so that one log's failure does not prevent the deletion of other logs.
    private static void attempt(Step step) {
        try {
            step.run();
        } catch (IOException | UncheckedIOException failed) {
            LOG.log(Level.WARNING, () -> "cannot tidy a kept log reason=" + failed);
        }
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
