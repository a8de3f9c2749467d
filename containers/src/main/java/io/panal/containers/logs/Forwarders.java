package io.panal.containers.logs;

import io.panal.containers.forwarding.Receivers;
import io.panal.containers.plan.LogPlan;
import io.panal.core.model.Condition;
import io.panal.core.model.Remedy;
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

/// Runs the log drivers of this host, one at a time for each container, and says what is wrong with them.
public final class Forwarders implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(Forwarders.class.getName());
    /// A receiver's restart is no problem.
    private static final Duration STALL_THRESHOLD = Duration.ofSeconds(20);
    /// For so long after its last line, a container that has ended counts like one that runs.
    private static final Duration RECENT_PERIOD = Duration.ofMinutes(1);
    private static final Duration LOSS_REPORT_DURATION = Duration.ofMinutes(10);
    private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(2);
    private static final int CONDITIONS_MAX = 4;

    private record ActiveForwarder(LogForwarding forwarding, Thread thread, String receiver) {}

    private record Loss(Condition condition, Deadline end) {}

    private final Map<String, ActiveForwarder> running = new ConcurrentHashMap<>();
    private final Map<String, Loss> losses = new ConcurrentHashMap<>();
    /// Thousands of ended logs may wait for one receiver, so they take turns.
    private final Map<String, ReentrantLock> backlogLocks = new ConcurrentHashMap<>();

    /// Forwards the lines of a container that runs. Release 0.2.0 has stored no position, and has sent what is
    /// there.
    public void begin(LogPlan plan, LogFile log) {
        Path position = LogForwarding.positionFile(log);
        if (plan.forwarding().isPresent() && !Files.exists(position)) {
            try {
                Files.write(position, LogPosition.endOf(log).bytes());
            } catch (IOException full) {
                reportLoss(plan.forwarding().get(), "the position in the log cannot be stored: " + full.getMessage());
            }
        }
        resume(plan, log);
    }

    /// Goes on at the stored position, if there is one, in place of the container's previous forwarder.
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
                reportLoss(work.plan, "the log cannot be read: " + failed.getMessage());
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } finally {
            running.computeIfPresent(
                    work.plan.sender().id(), (_, now) -> now.forwarding().equals(work) ? null : now);
        }
    }

    /// A line that is on its way may finish, because it would otherwise be sent twice.
    private static void stop(ActiveForwarder forwarder) {
        forwarder.forwarding().isStopped = true;
        if (forwarder.forwarding().lineWaitTime.isEmpty()) {
            forwarder.thread().interrupt();
        }
    }

    private static void awaitEnd(ActiveForwarder forwarder) {
        Interrupts.runOrReturn(() -> {
            boolean _ = forwarder.thread().join(DRAIN_TIMEOUT);
        });
        forwarder.thread().interrupt();
    }

    boolean isForwarding(String container) {
        return running.containsKey(container);
    }

    /// Call this before a container's log is deleted. The file that is open is forwarded for another minute.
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

    /// Gives up the lines that still wait.
    void abandon(String container) {
        ActiveForwarder forwarder = running.remove(container);
        if (forwarder != null) {
            forwarder.forwarding().isStopped = true;
            forwarder.thread().interrupt();
            reportLoss(forwarder.forwarding().plan, "the log was deleted before they were sent");
        }
    }

    private static String receiverName(LogPlan.Forwarding plan) {
        return (plan.driver() + " " + plan.options().getOrDefault(plan.driver() + "-address", "")).strip();
    }

    private void reportLoss(LogPlan.Forwarding plan, String reason) {
        String cause = "lines of %s were skipped, and have not reached the log receiver (%s): %s"
                .formatted(plan.sender().name(), receiverName(plan), reason);
        Condition condition = Condition.warning(Condition.Kind.RUNTIME, cause, Remedy.MEND_LOG_RECEIVER.text())
                .withSubject("skipped " + receiverName(plan));
        if (losses.put(receiverName(plan), new Loss(condition, Deadline.after(LOSS_REPORT_DURATION))) == null) {
            LOG.log(Level.ERROR, cause);
        }
    }

    /// At most two conditions for each receiver, however many containers use it.
    public List<Condition> conditions() throws IOException {
        losses.values().removeIf(loss -> loss.end().isOver());
        Map<String, List<LogForwarding>> byReceiver = running.values().stream()
                .collect(Collectors.groupingBy(
                        ActiveForwarder::receiver, Collectors.mapping(ActiveForwarder::forwarding, Collectors.toList())));
        backlogLocks.keySet().retainAll(byReceiver.keySet());
        if (running.values().stream().anyMatch(forwarder -> forwarder.forwarding().localPort != 0)) {
            Set<Integer> ports = Receivers.findStalledPorts();
            running.values()
                    .forEach(forwarder -> forwarder.forwarding().isConnectionStalled = ports.contains(forwarder.forwarding().localPort));
        }
        return Stream.concat(
                        byReceiver.values().stream().flatMap(group -> findStallCondition(group).stream()),
                        losses.values().stream().map(Loss::condition))
                .sorted(Comparator.comparing(Condition::severity).thenComparing(Condition::subject))
                .limit(CONDITIONS_MAX)
                .toList();
    }

    /// Old tasks may wait at an address that has been corrected since, which is only a note.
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
                "the log receiver (%s) takes no lines of %s%s: %s"
                        .formatted(
                                receiverName(work.plan),
                                work.plan.sender().name(),
                                group.size() > 1 ? " and others" : "",
                                work.failure.orElse("it does not respond")),
                Remedy.START_LOG_RECEIVER.text()));
    }

    private static boolean isRecent(LogForwarding work) {
        return !work.log.isEnded()
                || work.log.path().toFile().lastModified()
                        > Instant.now().minus(RECENT_PERIOD).toEpochMilli();
    }

    /// The next daemon goes on.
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
