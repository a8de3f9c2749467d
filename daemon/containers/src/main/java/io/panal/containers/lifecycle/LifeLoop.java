package io.panal.containers.lifecycle;

import io.panal.containers.lifecycle.LifeEffect.Outcome;
import io.panal.containers.plan.ContainersException;
import io.panal.containers.plan.ContainersException.Reason;
import io.panal.kernel.system.HeldLock;
import io.panal.kernel.time.Stopwatch;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/// The event loop that runs one container's [ContainerLife], and the only writer of the container's state.
///
/// The virtual thread exists only while an event or a timer is pending. The mailbox needs no limit: each request
/// has a waiting caller, each process exits once, and checks are not queued twice.
final class LifeLoop {
    /// The time source for restart and kill timers, unaffected by changes of the host's clock.
    private static final Stopwatch MONOTONIC_CLOCK = Stopwatch.start();

    /// The container whose lifecycle events this loop processes.
    private final TrackedContainer container;
    /// The state machine that decides the container's starts, stops and removal.
    private final ContainerLife life;
    /// Executes the state machine's effects, such as calls to containerd.
    private final Lifecycle lifecycle;

    /// The container's unprocessed events, each built only when dequeued.
    private final Queue<Supplier<LifeEvent>> mailbox = new ArrayDeque<>();
    /// The future responses to pending requests, by request number.
    private final Map<Long, Reply> replies = new HashMap<>();
    /// The number given to the most recent request, for matching the response.
    private long lastTicket;
    /// The pending result of a queued request to compare the container's state with containerd. Later callers
    /// share this result, so that only one such request is queued.
    private Optional<Reply> queuedCheck = Optional.empty();
    /// Indicates that a thread is processing this container's events. An idle container has no thread.
    private boolean hasThread;
    private boolean isClosed;

    LifeLoop(TrackedContainer container, LifeRecord stored, Lifecycle lifecycle) {
        this.container = container;
        this.life = new ContainerLife(container.id(), stored);
        this.lifecycle = lifecycle;
    }

    /// Queues a lifecycle request, which is executed even if nobody waits for the reply.
    Reply submit(LifeRequest request) {
        return submit(request, () -> {});
    }

    /// Queues a lifecycle request, or rejects the request if the loop is closed.
    ///
    /// @param onDequeued the callback that runs when the loop begins to process the request
    private synchronized Reply submit(LifeRequest request, Runnable onDequeued) {
        long ticket = ++lastTicket;
        var reply = new Reply(container.id(), () -> withdraw(ticket));
        if (isClosed) {
            reply.complete(closedRejection());
        } else {
            replies.put(ticket, reply);
            post(() -> {
                onDequeued.run();
                return new LifeEvent.RequestReceived(ticket, request, Instant.now());
            });
        }
        return reply;
    }

    /// Queues a comparison of the container's state with containerd ([LifeRequest.Check]), unless a check is
    /// already queued.
    synchronized Reply check() {
        if (queuedCheck.isEmpty()) {
            queuedCheck = Optional.of(submit(new LifeRequest.Check(), this::clearQueuedCheck));
        }
        return queuedCheck.get();
    }

    /// Records that the queued check of the container's state against containerd has started. Only one check may
    /// be queued at a time, so this call allows the next check.
    private synchronized void clearQueuedCheck() {
        queuedCheck = Optional.empty();
    }

    /// Cancels a pending request that waits for the container's state, identified by the number `ticket`. Does
    /// nothing if the request has completed.
    private synchronized void withdraw(long ticket) {
        if (replies.remove(ticket) != null) {
            post(() -> new LifeEvent.Withdrawn(ticket));
        }
    }

    /// Queues an event for the container's state machine. Never blocks.
    ///
    /// @param event the event's supplier, called on the loop's thread when dequeued, so that the event reflects
    ///     the state at that time
    synchronized void post(Supplier<LifeEvent> event) {
        if (isClosed) {
            return;
        }
        mailbox.add(event);
        if (hasThread) {
            notifyAll();
        } else {
            hasThread = true;
            Thread.ofVirtual().name("life-" + container.id()).start(this::run);
        }
    }

    /// Processes the container's events until no event or timer remains. An exception closes the loop.
    private void run() {
        try {
            for (var event = awaitNextEvent(); event.isPresent(); event = awaitNextEvent()) {
                step(event.get());
            }
        } catch (InterruptedException | RuntimeException broken) {
            // No caller may wait for ever. The next daemon manages the container again.
            close();
            throw new IllegalStateException("the life of container %s is broken".formatted(container.id()), broken);
        }
    }

    /// Waits for the next queued event or timer.
    ///
    /// @return empty if the loop is idle or closed, and the thread must end
    private synchronized Optional<Supplier<LifeEvent>> awaitNextEvent() throws InterruptedException {
        while (!isClosed) {
            Optional<Duration> left = life.wakeAt().map(time -> Duration.between(now(), time));
            if (left.isPresent() && !left.get().isPositive()) {
                return Optional.of(LifeEvent.Due::new);
            }
            if (!mailbox.isEmpty()) {
                return Optional.of(mailbox.remove());
            }
            if (left.isEmpty()) {
                break;
            }
            TimeUnit.NANOSECONDS.timedWait(this, left.get().toNanos());
        }
        hasThread = false;
        return Optional.empty();
    }

    /// Handles one event under the container's lock, and executes all resulting effects and actions.
    private void step(Supplier<LifeEvent> first) {
        try (var _ = HeldLock.lock(container.lock)) {
            Optional<? extends LifeEvent> event = Optional.of(first.get());
            while (event.isPresent()) {
                var effects = life.on(event.get(), now());
                event = Optional.empty();
                for (LifeEffect effect : effects) {
                    if (effect instanceof LifeEffect.Respond(long ticket, Outcome outcome)) {
                        respond(ticket, outcome);
                    } else {
                        event = lifecycle.perform(container, effect);
                    }
                }
            }
        }
    }

    /// Delivers the outcome of a container request, such as a start or stop, to the waiting caller. `ticket`
    /// identifies the request. Does nothing if the caller has cancelled.
    private synchronized void respond(long ticket, Outcome outcome) {
        Optional.ofNullable(replies.remove(ticket)).ifPresent(reply -> reply.complete(outcome));
    }

    /// Returns the monotonic time for the container's timers.
    private static Instant now() {
        return Instant.EPOCH.plus(MONOTONIC_CLOCK.elapsed());
    }

    /// Returns whether the loop has stopped accepting requests. While the daemon runs, only a bug closes the loop.
    synchronized boolean isClosed() {
        return isClosed;
    }

    /// Rejects all pending and future requests, and leaves the container unchanged.
    synchronized void close() {
        isClosed = true;
        mailbox.clear();
        replies.values().forEach(reply -> reply.complete(closedRejection()));
        replies.clear();
        notifyAll();
    }

    /// Returns the error for a container request that cannot be processed, because the container's event loop has
    /// shut down.
    private Outcome closedRejection() {
        return new LifeEffect.Refused(new ContainersException(
                Reason.UNAVAILABLE,
                "this daemon no longer manages container %s: try again after its restart".formatted(container.id())));
    }
}
