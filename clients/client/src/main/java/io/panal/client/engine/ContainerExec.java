package io.panal.client.engine;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.panal.api.request.Operation;
import io.panal.client.json.Json;
import io.panal.client.json.JsonObject;
import io.panal.client.view.ExecutionView;
import io.panal.kernel.system.Interrupts;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Map;

/// A process that runs in a container through the Engine API's exec, with attached streams.
///
/// One thread may read while another thread writes and a third resizes.
public final class ContainerExec implements Closeable {
    /// The time between two requests for an exit code that the daemon does not know yet.
    private static final Duration EXIT_POLL_INTERVAL = Duration.ofMillis(50);
    /// The number of requests for the exit code, after which the process counts as still running.
    private static final int EXIT_POLLS_MAX = 40;

    private final DaemonAddress daemon;
    /// The negotiated API version.
    private final String version;
    /// The ID of the exec instance.
    private final String id;
    /// The connection that carries the process's input and output.
    private final HttpConnection connection;
    /// The raw streams of the connection.
    private final EngineStreams streams;

    private ContainerExec(DaemonAddress daemon, HttpConnection connection, String container, JsonObject spec)
            throws IOException {
        var engine = new EngineClient(() -> connection, "");
        this.daemon = daemon;
        this.connection = connection;
        this.version = engine.version();
        this.id = engine.post(
                        RequestPath.of(Operation.CONTAINER_EXEC, container),
                        spec.copy()
                                .put("AttachStdout", true)
                                .put("AttachStderr", true)
                                .map())
                .id();
        this.streams = connection.upgrade(
                "/v" + version + RequestPath.of(Operation.EXEC_START, id),
                Json.compact(Map.of("Tty", spec.isTrue("Tty"))).getBytes(UTF_8));
    }

    /// Starts a process in a running container.
    ///
    /// @param container the name or ID of a container or task
    /// @param spec the body of the API's request that creates an exec instance
    public static ContainerExec start(DaemonAddress daemon, String container, JsonObject spec) throws IOException {
        var connection = new HttpConnection(daemon);
        try {
            return new ContainerExec(daemon, connection, container, spec);
        } catch (IOException failure) {
            connection.close();
            throw failure;
        }
    }

    /// Returns the process's output: raw with a terminal, and otherwise in Docker's multiplexed frames.
    public InputStream output() {
        return streams.in();
    }

    /// Sends the first `count` bytes to the process's stdin.
    public void write(byte[] bytes, int count) throws IOException {
        streams.out().write(bytes, 0, count);
        streams.out().flush();
    }

    /// Closes the process's stdin. The output stays readable.
    public void closeInput() throws IOException {
        streams.halfClosing().close();
    }

    /// Sets the size of the process's terminal, in characters.
    public void resize(int columns, int rows) throws IOException {
        try (EngineClient engine = connect()) {
            engine.post(
                    RequestPath.of(Operation.EXEC_RESIZE, id).with("w", columns).with("h", rows), null);
        }
    }

    /// Returns the process's exit code, after the output has ended.
    ///
    /// @throws IOException if the process still runs, because the connection was lost or detached
    public int awaitExitCode() throws IOException {
        try (EngineClient engine = connect()) {
            for (int poll = 0; poll < EXIT_POLLS_MAX; poll++) {
                ExecutionView state = new ExecutionView(engine.get(Operation.EXEC_INSPECT, id));
                if (!state.isRunning() && state.hasExitCode()) {
                    return (int) state.exitCode();
                }
                Thread.sleep(EXIT_POLL_INTERVAL);
            }
        } catch (InterruptedException _) {
            throw Interrupts.failure("interrupted while waiting for the exit code");
        }
        throw new IOException("the connection has ended, but the command still runs in the container");
    }

    /// Returns a client with a new connection, because the daemon closes an idle one during a long shell session.
    private EngineClient connect() {
        return new EngineClient(() -> new HttpConnection(daemon), version);
    }

    @Override
    public void close() throws IOException {
        connection.close();
    }
}
