package io.panal.node.swarm;

import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.consensus.link.ByteStream;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/// Tunnels Engine API connections to other nodes, over the links that these nodes have opened. Each stream is one
/// connection to a Unix socket of the node's daemon.
public final class SwarmEngines implements NodeEngines {
    /// The type tag of manager-to-node streams that tunnel the Engine API.
    static final String KIND = "engine";
    private static final System.Logger LOG = System.getLogger(SwarmEngines.class.getName());
    private static final int BUFFER_BYTES = 32 << 10;
    /// The time between keepalives that detect a disconnected manager.
    private static final Duration PROBE_INTERVAL = Duration.ofSeconds(2);

    /// Opens streams from this manager to other nodes.
    private final SwarmNode swarm;
    /// The Unix socket on which this daemon serves relayed requests about tasks.
    private final Path localSocket;

    /// Creates a connector for the engines of all nodes, including this node.
    ///
    /// @param localSocket the socket on which this node's daemon serves requests about tasks
    public SwarmEngines(SwarmNode swarm, Path localSocket) {
        this.swarm = swarm;
        this.localSocket = localSocket;
    }

    @Override
    public ByteStream connect(Id<Node> node) throws IOException, InterruptedException {
        return swarm.nodeId().filter(node::equals).isPresent()
                ? LocalEngineStream.open(localSocket)
                : swarm.openStream(node, KIND, new byte[0]);
    }

    /// Relays a manager's stream to and from the local engine's socket, until the engine closes the connection.
    static void respond(Path socket, ByteStream stream) throws IOException, InterruptedException {
        try (SocketChannel engine = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
            var probes = new Keepalives(stream);
            Thread requests =
                    Thread.ofVirtual().name("remote-requests").start(() -> sendRequests(stream, engine, probes));
            ByteBuffer piece = ByteBuffer.allocate(BUFFER_BYTES);
            while (engine.read(piece) >= 0) {
                byte[] bytes = new byte[piece.flip().remaining()];
                piece.get(bytes).clear();
                stream.send(bytes);
            }
            probes.stop();
            stream.end();
            // The stream may only be closed after the manager has read its end.
            requests.join();
        }
    }

    /// Copies a manager's request bytes to the local Engine API socket, and then sends keepalives until the
    /// response ends.
    private static void sendRequests(ByteStream stream, SocketChannel engine, Keepalives probes) {
        try {
            boolean isRead = true;
            for (Optional<byte[]> piece = stream.receive(); piece.isPresent(); piece = stream.receive()) {
                isRead = isRead && tryWrite(engine, ByteBuffer.wrap(piece.get()));
            }
            if (isRead) {
                engine.shutdownOutput();
            }
            probes.sendUntilStopped();
        } catch (IOException gone) {
            LOG.log(Level.DEBUG, () -> "a manager's connection ended reason=" + gone.getMessage());
            close(engine);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /// Sends empty messages to the manager. After the manager's input has ended, only a failed send reveals a
    /// disconnect.
    private static final class Keepalives {
        /// The connection to the manager that receives the keepalives.
        private final ByteStream stream;
        private boolean isStopped;

        Keepalives(ByteStream stream) {
            this.stream = stream;
        }

        /// Sends an empty message every two seconds, until [#stop].
        synchronized void sendUntilStopped() throws IOException, InterruptedException {
            while (!isStopped) {
                wait(PROBE_INTERVAL.toMillis());
                if (!isStopped) {
                    stream.send(new byte[0]);
                }
            }
        }

        synchronized void stop() {
            isStopped = true;
            notifyAll();
        }
    }

    /// Writes request bytes to the engine.
    ///
    /// @return false if the engine no longer reads, for example after responding
    private static boolean tryWrite(SocketChannel engine, ByteBuffer bytes) {
        try {
            while (bytes.hasRemaining()) {
                int _ = engine.write(bytes);
            }
            return true;
        } catch (IOException closed) {
            LOG.log(Level.DEBUG, () -> "the rest of a request is not read reason=" + closed.getMessage());
            return false;
        }
    }

    /// Closes the local Engine API socket, and only logs a failure.
    private static void close(SocketChannel engine) {
        try {
            engine.close();
        } catch (IOException broken) {
            LOG.log(Level.DEBUG, () -> "not closed reason=" + broken.getMessage());
        }
    }
}
