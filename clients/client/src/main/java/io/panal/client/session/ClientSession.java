package io.panal.client.session;

import io.panal.client.engine.EngineClient;
import io.panal.client.engine.ParallelRequests;
import java.io.PrintStream;
import java.time.Duration;
import java.time.Instant;

/// The environment that the command line or a server provides to a client operation: the daemon connection, output
/// streams and a clock.
public interface ClientSession {
    /// Returns the Engine API client for the session's daemon. Nothing is sent before the first request.
    ///
    /// @throws CommandFailure if the daemon's address is invalid
    EngineClient engine() throws CommandFailure;

    /// Returns the executor that sends requests to the session's daemon in parallel.
    ParallelRequests requests() throws CommandFailure;

    /// Returns the stream for results, such as stdout.
    PrintStream out();

    /// Returns the stream for warnings and errors, such as stderr.
    PrintStream err();

    /// Returns whether [#out] writes to a terminal.
    boolean isTerminal();

    /// Returns which values a printed diff leaves out.
    Redaction redaction();

    /// Returns the current wall-clock time.
    Instant now();

    /// Returns the monotonic time since an arbitrary origin. Timeouts use this time, because the wall clock may be
    /// changed.
    Duration monotonicTime();

    /// Sleeps for `duration`, between two polls.
    void pause(Duration duration) throws InterruptedException;
}
