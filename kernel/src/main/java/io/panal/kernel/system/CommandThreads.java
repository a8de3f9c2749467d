package io.panal.kernel.system;

import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/// Threads for commands that do several things at once.
public final class CommandThreads {
    private CommandThreads() {}

    /// An executor with one thread for each task. The threads do not keep the program from ending.
    ///
    /// They are not virtual: a virtual thread that reads a socket starts a poller thread that blocks in the kernel.
    /// At its exit Java waits 300 ms for such a thread, longer than the rest of a short command takes.
    public static ExecutorService perTask() {
        return Executors.newThreadPerTaskExecutor(Thread.ofPlatform().daemon().factory());
    }
}
