package io.panal.containers.logs;

import java.time.Instant;
import java.util.Optional;

/// Selects lines of a container's log, like the options of `docker logs`.
///
/// @param since the earliest time, inclusive
/// @param until the latest time, exclusive; following ends there
/// @param tail the number of lines from the end of the log; negative for all
/// @param follow whether to continue with new lines until the container exits
public record LogQuery(
        boolean stdout, boolean stderr, Optional<Instant> since, Optional<Instant> until, long tail, boolean follow) {
    /// Returns the query for all existing lines of stdout and stderr.
    public static LogQuery all() {
        return new LogQuery(true, true, Optional.empty(), Optional.empty(), -1, false);
    }

    /// Returns the query for all existing lines, and for new lines until the container exits.
    public static LogQuery followAll() {
        return new LogQuery(true, true, Optional.empty(), Optional.empty(), -1, true);
    }

    /// Returns a copy that selects the given number of last lines, without following.
    LogQuery withTail(long lines) {
        return new LogQuery(stdout, stderr, since, until, lines, false);
    }

    /// Returns whether a log line is from a selected stream, and lies between `since` and `until`.
    boolean matches(LogStream stream, Instant time) {
        return matches(stream) && !time.isBefore(since.orElse(Instant.MIN)) && time.isBefore(until.orElse(Instant.MAX));
    }

    /// Returns whether the query includes this stream, stdout or stderr.
    private boolean matches(LogStream stream) {
        return switch (stream) {
            case STDOUT -> stdout;
            case STDERR -> stderr;
        };
    }
}
