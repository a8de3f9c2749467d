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

/// Drains the connections to a moving address before this node releases the address, because the next node would
/// reset open connections.
///
/// New connections are dropped meanwhile. The clients retry after a second, and reach the next node.
final class AddressHandover {
    /// The name prefix of the nf_tables tables that drop new connections while a moving address is drained.
    static final String TABLE_PREFIX = "panal_handover_";

    private static final System.Logger LOG = System.getLogger(AddressHandover.class.getName());

    /// Limits each wait for connections to drain before this node releases a moving address. A connection that
    /// lasts longer is a stream or is idle, and is not worth delaying new clients.
    private static final Duration REQUEST_TIMEOUT = Duration.ofMillis(1700);

    /// The time that the next holder has to ask who else has the address, and to announce it. Until then clients
    /// still send to this node, which would forward a part of their packets.
    private static final Duration ANNOUNCEMENT_DELAY = Duration.ofMillis(1500);

    /// The time between two checks for open connections to the address.
    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

    /// The moving address that this node is about to release.
    private final InetAddress address;
    /// The nf_tables address family, `ip` or `ip6`.
    private final String family;
    /// The name of the nf_tables table that drops new connections to the address.
    private final String table;

    private boolean hasBegun;

    AddressHandover(AddressOrder order) {
        address = InetAddress.ofLiteral(order.address());
        family = order.address().contains(":") ? "ip6" : "ip";
        table = TABLE_PREFIX + order.routerId();
    }

    /// Drains the moving address, and returns when the address may be released. Waits for open connections, drops
    /// new SYN packets, and then waits for the connections that began meanwhile. A failure is only logged.
    void begin() throws InterruptedException {
        hasBegun = true;
        try (Netlink netfilter = Netlink.netfilter(NetworkNamespace.ofProcess())) {
            Set<InetSocketAddress> longLivedClients =
                    awaitDisconnect(netfilter, connectedClients(netfilter, _ -> true)::contains);
            // The set element expires, in case the daemon dies.
            Programs.run("nft", """
                    table %1$s %2$s {
                        set closed { typeof %1$s daddr; flags timeout; elements = { %3$s timeout 5s }; }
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

    /// Deletes the nf_tables table that drops new connections to the address, after the next holder has had the
    /// time to take it. Idempotent.
    void end() throws IOException, InterruptedException {
        if (hasBegun) {
            Thread.sleep(ANNOUNCEMENT_DELAY);
        }
        Programs.run("nft", "add table %1$s %2$s; delete table %1$s %2$s".formatted(family, table));
    }

    /// Waits for the selected clients to close their connections to the moving address, for at most
    /// [#REQUEST_TIMEOUT].
    ///
    /// @return the selected clients that are still connected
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

    /// Returns the selected clients with an open connection to the moving address, according to conntrack.
    private Set<InetSocketAddress> connectedClients(Netlink netfilter, Predicate<InetSocketAddress> isAwaited)
            throws IOException {
        return Conntrack.list(
                        netfilter,
                        connection -> connection.isOpen()
                                && connection.destination().getAddress().equals(address))
                .stream()
                .map(Conntrack.Connection::client)
                .filter(isAwaited)
                .collect(Collectors.toSet());
    }
}
