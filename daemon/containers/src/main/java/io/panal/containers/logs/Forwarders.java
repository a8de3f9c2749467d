package io.panal.containers.logs;

import io.panal.api.model.Condition;
import io.panal.api.reason.Remedy;
import io.panal.api.reason.RuntimeText;
import io.panal.containers.forwarding.Receivers;
import io.panal.containers.plan.LogPlan;
import io.panal.kernel.system.HeldLock;
import io.panal.kernel.system.Interrupts;
import io.panal.kernel.time.Deadline;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Runs this host's forwarding log drivers, with one forwarder for each container, and reports stalled receivers
/// and lost lines.
public final class Forwarders implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(Forwarders.class.getName());
    /// The time for which a log line may stay undelivered before the log server is reported as stalled. Tolerates
    /// a restart of that server.
    private static final Duration STALL_THRESHOLD = Duration.ofSeconds(20);
    /// The grace period for forwarding an exited container's remaining log lines. Undelivered lines cause a
    /// warning for this long after the last line was written. Forwarding also continues for at most this long
    /// after the log is deleted.
    private static final Duration RECENT_PERIOD = Duration.ofMinutes(1);
    /// The time for which a warning about lost log lines stays visible.
    private static final Duration LOSS_REPORT_DURATION = Duration.ofMinutes(10);
    /// The longest wait for a log forwarding thread to finish.
    private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(2);
    /// Limits the log forwarding problems that this node reports at a time.
    private static final int CONDITIONS_MAX = 4;

    /// One container's log forwarding with the thread that runs the forwarding.
    ///
    /// @param receiver the destination's driver and address
    private record ActiveForwarder(LogForwarding forwarding, Thread thread, String receiver) {}

    /// A warning about lost log lines, and the time until which the warning is reported.
    private record Loss(Condition condition, Deadline end) {}

    /// The active log forwarders, by container ID.
    private final Map<String, ActiveForwarder> running = new ConcurrentHashMap<>();
    /// The recent warnings about lost log lines, by log driver and address.
    private final Map<String, Loss> losses = new ConcurrentHashMap<>();
    /// The locks, one per log destination, that make the unsent logs of exited containers go out one at a time.
    /// Without the locks, thousands of logs could be sent at once.
    private final Map<String, ReentrantLock> backlogLocks = new ConcurrentHashMap<>();

    /// Starts forwarding a running container's log to the log driver's receiver. If no read position is stored,
    /// forwarding begins at the log's end. Panal 0.2.0 stored no position, but has already sent the existing
    /// lines.
    public void begin(LogPlan plan, LogFile log) {
        Path position = LogForwarding.positionFile(log);
        if (plan.forwarding().isPresent() && !Files.exists(position)) {
            try {
                Files.write(position, LogPosition.endOf(log).bytes());
            } catch (IOException full) {
                reportLoss(plan.forwarding().get(), RuntimeText.LOG_POSITION_LOST.format(full.getMessage()));
            }
        }
        resume(plan, log);
    }

    /// Resumes forwarding a log at the stored position, if any, and replaces the container's previous forwarder.
    public synchronized void resume(LogPlan plan, LogFile log) {
        if (plan.forwarding().isEmpty() || !Files.exists(LogForwarding.positionFile(log))) {
            return;
        }
        LogPlan.Forwarding driver = plan.forwarding().get();
        var work = new LogForwarding(driver, log, reason -> reportLoss(driver, reason));
        Optional<ActiveForwarder> previous =
                Optional.ofNullable(running.get(driver.sender().id()));
        previous.ifPresent(Forwarders::stop);
        Thread thread = Thread.ofVirtual().name("log " + driver.sender().id()).unstarted(() -> run(work, previous));
        running.put(driver.sender().id(), new ActiveForwarder(work, thread, receiverName(driver)));
        thread.start();
    }

    /// Forwards one container's log after the previous forwarder has ended, and reports a read failure as lost
    /// lines.
    private void run(LogForwarding work, Optional<ActiveForwarder> previous) {
        try {
            previous.ifPresent(Forwarders::awaitEnd);
            if (!work.log.isEnded()) {
                work.run();
            } else if (!work.isDone()) {
                try (var _ = HeldLock.lockInterruptibly(
                        backlogLocks.computeIfAbsent(receiverName(work.plan), _ -> new ReentrantLock(true)))) {
                    work.run();
                }
            }
        } catch (IOException failed) {
            if (!work.isStopped) {
                reportLoss(work.plan, RuntimeText.LOG_UNREADABLE.format(failed.getMessage()));
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } finally {
            running.computeIfPresent(
                    work.plan.sender().id(), (_, now) -> now.forwarding().equals(work) ? null : now);
        }
    }

    /// Stops a forwarder, but lets a line in flight finish, because that line would otherwise be sent twice.
    private static void stop(ActiveForwarder forwarder) {
        forwarder.forwarding().isStopped = true;
        if (forwarder.forwarding().lineWaitTime.isEmpty()) {
            forwarder.thread().interrupt();
        }
    }

    /// Waits up to two seconds for a log forwarder's thread, and then interrupts the thread.
    private static void awaitEnd(ActiveForwarder forwarder) {
        Interrupts.runOrReturn(() -> {
            boolean _ = forwarder.thread().join(DRAIN_TIMEOUT);
        });
        forwarder.thread().interrupt();
    }

    /// Returns whether the container's log is still being sent to a log driver's destination.
    boolean isForwarding(String container) {
        return running.containsKey(container);
    }

    /// Waits briefly for a container's pending lines before the log is deleted. The open file is then forwarded in
    /// the background for another minute.
    public void drain(String container) {
        ActiveForwarder forwarder = running.get(container);
        Interrupts.runOrReturn(() -> {
            if (forwarder != null && !forwarder.thread().join(DRAIN_TIMEOUT)) {
                Thread.startVirtualThread(() -> Interrupts.runOrReturn(() -> {
                    boolean _ = forwarder.thread().join(RECENT_PERIOD);
                    abandon(container);
                }));
            }
        });
    }

    /// Stops a container's forwarder, and reports the unsent lines as lost.
    void abandon(String container) {
        ActiveForwarder forwarder = running.remove(container);
        if (forwarder != null) {
            forwarder.forwarding().isStopped = true;
            forwarder.thread().interrupt();
            reportLoss(forwarder.forwarding().plan, RuntimeText.LOG_DELETED.format());
        }
    }

    /// Returns a log destination's driver and address, such as `syslog tcp://host:514`.
    private static String receiverName(LogPlan.Forwarding plan) {
        return (plan.driver() + " " + plan.options().getOrDefault(plan.driver() + "-address", "")).strip();
    }

    /// Raises a ten-minute warning that a container's log lines have not reached the log destination.
    private void reportLoss(LogPlan.Forwarding plan, String reason) {
        String cause = RuntimeText.LINES_SKIPPED.format(plan.sender().name(), receiverName(plan), reason);
        Condition condition = Condition.warning(Condition.Kind.RUNTIME, cause, Remedy.MEND_LOG_RECEIVER.text())
                .withSubject("skipped " + receiverName(plan));
        if (losses.put(receiverName(plan), new Loss(condition, Deadline.after(LOSS_REPORT_DURATION))) == null) {
            LOG.log(Level.ERROR, cause);
        }
    }

    /// Returns the node conditions for stalled receivers and lost lines: at most two for each receiver, regardless
    /// of the number of containers.
    public List<Condition> conditions() throws IOException {
        losses.values().removeIf(loss -> loss.end().isOver());
        Map<String, List<LogForwarding>> byReceiver = running.values().stream()
                .collect(Collectors.groupingBy(
                        ActiveForwarder::receiver,
                        Collectors.mapping(ActiveForwarder::forwarding, Collectors.toList())));
        backlogLocks.keySet().retainAll(byReceiver.keySet());
        if (running.values().stream().anyMatch(forwarder -> forwarder.forwarding().localPort != 0)) {
            Set<Integer> ports = Receivers.findStalledPorts();
            running.values()
                    .forEach(forwarder -> forwarder.forwarding().isConnectionStalled =
                            ports.contains(forwarder.forwarding().localPort));
        }
        return Stream.concat(
                        byReceiver.values().stream().flatMap(group -> findStallCondition(group).stream()),
                        losses.values().stream().map(Loss::condition))
                .sorted(Comparator.comparing(Condition::severity).thenComparing(Condition::subject))
                .limit(CONDITIONS_MAX)
                .toList();
    }

    /// Returns a warning if a log destination accepts no lines from the given forwarders.
    ///
    /// If only long-exited containers are affected, returns just a note, because the address may have been
    /// corrected since.
    private static Optional<Condition> findStallCondition(List<LogForwarding> group) {
        Optional<LogForwarding> stuck = group.stream()
                .filter(work -> work.isConnectionStalled
                        || work.lineWaitTime
                                .filter(time -> time.hasReached(STALL_THRESHOLD))
                                .isPresent())
                .min(Comparator.comparing((LogForwarding work) -> work.log.isEnded())
                        .thenComparing(work -> work.plan.sender().name()));
        return stuck.map(work -> new Condition(
                Condition.Kind.RUNTIME,
                "receiver " + receiverName(work.plan),
                group.stream().anyMatch(Forwarders::isRecent) ? Condition.Severity.WARNING : Condition.Severity.NOTE,
                Instant.EPOCH,
                (group.size() > 1 ? RuntimeText.RECEIVER_STUCK_FOR_MANY : RuntimeText.RECEIVER_STUCK)
                        .format(
                                receiverName(work.plan),
                                work.plan.sender().name(),
                                work.failure.orElse(RuntimeText.NO_RESPONSE.format())),
                Remedy.START_LOG_RECEIVER.text()));
    }

    /// Returns whether the forwarded log is still open, or was written within the last minute.
    private static boolean isRecent(LogForwarding work) {
        return !work.log.isEnded()
                || work.log.path().toFile().lastModified()
                        > Instant.now().minus(RECENT_PERIOD).toEpochMilli();
    }

    /// Stops all forwarders. The next daemon resumes at the stored positions.
    @Override
    public void close() {
        List<ActiveForwarder> all = List.copyOf(running.values());
        all.forEach(Forwarders::stop);
        Deadline end = Deadline.after(DRAIN_TIMEOUT);
        for (ActiveForwarder forwarder : all) {
            Interrupts.runOrReturn(() -> {
                boolean _ = forwarder.thread().join(end.remaining());
            });
        }
    }
}
