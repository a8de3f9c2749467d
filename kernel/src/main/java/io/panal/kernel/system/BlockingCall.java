package io.panal.kernel.system;

import io.panal.kernel.time.Deadline;
import io.panal.kernel.time.Stopwatch;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.FutureTask;

/// Runs a system call that may never return on a platform thread, so that its callers can stop waiting for it.
public final class BlockingCall {
    /// Makes the call.
    public interface BlockingOperation {
        void run() throws IOException;
    }

    private final Stopwatch age = Stopwatch.start();
    private final FutureTask<Boolean> task;
    private final Thread thread;

    private BlockingCall(String name, BlockingOperation work) {
        task = new FutureTask<>(() -> {
            work.run();
            return true;
        });
        thread = Thread.ofPlatform().name(name).daemon().start(task);
    }

    static BlockingCall start(String threadName, BlockingOperation work) {
        return new BlockingCall(threadName, work);
    }

    Duration age() {
        return age.elapsed();
    }

    /// Waits for the call, and returns whether it has ended.
    boolean await(Duration timeout) throws InterruptedException {
        return thread.join(timeout);
    }

    /// Waits as [#await] does, but keeps an interrupt for later.
    boolean awaitUninterruptibly(Duration timeout) {
        Deadline deadline = Deadline.after(timeout);
        try {
            return await(timeout);
        } catch (InterruptedException _) {
            boolean hasEnded = awaitUninterruptibly(deadline.remaining());
            Thread.currentThread().interrupt();
            return hasEnded;
        }
    }

    /// Throws what the call has thrown, if it has failed by now.
    void rethrowFailure() throws IOException {
        if (task.state() == FutureTask.State.FAILED) {
            boolean _ = SingleUseThread.resultOf(task);
        }
    }
}
