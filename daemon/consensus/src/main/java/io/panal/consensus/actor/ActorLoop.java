package io.panal.consensus.actor;

import static java.lang.System.Logger.Level.ERROR;
import static java.lang.System.Logger.Level.INFO;

import io.panal.core.Actor;
import io.panal.kernel.system.SingleUseThread;
import io.panal.kernel.time.Histogram;
import io.panal.kernel.time.HostClock;
import io.panal.kernel.time.StallMonitor;
import io.panal.kernel.time.Stopwatch;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Runs an actor on a dedicated thread: delivers the events from a mailbox one at a time, and executes the
/// returned effects.
///
/// An exception in the actor means a broken invariant, and stops the node: a replica with a wrong state is worse
/// than a restart.
///
/// The mailbox has two limits. Clients and other nodes can send any amount, so external events use [#offer], which
/// applies backpressure. The node's own events use [#post], which never blocks, so that an actor can send to any
/// mailbox, including the actor's own. The node's own work bounds the number of internal events. If internal
/// events still fill the mailbox, the actor is stuck and the node stops: a restart rebuilds the information in the
/// events, whereas a dropped event would stay lost.
///
/// @param <E> the type of the actor's events
/// @param <F> the type of the effects that the actor returns
public final class ActorLoop<E, F> implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(ActorLoop.class.getName());
    /// The longest wait for an event, after which the actor gets a wake-up event anyway.
    private static final Duration IDLE_TIMEOUT = Duration.ofHours(1);
    /// The time for one event, including the wait in the mailbox, above which the node reports a health problem.
    private static final Duration SLOW_EVENT_THRESHOLD = Duration.ofSeconds(3);

    /// Limits the memory of the queued events from clients and other nodes. The smallest daemon has 128 MB.
    static final int OFFERED_BYTES_MAX = 8 << 20;
    /// The minimum size charged for each queued event from a client or another node. The sizes count against the
    /// mailbox's memory limit, [#OFFERED_BYTES_MAX].
    static final int EVENT_BYTES_MIN = 256;

    /// The mailbox's capacity. An overflow stops the node.
    static final int EVENTS_MAX = 200_000;

    /// The actor's name, for the thread and for log messages.
    private final String name;
    /// The state machine that turns each event into effects. Only this loop's thread calls the actor.
    private final Actor<E, F> actor;
    /// Creates the events for a timer wake-up and for a jump of the host's clock.
    private final ClockEvents<E> timekeeping;
    /// Executes each effect that the actor returns, without blocking.
    private final Consumer<F> effectExecutor;
    /// Receives the reason when the actor throws or the mailbox overflows.
    private final Consumer<String> onFatalError;
    /// Supplies the time that the actor gets with each event, and detects clock jumps.
    private final HostClock clock;
    /// The events that wait for the actor, in arrival order.
    private final BlockingQueue<QueuedEvent<E>> mailbox = new LinkedBlockingQueue<>(EVENTS_MAX);
    /// The mailbox bytes still free for events from clients and other nodes. The semaphore is fair, so that a
    /// heavy sender cannot starve other senders.
    private final Semaphore availableBytes = new Semaphore(OFFERED_BYTES_MAX, true);
    /// Indicates that the loop was closed or the mailbox overflowed, so that new events are dropped.
    private final AtomicBoolean hasEnded = new AtomicBoolean();
    /// The only thread that calls the actor.
    private final Thread thread;
    /// Detects an actor thread that stalls between two events. Times the wait from an event's arrival until the
    /// thread next takes an event.
    private final AtomicReference<Optional<StallMonitor.TrackedOperation>> dequeueWatch =
            new AtomicReference<>(Optional.empty());

    /// The number of events that the actor has handled since the start.
    private final AtomicLong finishedEvents = new AtomicLong();
    /// Indicates that the actor's thread is blocked on the mailbox.
    private volatile boolean isWaiting;
    /// The histogram of the CPU time for each event; empty if not measured.
    private Optional<Histogram> cpuTimes = Optional.empty();

    /// An event in the mailbox, with a stopwatch for the time in the queue.
    ///
    /// @param bytes the size charged to the budget for offered events; 0 for an internal event
    private record QueuedEvent<E>(E event, int bytes, Stopwatch waiting) {
        QueuedEvent(E event, int bytes) {
            this(event, bytes, Stopwatch.start());
        }
    }

    /// The factories for the events that the loop generates from the clock.
    ///
    /// @param woken the factory for the wake-up event at [Actor#wakeAt]
    /// @param clockJumped the factory for the event after the host's clock has jumped by a duration
    public record ClockEvents<E>(Supplier<E> woken, Function<Duration, E> clockJumped) {}

    /// Creates an unstarted loop for an actor that uses the host's wall clock.
    ///
    /// @param name the thread's name
    /// @param effectExecutor a callback that executes one effect, and must not block
    /// @param onFatalError a callback that receives the reason why the actor cannot continue
    public ActorLoop(
            String name,
            Actor<E, F> actor,
            ClockEvents<E> timekeeping,
            Consumer<F> effectExecutor,
            Consumer<String> onFatalError) {
        this(name, actor, timekeeping, new HostClock(), effectExecutor, onFatalError);
    }

    /// Creates an unstarted loop for an actor that only measures delays. The actor's time is the monotonic time
    /// since the start, which changes of the host's clock do not affect.
    public ActorLoop(
            String name,
            Actor<E, F> actor,
            Supplier<E> wakeUpEvent,
            Consumer<F> effectExecutor,
            Consumer<String> onFatalError) {
        this(
                name,
                actor,
                new ClockEvents<>(wakeUpEvent, _ -> wakeUpEvent.get()),
                HostClock.steady(),
                effectExecutor,
                onFatalError);
    }

    private ActorLoop(
            String name,
            Actor<E, F> actor,
            ClockEvents<E> timekeeping,
            HostClock clock,
            Consumer<F> effectExecutor,
            Consumer<String> onFatalError) {
        this.name = name;
        this.actor = actor;
        this.timekeeping = timekeeping;
        this.clock = clock;
        this.effectExecutor = effectExecutor;
        this.onFatalError = onFatalError;
        this.thread = Thread.ofPlatform().name(name).daemon().unstarted(this::run);
    }

    /// Records the thread's CPU time for each event, including the effects, in a histogram. Must be called before
    /// [#start].
    public ActorLoop<E, F> recordCpuTimesIn(Histogram histogram) {
        cpuTimes = Optional.of(histogram);
        return this;
    }

    /// Starts the actor's thread, and returns this loop.
    public ActorLoop<E, F> start() {
        thread.start();
        return this;
    }

    /// Enqueues an event that originates in this node, without blocking. A full mailbox is a fatal error; after
    /// [#close] the event is dropped.
    public void post(E event) {
        enqueue(new QueuedEvent<>(event, 0));
    }

    /// Enqueues an event from a client or another node, and blocks while such events fill their share of the
    /// mailbox. The caller must not be an actor, and must hold no lock that an actor needs.
    ///
    /// @param bytes the event's size in memory; 0 if unknown
    /// @return false on timeout or if the loop has ended; the event is then never delivered
    public boolean offer(E event, int bytes, Duration timeout) throws InterruptedException {
        int counted = Math.clamp(bytes, EVENT_BYTES_MIN, OFFERED_BYTES_MAX);
        if (hasEnded.get() || !availableBytes.tryAcquire(counted, timeout.toNanos(), TimeUnit.NANOSECONDS)) {
            return false;
        }
        enqueue(new QueuedEvent<>(event, counted));
        return true;
    }

    /// Returns the sequence number of the event that the actor must finish next; empty if the actor is idle.
    public OptionalLong unfinishedEvent() {
        return isWaiting && mailbox.isEmpty() ? OptionalLong.empty() : OptionalLong.of(finishedEvents.get());
    }

    /// Returns whether the actor lags behind external events: senders are blocked in [#offer], or the queued
    /// events exceed half of their memory limit.
    public boolean isCongested() {
        return availableBytes.hasQueuedThreads() || availableBytes.availablePermits() < OFFERED_BYTES_MAX / 2;
    }

    /// Returns the current stack of the actor's thread, for diagnosing a stuck actor.
    public List<StackTraceElement> stackTrace() {
        return List.of(thread.getStackTrace());
    }

    /// Stops the timer that detects an event waiting too long in the actor's mailbox.
    private void closeDequeueWatch() {
        dequeueWatch.getAndSet(Optional.empty()).ifPresent(StallMonitor.TrackedOperation::close);
    }

    /// Adds an event to the mailbox, and starts the stall timer. A full mailbox is a fatal error.
    private void enqueue(QueuedEvent<E> queued) {
        if (thread.isAlive() && dequeueWatch.get().isEmpty()) {
            dequeueWatch
                    .getAndSet(Optional.of(StallMonitor.beginFor(thread, "a turn", SLOW_EVENT_THRESHOLD)))
                    .ifPresent(StallMonitor.TrackedOperation::close);
            if (hasEnded.get()) {
                closeDequeueWatch();
            }
        }
        if (!hasEnded.get() && !mailbox.offer(queued) && hasEnded.compareAndSet(false, true)) {
            // The actor must not continue after a lost event.
            thread.interrupt();
            onFatalError.accept(
                    "%s: %d events wait for this actor, which does not keep up".formatted(name, EVENTS_MAX));
        }
    }

    /// Delivers mailbox and timer events to the actor until the thread is interrupted. An exception from the actor
    /// is fatal.
    private void run() {
        try {
            while (!Thread.currentThread().isInterrupted()) {
                QueuedEvent<E> queued = awaitNextEvent();
                closeDequeueWatch();
                HostClock.Reading reading = clock.read();
                if (reading.isJump()) {
                    LOG.log(INFO, () -> "clock was set actor=%s by=%s".formatted(name, reading.jump()));
                    handle(timekeeping.clockJumped().apply(reading.jump()), reading.now());
                }
                try (var _ = StallMonitor.begin(
                        name,
                        "a turn",
                        SLOW_EVENT_THRESHOLD,
                        queued == null ? Duration.ZERO : queued.waiting().elapsed())) {
                    handle(queued == null ? timekeeping.woken().get() : queued.event(), reading.now());
                }
                finishedEvents.incrementAndGet();
                if (queued != null && queued.bytes() > 0) {
                    availableBytes.release(queued.bytes());
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException | Error invariant) {
            LOG.log(ERROR, "actor stopped name=" + name, invariant);
            onFatalError.accept(name + ": " + invariant);
        }
    }

    /// Passes one event to the actor, executes the returned effects, and records the CPU time.
    private void handle(E event, Instant now) {
        long beginNanos = cpuTimes.isPresent() ? readCpuNanos() : 0;
        for (F effect : actor.on(event, now)) {
            effectExecutor.accept(effect);
        }
        cpuTimes.ifPresent(histogram -> histogram.observe(Duration.ofNanos(readCpuNanos() - beginNanos)));
    }

    /// Returns the CPU time that the calling thread has used, in nanoseconds.
    public static long readCpuNanos() {
        return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
    }

    /// Takes the next event from the mailbox; null if the actor's wake-up time comes first.
    private @Nullable QueuedEvent<E> awaitNextEvent() throws InterruptedException {
        Duration wait = actor.wakeAt()
                .map(clock::until)
                .filter(left -> left.compareTo(IDLE_TIMEOUT) < 0)
                .orElse(IDLE_TIMEOUT);
        isWaiting = true;
        try {
            return wait.isPositive() ? mailbox.poll(wait.toNanos(), TimeUnit.NANOSECONDS) : mailbox.poll();
        } finally {
            isWaiting = false;
        }
    }

    /// Interrupts the actor's thread and waits for the thread to exit. Queued events are dropped.
    @Override
    public void close() {
        hasEnded.set(true);
        closeDequeueWatch();
        thread.interrupt();
        if (Thread.currentThread() != thread) {
            SingleUseThread.awaitEnd(thread);
        }
    }
}
