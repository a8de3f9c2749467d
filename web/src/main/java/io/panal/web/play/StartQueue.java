package io.panal.web.play;

import io.panal.kernel.system.Interrupts;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;

/// Lets sessions start their machines in the order in which they asked. A daemon's start takes seconds of processor
/// time, so if a whole class started at once, no machine would answer in time.
final class StartQueue {
    /// The queue of this host.
    static final StartQueue HOST =
            new StartQueue(Math.max(1, Runtime.getRuntime().availableProcessors() / 2));

    private static final long POLL_MILLIS = 200;

    private final int maxConcurrent;
    /// The sessions that start their machines, then those that wait.
    private final List<Object> tickets = new ArrayList<>();

    /// @param maxConcurrent how many sessions may start machines at the same time
    StartQueue(int maxConcurrent) {
        this.maxConcurrent = maxConcurrent;
    }

    /// Does the work when its turn has come.
    ///
    /// @param onPosition gets the position among those who wait, from 1
    /// @throws IOException also if the work is no longer wanted before its turn
    void run(BackgroundOperation operation, IntConsumer onPosition, BooleanSupplier isNeeded) throws IOException {
        Object ticket = new Object();
        try {
            awaitSlot(ticket, onPosition, isNeeded);
            operation.run();
        } finally {
            leave(ticket);
        }
    }

    private synchronized void awaitSlot(Object ticket, IntConsumer onPosition, BooleanSupplier isNeeded) throws IOException {
        tickets.add(ticket);
        while (tickets.indexOf(ticket) >= maxConcurrent) {
            if (!isNeeded.getAsBoolean()) {
                throw new IOException("the session was closed");
            }
            onPosition.accept(tickets.indexOf(ticket) - maxConcurrent + 1);
            Interrupts.runOrFail(
                    () -> TimeUnit.MILLISECONDS.timedWait(this, POLL_MILLIS), "interrupted while other sessions start");
        }
    }

    private synchronized void leave(Object ticket) {
        tickets.remove(ticket);
        notifyAll();
    }
}
