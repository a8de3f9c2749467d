package io.panal.containers.logs;

import java.time.Instant;
import java.util.Optional;

/// Selects lines of a container's log.
///
/// @param since only lines at or after this time
/// @param until only lines before this time; following ends there
/// @param tail only so many lines from the end of the log; negative for all
/// @param follow whether to continue with new lines until the container ends
public record LogQuery(
        boolean stdout, boolean stderr, Optional<Instant> since, Optional<Instant> until, long tail, boolean follow) {
    /// The whole log up to now.
    public static LogQuery all() {
        return new LogQuery(true, true, Optional.empty(), Optional.empty(), -1, false);
    }

    /// The whole log, and new lines until the container ends.
    public static LogQuery followAll() {
        return new LogQuery(true, true, Optional.empty(), Optional.empty(), -1, true);
    }

    /// So many lines from the end of a log that has ended.
    LogQuery withTail(long lines) {
        return new LogQuery(stdout, stderr, since, until, lines, false);
    }

    boolean matches(LogStream stream, Instant time) {
        return matches(stream) && !time.isBefore(since.orElse(Instant.MIN)) && time.isBefore(until.orElse(Instant.MAX));
    }

    private boolean matches(LogStream stream) {
        return switch (stream) {
            case STDOUT -> stdout;
            case STDERR -> stderr;
        };
    }
}
