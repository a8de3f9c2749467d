package io.panal.web.cluster;

import io.panal.api.reason.RequestText;
import io.panal.api.request.Operation;
import io.panal.client.engine.DaemonAddress;
import io.panal.client.engine.EngineClient;
import io.panal.client.engine.HttpConnection;
import io.panal.client.engine.RefusedException;
import io.panal.client.engine.RequestPath;
import io.panal.client.engine.Response;
import io.panal.client.json.Json;
import io.panal.client.json.JsonObject;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Holds the dashboard's HTTP connections to a manager: a connection for the event stream, and a connection for
/// each list. Not thread-safe; no instance method blocks.
///
/// Requests name no API version, because negotiating a version would cost another round trip.
final class ManagerConnection implements AutoCloseable {
    private static final Logger LOG = System.getLogger(ManagerConnection.class.getName());

    /// The request for the events of nodes, services, networks and tasks. Docker has no events of type `task`;
    /// Panal sends such events if a client asks for that type.
    private static final RequestPath EVENTS = RequestPath.of(Operation.SYSTEM_EVENTS)
            .filters(Map.of("type", List.of("node", "service", "network", "task")));

    /// The address of the manager's Engine API.
    private final DaemonAddress manager;
    /// Receives the manager's events, list responses and connection failures, on background threads.
    private final BiConsumer<ManagerConnection, Notification> listener;
    /// Runs the readers of the event stream and of each list.
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    /// The pending list queries, with a queue each for nodes, services, tasks and networks.
    private final Map<PicturePart, BlockingQueue<ListQuery>> queryQueues = Stream.of(PicturePart.values())
            .collect(Collectors.toUnmodifiableMap(part -> part, _ -> new LinkedBlockingQueue<>()));
    /// The background job that reads the current `/events` stream, if opened.
    private Optional<Future<?>> eventStream = Optional.empty();

    /// An event, a response or a failure on the connections to a manager.
    sealed interface Notification {
        /// Reports that the event stream is open, so that no event is missed from now on.
        ///
        /// @param isPanal whether the manager runs Panal and not Docker
        record Listening(boolean isPanal) implements Notification {}

        /// Reports an engine event after which the dashboard must refetch a cached list of swarm objects.
        ///
        /// @param service the ID of the affected service, or of the affected task's service; otherwise empty
        record Changed(PicturePart part, String service) implements Notification {}

        /// Delivers the objects that the manager has returned for a list query.
        record ListReceived(ListQuery question, List<JsonObject> response) implements Notification {}

        /// Reports that a query failed with status 404, because a service in the filter has been removed.
        record ServiceNotFound(ListQuery.OfServices question) implements Notification {}

        /// Reports that a connection to the manager has failed or ended.
        ///
        /// @param failure the failure, with a message for the user
        record Lost(IOException failure) implements Notification {}
    }

    /// Starts a thread for each list, which waits for queries.
    ///
    /// @param listener the callback, which runs on other threads, even shortly after [#close]
    ManagerConnection(DaemonAddress manager, BiConsumer<ManagerConnection, Notification> listener) {
        this.manager = manager;
        this.listener = listener;
        queryQueues.values().forEach(waiting -> threads.execute(() -> processQueries(waiting)));
    }

    /// Checks that a manager responds for the cluster, by listing the manager nodes, and returns the same address.
    ///
    /// @throws IOException if the request fails, with a message for the user
    static DaemonAddress probe(DaemonAddress manager) throws IOException {
        try (var connection = new HttpConnection(manager)) {
            get(connection, new ListQuery.ManagerNodes().path()).body().readAllBytes();
        }
        return manager;
    }

    /// Sends a GET request to the Engine API, and throws on an error status.
    private static Response get(HttpConnection connection, RequestPath path) throws IOException {
        return EngineClient.requireSuccess(connection.send("GET", path.toString(), "", new byte[0]));
    }

    /// Returns the address of the manager's Engine API.
    DaemonAddress manager() {
        return manager;
    }

    /// Queues a list query without blocking. The listener receives the response.
    void submit(ListQuery question) {
        Optional.ofNullable(queryQueues.get(question.part())).orElseThrow().add(question);
    }

    /// Opens the event stream in the background. A previous stream is closed once the new stream is open.
    void openEventStream() {
        Optional<Future<?>> previous = eventStream;
        eventStream = Optional.of(threads.submit(() -> readEvents(previous)));
    }

    /// Opens the manager's `/events` stream, cancels the previous stream, and passes changes to the listener until
    /// the stream ends.
    private void readEvents(Optional<Future<?>> previous) {
        try (var connection = new HttpConnection(manager)) {
            Response stream = get(connection, EVENTS);
            listener.accept(
                    this,
                    new Notification.Listening(
                            stream.headers().getOrDefault("server", "").startsWith("Panal/")));
            previous.ifPresent(other -> other.cancel(true));
            Json.Sequence events = Json.sequence(stream.body());
            for (Object event = events.next(); event != null; event = events.next()) {
                toNotification(JsonObject.of(event)).ifPresent(change -> listener.accept(this, change));
            }
            reportFailure(new IOException(RequestText.MANAGER_ENDED_EVENTS.format()));
        } catch (IOException lost) {
            reportFailure(lost);
        }
    }

    /// Converts an Engine API event to a notice that a cached list is stale; empty for an irrelevant event.
    private static Optional<Notification> toNotification(JsonObject event) {
        boolean isAttachment = List.of("connect", "disconnect").contains(event.text("Action"));
        return switch (event.text("Type")) {
            case "node" -> Optional.of(new Notification.Changed(PicturePart.NODES, ""));
            case "service" -> Optional.of(new Notification.Changed(PicturePart.SERVICES, event.text("Actor.ID")));
            case "task" ->
                Optional.of(new Notification.Changed(PicturePart.TASKS, event.text("Actor.Attributes.service")));
            case "network" ->
                isAttachment ? Optional.empty() : Optional.of(new Notification.Changed(PicturePart.NETWORKS, ""));
            default -> Optional.empty();
        };
    }

    /// Executes queued list queries in order on one connection, until a failure or an interrupt.
    private void processQueries(BlockingQueue<ListQuery> waiting) {
        try (var connection = new HttpConnection(manager)) {
            while (true) {
                listener.accept(this, executeQuery(connection, waiting.take()));
            }
        } catch (IOException lost) {
            reportFailure(lost);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /// Fetches a list from the Engine API. Returns `ServiceNotFound` if a service in the filter was removed.
    private static Notification executeQuery(HttpConnection connection, ListQuery question) throws IOException {
        try {
            return new Notification.ListReceived(
                    question,
                    CompactLists.read(
                            question.part(), get(connection, question.path()).body()));
        } catch (RefusedException refused) {
            if (refused.isNotFound() && question instanceof ListQuery.OfServices some) {
                return new Notification.ServiceNotFound(some);
            }
            throw refused;
        }
    }

    /// Notifies the listener of a lost connection, unless the connection was cancelled on purpose.
    private void reportFailure(IOException failure) {
        LOG.log(Level.DEBUG, () -> "connection to manager ended reason=%s".formatted(failure.getMessage()));
        if (!Thread.currentThread().isInterrupted()) {
            listener.accept(this, new Notification.Lost(failure));
        }
    }

    @Override
    public void close() {
        // Interrupting a read closes its connection.
        threads.shutdownNow();
    }
}
