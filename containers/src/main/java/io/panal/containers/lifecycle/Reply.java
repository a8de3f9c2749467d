package io.panal.containers.lifecycle;

import io.panal.containers.lifecycle.LifeEffect.Outcome;
import io.panal.containers.plan.ContainersException;
import java.io.IOException;
import java.util.concurrent.CountDownLatch;

/// The future response to a lifecycle request about a container.
public final class Reply implements AutoCloseable {
    private final String id;
    private final Runnable withdraw;
    private final CountDownLatch completed = new CountDownLatch(1);
    private volatile Outcome outcome = new LifeEffect.Done(false);

    Reply(String id, Runnable withdraw) {
        this.id = id;
        this.withdraw = withdraw;
    }

    void complete(Outcome response) {
        outcome = response;
        completed.countDown();
    }

    /// Blocks until the condition of [Containers#watch] is met.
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
