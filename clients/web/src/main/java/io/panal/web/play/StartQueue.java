package io.panal.web.play;

import io.panal.api.reason.RequestText;
import io.panal.kernel.system.Interrupts;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;

/// Limits how many sessions start machines concurrently, in FIFO order.
///
/// Starting a daemon takes seconds of CPU time, so if a whole class started at once, no machine would respond in
/// time.
final class StartQueue {
    /// The queue that all sessions of this process share, which admits one session per two CPUs.
    static final StartQueue HOST =
            new StartQueue(Math.max(1, Runtime.getRuntime().availableProcessors() / 2));

    /// The interval at which a waiting playground session checks for cancellation, and reports the queue position.
    private static final long POLL_MILLIS = 200;

    /// The number of playground sessions that may start machines at the same time.
    private final int maxConcurrent;
    /// One token per session in arrival order: first the sessions that are starting machines, then the waiting
    /// sessions.
    private final List<Object> tickets = new ArrayList<>();

    /// Creates an empty queue.
    ///
    /// @param maxConcurrent the number of sessions that may start machines at the same time
    StartQueue(int maxConcurrent) {
        this.maxConcurrent = maxConcurrent;
    }

    /// Waits until a playground session may start machines, and then runs `operation` on the calling thread.
    ///
    /// @param onPosition a callback for the position among the waiting sessions, from 1
    /// @throws IOException if the operation fails, or `isNeeded` becomes false during the wait
    void run(BackgroundOperation operation, IntConsumer onPosition, BooleanSupplier isNeeded) throws IOException {
        Object ticket = new Object();
        try {
            awaitSlot(ticket, onPosition, isNeeded);
            operation.run();
        } finally {
            leave(ticket);
        }
    }

    /// Enqueues a playground session's ticket, and blocks until the session may start machines. Throws if
    /// `isNeeded` becomes false.
    private synchronized void awaitSlot(Object ticket, IntConsumer onPosition, BooleanSupplier isNeeded)
            throws IOException {
        tickets.add(ticket);
        while (tickets.indexOf(ticket) >= maxConcurrent) {
            if (!isNeeded.getAsBoolean()) {
                throw new IOException(RequestText.PLAY_SESSION_CLOSED.format());
            }
            onPosition.accept(tickets.indexOf(ticket) - maxConcurrent + 1);
            Interrupts.runOrFail(
                    () -> TimeUnit.MILLISECONDS.timedWait(this, POLL_MILLIS), "interrupted while other sessions start");
        }
    }

    /// Removes a playground session's ticket from the queue, and wakes the waiting sessions.
    private synchronized void leave(Object ticket) {
        tickets.remove(ticket);
        notifyAll();
    }
}
