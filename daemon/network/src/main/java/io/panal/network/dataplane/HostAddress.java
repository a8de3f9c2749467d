package io.panal.network.dataplane;

import io.panal.network.plan.Cidr;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.util.Optional;

/// The local IP address that a node uses in the swarm, with the data needed to find a replacement if the address
/// disappears.
///
/// @param device the interface that originally had the address
/// @param isFixed whether the user specified the address, which must then never be replaced
/// @param isStandIn whether the address is a substitute on another interface; during boot, the original interface
///     may merely be late
public record HostAddress(String address, String device, boolean isFixed, boolean isStandIn) {
    /// An arbitrary port for connecting a UDP socket that only looks up a route.
    private static final int ANY_PORT = 9;

    /// Finds the local address behind a node's advertised address. If a gateway has the advertised address, uses
    /// the source address of the route to the gateway.
    ///
    /// @return empty if there is no route
    public static Optional<HostAddress> forAdvertisedAddress(String advertised, boolean isFixed) throws IOException {
        boolean isOwn = deviceOf(advertised).isPresent();
        String local = isOwn ? advertised : sourceFor(advertised).orElse(advertised);
        return deviceOf(local).map(device -> new HostAddress(local, device, isFixed && isOwn, false));
    }

    /// Returns this address if still assigned, or else a replacement, preferably on the original interface.
    /// Returns empty if there is no replacement.
    ///
    /// @param peer the IP address of another node, used for a route lookup if the original interface is missing
    public Optional<HostAddress> current(String peer) throws IOException {
        // Try the route first: the lookup is a single call, whereas the interface list has an entry for each
        // container.
        boolean isThere = sourceFor(address).equals(Optional.of(address))
                || deviceOf(address).isPresent();
        if (isFixed || (isThere && !isStandIn)) {
            return isThere ? Optional.of(this) : Optional.empty();
        }
        Optional<NetworkInterface> first = Optional.ofNullable(NetworkInterface.getByName(device));
        Optional<HostAddress> onDevice = first.stream()
                .flatMap(NetworkInterface::inetAddresses)
                .filter(ip -> !ip.isLinkLocalAddress() && !ip.isLoopbackAddress() && HostAddresses.isPermanent(ip))
                .map(Cidr::formatAddress)
                .filter(this::isSameAddressFamily)
                .findFirst()
                .map(local -> new HostAddress(local, device, false, false));
        if (onDevice.isPresent() || isThere) {
            return Optional.of(onDevice.orElse(this));
        }
        return sourceFor(peer)
                .filter(local -> first.isEmpty() && isSameAddressFamily(local))
                .map(local -> new HostAddress(local, device, false, true));
    }

    private boolean isSameAddressFamily(String other) {
        return other.contains(":") == address.contains(":");
    }

    /// Returns the name of the local interface that has an IP address, if any.
    private static Optional<String> deviceOf(String address) throws IOException {
        return Optional.ofNullable(NetworkInterface.getByInetAddress(InetAddress.ofLiteral(address)))
                .map(NetworkInterface::getName);
    }

    /// Returns the source address that the kernel would use for a target, without sending a packet. Returns empty
    /// if there is no route, or the source is a keepalived address.
    private static Optional<String> sourceFor(String target) {
        try (var socket = new DatagramSocket()) {
            socket.connect(new InetSocketAddress(InetAddress.ofLiteral(target), ANY_PORT));
            return Optional.of(socket.getLocalAddress())
                    .filter(ip -> !ip.isAnyLocalAddress() && HostAddresses.isPermanent(ip))
                    .map(Cidr::formatAddress);
        } catch (IOException | IllegalArgumentException noRoute) {
            return Optional.empty();
        }
    }
}
