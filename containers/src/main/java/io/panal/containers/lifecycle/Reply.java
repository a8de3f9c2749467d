package io.panal.containers.lifecycle;

import io.panal.containers.lifecycle.LifeEffect.Outcome;
import io.panal.containers.plan.ContainersException;
import java.io.IOException;
import java.util.concurrent.CountDownLatch;

/// The answer to a request about a container, for which a caller waits.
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

    /// Waits for the answer to [Containers#watch].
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

    /// Waits for the answer, whatever interrupts the caller.
    ///
    /// @return false if the container was already as the request wants it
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

    /// As [#await], for a request that may take any time. After an interruption the request still goes on.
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

    /// Ends a wait that has no answer yet.
    @Override
    public void close() {
        withdraw.run();
    }
}
