package io.panal.kernel.system;

import io.panal.kernel.time.Deadline;
import io.panal.kernel.time.Stopwatch;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.FutureTask;

/// Runs a system call that may hang forever on a separate platform thread, so that callers can stop waiting after
/// a timeout.
public final class BlockingCall {
    /// An operation whose system calls may block indefinitely.
    public interface BlockingOperation {
        /// Performs the blocking system calls on the dedicated thread.
        void run() throws IOException;
    }

    /// Measures the time since the possibly hanging call started.
    private final Stopwatch age = Stopwatch.start();
    /// Runs the blocking operation, and keeps any exception for the caller.
    private final FutureTask<Boolean> task;
    /// The dedicated daemon thread, which may hang in the system call forever.
    private final Thread thread;

    private BlockingCall(String name, BlockingOperation work) throws IOException {
        task = new FutureTask<>(() -> {
            work.run();
            return true;
        });
        thread = PlatformThreads.start(name, task);
    }

    /// Starts an operation that may hang on a new platform thread, and returns at once.
    static BlockingCall start(String threadName, BlockingOperation work) throws IOException {
        return new BlockingCall(threadName, work);
    }

    /// Returns the time since the call started.
    Duration age() {
        return age.elapsed();
    }

    /// Waits at most `timeout` for the call, and returns whether the call has ended.
    boolean await(Duration timeout) throws InterruptedException {
        return thread.join(timeout);
    }

    /// Waits at most `timeout` for the call, and returns whether the call has ended. An interrupt does not end the
    /// wait, and is restored afterwards.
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

    /// Rethrows the call's exception if the call has already failed, and otherwise does nothing.
    void rethrowFailure() throws IOException {
        if (task.state() == FutureTask.State.FAILED) {
            boolean _ = SingleUseThread.resultOf(task);
        }
    }
}
