package io.panal.network.dataplane;

import io.panal.network.plan.Cidr;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.util.Optional;

/// The address with which a host takes part in its swarm, and how to find the next one when it is gone.
///
/// @param device the interface that had it at first
/// @param isFixed whether the user has named the address, so that no other may replace it
/// @param isStandIn whether it is on another interface. At a boot, the first one may only be late
public record HostAddress(String address, String device, boolean isFixed, boolean isStandIn) {
    private static final int ANY_PORT = 9;

    /// The advertised address itself, or, if a gateway has that, the one that leads there.
    ///
    /// @return empty if there is no route
    public static Optional<HostAddress> forAdvertisedAddress(String advertised, boolean isFixed) throws IOException {
        boolean isOwn = deviceOf(advertised).isPresent();
        String local = isOwn ? advertised : sourceFor(advertised).orElse(advertised);
        return deviceOf(local).map(device -> new HostAddress(local, device, isFixed && isOwn, false));
    }

    /// This address if the host still has it, else its successor; empty if there is none.
    ///
    /// @param peer IP address of another node
    public Optional<HostAddress> current(String peer) throws IOException {
        // The route costs one call, whereas the list has an interface for each container.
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

    private static Optional<String> deviceOf(String address) throws IOException {
        return Optional.ofNullable(NetworkInterface.getByInetAddress(InetAddress.ofLiteral(address)))
                .map(NetworkInterface::getName);
    }

    /// Sends nothing.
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
