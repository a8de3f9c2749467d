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

/// Accepts TCP connections in a namespace, and relays their bytes to another address there.
public final class TcpRelay {
    /// For all ports and tasks together, and larger than other budgets, because it limits the services' own clients.
    private static final Budget CONNECTION_BUDGET = Budget.ofMemory("relayed connections", 4, Acceptor.RELAY_BYTES);

    private TcpRelay() {}

    /// Chooses the address that a client is relayed to; empty closes the connection.
    @FunctionalInterface
    public interface TargetSelector {
        Optional<InetSocketAddress> select(SocketChannel client) throws IOException;
    }

    /// @param listening bound in `namespace`; the result closes it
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
