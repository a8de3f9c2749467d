package io.panal.node.engine.cluster;

import io.panal.api.host.CreateExecution;
import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.User;
import io.panal.api.reason.AccessText;
import io.panal.api.reason.RequestText;
import io.panal.api.reason.RightsText;
import io.panal.api.request.Operation;
import io.panal.api.setting.Access;
import io.panal.consensus.link.ByteStream;
import io.panal.containers.specification.Volumes;
import io.panal.core.engine.HostRequests;
import io.panal.core.engine.TaskNames;
import io.panal.core.store.View;
import io.panal.gate.Caller;
import io.panal.http.Call;
import io.panal.http.ClientGoneException;
import io.panal.http.Duplex;
import io.panal.http.Exchange;
import io.panal.http.HttpRefusal;
import io.panal.http.OutboundRequest;
import io.panal.http.ParsedResponse;
import io.panal.kernel.system.Interrupts;
import io.panal.node.engine.formats.JsonBodies;
import io.panal.node.engine.formats.LogFrames;
import io.panal.node.host.ContainerLookup;
import io.panal.node.swarm.NodeEngines;
import io.panal.node.swarm.Swarm;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;

/// Lets a manager's clients access task containers on other nodes, for `docker exec`, `logs`, `top`, `stats`,
/// `inspect`, `cp` and `attach`.
///
/// Forwards the request to the task's node, and returns the response as validated by [RelayedResponse].
public final class RemoteTasks {
    private static final System.Logger LOG = System.getLogger(RemoteTasks.class.getName());

    /// The HTTP header by which a manager marks a relayed request of a non-admin user. Set only for operations
    /// that require the `deploy` role.
    private static final String DEPLOYER_HEADER = Caller.DEPLOYER_HEADER;

    /// The number of relayed `docker exec` instances to track before evicting the oldest.
    private static final int EXEC_INSTANCES_MAX = 1000;
    /// The buffer size for forwarding stdin to another node.
    private static final int CHUNK_BYTES = 32 << 10;

    /// Finds containers on this node by name or ID.
    private final ContainerLookup containers;
    private final Swarm swarm;
    /// Opens connections to the Engine API of other nodes.
    private final NodeEngines engines;
    /// The per-node locks that allow only a single response from each node to be parsed at a time.
    private final Map<Id<Node>, ReentrantLock> parseLocks = new ConcurrentHashMap<>();
    /// The most recent exec instances that were created through this manager, by exec ID.
    private final Map<String, RemoteExec> execInstances = new LinkedHashMap<>() {
        @Override
        protected boolean removeEldestEntry(Map.Entry<String, RemoteExec> eldest) {
            return size() > EXEC_INSTANCES_MAX;
        }
    };

    /// Creates a relay that finds tasks in the swarm's state, and reaches other nodes through `engines`.
    public RemoteTasks(ContainerLookup containers, Swarm swarm, NodeEngines engines) {
        this.containers = containers;
        this.swarm = swarm;
        this.engines = engines;
    }

    /// The node and URL to which a request is relayed.
    ///
    /// @param container the container ID; empty for a request about an exec instance
    /// @param target the path and query on that node
    private record Destination(Id<Node> node, String container, String target) {}

    /// An exec instance that was created on a task's node through this manager.
    ///
    /// @param creator the non-admin user who created the instance; empty for an administrator
    /// @param streamFailure the error message if the connection broke during the execution
    private record RemoteExec(Id<Node> node, Optional<User> creator, Optional<String> streamFailure) {}

    /// Returns whether this node may serve a container request that a manager has relayed. Only operations on
    /// swarm tasks are allowed, so the request must not name a standalone container.
    public boolean isAboutTask(Call call) {
        return isTaskOperation()
                && Optional.ofNullable(call.names().get("name"))
                        .flatMap(containers::find)
                        .filter(container -> !container.isOfTask())
                        .isEmpty();
    }

    /// Rejects a non-admin user's relayed request with 403 if the container has a volume with driver options. The
    /// manager has validated the spec, but only this node can see the options of a pre-existing volume.
    public void requireOpenToCaller(Call call) throws IOException {
        if (call.exchange().header(DEPLOYER_HEADER).isEmpty() || !call.names().containsKey("name")) {
            return;
        }
        Optional<String> volume = Volumes.firstWithOptions(containers.require(call.name("name")));
        if (volume.isPresent()) {
            throw new HttpRefusal(403, RightsText.DRIVER_OPTIONS_NEED_ADMINISTRATOR.format(volume.get()));
        }
    }

    /// Returns whether the current request is of a kind that can be relayed to a task's node, such as exec or
    /// logs.
    private static boolean isTaskOperation() {
        return Caller.current()
                .operation()
                .filter(operation -> operation.place() == Operation.Place.TASK)
                .isPresent();
    }

    /// Relays a request about a task's container to the task's node. A non-admin user's request is always relayed
    /// to the node of the authorized task, even if that is this node.
    ///
    /// @return false if the request is about something else
    /// @throws HttpRefusal if the task's node does not respond
    public boolean respond(Call call) throws IOException {
        Exchange exchange = call.exchange();
        Optional<Destination> destination = !isTaskOperation()
                ? Optional.empty()
                : call.names().containsKey("id") ? findExecDestination(call) : findContainerDestination(call);
        if (destination.isEmpty()) {
            return false;
        }
        Destination there = destination.get();
        if (exchange.path().matches(".*/(archive|export|logs|attach|start|forward)")
                && !exchange.query().isSet("follow")) {
            exchange.allowHalfClose();
        }
        InputStream body = checkedBody(call);
        try (ByteStream stream = connect(there.node(), isInspection(exchange))) {
            sendRequest(exchange, there.target(), body, stream);
            relayResponse(call, stream, there);
        } catch (InterruptedException _) {
            throw Interrupts.failure("context canceled");
        }
        return true;
    }

    /// Returns the request body, after rejecting a privileged exec by a non-admin user.
    private static InputStream checkedBody(Call call) throws IOException {
        Optional<User> user = Caller.current().nonAdminUser();
        if (user.isEmpty() || !Caller.current().operation().equals(Optional.of(Operation.CONTAINER_EXEC))) {
            return call.exchange().body();
        }
        String text = JsonBodies.readString(call);
        if (HostRequests.read(text, CreateExecution.class).body().privileged()) {
            throw new HttpRefusal(
                    403, AccessText.NEEDS_ADMINISTRATOR.format(user.get().name(), "Privileged"));
        }
        return new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8));
    }

    /// Returns whether the request inspects a container or an exec instance.
    private static boolean isInspection(Exchange exchange) {
        return exchange.path().endsWith("/json");
    }

    /// Opens a stream to a node's Engine API, or fails with 503.
    ///
    /// @param isInspection whether to fail with 404 instead, because only then `docker inspect` tries other kinds
    ///     of objects
    private ByteStream connect(Id<Node> node, boolean isInspection) throws IOException, InterruptedException {
        try {
            return engines.connect(node);
        } catch (IOException unreachable) {
            throw new HttpRefusal(
                    isInspection ? 404 : 503, RequestText.TASK_ON_SILENT_NODE.format(node, unreachable.getMessage()));
        }
    }

    /// Returns the node and URL of the requested exec instance; empty unless this manager relayed the instance's
    /// creation.
    private Optional<Destination> findExecDestination(Call call) throws HttpRefusal {
        Optional<RemoteExec> known;
        synchronized (execInstances) {
            known = Optional.ofNullable(execInstances.get(call.name("id")));
        }
        Optional<User> user = Caller.current().nonAdminUser();
        if (user.isPresent() && !known.flatMap(RemoteExec::creator).equals(user)) {
            throw new HttpRefusal(404, "No such exec instance: " + call.name("id"));
        }
        // The client reads the exit code from this response, and treats a still running exec as a success.
        Optional<String> breakage = known.flatMap(RemoteExec::streamFailure);
        if (breakage.isPresent()) {
            throw new HttpRefusal(503, breakage.get());
        }
        return known.map(command -> new Destination(command.node(), "", rewriteTarget(call, call.name("id"))));
    }

    /// Returns the request's path and query with the given ID in place of the client's name for the object.
    private static String rewriteTarget(Call call, String id) {
        return "/v" + call.version()
                + Caller.current().operation().orElseThrow().path(id)
                + call.exchange().target().substring(call.exchange().path().length());
    }

    /// Returns the node and URL of the requested task container, or empty if the request is handled locally.
    private Optional<Destination> findContainerDestination(Call call) throws HttpRefusal {
        Exchange exchange = call.exchange();
        Optional<View> view = Caller.current().view().or(swarm::localView);
        String name = call.name("name");
        if (view.isEmpty() || (Caller.current().nonAdminUser().isEmpty() && containers.has(name))) {
            return Optional.empty();
        }
        Optional<TaskNames.Found> task = TaskNames.find(view.get(), name);
        // `docker inspect TASK` first looks for a container, but the user wants to see the task. `docker exec` and
        // `docker logs` begin with the same request.
        if (isInspection(exchange)
                && task.filter(found -> found.task().id().value().startsWith(name))
                        .isPresent()) {
            throw new HttpRefusal(
                    404,
                    "No such container: %s. That is a task: use its name in `docker service ps`, or its container %.12s"
                            .formatted(name, task.get().container()));
        }
        return task.map(found -> new Destination(
                found.task().nodeId().orElseThrow(), found.container(), rewriteTarget(call, found.container())));
    }

    /// Sends the client's request to the node, with the container ID in place of the name.
    private static void sendRequest(Exchange exchange, String target, InputStream body, ByteStream stream)
            throws IOException, InterruptedException {
        boolean hasBody = exchange.header("Content-Length")
                        .filter(length -> !length.equals("0"))
                        .isPresent()
                || exchange.header("Transfer-Encoding").isPresent();
        var request = new OutboundRequest(exchange.method(), target)
                .withHeader(Caller.HEADER, Caller.current().name());
        if (Caller.isLimited() && Caller.current().operation().orElseThrow().right() == Access.Right.DEPLOY) {
            request.withHeader(DEPLOYER_HEADER, "true");
        }
        for (String name : List.of("Content-Type", "Upgrade")) {
            exchange.header(name).ifPresent(value -> request.withHeader(name, value));
        }
        request.send(hasBody ? Optional.of(body) : Optional.empty(), stream::send);
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    /// Reads and validates another node's HTTP response, and forwards the response to the client.
    private void relayResponse(Call call, ByteStream stream, Destination destination) throws IOException {
        Exchange exchange = call.exchange();
        String action = call.path().substring(call.path().lastIndexOf('/') + 1);
        try (var response = new ParsedResponse(() -> receive(stream), exchange.method())) {
            var relayed = new RelayedResponse(response, action);
            Optional<byte[]> json = validateResponse(relayed, destination);
            if (relayed.isDuplex()) {
                relayStreams(call, relayed, stream, destination.node());
            } else if (json.isPresent()) {
                exchange.respondJson(response.status(), json.get());
            } else {
                relayed.forwardTo(exchange);
            }
            awaitEnd(stream);
        } catch (HttpRefusal | ClientGoneException | InterruptedIOException passed) {
            throw passed;
        } catch (IOException broken) {
            throw new HttpRefusal(503, recordBrokenConnection(call, destination.node(), broken));
        }
    }

    /// Validates a node's response under a per-node lock, because parsing needs many times the response's size in
    /// memory.
    ///
    /// @return the JSON body for the client, for an exec creation or a container inspection
    private Optional<byte[]> validateResponse(RelayedResponse response, Destination destination) throws IOException {
        ReentrantLock lock = parseLocks.computeIfAbsent(destination.node(), _ -> new ReentrantLock());
        try {
            lock.lockInterruptibly();
        } catch (InterruptedException _) {
            throw Interrupts.failure("context canceled");
        }
        try {
            response.validate();
            if (response.action().equals("exec")) {
                String id = response.readObjectWithId("[0-9a-f]{64}").path("Id").asString();
                registerExec(id, destination.node());
                return Optional.of(ascii("{\"Id\":\"%s\"}\n".formatted(id)));
            }
            return response.action().equals("json") && !destination.container().isEmpty()
                    ? Optional.of((response.readObjectWithId(destination.container()) + "\n")
                            .getBytes(StandardCharsets.UTF_8))
                    : Optional.empty();
        } finally {
            lock.unlock();
        }
    }

    /// Forwards the stdin and output of an attach or exec between the client and the task's node.
    private void relayStreams(Call call, RelayedResponse response, ByteStream stream, Id<Node> node)
            throws IOException {
        Exchange exchange = call.exchange();
        try (Duplex client = exchange.upgrade(response.contentType())) {
            Thread input = startInput(
                    exchange, client, stream, exchange.header("Upgrade").isPresent());
            try {
                response.copy(client.output());
            } catch (ClientGoneException | InterruptedIOException gone) {
                throw gone;
            } catch (IOException | RuntimeException broken) {
                String reason = recordBrokenConnection(call, node, broken);
                // A raw terminal stream has no way to carry an error.
                if (response.contentType().equals(LogFrames.MULTIPLEXED)) {
                    new LogFrames(client.output(), false).fail(reason);
                }
            } finally {
                input.interrupt();
            }
        }
    }

    /// Waits until the node ends the stream, because closing earlier would abort the stream.
    private static void awaitEnd(ByteStream stream) {
        try {
            var _ = receive(stream);
        } catch (IOException late) {
            LOG.log(Level.DEBUG, () -> "a stream broke after its response reason=" + late.getMessage());
        }
    }

    /// Blocks for the next bytes from another node; empty at the end of the stream.
    static Optional<byte[]> receive(ByteStream stream) throws IOException {
        return Interrupts.callOrFail(stream::receive, "context canceled");
    }

    /// Starts the thread that forwards the client's stdin to the node. If the client disconnects, the relay ends
    /// only after the earlier input has been delivered.
    private static Thread startInput(Exchange exchange, Duplex client, ByteStream stream, boolean isUpgraded) {
        Thread handler = Thread.currentThread();
        exchange.setDisconnectListener(() -> {});
        return Thread.ofVirtual().name("remote-input").start(() -> {
            sendInput(client.input(), stream, isUpgraded);
            exchange.setDisconnectListener(handler::interrupt);
        });
    }

    /// Logs that the connection to a node broke, and marks a started exec instance as failed.
    ///
    /// @return the error message for the client
    private String recordBrokenConnection(Call call, Id<Node> node, Exception broken) {
        String reason = "the output is incomplete, because the connection to node %s broke: %s; see `docker node ls`"
                .formatted(node, broken.getMessage());
        LOG.log(Level.INFO, () -> "relayed request broke request=\"%s\" reason=%s".formatted(call.exchange(), reason));
        if (call.path().endsWith("/start")) {
            synchronized (execInstances) {
                execInstances.put(
                        call.name("id"), new RemoteExec(node, Caller.current().nonAdminUser(), Optional.of(reason)));
            }
        }
        return reason;
    }

    /// Records the node of a new exec instance. Rejects a duplicate ID, with which a compromised node could
    /// capture the input of another node's exec.
    private void registerExec(String id, Id<Node> node) throws IOException {
        synchronized (execInstances) {
            if (execInstances.putIfAbsent(
                            id, new RemoteExec(node, Caller.current().nonAdminUser(), Optional.empty()))
                    != null) {
                throw new IOException("it named a command that exists already");
            }
        }
    }

    /// Forwards the bytes that the client sends after the request.
    ///
    /// Without a protocol upgrade, aborts instead: the bytes may be the client's next request to this manager, and
    /// may contain a secret.
    private static void sendInput(InputStream input, ByteStream stream, boolean isUpgrade) {
        try {
            byte[] piece = new byte[CHUNK_BYTES];
            for (int read = input.read(piece); read >= 0; read = input.read(piece)) {
                if (!isUpgrade) {
                    stream.abort("a connection to another node serves only one request");
                    return;
                }
                stream.send(Arrays.copyOf(piece, read));
            }
            stream.end();
        } catch (IOException over) {
            LOG.log(Level.DEBUG, () -> "input of a remote command ended reason=" + over.getMessage());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
