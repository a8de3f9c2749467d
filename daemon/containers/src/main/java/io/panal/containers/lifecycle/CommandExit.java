package io.panal.containers.lifecycle;

import io.panal.containers.plan.ContainersException;

/// Docker's exit codes for a command that could not be run (Engine 28).
public final class CommandExit {
    /// The exit code for a command that exists but cannot be executed. Docker also uses this code if an `exec`
    /// fails for any other reason.
    public static final int CANNOT_RUN = 126;
    /// The exit code for a command whose executable does not exist.
    public static final int NOT_FOUND = 127;
    /// The exit code for a container that failed to start for a reason other than the command.
    public static final int NOT_STARTED = 128;

    private CommandExit() {}

    /// Returns whether a start failed because the command is missing or not executable.
    public static boolean isCausedByCommand(ContainersException failed) {
        return of(failed, NOT_STARTED) != NOT_STARTED;
    }

    /// Derives Docker's exit code from a failed start. runc reports the cause only as text, and only this method
    /// parses that text.
    ///
    /// @param defaultCode the code for a failure that the command did not cause
    public static int of(ContainersException failure, int defaultCode) {
        String reason = failure.text();
        if (reason.contains("executable file not found") || reason.contains("no such file or directory")) {
            return NOT_FOUND;
        }
        return reason.contains("permission denied") || reason.contains("is a directory") ? CANNOT_RUN : defaultCode;
    }
}
