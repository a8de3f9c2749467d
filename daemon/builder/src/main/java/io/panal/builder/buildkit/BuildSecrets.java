package io.panal.builder.buildkit;

import com.google.protobuf.ByteString;
import io.panal.builder.dockerfile.Build;
import io.panal.buildkit.ssh.BytesMessage;
import io.panal.kernel.listener.Acceptor;
import io.panal.kernel.listener.Budget;
import java.io.Closeable;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/// Provides one build with the client's secrets, and forwards the client's SSH agents through Unix sockets.
/// Closing this object removes the sockets.
final class BuildSecrets implements Build.SecretProvider, Closeable {
    private static final Logger LOG = System.getLogger(BuildSecrets.class.getName());
    /// The buffer size for relaying requests to the client's SSH agent.
    private static final int CHUNK_BYTES = 1 << 14;
    /// Limits one build's concurrent connections to forwarded SSH agents.
    private static final int AGENT_CONNECTIONS_MAX = 64;

    /// The connection to the build client, which provides the secrets and SSH agents.
    private final BuildSession session;
    /// The directory for the Unix sockets of forwarded SSH agents.
    private final Path directory;
    /// The open SSH forwarding sockets, by the agent ID of `docker build --ssh`.
    private final Map<String, AgentSocket> agents = new HashMap<>();
    /// Limits the concurrent connections across all SSH agent sockets of the build.
    private final Budget connectionBudget = new Budget(AGENT_CONNECTIONS_MAX);

    /// A listening Unix socket that forwards connections to an SSH agent of the client.
    private record AgentSocket(Path path, Acceptor socket) {}

    /// Creates the secret provider for one build.
    ///
    /// @param directory the directory for the SSH agent sockets
    BuildSecrets(BuildSession session, Path directory) {
        this.session = session;
        this.directory = directory;
    }

    @Override
    public Optional<byte[]> secret(String id) throws IOException {
        return session.secret(id);
    }

    @Override
    public synchronized Optional<Path> agent(String id) throws IOException {
        AgentSocket known = agents.get(id);
        if (known == null) {
            if (!session.hasAgent(id)) {
                return Optional.empty();
            }
            Path path = directory.resolve("agent-%d.sock".formatted(agents.size()));
            ServerSocketChannel socket = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
            try {
                socket.bind(UnixDomainSocketAddress.of(path));
            } catch (IOException failed) {
                socket.close();
                throw failed;
            }
            known = new AgentSocket(path, Acceptor.start(socket, connectionBudget, (user, _) -> relay(id, user)));
            agents.put(id, known);
        }
        return Optional.of(known.path());
    }

    /// Relays a build command's connection to the client's SSH agent `id`, in both directions.
    private void relay(String id, SocketChannel connection) {
        BlockingStream<BytesMessage, BytesMessage> agent = session.openAgent(id);
        Thread responses = Thread.ofVirtual().name("ssh-agent-answers").start(() -> relayResponses(agent, connection));
        try (connection) {
            ByteBuffer piece = ByteBuffer.allocate(CHUNK_BYTES);
            while (connection.read(piece) >= 0) {
                agent.write(BytesMessage.newBuilder()
                        .setData(ByteString.copyFrom(piece.flip()))
                        .build());
                piece.clear();
            }
            agent.finish();
            responses.join();
        } catch (IOException | InterruptedException over) {
            LOG.log(Level.DEBUG, () -> "ssh agent left id=%s reason=%s".formatted(id, over));
        } finally {
            agent.close();
        }
    }

    /// Copies the SSH agent's responses to a build command's connection, and finally closes the connection.
    private static void relayResponses(BlockingStream<BytesMessage, BytesMessage> agent, SocketChannel connection) {
        try (connection) {
            for (Optional<BytesMessage> next = agent.read(); next.isPresent(); next = agent.read()) {
                ByteBuffer bytes = next.get().getData().asReadOnlyByteBuffer();
                while (bytes.hasRemaining()) {
                    int _ = connection.write(bytes);
                }
            }
        } catch (IOException | InterruptedException over) {
            LOG.log(Level.DEBUG, () -> "ssh agent ended reason=" + over);
        }
    }

    @Override
    public synchronized void close() throws IOException {
        for (AgentSocket agent : agents.values()) {
            agent.socket().close();
        }
    }
}
