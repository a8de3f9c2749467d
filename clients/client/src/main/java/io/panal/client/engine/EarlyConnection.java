package io.panal.client.engine;

import io.panal.kernel.system.CommandThreads;
import io.panal.kernel.time.Stopwatch;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.FutureTask;

/// Opens a connection to a daemon on another thread, because a TLS handshake takes a new JVM about as long as
/// reading a compose file does.
final class EarlyConnection {
    /// The age from which the connection is not used, because a daemon soon closes a connection without a request.
    private static final Duration AGE_MAX = Duration.ofSeconds(2);

    private final DaemonAddress endpoint;
    private final Stopwatch age = Stopwatch.start();
    /// The open connection, or the failure to connect.
    private final FutureTask<EngineStreams> opening;

    EarlyConnection(DaemonAddress endpoint) {
        this.endpoint = endpoint;
        this.opening = new FutureTask<>(() -> EngineStreams.open(endpoint));
        Thread.ofPlatform().daemon().name("connect").start(opening);
    }

    /// Waits for the connection, or opens another if it is too old. The caller must close the result.
    EngineStreams take() throws IOException {
        if (opening.isDone() && age.hasReached(AGE_MAX)) {
            abandon();
            return EngineStreams.open(endpoint);
        }
        return CommandThreads.await(opening);
    }

    /// Closes the connection once it is open, without waiting. A failure no longer concerns anybody.
    void abandon() {
        Thread.ofPlatform().daemon().name("disconnect").start(new FutureTask<>(() -> {
            opening.get().closing().close();
            return true;
        }));
    }
}
