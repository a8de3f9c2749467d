package io.panal.containers.lifecycle;

import io.panal.containers.plan.ContainersException;

/// Docker's exit codes for a command that could not be run (Engine 28).
public final class CommandExit {
    /// The file exists but cannot be run. Docker also uses this code if an `exec` fails for any other reason.
    public static final int CANNOT_RUN = 126;
    /// The file does not exist.
    public static final int NOT_FOUND = 127;
    /// The container could not be started for any other reason.
    public static final int NOT_STARTED = 128;

    private CommandExit() {}

    /// Whether a start failed because the command is missing or cannot be run.
    public static boolean isCausedByCommand(ContainersException failed) {
        return of(failed, NOT_STARTED) != NOT_STARTED;
    }

    /// runc says why only in words, and this is the one place that reads them.
    ///
    /// @param defaultCode the code if the failure has another reason than the command
    public static int of(ContainersException failure, int defaultCode) {
        String reason = failure.text();
        if (reason.contains("executable file not found") || reason.contains("no such file or directory")) {
            return NOT_FOUND;
        }
        return reason.contains("permission denied") || reason.contains("is a directory") ? CANNOT_RUN : defaultCode;
    }
}
