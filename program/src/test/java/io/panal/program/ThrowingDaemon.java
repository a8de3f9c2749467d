package io.panal.program;

import io.panal.kernel.system.LastingThreads;
import io.panal.kernel.system.ProcessSignals;
import java.util.Arrays;

/// The program, with one more lasting thread, which throws at the signal WINCH.
final class ThrowingDaemon {
    private ThrowingDaemon() {}

    /// @param words the launcher's path, then the program's arguments
    public static void main(String[] words) throws Exception {
        ProcessSignals.on(
                "WINCH",
                () -> LastingThreads.virtual("doomed").start(() -> {
                    throw new IllegalStateException("a bug");
                }));
        Main.main(Arrays.copyOfRange(words, 1, words.length));
    }
}
