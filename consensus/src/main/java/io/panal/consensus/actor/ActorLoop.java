package io.panal.consensus.actor;

import static java.lang.System.Logger.Level.ERROR;
import static java.lang.System.Logger.Level.INFO;

import io.panal.core.Actor;
import io.panal.kernel.system.SingleUseThread;
import io.panal.kernel.time.Histogram;
import io.panal.kernel.time.HostClock;
import io.panal.kernel.time.Stopwatch;
import io.panal.kernel.time.StallMonitor;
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

/// Runs an actor on its own thread.
///
/// An exception in the actor means a broken invariant, and the node stops: a replica with a wrong state is worse
/// than one that restarts.
///
/// The mailbox has two limits. Clients and other nodes can send any amount, so their events go through [#offer],
/// which makes them wait. The node's own events go through [#post], which never waits, so that actors can tell
/// themselves and each other; their number follows from the node's own work. If they reach their limit all the
/// same, the actor hangs, and the node stops: a restart rebuilds what they said, whereas a dropped event would
/// stay lost.
///
/// @param <E> events for the actor
/// @param <F> effects that the actor returns
public final class ActorLoop<E, F> implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(ActorLoop.class.getName());
    private static final Duration IDLE_TIMEOUT = Duration.ofHours(1);
    /// An event that takes longer, with its time in the mailbox, is a problem of the node.
    private static final Duration SLOW_EVENT_THRESHOLD = Duration.ofSeconds(3);

    /// The smallest daemon has 128 MB.
    static final int OFFERED_BYTES_MAX = 8 << 20;
    /// What the smallest offered event counts for.
    static final int EVENT_BYTES_MIN = 256;

    static final int EVENTS_MAX = 200_000;

    private final String name;
    private final Actor<E, F> actor;
    private final ClockEvents<E> timekeeping;
    private final Consumer<F> effectExecutor;
    private final Consumer<String> onFatalError;
    private final HostClock clock;
    private final BlockingQueue<QueuedEvent<E>> mailbox = new LinkedBlockingQueue<>(EVENTS_MAX);
    /// Bytes that offered events may still take; fair, so that a sender of much cannot keep the others out.
    private final Semaphore availableBytes = new Semaphore(OFFERED_BYTES_MAX, true);
    private final AtomicBoolean hasEnded = new AtomicBoolean();
    private final Thread thread;
    /// From an event's arrival until the thread takes one, because it may also stand still between two.
    private final AtomicReference<Optional<StallMonitor.TrackedOperation>> dequeueWatch = new AtomicReference<>(Optional.empty());

    private final AtomicLong finishedEvents = new AtomicLong();
    private volatile boolean isWaiting;
    private Optional<Histogram> cpuTimes = Optional.empty();

    /// @param bytes its share of the room for offered events
    private record QueuedEvent<E>(E event, int bytes, Stopwatch waiting) {
        QueuedEvent(E event, int bytes) {
            this(event, bytes, Stopwatch.start());
        }
    }

    /// Events that the clock causes.
    ///
    /// @param woken creates the event for [Actor#wakeAt]
    /// @param clockJumped creates the event for a host's clock that was changed by the given duration
    public record ClockEvents<E>(Supplier<E> woken, Function<Duration, E> clockJumped) {}

    /// @param name name of the thread
    /// @param effectExecutor carries out one effect; must not block
    /// @param onFatalError receives the reason why the actor cannot continue
    public ActorLoop(
            String name,
            Actor<E, F> actor,
            ClockEvents<E> timekeeping,
            Consumer<F> effectExecutor,
            Consumer<String> onFatalError) {
        this(name, actor, timekeeping, new HostClock(), effectExecutor, onFatalError);
    }

    /// For an actor that only measures delays: its time is the time since its start, which changes of the host's
    /// clock do not affect.
    public ActorLoop(
            String name, Actor<E, F> actor, Supplier<E> wakeUpEvent, Consumer<F> effectExecutor, Consumer<String> onFatalError) {
        this(name, actor, new ClockEvents<>(wakeUpEvent, _ -> wakeUpEvent.get()), HostClock.steady(), effectExecutor, onFatalError);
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

    /// Records the thread's CPU time for each event, including its effects. Call it before [#start].
    public ActorLoop<E, F> recordCpuTimesIn(Histogram histogram) {
        cpuTimes = Optional.of(histogram);
        return this;
    }

    public ActorLoop<E, F> start() {
        thread.start();
        return this;
    }

    /// Adds an event of this node itself to the mailbox; never blocks.
    public void post(E event) {
        enqueue(new QueuedEvent<>(event, 0));
    }

    /// Adds an event of a client or another node to the mailbox; waits while too many of these are in it. The
    /// caller must be no actor, and must hold no lock that an actor needs.
    ///
    /// @param bytes what the event takes in memory; 0 if it is unknown
    /// @return false if there was no room in time; the actor then never gets the event
    public boolean offer(E event, int bytes, Duration timeout) throws InterruptedException {
        int counted = Math.clamp(bytes, EVENT_BYTES_MIN, OFFERED_BYTES_MAX);
        if (hasEnded.get() || !availableBytes.tryAcquire(counted, timeout.toNanos(), TimeUnit.NANOSECONDS)) {
            return false;
        }
        enqueue(new QueuedEvent<>(event, counted));
        return true;
    }

    /// Returns the number of the event that the actor has to finish next; empty if it is idle.
    public OptionalLong unfinishedEvent() {
        return isWaiting && mailbox.isEmpty() ? OptionalLong.empty() : OptionalLong.of(finishedEvents.get());
    }

    /// Returns whether offered events wait for room, or take more than half of it.
    public boolean isCongested() {
        return availableBytes.hasQueuedThreads() || availableBytes.availablePermits() < OFFERED_BYTES_MAX / 2;
    }

    public List<StackTraceElement> stackTrace() {
        return List.of(thread.getStackTrace());
    }

    private void closeDequeueWatch() {
        dequeueWatch.getAndSet(Optional.empty()).ifPresent(StallMonitor.TrackedOperation::close);
    }

    private void enqueue(QueuedEvent<E> queued) {
        if (thread.isAlive() && dequeueWatch.get().isEmpty()) {
            dequeueWatch.getAndSet(Optional.of(StallMonitor.beginFor(thread, "a turn", SLOW_EVENT_THRESHOLD)))
                    .ifPresent(StallMonitor.TrackedOperation::close);
            if (hasEnded.get()) {
                closeDequeueWatch();
            }
        }
        if (!hasEnded.get() && !mailbox.offer(queued) && hasEnded.compareAndSet(false, true)) {
            // The actor must not go on with a gap in its events.
            thread.interrupt();
            onFatalError.accept("%s: %d events wait for this actor, which does not keep up".formatted(name, EVENTS_MAX));
        }
    }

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

    private void handle(E event, Instant now) {
        long beginNanos = cpuTimes.isPresent() ? readCpuNanos() : 0;
        for (F effect : actor.on(event, now)) {
            effectExecutor.accept(effect);
        }
        cpuTimes.ifPresent(histogram -> histogram.observe(Duration.ofNanos(readCpuNanos() - beginNanos)));
    }

    /// Returns the CPU time that the calling thread has used.
    public static long readCpuNanos() {
        return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
    }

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

    /// Waits until the thread has ended; drops the events that are left.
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
