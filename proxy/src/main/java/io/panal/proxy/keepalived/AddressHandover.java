package io.panal.proxy.keepalived;

import static java.lang.System.Logger.Level.WARNING;

import io.panal.core.agent.AddressOrder;
import io.panal.kernel.netfilter.Conntrack;
import io.panal.kernel.netlink.Netlink;
import io.panal.kernel.system.NetworkNamespace;
import io.panal.kernel.time.Deadline;
import io.panal.network.plan.Cidr;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// Lets the requests at an address end before it moves, because the next holder would reset their connections.
///
/// New connections are dropped meanwhile. Their clients try again after a second, and reach the next holder.
final class AddressHandover {
    static final String TABLE_PREFIX = "panal_handover_";

    private static final System.Logger LOG = System.getLogger(AddressHandover.class.getName());

    /// A connection that outlasts this is a stream or is idle, and new clients do not wait for it.
    private static final Duration REQUEST_TIMEOUT = Duration.ofMillis(1700);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

    private final InetAddress address;
    private final String family;
    private final String table;

    AddressHandover(AddressOrder order) {
        address = InetAddress.ofLiteral(order.address());
        family = order.address().contains(":") ? "ip6" : "ip";
        table = TABLE_PREFIX + order.routerId();
    }

    /// Returns when the address may go.
    void begin() throws InterruptedException {
        try (Netlink netfilter = Netlink.netfilter(NetworkNamespace.ofProcess())) {
            Set<InetSocketAddress> longLivedClients = awaitDisconnect(netfilter, connectedClients(netfilter, _ -> true)::contains);
            // The element ends by itself, should the daemon die.
            Programs.run("nft", """
                    table %1$s %2$s {
                        set closed { typeof %1$s daddr; flags timeout; elements = { %3$s timeout 4s }; }
                        chain arriving {
                            type filter hook prerouting priority -350;
                            %1$s daddr @closed tcp flags & (syn | ack) == syn drop;
                        }
                    }
                    """.formatted(family, table, Cidr.formatAddress(address)));
            var _ = awaitDisconnect(netfilter, client -> !longLivedClients.contains(client));
        } catch (IOException failed) {
            LOG.log(WARNING, () -> "an address moves without waiting for its requests reason=" + failed.getMessage());
        }
    }

    /// Safe to repeat.
    void end() throws IOException, InterruptedException {
        Programs.run("nft", "add table %1$s %2$s; delete table %1$s %2$s".formatted(family, table));
    }

    /// @return the clients that are still connected
    private Set<InetSocketAddress> awaitDisconnect(Netlink netfilter, Predicate<InetSocketAddress> isAwaited)
            throws IOException, InterruptedException {
        Deadline end = Deadline.after(REQUEST_TIMEOUT);
        Set<InetSocketAddress> open = connectedClients(netfilter, isAwaited);
        while (!open.isEmpty() && !end.isOver()) {
            Thread.sleep(POLL_INTERVAL);
            open = connectedClients(netfilter, isAwaited);
        }
        return open;
    }

    private Set<InetSocketAddress> connectedClients(Netlink netfilter, Predicate<InetSocketAddress> isAwaited)
            throws IOException {
        return Conntrack.list(
                        netfilter,
                        connection -> connection.isOpen() && connection.destination().getAddress().equals(address))
                .stream()
                .map(Conntrack.Connection::client)
                .filter(isAwaited)
                .collect(Collectors.toSet());
    }
}
