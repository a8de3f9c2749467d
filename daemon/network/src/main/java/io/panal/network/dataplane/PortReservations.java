package io.panal.network.dataplane;

import io.panal.kernel.system.NetworkNamespace;
import io.panal.kernel.system.PortOwners;
import io.panal.kernel.system.SocketFailure;
import io.panal.network.plan.HostPortKey;
import io.panal.network.task.TcpRelay;
import java.io.Closeable;
import java.io.IOException;
import java.net.BindException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.DatagramChannel;
import java.nio.channels.NetworkChannel;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.channels.UnsupportedAddressTypeException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/// Binds a socket to each published port of this node, so that no other program can use the port.
///
/// The kernel redirects most connections before these sockets are reached. The remaining connections are relayed:
///
/// - to 127.0.0.1: IPv6 connections to `::1`, and all IPv6 connections while the tasks have no IPv6 address;
/// - directly to a task: IPv4 connections to an IPv6-only task, and connections to a port published on a single
///   IPv6 address.
///
/// The sockets take at most half of the daemon's descriptors. Further ports are published without one: the kernel
/// still redirects their packets, but nothing is relayed.
final class PortReservations implements Closeable {
    /// The address to which IPv6 clients are relayed, so that the published port's IPv4 rules apply.
    private static final InetAddress LOOPBACK = InetAddress.ofLiteral("127.0.0.1");

    /// The network namespace in which published ports are bound.
    private final NetworkNamespace host;
    /// The bound socket that reserves each published port.
    private final Map<HostPortKey, Closeable> sockets = new TreeMap<>();
    /// The published ports that were free, and for which the daemon has no descriptor to spare.
    private final Set<HostPortKey> withoutSocket = new TreeSet<>();
    /// The daemon's limit of open files.
    private final long descriptorsMax;
    /// The program that occupies each desired port that could not be reserved. Cached, because the lookup reads
    /// the files of all processes.
    private final Map<HostPortKey, String> owners = new TreeMap<>();

    /// Selects the next task for a connection that the daemon relays in user space.
    private final AtomicInteger roundRobinCounter = new AtomicInteger();

    /// The task addresses to which connections are relayed directly instead of through 127.0.0.1, by published
    /// port.
    private volatile Map<HostPortKey, List<InetSocketAddress>> directRelayTargets = Map.of();

    /// Creates the reservations of a process that may have `descriptorsMax` open files.
    PortReservations(NetworkNamespace host, long descriptorsMax) {
        this.host = host;
        this.descriptorsMax = descriptorsMax;
    }

    /// Binds a socket to a port, unless the port is already reserved.
    ///
    /// @throws PortTakenException if the port is in use, or the host lacks the port's address
    void reserve(HostPortKey port) throws IOException {
        if (sockets.containsKey(port) || (withoutSocket.contains(port) && !hasDescriptorFor(port))) {
            return;
        }
        try {
            withoutSocket.remove(port);
            NetworkChannel socket = bind(port);
            if (hasDescriptorFor(port)) {
                sockets.put(
                        port,
                        socket instanceof ServerSocketChannel listening
                                ? TcpRelay.start(listening, host, client -> relayTarget(client, port))
                                : socket);
            } else {
                socket.close();
                withoutSocket.add(port);
            }
            owners.remove(port);
        } catch (BindException taken) {
            boolean isForeignAddress = SocketFailure.of(taken) == SocketFailure.NO_SUCH_ADDRESS;
            PortTakenException clear = isForeignAddress
                    ? PortTakenException.noSuchAddress(port)
                    : new PortTakenException(port, describePortOwner(port));
            clear.initCause(taken);
            throw clear;
        } catch (UnsupportedAddressTypeException withoutIpv6) {
            throw PortTakenException.noSuchAddress(port);
        }
    }

    /// Returns whether a port may keep its socket. Ranges get three eighths of the descriptors, so that the single
    /// ports of other services still find one.
    private boolean hasDescriptorFor(HostPortKey port) {
        return sockets.size() < descriptorsMax / 8 * 3
                || (sockets.size() < descriptorsMax / 2 && !continuesRange(port));
    }

    /// Returns whether the two ports below this one are published too.
    private boolean continuesRange(HostPortKey port) {
        return port.port() > 2
                && IntStream.of(1, 2)
                        .allMatch(distance ->
                                isReserved(new HostPortKey(port.protocol(), port.port() - distance, port.address())));
    }

    /// Describes the published ports that have no socket; empty if all have one.
    Optional<String> describeShortage() {
        return withoutSocket.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        ("%d published ports have no socket, because the daemon may open only %d files: IPv4 clients reach them,"
                                        + " but IPv6 clients may not, and other programs can bind them; raise the daemon's LimitNOFILE to %d")
                                .formatted(
                                        withoutSocket.size(),
                                        descriptorsMax,
                                        3L * (sockets.size() + withoutSocket.size())));
    }

    /// Names the program that occupies a host port, for an error message.
    private String describePortOwner(HostPortKey port) throws IOException {
        String owner = owners.get(port);
        return owner != null
                ? owner
                : host.enter(() -> PortOwners.HERE
                        .find(port.protocol().word(), port.port())
                        .map(found -> found.isSelf() ? "Panal" : found.description())
                        .orElse("another program"));
    }

    /// Reserves a port like [#reserve]. If the port is in use, also remembers the port so that [#reserveFreed]
    /// retries.
    void reserveOrAwait(HostPortKey port) throws IOException {
        try {
            reserve(port);
        } catch (PortTakenException taken) {
            if (!taken.isAddressMissing()) {
                owners.put(port, taken.owner());
            }
            throw taken;
        }
    }

    /// Retries the reservation of the ports that other programs occupied.
    ///
    /// @return whether any port was reserved
    boolean reserveFreed() throws IOException {
        boolean any = false;
        for (HostPortKey port : List.copyOf(owners.keySet())) {
            any |= tryToReserve(port);
        }
        return any;
    }

    /// Binds a socket to a host port; returns false if the port is unavailable.
    private boolean tryToReserve(HostPortKey port) throws IOException {
        try {
            reserve(port);
            return true;
        } catch (PortTakenException _) {
            return false;
        }
    }

    /// Sets, for each port, the task addresses to which accepted connections are relayed directly.
    void relayTo(Map<HostPortKey, List<InetSocketAddress>> tasks) {
        directRelayTargets = Map.copyOf(tasks);
    }

    boolean isReserved(HostPortKey port) {
        return sockets.containsKey(port) || withoutSocket.contains(port);
    }

    /// Releases every reserved port that is not in the given set.
    void retainOnly(Set<HostPortKey> desired) throws IOException {
        owners.keySet().retainAll(desired);
        withoutSocket.retainAll(desired);
        Set<HostPortKey> gone = new TreeSet<>(sockets.keySet());
        gone.removeAll(desired);
        for (HostPortKey port : gone) {
            release(port);
        }
    }

    /// Closes the socket that reserves a host port, if any.
    void release(HostPortKey port) throws IOException {
        withoutSocket.remove(port);
        Closeable socket = sockets.remove(port);
        if (socket != null) {
            socket.close();
        }
    }

    @Override
    public void close() throws IOException {
        retainOnly(Set.of());
    }

    /// Returns a socket that is bound to a port in the host's namespace.
    private NetworkChannel bind(HostPortKey port) throws IOException {
        NetworkChannel channel = switch (port.protocol()) {
            case UDP -> host.enter(DatagramChannel::open);
            case TCP -> host.enter(ServerSocketChannel::open);
        };
        try {
            return channel.bind(address(port));
        } catch (IOException | UnsupportedAddressTypeException failure) {
            channel.close();
            throw failure;
        }
    }

    /// Returns the socket address to bind for a published port; the wildcard unless the port names an IP address.
    private static InetSocketAddress address(HostPortKey port) {
        return port.hasAddress()
                ? new InetSocketAddress(InetAddress.ofLiteral(port.address()), port.port())
                : new InetSocketAddress(port.port());
    }

    /// Chooses the address to which a TCP connection on a published port is proxied; empty to reject the client.
    ///
    /// Unless the port is proxied directly to tasks, only IPv6 clients are accepted, and are proxied to 127.0.0.1.
    /// An IPv4 client arrives here only if the port has no task, and proxying that client would loop.
    private Optional<InetSocketAddress> relayTarget(SocketChannel client, HostPortKey port) throws IOException {
        List<InetSocketAddress> tasks = directRelayTargets.getOrDefault(port, List.of());
        if (!tasks.isEmpty()) {
            return Optional.of(tasks.get(Math.floorMod(roundRobinCounter.getAndIncrement(), tasks.size())));
        }
        if (port.hasAddress()) {
            // The same port of 127.0.0.1 may belong to another service.
            return Optional.empty();
        }
        return client.getRemoteAddress() instanceof InetSocketAddress from && from.getAddress() instanceof Inet6Address
                ? Optional.of(new InetSocketAddress(LOOPBACK, port.port()))
                : Optional.empty();
    }
}
