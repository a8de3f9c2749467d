package io.panal.node.engine.containers;

import io.panal.containers.lifecycle.Attachment;
import io.panal.containers.lifecycle.Containers;
import io.panal.containers.lifecycle.Reply;
import io.panal.containers.lifecycle.WaitCondition;
import io.panal.containers.logs.LogQuery;
import io.panal.containers.logs.LogStream;
import io.panal.containers.plan.Container;
import io.panal.containers.plan.ContainerState;
import io.panal.http.Call;
import io.panal.http.Duplex;
import io.panal.http.Exchange;
import io.panal.http.HttpRefusal;
import io.panal.http.Router;
import io.panal.node.engine.formats.JsonBodies;
import io.panal.node.engine.formats.LogFrames;
import io.panal.node.engine.formats.LogOptions;
import io.panal.node.host.ContainerDetails;
import io.panal.node.host.ContainerEventPublisher;
import io.panal.node.host.ContainerLookup;
import io.panal.node.host.ContainerServices;
import io.panal.node.host.OneOffClients;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Map;
import java.util.Set;
import tools.jackson.databind.node.ObjectNode;

/// Handles `docker attach`, `docker logs` and `docker wait` for containers on this host.
public final class AttachCalls {
    private static final System.Logger LOG = System.getLogger(AttachCalls.class.getName());

    private final Containers containers;
    private final ContainerLookup lookup;
    /// Learns when the client of a one-off container comes and goes.
    private final OneOffClients oneOffs;
    /// Publishes the `attach` event for `docker events`.
    private final ContainerEventPublisher watch;
    /// Tracks attached clients, so that a container's exit is reported only after the output was sent.
    private final OutputDeliveries deliveries = new OutputDeliveries();

    /// Creates the streaming endpoints for this host's containers.
    public AttachCalls(ContainerServices host) {
        this.containers = host.containers();
        this.lookup = host.lookup();
        this.oneOffs = host.oneOffs();
        this.watch = host.watch();
    }

    /// Registers `attach`, `logs` and `wait` under `/containers/{name}`.
    public void routes(Router router) {
        router.on("POST", "/containers/{name}/attach", this::attach)
                .on("GET", "/containers/{name}/logs", this::logs)
                .on("POST", "/containers/{name}/wait", this::await);
    }

    /// Handles `docker attach`: upgrades the connection, and relays the container's standard streams.
    private void attach(Call call) throws IOException {
        byte[] detachKeys = DetachKeys.parse(call.query().text("detachKeys"));
        Container container = lookup.require(call.name("name"));
        if (container.state() instanceof ContainerState.Running running && running.paused()) {
            throw new HttpRefusal(
                    409, "container %s is paused, unpause the container before attach".formatted(call.name("name")));
        }
        if (container.restarts().pending()) {
            throw new HttpRefusal(
                    409,
                    "container %s is restarting, wait until the container is running".formatted(call.name("name")));
        }
        boolean terminal = container.plan().process().terminal();
        byte[] keys = terminal ? detachKeys : new byte[0];
        String media = LogFrames.mediaType(terminal, call.version().isAtLeast(42));
        try (Attachment attachment = containers.attach(container.id());
                var _ = deliveries.begin(container.id(), attachment)) {
            watch.publishLater(container, "attach", Map.of(), Instant.now());
            call.exchange().setDisconnectListener(attachment::close);
            try (Duplex duplex = call.exchange().upgrade(media)) {
                var frames = new LogFrames(duplex.output(), terminal);
                if (call.query().isSet("logs")) {
                    replayLogs(container, frames);
                }
                if (call.query().isSet("stream")) {
                    var from = new DetachKeys(duplex.input(), keys);
                    Thread.ofVirtual()
                            .name("attach input")
                            .start(() -> forwardInput(call, container, attachment, from));
                    forwardOutput(call, attachment, frames);
                }
            }
        }
    }

    /// Sends a container's existing log to a newly attached client.
    private void replayLogs(Container container, LogFrames frames) throws IOException {
        frames.runReportingErrors(() -> containers.logs(container.id(), LogQuery.all(), (stream, _, text) -> {
            byte[] bytes = new byte[text.remaining()];
            text.get(bytes);
            frames.send(stream, bytes);
        }));
    }

    /// Streams a container's live stdout and stderr to the client, as selected by the request.
    private static void forwardOutput(Call call, Attachment attachment, LogFrames frames) throws IOException {
        boolean stdout = call.query().isSet("stdout");
        boolean stderr = call.query().isSet("stderr");
        attachment.forward((stream, bytes) -> {
            if (stream == LogStream.STDOUT ? stdout : stderr) {
                frames.send(stream, bytes);
            }
        });
    }

    /// Copies a client's input to the container's stdin, until the input or the container ends. Input sent before
    /// the client disconnected is still delivered.
    private void forwardInput(Call call, Container container, Attachment attachment, DetachKeys from) {
        OutputStream into = call.query().isSet("stdin")
                ? new AttachedInput(containers, container, attachment)
                : OutputStream.nullOutputStream();
        // When the client of a terminal disconnects, the input stays open for the next client.
        boolean once = ContainerDetails.of(container).isStdinOnce()
                && !container.plan().process().terminal();
        try {
            StreamCopies.copy(from, into);
            if (from.isDetached()) {
                attachment.close();
            } else if (once) {
                into.close();
            }
        } catch (IOException ended) {
            LOG.log(Level.DEBUG, () -> "input ended reason=" + ended.getMessage());
        }
    }

    /// Streams a container's log, for `docker logs`.
    private void logs(Call call) throws IOException {
        LogOptions options = LogOptions.of(call.query());
        Container container = lookup.require(call.name("name"));
        if (!container.plan().host().log().kept()) {
            throw new HttpRefusal(501, "configured logging driver does not support reading");
        }
        if (!options.query().follow()) {
            call.exchange().allowHalfClose();
        }
        boolean terminal = container.plan().process().terminal();
        var attributes = container.plan().host().log().attributes().orElse(Map.of());
        try (OutputStream out = call.exchange()
                .streamMessages(
                        200, LogFrames.mediaType(terminal, call.version().isAtLeast(42)))) {
            var frames = new LogFrames(out, terminal);
            frames.runReportingErrors(
                    () -> containers.logs(container.id(), options.query(), frames.logReceiver(options, attributes)));
        }
    }

    /// Waits for a container's exit or removal, and responds with the exit code. Sends the response headers
    /// immediately, because `docker run` starts the container only after receiving the headers.
    private void await(Call call) throws IOException, InterruptedException {
        String conditionName = call.version().isAtLeast(30) ? call.query().text("condition") : "";
        WaitCondition condition = switch (conditionName) {
            case "", "not-running" -> WaitCondition.NOT_RUNNING;
            case "next-exit" -> WaitCondition.NEXT_EXIT;
            case "removed" -> WaitCondition.REMOVED;
            default -> throw new HttpRefusal(400, "invalid condition: \"%s\"".formatted(conditionName));
        };
        Container container = lookup.require(call.name("name"));
        // `docker run` attaches before it waits for the next exit, and `docker attach` waits before it attaches; a
        // plain `docker wait` need not wait for the slow readers that it finds.
        Set<OutputDeliveries.Delivery> others =
                condition == WaitCondition.NOT_RUNNING ? deliveries.openDeliveries() : Set.of();
        // With this parameter, `panal run` says that it has attached, and that the container ends with it.
        try (Reply end = containers.watch(container.id(), condition);
                Closeable _ = call.query().isSet("hold") ? oneOffs.hold(container.id()) : () -> {};
                OutputStream out = call.exchange().stream(200, Exchange.JSON)) {
            ObjectNode status = awaitExitStatus(end);
            deliveries.await(container.id(), others);
            out.write((status + "\n").getBytes(StandardCharsets.UTF_8));
        }
    }

    /// Waits for the container's exit code, and returns the response body. The headers are already sent, so a
    /// failure is reported in the body, as in dockerd.
    private static ObjectNode awaitExitStatus(Reply end) throws InterruptedException {
        ObjectNode body = JsonBodies.object();
        try {
            return body.put("StatusCode", end.exitCode());
        } catch (IOException failed) {
            body.put("StatusCode", -1).putObject("Error").put("Message", failed.getMessage());
            return body;
        }
    }
}
