package io.panal.network.task;

import static io.panal.kernel.netfilter.Expression.FIRST;
import static io.panal.kernel.netfilter.Expression.all;
import static io.panal.kernel.netfilter.Expression.group;
import static io.panal.kernel.netfilter.Expression.isProtocol;
import static io.panal.kernel.netfilter.Expression.port;

import io.panal.kernel.listener.Acceptor;
import io.panal.kernel.netfilter.Expression;
import io.panal.kernel.netfilter.Nftables;
import io.panal.kernel.netfilter.Protocol;
import io.panal.kernel.netlink.Netlink;
import io.panal.kernel.netlink.NetlinkMessage;
import io.panal.kernel.netlink.Routes;
import io.panal.kernel.system.NetworkNamespace;
import io.panal.network.plan.Cidr;
import java.io.Closeable;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.Arrays;
import java.util.Optional;

/// Relays IPv6 TCP connections to programs in a task that listen only on IPv4.
///
/// If no IPv6 socket listens on the port, a rule redirects the connection from the task's [alias][Ipv6Aliases] to
/// this relay. The new destination address encodes the original port and the task's IPv4 address.
final class Ipv6Relay implements Closeable {
    /// The nftables table that redirects IPv6 connections without a listener to the relay.
    static final TableCheck.Table TABLE = new TableCheck.Table(Nftables.Family.IPV6, "panal_relay");
    /// The IPv6 range to which relayed connections are redirected. Each address encodes the target's port and IPv4
    /// address.
    private static final Cidr REDIRECT_RANGE = Cidr.of("fd70:616e:616c:1::/64");
    private static final int IPV6_DESTINATION_OFFSET = 24;
    /// The first port on which the relay tries to listen, before trying lower ports. Programs and ephemeral ports
    /// use lower numbers.
    private static final int LAST_PORT = 65_535;

    /// Accepts the redirected IPv6 connections, and proxies each to the task's IPv4 port.
    private final Acceptor relay;

    private Ipv6Relay(Acceptor relay) {
        this.relay = relay;
    }

    /// Starts relaying IPv6 TCP connections to a task's IPv4-only programs. The socket is opened in the task's
    /// network namespace. The thread is started outside, because a newly created carrier thread would stay in the
    /// namespace.
    ///
    /// @param alias the task's IPv6 address, derived from the IPv4 address; connections to other addresses are
    ///     rejected, because neighbours are untrusted
    static Ipv6Relay open(NetworkNamespace here, InetAddress alias) throws IOException {
        ServerSocketChannel listening = here.enter(ServerSocketChannel::open);
        try {
            bindHighestFreePort(listening);
        } catch (IOException failure) {
            listening.close();
            throw failure;
        }
        return new Ipv6Relay(TcpRelay.start(
                listening,
                here,
                client -> target(client)
                        .filter(to -> Ipv6Aliases.of(to.getAddress()).equals(alias))));
    }

    private static void bindHighestFreePort(ServerSocketChannel listening) throws IOException {
        for (int port = LAST_PORT; listening.getLocalAddress() == null; port--) {
            try {
                listening.bind(new InetSocketAddress(port));
            } catch (BindException taken) {
                if (port == 1) {
                    throw taken;
                }
            }
        }
    }

    /// Returns the IPv4 destination of a redirected client, or empty if the client was not redirected.
    private static Optional<InetSocketAddress> target(SocketChannel client) throws IOException {
        return client.getLocalAddress() instanceof InetSocketAddress redirected
                        && REDIRECT_RANGE.contains(redirected.getAddress())
                ? Optional.of(decodeTarget(redirected.getAddress().getAddress()))
                : Optional.empty();
    }

    /// Extracts the task's IPv4 address and the original port from a redirected IPv6 address.
    private static InetSocketAddress decodeTarget(byte[] redirected) throws IOException {
        return new InetSocketAddress(
                InetAddress.getByAddress(Arrays.copyOfRange(redirected, 12, 16)),
                Short.toUnsignedInt(ByteBuffer.wrap(redirected).getShort(8)));
    }

    /// Returns the netlink request that makes the relay's redirect addresses local to the namespace.
    static NetlinkMessage localRoute() {
        return Routes.localRoute(REDIRECT_RANGE.address(), REDIRECT_RANGE.prefix());
    }

    /// Writes the nftables rules that redirect IPv6 connections without a listener to this relay's port.
    void writeTable(Netlink netfilter) throws IOException {
        writeTable(netfilter, relay.port());
    }
    /// Writes the nf_tables table that redirects IPv6 connections without a listener to the relay.
    ///
    /// @param relayPort the port on which the relay listens
    static void writeTable(Netlink netfilter, int relayPort) throws IOException {
        Expression[] toAlias = all(
                isProtocol(Protocol.TCP),
                group(
                        Expression.load(
                                Expression.Base.NETWORK, IPV6_DESTINATION_OFFSET, Ipv6Aliases.prefix().length, FIRST),
                        Expression.equal(FIRST, Ipv6Aliases.prefix())));
        Nftables table = new Nftables(TABLE.family(), TABLE.name()).recreateTable();
        table.chain("arriving", "nat", Nftables.Hook.PREROUTING, -100);
        table.rule("arriving", all(toAlias, group(Expression.hasLocalSocket(FIRST), Expression.accept())));
        table.rule(
                "arriving",
                all(
                        toAlias,
                        group(
                                Expression.load(
                                        Arrays.copyOf(REDIRECT_RANGE.address().getAddress(), 8), FIRST),
                                Expression.load(Expression.Base.TRANSPORT, 2, 2, FIRST + 2),
                                Expression.load(Expression.Base.NETWORK, IPV6_DESTINATION_OFFSET + 12, 4, FIRST + 3),
                                Expression.load(port(relayPort), FIRST + 4),
                                Expression.newDestination(Expression.FAMILY_IPV6, FIRST, FIRST + 4))));
        table.commit(netfilter);
    }

    @Override
    public void close() throws IOException {
        relay.close();
    }
}
