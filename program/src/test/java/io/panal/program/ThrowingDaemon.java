package io.panal.program;

import io.panal.kernel.system.LastingThreads;
import io.panal.kernel.system.ProcessSignals;
import java.util.Arrays;

/// Runs Panal's main program, and on SIGWINCH starts a [LastingThreads] thread that throws an exception.
final class ThrowingDaemon {
    private ThrowingDaemon() {}

    /// Installs the SIGWINCH handler and runs the program.
    ///
    /// @param words the launcher's path, followed by the program's arguments
    public static void main(String[] words) throws Exception {
        ProcessSignals.on(
                "WINCH",
                () -> LastingThreads.virtual("doomed").start(() -> {
                    throw new IllegalStateException("a bug");
                }));
        Main.main(Arrays.copyOfRange(words, 1, words.length));
    }
}
