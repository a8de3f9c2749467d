package io.panal.kernel.disk;

/// Shortens the error from parsing corrupt stored data to one line for the daemon's log.
public final class DamagedData {
    /// Limits the characters of a parse error that are logged.
    private static final int REASON_LENGTH_MAX = 300;

    private DamagedData() {}

    /// Returns the first line of an exception's message, cut to 300 characters. A parser's message has several
    /// lines, and may quote the data.
    public static String reason(Exception failure) {
        String message = failure.getMessage() == null ? failure.toString() : failure.getMessage();
        String line = message.lines().findFirst().orElse("");
        return line.substring(0, Math.min(line.length(), REASON_LENGTH_MAX));
    }
}
