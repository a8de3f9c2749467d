package io.panal.client.session;

import io.panal.client.engine.EngineClient;
import io.panal.client.engine.ParallelRequests;
import java.io.PrintStream;
import java.time.Duration;
import java.time.Instant;

/// What work on a swarm needs from whoever has asked for it: a daemon, a place to print, and time.
public interface ClientSession {
    /// The daemon. Nothing is sent before the first request.
    ///
    /// @throws CommandFailure if its address is invalid
    EngineClient engine() throws CommandFailure;

    /// Sends requests to the same daemon in parallel.
    ParallelRequests requests() throws CommandFailure;

    /// For results.
    PrintStream out();

    /// For warnings and errors.
    PrintStream err();

    /// Whether the output goes to a terminal.
    boolean isTerminal();

    /// Whether differences are printed without their values, because something was decrypted.
    default boolean isHidingValues() {
        return false;
    }

    Instant now();

    /// Monotonic time for timeouts, because the clock may be changed.
    Duration monotonicTime();

    /// Waits before checking again.
    void pause(Duration duration) throws InterruptedException;
}
