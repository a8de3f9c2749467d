package io.panal.containers.lifecycle;

import io.panal.containers.lifecycle.LifeEffect.Outcome;
import io.panal.containers.plan.ContainersException;
import java.io.IOException;
import java.util.concurrent.CountDownLatch;

/// The future response to a lifecycle request about a container.
public final class Reply implements AutoCloseable {
    /// The ID of the container that the request concerns, for error messages.
    private final String id;
    /// The callback that cancels the pending request when this reply is closed.
    private final Runnable withdraw;
    /// Opens when the response to the container request has arrived.
    private final CountDownLatch completed = new CountDownLatch(1);
    /// The response to the container request; valid only after completion.
    private volatile Outcome outcome = new LifeEffect.Done(false);

    Reply(String id, Runnable withdraw) {
        this.id = id;
        this.withdraw = withdraw;
    }

    /// Stores the response to the container request, and wakes the waiting callers.
    void complete(Outcome response) {
        outcome = response;
        completed.countDown();
    }

    /// Waits for the container's exit or removal, as requested with [Containers#watch], and returns the exit code.
    ///
    /// @return the container's exit code
    /// @throws IOException if the awaited removal has failed, or the daemon stops
    public int exitCode() throws IOException, InterruptedException {
        completed.await();
        if (outcomeOrThrow() instanceof LifeEffect.Ended(int code)) {
            return code;
        }
        throw new IllegalStateException("not the response to a wait: " + outcome);
    }

    /// Waits uninterruptibly for the response.
    ///
    /// @return false if the container was already in the requested state
    boolean await() throws IOException {
        boolean interrupted = false;
        while (completed.getCount() > 0) {
            try {
                completed.await();
            } catch (InterruptedException _) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
        return outcomeOrThrow().equals(new LifeEffect.Done(true));
    }

    /// Waits for the response like [#await], but fails on an interrupt, for a request without a time limit. The
    /// request itself continues.
    boolean awaitUnlessInterrupted() throws IOException {
        try {
            completed.await();
            return await();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new ContainersException(
                    ContainersException.Reason.UNAVAILABLE, "interrupted while waiting for container " + id);
        }
    }

    /// Returns the response to the container request, or throws the exception of a rejected request.
    private Outcome outcomeOrThrow() throws IOException {
        if (outcome instanceof LifeEffect.Refused(IOException reason)) {
            throw reason;
        }
        return outcome;
    }

    /// Cancels a wait that has no response yet.
    @Override
    public void close() {
        withdraw.run();
    }
}
