package io.panal.node.engine;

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
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import tools.jackson.databind.node.ObjectNode;

/// A container's streams: attach, logs, and waiting for its end.
final class AttachCalls {
    private static final long INPUT_LOOK_MILLIS = 20;

    private final Containers containers;
    private final ContainerLookup lookup;
    private final ContainerWatch watch;

    AttachCalls(ContainerServices host) {
        this.containers = host.containers();
        this.lookup = host.lookup();
        this.watch = host.watch();
    }

    void routes(Router router) {
        router.on("POST", "/containers/{name}/attach", this::attach)
                .on("GET", "/containers/{name}/logs", this::logs)
                .on("POST", "/containers/{name}/wait", this::await);
    }

    private void attach(Call call) throws IOException {
        Container container = lookup.require(call.name("name"));
        if (container.state() instanceof ContainerState.Running running && running.paused()) {
            throw new HttpRefusal(
                    409, "Container %s is paused. Unpause the container before attach".formatted(container.id()));
        }
        boolean terminal = container.plan().process().terminal();
        byte[] keys = terminal ? DetachKeys.parse(call.query().text("detachKeys")) : new byte[0];
        watch.publishLater(container, "attach", Map.of(), Instant.now());
        try (Attachment attachment = containers.attach(container.id());
                Duplex duplex = call.exchange()
                        .upgrade(LogFrames.mediaType(terminal, call.version().isAtLeast(42)))) {
            var frames = new LogFrames(duplex.output(), terminal);
            if (call.query().isSet("logs")) {
                containers.logs(container.id(), LogQuery.all(), (stream, _, text) -> {
                    byte[] bytes = new byte[text.remaining()];
                    text.get(bytes);
                    frames.send(stream, bytes);
                });
            }
            if (call.query().isSet("stream")) {
                forward(call, container, attachment, new DetachKeys(duplex.input(), keys), frames);
            }
        }
    }

    private void forward(Call call, Container container, Attachment attachment, DetachKeys from, LogFrames frames)
            throws IOException {
        boolean stdout = call.query().isSet("stdout");
        boolean stderr = call.query().isSet("stderr");
        // When the client of a terminal disconnects, the input stays open for the next client.
        boolean once = ContainerDetails.of(container).isStdinOnce()
                && !container.plan().process().terminal();
        Thread handler = Thread.currentThread();
        Thread input = Thread.ofVirtual().name("attach input").start(() -> {
            if (feed(container, attachment, from, call.query().isSet("stdin"), once)) {
                handler.interrupt();
            }
        });
        try {
            attachment.forward((stream, bytes) -> {
                if (stream == LogStream.STDOUT ? stdout : stderr) {
                    frames.send(stream, bytes);
                }
            });
        } finally {
            input.interrupt();
        }
    }

    /// @return whether the client asked to detach
    private boolean feed(Container container, Attachment attachment, DetachKeys from, boolean wanted, boolean closing) {
        try {
            if (!wanted) {
                from.transferTo(OutputStream.nullOutputStream());
                return false;
            }
            Optional<OutputStream> input = attachment.input();
            while (input.isEmpty() && !(state(container) instanceof ContainerState.Exited)) {
                Thread.sleep(INPUT_LOOK_MILLIS);
                input = attachment.input();
            }
            if (input.isEmpty()) {
                return false;
            }
            StreamCopies.copy(from, input.get());
            if (closing && !from.isDetached()) {
                input.get().close();
            }
            return from.isDetached();
        } catch (InterruptedException | IOException over) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private ContainerState state(Container container) {
        return containers.find(container.id()).map(Container::state).orElseGet(container::state);
    }

    private void logs(Call call) throws IOException {
        Container container = lookup.require(call.name("name"));
        if (!container.plan().host().log().kept()) {
            throw new HttpRefusal(501, "configured logging driver does not support reading");
        }
        LogOptions options = LogOptions.of(call.query());
        boolean terminal = container.plan().process().terminal();
        String attributes = container.plan().host().log().details();
        try (OutputStream out = call.exchange().stream(
                200, LogFrames.mediaType(terminal, call.version().isAtLeast(42)))) {
            var frames = new LogFrames(out, terminal);
            containers.logs(container.id(), options.query(), (stream, time, text) -> {
                byte[] line = options.shown(time, attributes, text);
                if (options.query().follow()) {
                    frames.send(stream, line);
                } else {
                    frames.write(stream, line);
                }
            });
        }
    }

    /// Sends the response's head at once: `docker run` starts the container only after it has received it.
    private void await(Call call) throws IOException {
        Container container = lookup.require(call.name("name"));
        String asked = call.query().text("condition");
        WaitCondition condition = switch (asked) {
            case "", "not-running" -> WaitCondition.NOT_RUNNING;
            case "next-exit" -> WaitCondition.NEXT_EXIT;
            case "removed" -> WaitCondition.REMOVED;
            default -> throw new HttpRefusal(400, "invalid condition: \"%s\"".formatted(asked));
        };
        try (Reply end = containers.watch(container.id(), condition);
                OutputStream out = call.exchange().stream(200, Exchange.JSON)) {
            out.write((waited(end) + "\n").getBytes(StandardCharsets.UTF_8));
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the client has left");
        }
    }

    /// The head has been sent, so a failure is a part of the body, as in dockerd.
    private static ObjectNode waited(Reply end) throws InterruptedException {
        ObjectNode body = JsonBodies.object();
        try {
            return body.put("StatusCode", end.exitCode());
        } catch (IOException failed) {
            body.put("StatusCode", -1).putObject("Error").put("Message", failed.getMessage());
            return body;
        }
    }
}
