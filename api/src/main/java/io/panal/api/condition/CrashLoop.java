package io.panal.api.condition;

/// Defines a crash loop. A crash is the end of a task, by itself, before it has run for a minute.
public final class CrashLoop {
    private CrashLoop() {}

    /// Returns whether so many crashes in a row, in one slot, are a loop.
    public static boolean isLoop(int crashes) {
        return crashes >= 2;
    }

    /// Returns whether a loop has outlasted one more attempt, which fails a release.
    public static boolean isPersistent(int crashes) {
        return isLoop(crashes - 1);
    }
}
