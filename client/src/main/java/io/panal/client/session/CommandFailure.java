package io.panal.client.session;

/// A command failed. The message is for the user.
public final class CommandFailure extends Exception {
    private static final long serialVersionUID = 1L;

    private final int exitCode;

    private CommandFailure(String message, int exitCode) {
        super(message, null, false, false);
        this.exitCode = exitCode;
    }

    /// A failure with exit code 1.
    public static CommandFailure because(String message) {
        return new CommandFailure(message, 1);
    }

    /// A failure with this exit code.
    public static CommandFailure withExitCode(int exitCode, String message) {
        return new CommandFailure(message, exitCode);
    }

    /// The text, never null.
    public String text() {
        String message = getMessage();
        return message == null ? "" : message;
    }

    /// The program's exit code.
    public int exitCode() {
        return exitCode;
    }
}
