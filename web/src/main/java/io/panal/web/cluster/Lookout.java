package io.panal.web.cluster;

import io.panal.cli.client.DaemonAddress;
import io.panal.cli.client.EngineClient;
import io.panal.cli.client.HttpConnection;
import io.panal.cli.client.RequestPath;
import io.panal.cli.json.Json;
import io.panal.cli.json.JsonObject;
import java.io.IOException;
import java.io.InputStream;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Instant;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import tools.jackson.databind.node.ObjectNode;

/// Reads a cluster's state from one manager's Engine API. Use it in one thread.
final class Lookout implements AutoCloseable {
    private static final Logger LOG = System.getLogger(Lookout.class.getName());

    /// Docker has no events of type `task` and sends none. Panal sends them if a client asks for this type.
    private static final String EVENTS = RequestPath.of("/events")
            .filters(Map.of("type", List.of("node", "service", "network", "task")))
            .toString();

    private static final String NODES = "/nodes";

    private final EngineClient engine;
    private final Thread listening;
    private Map<String, ObjectNode> networks = Map.of();
    private List<JsonObject> services = List.of();
    private Map<String, List<ListedTask>> tasks = Map.of();
    private volatile boolean isDeaf;

    /// How much to read.
    enum Range {
        /// The leader, because no event reports its change.
        NODES,
        /// Everything that changes without an event in Docker.
        NODES_AND_TASKS,
        ALL
    }

    /// @param heard gets the type of each event on another thread, and an empty text after the last one
    Lookout(DaemonAddress manager, Consumer<String> heard) throws IOException {
        engine = new EngineClient(() -> new HttpConnection(manager), "");
        engine.version();
        listening = Thread.ofVirtual().name("cluster events").start(() -> listen(heard));
    }

    /// Checks that a manager answers for its cluster.
    ///
    /// @throws IOException if it does not, with a message for the user
    static DaemonAddress probed(DaemonAddress manager) throws IOException {
        try (var engine = new EngineClient(() -> new HttpConnection(manager), "")) {
            engine.list(NODES);
        }
        return manager;
    }

    private void listen(Consumer<String> heard) {
        try (InputStream stream = engine.stream(EVENTS);
                Json.Sequence events = Json.sequence(stream)) {
            for (Object event = events.next(); event != null; event = events.next()) {
                heard.accept(JsonObject.of(event).text("Type"));
            }
        } catch (IOException lost) {
            LOG.log(Level.DEBUG, () -> "events ended reason=%s".formatted(lost.getMessage()));
        }
        isDeaf = true;
        heard.accept("");
    }

    /// Whether the events have ended: the manager has stopped, or this program was too slow.
    boolean isDeaf() {
        return isDeaf;
    }

    /// @throws IOException if the manager does not answer, with a message for the user
    Sighting look(Range range, Picture last) throws IOException {
        Map<PicturePart, Map<String, ObjectNode>> parts = new EnumMap<>(PicturePart.class);
        parts.putAll(last.parts());
        parts.put(PicturePart.NODES, Drawing.nodes(engine.list(NODES)));
        if (range != Range.NODES) {
            tasks = engine.list("/tasks").stream()
                    .map(ListedTask::of)
                    .collect(Collectors.groupingBy(ListedTask::service));
        }
        if (range == Range.ALL) {
            services = engine.list("/services");
            networks = Drawing.networks(engine.list("/networks"));
            parts.put(PicturePart.NETWORKS, networks);
        }
        DownNodes down =
                DownNodes.of(parts.getOrDefault(PicturePart.NODES, Map.of()).values());
        Map<String, ObjectNode> drawnServices = new LinkedHashMap<>();
        Map<String, ObjectNode> drawnTasks = new LinkedHashMap<>();
        Map<String, ObjectNode> failures = new LinkedHashMap<>();
        for (JsonObject service : services) {
            List<ListedTask> own = tasks.getOrDefault(service.text("ID"), List.of());
            var health = new ServiceHealth(service, own, down, Instant.now());
            drawnServices.put(service.text("ID"), Drawing.service(service, health, networks));
            drawnTasks.putAll(Drawing.tasks(service, own, down));
            own.stream()
                    .filter(ListedTask::hasFailed)
                    .forEach(task -> failures.put(task.id(), Drawing.task(task, down)));
        }
        parts.put(PicturePart.SERVICES, drawnServices);
        parts.put(PicturePart.TASKS, drawnTasks);
        return new Sighting(new Picture(parts, Optional.empty()), failures);
    }

    @Override
    public void close() throws IOException {
        // Interrupting a read closes its connection.
        listening.interrupt();
        engine.close();
    }
}
