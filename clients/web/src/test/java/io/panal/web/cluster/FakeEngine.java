package io.panal.web.cluster;

import io.panal.client.engine.DaemonAddress;
import io.panal.client.json.Json;
import io.panal.client.json.JsonObject;
import io.panal.http.Call;
import io.panal.http.ClientLimits;
import io.panal.http.Exchange;
import io.panal.http.HttpServer;
import io.panal.http.Router;
import java.io.Closeable;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/// A fake Engine API server that serves the nodes, services, tasks and events that a test provides.
public final class FakeEngine implements Closeable {
    public final Map<String, List<Map<String, Object>>> lists = new ConcurrentHashMap<>();
    final List<String> listRequests = new CopyOnWriteArrayList<>();
    /// The delay before each response to a list request.
    volatile Duration delay = Duration.ZERO;

    /// Releases all delayed responses when the server is closed.
    private final CountDownLatch closed = new CountDownLatch(1);

    private final List<BlockingQueue<String>> listeners = new CopyOnWriteArrayList<>();
    private final HttpServer server;
    private final DaemonAddress endpoint;

    public FakeEngine() throws IOException {
        var router = new Router(this::respond)
                .on("HEAD", "/_ping", call -> call.exchange().respondEmpty(200))
                .on("GET", "/events", this::events);
        for (String list : List.of("nodes", "services", "tasks", "networks", "panal/events")) {
            router.on("GET", "/" + list, call -> list(call, list));
        }
        server = new HttpServer(router, ClientLimits.standard(), Map.of("Api-Version", "1.41"));
        var address = server.listenTcp(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        endpoint = DaemonAddress.parse("tcp://127.0.0.1:" + address.getPort(), Optional.empty());
    }

    public DaemonAddress endpoint() {
        return endpoint;
    }

    private void list(Call call, String list) throws IOException {
        String filters = call.query().text("filters");
        listRequests.add(list + filters);
        JsonObject desired = filters.isEmpty()
                ? JsonObject.empty()
                : JsonObject.of(Json.read(filters.getBytes(StandardCharsets.UTF_8)));
        List<Map<String, Object>> found = lists.getOrDefault(list, List.of()).stream()
                .filter(object -> !desired.has("id") || filters.contains(object.get("ID") + "\""))
                .filter(object -> !desired.has("service") || filters.contains(object.get("ServiceID") + "\""))
                .toList();
        try {
            boolean _ = closed.await(delay.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException();
        }
        call.exchange().respondJson(200, Json.compact(found).getBytes(StandardCharsets.UTF_8));
    }

    private void respond(Call call) throws IOException {
        String body = new String(call.exchange().bodyBytes(), StandardCharsets.UTF_8);
        call.exchange().respond(201, "text/plain", (call.exchange() + " " + body).getBytes(StandardCharsets.UTF_8));
    }

    private void events(Call call) throws IOException {
        var events = new LinkedBlockingQueue<String>();
        listeners.add(events);
        try (OutputStream out = call.exchange().stream(200, Exchange.JSON)) {
            out.flush();
            while (true) {
                out.write(events.take().getBytes(StandardCharsets.UTF_8));
                out.flush();
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException();
        }
    }

    /// Emits an `update` event about a service or a task of the service to all event subscribers.
    ///
    /// @param type the event's type, `service` or `task`
    void emitEvent(String type, String service) {
        var actor = Map.of("ID", "id-" + service, "Attributes", Map.of("service", "id-" + service));
        String event = Json.compact(Map.of("Type", type, "Action", "update", "Actor", actor));
        listeners.forEach(events -> events.add(event + "\n"));
    }

    static Map<String, Object> node(String name, String state, boolean leads) {
        return Map.of(
                "ID", "id-" + name,
                "Description", Map.of("Hostname", name, "Resources", Map.of("NanoCPUs", 2_000_000_000L)),
                "Spec", Map.of("Role", "manager", "Availability", "active"),
                "Status", Map.of("State", state, "Addr", "10.0.0.1"),
                "ManagerStatus", Map.of("Leader", leads, "Reachability", "reachable"));
    }

    static Map<String, Object> service(String name, int replicas) {
        return Map.of(
                "ID",
                "id-" + name,
                "Spec",
                Map.of(
                        "Name", name,
                        "Mode", Map.of("Replicated", Map.of("Replicas", replicas)),
                        "TaskTemplate", Map.of("ContainerSpec", Map.of("Image", "nginx:1@sha256:12"))));
    }

    /// Returns the Engine API representation of a task of the service `web`.
    ///
    /// @param id the task's ID, also used in the creation time, so that later IDs are newer tasks
    static Map<String, Object> task(String id, int slot, String node, String state) {
        Map<String, Object> task = new LinkedHashMap<>();
        task.put("ID", id);
        task.put("ServiceID", "id-web");
        task.put("Slot", slot);
        task.put("NodeID", "id-" + node);
        task.put("CreatedAt", "2026-01-01T00:00:00." + id + "Z");
        task.put("DesiredState", state.equals("failed") ? "shutdown" : "running");
        task.put("Status", Map.of("State", state, "Err", state.equals("failed") ? "exit 1" : ""));
        task.put("Spec", Map.of("ContainerSpec", Map.of("Image", "nginx:1@sha256:12")));
        return task;
    }

    void set(String list, List<Map<String, Object>> objects) {
        lists.put(list, new ArrayList<>(objects));
    }

    @Override
    public void close() throws IOException {
        closed.countDown();
        server.close();
    }
}
