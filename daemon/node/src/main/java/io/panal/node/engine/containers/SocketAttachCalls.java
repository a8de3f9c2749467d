package io.panal.node.engine.containers;

import io.panal.containers.lifecycle.Attachment;
import io.panal.containers.lifecycle.Containers;
import io.panal.containers.logs.LogQuery;
import io.panal.containers.logs.LogStream;
import io.panal.containers.plan.Container;
import io.panal.http.ApiVersion;
import io.panal.http.Call;
import io.panal.http.Router;
import io.panal.http.WebSocket;
import io.panal.node.host.ContainerEventPublisher;
import io.panal.node.host.ContainerLookup;
import io.panal.node.host.ContainerServices;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/// Attaches clients such as browsers to a container over a WebSocket. Stdout and stderr are merged into one
/// stream.
public final class SocketAttachCalls {
    private static final Logger LOG = System.getLogger(SocketAttachCalls.class.getName());

    private final Containers containers;
    private final ContainerLookup lookup;
    /// Publishes the `attach` event for `docker events`.
    private final ContainerEventPublisher watch;

    /// Creates the WebSocket attach handler for this host's containers.
    public SocketAttachCalls(ContainerServices host) {
        this.containers = host.containers();
        this.lookup = host.lookup();
        this.watch = host.watch();
    }

    /// Registers the handler of `GET /containers/X/attach/ws`.
    public void routes(Router router) {
        router.on("GET", "/containers/{name}/attach/ws", this::attach);
    }

    /// Upgrades the request to a WebSocket, and relays the container's standard streams.
    private void attach(Call call) throws IOException {
        Container container = lookup.require(call.name("name"));
        try (Attachment attachment = containers.attach(container.id());
                WebSocket socket = WebSocket.accept(call.exchange())) {
            watch.publishLater(container, "attach", Map.of(), Instant.now());
            if (call.query().isSet("logs")) {
                containers.logs(container.id(), LogQuery.all(), (stream, _, text) -> {
                    byte[] bytes = new byte[text.remaining()];
                    text.get(bytes);
                    send(call, socket, stream, bytes);
                });
            }
            if (call.query().isSet("stream")) {
                Thread input = Thread.ofVirtual()
                        .name("attach websocket input")
                        .start(() -> forwardInput(container, attachment, socket, isRequested(call, "stdin")));
                try {
                    attachment.forward((stream, bytes) -> send(call, socket, stream, bytes));
                } finally {
                    input.interrupt();
                }
            }
            socket.sendClose();
        }
    }

    /// Returns whether the client is attached to a stream: `stdin`, `stdout` or `stderr`. Before API 1.42, all
    /// three streams were open regardless of the query.
    private static boolean isRequested(Call call, String stream) {
        return !call.version().isAtLeast(42) || call.query().isSet(stream);
    }

    /// Sends container output as a WebSocket message, if the client requested that stream. The message is binary,
    /// or text before API 1.28.
    private static void send(Call call, WebSocket socket, LogStream stream, byte[] bytes) throws IOException {
        ApiVersion version = call.version();
        if (!isRequested(call, stream == LogStream.STDOUT ? "stdout" : "stderr")) {
            return;
        }
        if (version.isAtLeast(28)) {
            socket.send(bytes, 0, bytes.length);
        } else {
            socket.send(new String(bytes, StandardCharsets.UTF_8));
        }
    }

    /// Copies WebSocket messages to the container's stdin until the client closes the socket, then closes the
    /// attachment.
    ///
    /// @param requested whether the client attached to stdin; otherwise the messages are discarded
    private void forwardInput(Container container, Attachment attachment, WebSocket socket, boolean requested) {
        OutputStream input =
                requested ? new AttachedInput(containers, container, attachment) : OutputStream.nullOutputStream();
        try {
            for (Optional<WebSocket.Message> next = socket.receive(); next.isPresent(); next = socket.receive()) {
                writeInput(next.get(), input);
            }
        } catch (IOException over) {
            LOG.log(Level.DEBUG, () -> "websocket ended reason=" + over.getMessage());
        }
        attachment.close();
    }

    /// Writes a message to the container's stdin. Drops the message if stdin is closed, because the container's
    /// last output may still be in transit.
    private static void writeInput(WebSocket.Message message, OutputStream input) {
        try {
            input.write(
                    switch (message) {
                        case WebSocket.Message.Text(String text) -> text.getBytes(StandardCharsets.UTF_8);
                        case WebSocket.Message.Binary(byte[] bytes) -> bytes;
                    });
        } catch (IOException closed) {
            LOG.log(Level.DEBUG, () -> "input dropped reason=" + closed.getMessage());
        }
    }
}
