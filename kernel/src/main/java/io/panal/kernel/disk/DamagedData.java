package io.panal.kernel.disk;

/// Describes damaged data for a log.
public final class DamagedData {
    private static final int REASON_LENGTH_MAX = 300;

    private DamagedData() {}

    /// The beginning of a failure's first line. A parser's message has several lines, and may quote the data.
    public static String reason(Exception failure) {
        String message = failure.getMessage() == null ? failure.toString() : failure.getMessage();
        String line = message.lines().findFirst().orElse("");
        return line.substring(0, Math.min(line.length(), REASON_LENGTH_MAX));
    }
}
