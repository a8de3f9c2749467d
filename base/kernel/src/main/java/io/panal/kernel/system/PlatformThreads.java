package io.panal.kernel.system;

import java.io.IOException;

/// Starts platform threads on a host that may have run out of PIDs.
///
/// Java reports the kernel's refusal as an `OutOfMemoryError`, which would end the daemon if one of the
/// [LastingThreads] met it. The daemon must keep running, because it can remove the tasks that hold the PIDs.
public final class PlatformThreads {
    private PlatformThreads() {}

    /// Starts a daemon thread, and returns the thread.
    ///
    /// @throws IOException if the kernel refuses a new thread
    public static Thread start(String name, Runnable work) throws IOException {
        Thread thread = Thread.ofPlatform().name(name).daemon().unstarted(work);
        if (!tryStart(thread::start)) {
            throw new IOException("cannot start the thread %s: this host has run out of PIDs".formatted(name));
        }
        return thread;
    }

    /// Runs a call that may start a thread, such as a submission to a pool.
    ///
    /// @return false if the kernel has refused the thread
    public static boolean tryStart(Runnable call) {
        try {
            call.run();
            return true;
        } catch (OutOfMemoryError _) {
            // A full heap does not arrive here: -XX:+ExitOnOutOfMemoryError ends the daemon first.
            return false;
        }
    }
}
