package io.panal.network.task;

import io.panal.kernel.listener.Acceptor;
import io.panal.kernel.listener.Budget;
import io.panal.kernel.system.NetworkNamespace;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.Optional;

/// A userspace TCP proxy that accepts connections in a network namespace, and relays the bytes to another address
/// in that namespace.
public final class TcpRelay {
    /// Limits the memory of all TCP connections that the daemon proxies in user space. The limit is comparatively
    /// high, because these connections come from the clients of users' services.
    private static final Budget CONNECTION_BUDGET = Budget.ofMemory("relayed connections", 4, Acceptor.RELAY_BYTES);

    private TcpRelay() {}

    /// Selects the destination for each connection that the relay accepts.
    @FunctionalInterface
    public interface TargetSelector {
        /// Returns the address to which a client is relayed, or empty to close the connection.
        Optional<InetSocketAddress> select(SocketChannel client) throws IOException;
    }

    /// Starts accepting and relaying connections.
    ///
    /// @param listening a socket bound in `namespace`, closed together with the returned acceptor
    public static Acceptor start(ServerSocketChannel listening, NetworkNamespace namespace, TargetSelector target) {
        return Acceptor.start(listening, CONNECTION_BUDGET, (client, share) -> {
            // Only this process can notice that the client's host has failed.
            client.setOption(StandardSocketOptions.SO_KEEPALIVE, true);
            Optional<InetSocketAddress> to = target.select(client);
            if (to.isPresent()) {
                try (SocketChannel task = namespace.enter(SocketChannel::open)) {
                    task.connect(to.get());
                    Acceptor.relay(client.socket(), task.socket(), share);
                }
            }
        });
    }
}
