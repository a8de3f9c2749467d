package io.panal.node.engine.containers;

import io.panal.containers.plan.Container;
import io.panal.containers.plan.ContainerState;
import io.panal.containers.plan.Owner;
import io.panal.http.Call;
import io.panal.http.Duplex;
import io.panal.http.HttpRefusal;
import io.panal.http.Router;
import io.panal.kernel.system.NetworkNamespace;
import io.panal.node.engine.formats.LogFrames;
import io.panal.node.host.ContainerServices;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.stream.Stream;

/// Handles `POST /containers/{name}/forward?port=N`, which turns the client's connection into one to a TCP port of
/// a container.
public record ForwardCalls(ContainerServices host) {
    private static final System.Logger LOG = System.getLogger(ForwardCalls.class.getName());
    private static final int CONNECT_TIMEOUT_MILLIS = 5000;

    /// Registers the endpoint.
    public void routes(Router router) {
        router.on("POST", "/containers/{name}/forward", this::forward);
    }

    private void forward(Call call) throws IOException {
        String port = call.query().text("port");
        if (!port.matches("[1-9][0-9]{0,4}") || Integer.parseInt(port) > 65_535) {
            throw new HttpRefusal(400, "the port must be a number from 1 to 65535");
        }
        try (Socket target = connect(host.lookup().require(call.name("name")), Integer.parseInt(port));
                Duplex client = call.exchange().upgrade(LogFrames.RAW)) {
            Thread.ofVirtual().name("forward input").start(() -> {
                try {
                    StreamCopies.copy(client.input(), target.getOutputStream());
                    target.shutdownOutput();
                } catch (IOException ended) {
                    LOG.log(System.Logger.Level.DEBUG, () -> "input ended reason=" + ended.getMessage());
                }
            });
            StreamCopies.copy(target.getInputStream(), client.output());
        }
    }

    /// Connects to a port from inside a container's network namespace. The container's address comes before
    /// loopback, because PostgreSQL's image and others ask for no password there.
    private static Socket connect(Container container, int port) throws IOException {
        if (!(container.state() instanceof ContainerState.Running running)) {
            throw new HttpRefusal(409, "container %s is not running".formatted(container.id()));
        }
        var namespace = new NetworkNamespace(Path.of("/proc/" + running.pid() + "/ns/net"));
        Stream<String> addresses = container.plan().origin().task().stream()
                .flatMap(task -> task.networks().stream())
                .map(Owner.OfTask.Network::address)
                .filter(address -> !address.isEmpty());
        for (String address : Stream.concat(addresses, Stream.of("127.0.0.1")).toList()) {
            Socket socket = namespace.enter(SocketChannel::open).socket();
            try {
                socket.setTcpNoDelay(true);
                socket.connect(new InetSocketAddress(InetAddress.ofLiteral(address), port), CONNECT_TIMEOUT_MILLIS);
                return socket;
            } catch (IOException _) {
                socket.close();
            }
        }
        throw new HttpRefusal(
                409,
                "nothing listens on port %d in %s"
                        .formatted(port, container.plan().name()));
    }
}
