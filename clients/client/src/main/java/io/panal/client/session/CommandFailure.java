package io.panal.client.session;

/// Signals that a client command has failed, with a message for the user and an exit code. Has no stack trace.
public final class CommandFailure extends Exception {
    private static final long serialVersionUID = 1L;

    private final int exitCode;

    private CommandFailure(String message, int exitCode) {
        super(message, null, false, false);
        this.exitCode = exitCode;
    }

    /// Creates a failure with a message for the user and exit code 1.
    public static CommandFailure because(String message) {
        return new CommandFailure(message, 1);
    }

    /// Creates a failure with a message for the user and a specific exit code.
    public static CommandFailure withExitCode(int exitCode, String message) {
        return new CommandFailure(message, exitCode);
    }

    /// Returns the message for the user, never null.
    public String text() {
        String message = getMessage();
        return message == null ? "" : message;
    }

    /// Returns the code with which the process should exit.
    public int exitCode() {
        return exitCode;
    }
}
