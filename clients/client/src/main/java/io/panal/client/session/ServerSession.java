package io.panal.client.session;

import io.panal.client.engine.DaemonAddress;
import io.panal.client.engine.EngineClient;
import io.panal.client.engine.HttpConnection;
import io.panal.client.engine.ParallelRequests;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.time.Instant;

/// A [ClientSession] for operations that a server runs on behalf of users. Connects to one fixed daemon, and
/// prints results and warnings to the same stream.
public final class ServerSession implements ClientSession, AutoCloseable {
    private final EngineClient engine;
    /// Sends requests to the daemon over several connections at once.
    private final ParallelRequests requests;
    /// Receives both results and warnings.
    private final PrintStream output;

    /// Creates a session with `daemon` that prints both results and warnings to `output`.
    public ServerSession(DaemonAddress daemon, PrintStream output) {
        this.engine = new EngineClient(() -> new HttpConnection(daemon), "");
        this.requests = new ParallelRequests(engine, ParallelRequests.CONNECTIONS);
        this.output = output;
    }

    @Override
    public EngineClient engine() {
        return engine;
    }

    @Override
    public ParallelRequests requests() {
        return requests;
    }

    @Override
    public PrintStream out() {
        return output;
    }

    @Override
    public PrintStream err() {
        return output;
    }

    @Override
    public boolean isTerminal() {
        return false;
    }

    @Override
    public Instant now() {
        return Instant.now();
    }

    @Override
    public Duration monotonicTime() {
        return Duration.ofNanos(System.nanoTime());
    }

    @Override
    public void pause(Duration duration) throws InterruptedException {
        Thread.sleep(duration);
    }

    @Override
    public void close() {
        try (engine;
                requests) {
            output.flush();
        } catch (IOException unclosed) {
            output.println(unclosed.getMessage());
        }
    }

    @Override
    public Redaction redaction() {
        return Redaction.VARIABLES;
    }
}
