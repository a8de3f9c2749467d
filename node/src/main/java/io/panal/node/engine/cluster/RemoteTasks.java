package io.panal.node.engine.cluster;

import io.panal.consensus.link.ByteStream;
import io.panal.core.api.Query;
import io.panal.core.model.Id;
import io.panal.core.model.Node;
import io.panal.core.store.View;
import io.panal.http.ClientGoneException;
import io.panal.http.Duplex;
import io.panal.http.Exchange;
import io.panal.http.HttpRefusal;
import io.panal.node.host.ContainerLookup;
import io.panal.node.host.OwnContainers;
import io.panal.node.swarm.NodeEngines;
import io.panal.node.swarm.Swarm;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Lets clients of a manager use containers of tasks on other nodes: `docker exec`, `logs`, `top`, `stats`,
/// `inspect`, `cp` and `attach`.
///
/// Forwards the request to the task's node, and the answer to the client, byte by byte.
public final class RemoteTasks {
    private static final System.Logger LOG = System.getLogger(RemoteTasks.class.getName());
    private static final Pattern ABOUT_CONTAINER = Pattern.compile(
            "((?:/v[0-9.]+)?/containers/)([^/]+)(/(?:json|exec|logs|top|stats|archive|attach|resize|wait|changes|export))");
    private static final Pattern ABOUT_COMMAND =
            Pattern.compile("(?:/v[0-9.]+)?/exec/([0-9a-f]{64})/(?:start|resize|json)");
    private static final Pattern NEW_COMMAND = Pattern.compile("\"Id\"\\s*:\\s*\"([0-9a-f]{64})\"");
    private static final int COMMANDS_KEPT = 1000;
    private static final int PIECE_BYTES = 32 << 10;
    /// The answer to a new command is shorter.
    private static final int ANSWER_CHARACTERS = 4 << 10;

    private final ContainerLookup containers;
    private final Swarm swarm;
    private final NodeEngines engines;
    /// The commands that were created through this manager.
    private final Map<String, Command> commands = new LinkedHashMap<>() {
        @Override
        protected boolean removeEldestEntry(Map.Entry<String, Command> eldest) {
            return size() > COMMANDS_KEPT;
        }
    };

    public RemoteTasks(ContainerLookup containers, Swarm swarm, NodeEngines engines) {
        this.containers = containers;
        this.swarm = swarm;
        this.engines = engines;
    }

    private record Destination(Id<Node> node, String target) {}

    /// @param breakage why its streams were cut, if they were
    private record Command(Id<Node> node, Optional<String> breakage) {}

    /// Whether another node's request is about a task's container on this node; other requests are refused.
    public boolean isAboutTask(Exchange exchange) {
        Matcher container = ABOUT_CONTAINER.matcher(exchange.path());
        return container.matches()
                ? containers
                        .find(container.group(2))
                        .filter(own -> !OwnContainers.isOfTask(own))
                        .isEmpty()
                : ABOUT_COMMAND.matcher(exchange.path()).matches();
    }

    /// Answers a request about a task's container on another node.
    ///
    /// @return false if the request is about something else
    /// @throws Refusal if the task's node does not answer
    public boolean answer(Exchange exchange) throws IOException {
        Optional<Destination> destination = destination(exchange);
        if (destination.isEmpty()) {
            return false;
        }
        Destination there = destination.get();
        try (ByteStream stream = connect(there.node(), isInspection(exchange))) {
            send(exchange, there.target(), stream);
            try (Duplex client = exchange.takeOver()) {
                relay(exchange, client, stream, there.node());
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("context canceled");
        }
        return true;
    }

    private static boolean isInspection(Exchange exchange) {
        return exchange.path().endsWith("/json");
    }

    /// @param isInspection `docker inspect` looks for another kind of object only after a 404
    private ByteStream connect(Id<Node> node, boolean isInspection) throws IOException, InterruptedException {
        try {
            return engines.connect(node);
        } catch (IOException silent) {
            throw new HttpRefusal(
                    isInspection ? 404 : 503,
                    "the task runs on node %s, which does not answer: %s".formatted(node, silent.getMessage()));
        }
    }

    private Optional<Destination> destination(Exchange exchange) throws HttpRefusal {
        Matcher command = ABOUT_COMMAND.matcher(exchange.path());
        if (command.matches()) {
            Optional<Command> known;
            synchronized (commands) {
                known = Optional.ofNullable(commands.get(command.group(1)));
            }
            // The client takes its status from this answer, and takes a command that still runs for a success.
            Optional<String> breakage = known.flatMap(Command::breakage);
            if (breakage.isPresent()) {
                throw new HttpRefusal(503, breakage.get());
            }
            return known.map(own -> new Destination(own.node(), exchange.target()));
        }
        Matcher container = ABOUT_CONTAINER.matcher(exchange.path());
        Optional<View> view = container.matches() ? swarm.copy() : Optional.empty();
        if (view.isEmpty()) {
            return Optional.empty();
        }
        String name = Query.decode(container.group(2));
        if (containers.has(name)) {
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
                found.task().nodeId().orElseThrow(),
                container.group(1)
                        + found.container()
                        + container.group(3)
                        + exchange.target().substring(exchange.path().length())));
    }

    /// Sends the request with the container's id in place of its name. The body is sent in chunks, because its
    /// length may be unknown.
    private static void send(Exchange exchange, String target, ByteStream stream)
            throws IOException, InterruptedException {
        boolean isUpgrade = exchange.header("Upgrade").isPresent();
        boolean hasBody = exchange.header("Content-Length")
                        .filter(length -> !length.equals("0"))
                        .isPresent()
                || exchange.header("Transfer-Encoding").isPresent();
        var head = new StringBuilder("%s %s HTTP/1.1\r\nHost: docker\r\n".formatted(exchange.method(), target));
        exchange.header("Content-Type").ifPresent(type -> head.append("Content-Type: %s\r\n".formatted(type)));
        exchange.header("Upgrade").ifPresent(protocol -> head.append("Upgrade: %s\r\n".formatted(protocol)));
        head.append("Connection: %s\r\n".formatted(isUpgrade ? "Upgrade, close" : "close"));
        head.append(hasBody ? "Transfer-Encoding: chunked\r\n\r\n" : "Content-Length: 0\r\n\r\n");
        stream.send(ascii(head.toString()));
        if (hasBody) {
            InputStream body = exchange.body();
            for (byte[] piece = body.readNBytes(PIECE_BYTES); piece.length > 0; piece = body.readNBytes(PIECE_BYTES)) {
                // One message for each chunk, because each message on a link has its own cost.
                var chunk = new ByteArrayOutputStream();
                chunk.writeBytes(ascii(Integer.toHexString(piece.length) + "\r\n"));
                chunk.writeBytes(piece);
                chunk.writeBytes(ascii("\r\n"));
                stream.send(chunk.toByteArray());
            }
            stream.send(ascii("0\r\n\r\n"));
        }
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    private void relay(Exchange exchange, Duplex client, ByteStream stream, Id<Node> node)
            throws IOException, InterruptedException {
        var answer = new RelayedAnswer(client.output());
        try {
            // Input waits for the answer: a client may reuse the connection if the node refuses the upgrade.
            Optional<byte[]> first = exchange.header("Upgrade").isPresent() ? receive(stream) : Optional.empty();
            Thread input = startInput(
                    exchange,
                    client,
                    stream,
                    first.filter(RemoteTasks::acceptsUpgrade).isPresent());
            try {
                var beginning = new StringBuilder();
                boolean isAwaited = exchange.path().endsWith("/exec");
                for (Optional<byte[]> piece = first.isPresent() ? first : receive(stream);
                        piece.isPresent();
                        piece = receive(stream)) {
                    if (isAwaited) {
                        beginning.append(new String(piece.get(), StandardCharsets.ISO_8859_1));
                        isAwaited = !remember(beginning, node) && beginning.length() < ANSWER_CHARACTERS;
                    }
                    answer.pass(piece.get());
                }
                answer.end();
            } finally {
                input.interrupt();
            }
        } catch (ClientGoneException | InterruptedIOException gone) {
            throw gone;
        } catch (IOException broken) {
            String why = "the output is incomplete, because the connection to node %s broke: %s; see `docker node ls`"
                    .formatted(node, broken.getMessage());
            LOG.log(Level.INFO, () -> "relayed request broke request=\"%s\" reason=%s".formatted(exchange, why));
            rememberBreak(exchange, new Command(node, Optional.of(why)));
            answer.fail(why);
        }
    }

    private static Optional<byte[]> receive(ByteStream stream) throws IOException, InterruptedException {
        Optional<byte[]> piece = stream.receive();
        while (piece.isPresent() && piece.get().length == 0) {
            piece = stream.receive();
        }
        return piece;
    }

    /// If the client leaves, the relay ends when the node has the input that the client sent before.
    private static Thread startInput(Exchange exchange, Duplex client, ByteStream stream, boolean isUpgraded) {
        Thread handler = Thread.currentThread();
        exchange.whenClientLeaves(() -> {});
        return Thread.ofVirtual().name("remote-input").start(() -> {
            sendInput(client.input(), stream, isUpgraded);
            exchange.whenClientLeaves(handler::interrupt);
        });
    }

    private void rememberBreak(Exchange exchange, Command broken) {
        Matcher command = ABOUT_COMMAND.matcher(exchange.path());
        if (command.matches() && exchange.path().endsWith("/start")) {
            synchronized (commands) {
                commands.put(command.group(1), broken);
            }
        }
    }

    /// @param beginning of the node's answer; the node sends the whole status line at once
    static boolean acceptsUpgrade(byte[] beginning) {
        return new String(beginning, StandardCharsets.ISO_8859_1).startsWith("HTTP/1.1 101 ");
    }

    /// @return whether the answer names a new command
    private boolean remember(CharSequence answer, Id<Node> node) {
        Matcher command = NEW_COMMAND.matcher(answer);
        if (!command.find()) {
            return false;
        }
        synchronized (commands) {
            commands.put(command.group(1), new Command(node, Optional.empty()));
        }
        return true;
    }

    /// Passes on what the client sends after its request.
    ///
    /// Without an upgrade, that is its next request to this manager, perhaps with a secret: a compromised node can
    /// make the client reuse the connection, because it writes the answer's headers.
    static void sendInput(InputStream input, ByteStream stream, boolean isUpgrade) {
        try {
            byte[] piece = new byte[PIECE_BYTES];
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
