package io.panal.web.logs;

import io.panal.api.reason.RequestText;
import io.panal.api.request.Operation;
import io.panal.api.request.Operation.Verb;
import io.panal.client.engine.DaemonAddress;
import io.panal.client.engine.EngineClient;
import io.panal.client.engine.HttpConnection;
import io.panal.client.engine.RefusedException;
import io.panal.client.engine.RequestPath;
import io.panal.http.Exchange;
import io.panal.http.HttpRefusal;
import io.panal.web.http.JsonRecords;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/// Merges the logs of several services and tasks into one streamed response, because a browser opens only six
/// connections per host.
public final class MergedLogs {
    /// The maximum number of services and tasks whose logs one request may merge.
    public static final int SOURCES_MAX = 250;
    /// The time between keep-alive messages in the log stream to the browser.
    private static final Duration HEARTBEAT_INTERVAL = Duration.ofSeconds(5);

    /// The queue from the log readers to the response. The bound applies backpressure if the client is slow.
    private final BlockingQueue<LogMessage> messages = new ArrayBlockingQueue<>(32);

    /// The Engine API from which the logs are read.
    private final DaemonAddress manager;
    /// Selects whether new log lines keep streaming, as with `--follow`.
    private final boolean follows;

    private MergedLogs(DaemonAddress manager, boolean follows) {
        this.manager = manager;
        this.follows = follows;
    }

    /// Streams the requested logs as newline-delimited JSON. The query parameters are `service` and `task`, both
    /// repeatable, and the Engine API's `since`, `tail` and `follow`.
    ///
    /// @throws HttpRefusal 400 for an invalid name or more than 250 sources
    public static void respond(Exchange exchange, DaemonAddress manager) throws IOException {
        var logs = new MergedLogs(manager, exchange.query().isSet("follow"));
        List<RequestPath> paths = logs.logRequestPaths(exchange);
        ExecutorService readers = Executors.newVirtualThreadPerTaskExecutor();
        try {
            for (RequestPath path : paths) {
                readers.execute(() -> logs.readIntoQueue(path));
            }
            logs.streamQueue(new BufferedOutputStream(exchange.stream(200, "application/x-ndjson")), paths.size());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            if (!exchange.isClientGone()) {
                throw new InterruptedIOException("the server stops");
            }
        } catch (IOException broken) {
            if (!exchange.isClientGone()) {
                throw broken;
            }
        } finally {
            // Interrupting a read closes its connection.
            readers.shutdownNow();
            // The request must count against its limits until the readers have freed their buffers.
            readers.close();
        }
    }

    /// Builds an Engine API log request for each service and task in the browser's query.
    private List<RequestPath> logRequestPaths(Exchange exchange) throws HttpRefusal {
        List<RequestPath> paths = new ArrayList<>();
        for (String kind : List.of("service", "task")) {
            for (String id : exchange.query().all(kind)) {
                if (!id.matches("\\w[\\w.-]*")) {
                    throw new HttpRefusal(400, "\"%s\" is no name of a %s".formatted(id, kind));
                }
                paths.add(RequestPath.of(Verb.LOGS.of(kind), id)
                        .with("stdout", 1)
                        .with("stderr", 1)
                        .with("timestamps", 1)
                        .with("details", 1)
                        .with("follow", follows ? 1 : 0)
                        .with("since", exchange.query().first("since").orElse("0"))
                        .with("tail", exchange.query().first("tail").orElse("all")));
            }
        }
        if (paths.size() > SOURCES_MAX) {
            throw new HttpRefusal(400, RequestText.TOO_MANY_LOG_SOURCES.format(SOURCES_MAX));
        }
        return paths;
    }

    /// Reads one service's or task's log into the shared queue, followed by any error and an end marker.
    private void readIntoQueue(RequestPath path) {
        try {
            try (var engine = new EngineClient(() -> new HttpConnection(manager), "");
                    InputStream log = engine.stream(path)) {
                LogStreamParser.read(log, messages::put);
                // A daemon that shuts down closes a service's log stream without an error.
                if (follows && path.operation() == Operation.SERVICE_LOGS) {
                    messages.put(new LogMessage.Broken(RequestText.MANAGER_ENDED_LOG.format()));
                }
            } catch (RefusedException refused) {
                messages.put(new LogMessage.Missing(String.valueOf(refused.getMessage())));
            } catch (IOException lost) {
                String reason = RequestText.LOG_CONNECTION_BROKE.format(lost.getMessage());
                messages.put(follows ? new LogMessage.Broken(reason) : new LogMessage.Missing(reason));
            }
            messages.put(new LogMessage.End(true));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /// Writes queued messages and heartbeats until all sources have ended or a followed log is interrupted.
    private void streamQueue(OutputStream out, int sources) throws IOException, InterruptedException {
        long beatAt = System.nanoTime();
        int open = sources;
        while (open > 0) {
            if (System.nanoTime() - beatAt >= 0) {
                write(out, new LogMessage.Alive(Instant.now().toEpochMilli()));
                beatAt = System.nanoTime() + HEARTBEAT_INTERVAL.toNanos();
            }
            if (messages.isEmpty()) {
                out.flush();
            }
            LogMessage message = messages.poll(beatAt - System.nanoTime(), TimeUnit.NANOSECONDS);
            if (message instanceof LogMessage.End) {
                open--;
            } else if (message != null) {
                write(out, message);
            }
            if (message instanceof LogMessage.Broken) {
                out.flush();
                return;
            }
        }
        write(out, new LogMessage.End(true));
        out.flush();
    }

    /// Writes a log message as one line of JSON.
    private static void write(OutputStream out, LogMessage message) throws IOException {
        out.write(JsonRecords.JSON.writeValueAsBytes(message));
        out.write('\n');
    }
}
