package io.panal.proxy.keepalived;

import io.panal.api.model.MovingAddress;
import io.panal.api.text.Printable;
import io.panal.core.manager.control.AddressControl;
import io.panal.core.manager.control.Response;
import io.panal.kernel.netlink.Neighbours;
import io.panal.kernel.netlink.Netlink;
import io.panal.kernel.netlink.Routes;
import io.panal.kernel.system.NetworkNamespace;
import io.panal.network.plan.Cidr;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The result of a candidate node's check for conflicts, before a moving address is added to the
/// swarm.
///
/// @param user a description of the host that already uses the address; empty if the address is free
/// @param routerIds the VRRP router IDs of the host's own keepalived, which would receive Panal's packets too
public record AddressProbe(String user, List<Integer> routerIds) {
    /// The configuration directory of the host's own keepalived, which is searched for VRRP router IDs in use.
    private static final Path HOST_CONFIG_DIRECTORY = Path.of("/etc/keepalived");
    /// Matches a VRRP router ID in a keepalived configuration file.
    private static final Pattern ROUTER_ID = Pattern.compile("virtual_router_id\\s+([0-9]{1,3})");
    /// The UDP port to which a dummy packet is sent, to trigger ARP or neighbour discovery.
    private static final int DISCARD_PORT = 9;

    /// The time to wait for a reply from the probed address. Covers the kernel's second ARP or neighbour request,
    /// which follows after one second.
    private static final int TIMEOUT_MILLIS = 1200;

    public AddressProbe {
        user = Printable.line(user, 60).replace('`', '"');
        routerIds = List.copyOf(routerIds).stream().limit(255).toList();
    }

    /// Checks from this node whether the requested address is already in use, and collects the VRRP router IDs
    /// that the host uses. Blocks for about a second.
    public static AddressProbe probe(MovingAddress requested) throws IOException, InterruptedException {
        InetAddress address = InetAddress.ofLiteral(requested.address());
        if (NetworkInterface.getByInetAddress(address) != null) {
            return new AddressProbe("one of the nodes", List.of());
        }
        if (requested.hook().isEmpty()) {
            return new AddressProbe(
                    resolveMac(address).map("the host with the MAC "::concat).orElse(""), readHostRouterIds());
        }
        // A cloud's network may respond to ARP for every address, so ping instead.
        return new AddressProbe(
                address.isReachable(TIMEOUT_MILLIS) ? "a host that responds there" : "", readHostRouterIds());
    }

    /// Merges the results of several nodes' probes, ignoring failed and unfinished probes. Returns empty if no
    /// node has responded.
    public static Optional<AddressProbe> merge(List<Future<AddressProbe>> responses) {
        return responses.stream()
                .filter(response -> response.state() == Future.State.SUCCESS)
                .map(Future::resultNow)
                .reduce((one, other) -> new AddressProbe(
                        one.user.isEmpty() ? other.user : one.user,
                        Stream.concat(one.routerIds.stream(), other.routerIds.stream())
                                .distinct()
                                .toList()));
    }

    /// Returns the error response for a requested address that is in use or could not be probed, or empty if the
    /// address is free.
    ///
    /// @param result the merged probes; empty if no node has responded
    public static Optional<Response> findRejection(Optional<AddressProbe> result, MovingAddress requested) {
        if (result.isEmpty()) {
            return Optional.of(new Response.Unavailable(
                    "no candidate could check whether the address is free: run `panal doctor`, and try again"));
        }
        return result.filter(probe -> !probe.user.isEmpty())
                .map(probe -> AddressControl.inUse(requested.address(), probe.user));
    }

    /// Returns the MAC of the host that has the address, if any. Makes the kernel use ARP or neighbour discovery,
    /// to which even a host behind a firewall responds.
    private static Optional<String> resolveMac(InetAddress address) throws IOException, InterruptedException {
        try (Netlink route = Netlink.route(NetworkNamespace.ofProcess());
                var socket = new DatagramSocket()) {
            route.send(Routes.addresses(route).stream()
                    .filter(held -> new Cidr(held.address(), held.prefix()).contains(address))
                    .map(held -> Neighbours.removeNeighbour(held.link(), address))
                    .toList());
            socket.send(new DatagramPacket(new byte[1], 1, address, DISCARD_PORT));
            Thread.sleep(TIMEOUT_MILLIS);
            return Neighbours.reachable(route, address);
        }
    }

    /// Returns the VRRP router IDs in the files below `/etc/keepalived`.
    private static List<Integer> readHostRouterIds() throws IOException {
        List<Integer> found = new ArrayList<>();
        try (Stream<Path> files =
                Files.isDirectory(HOST_CONFIG_DIRECTORY) ? Files.walk(HOST_CONFIG_DIRECTORY) : Stream.empty()) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                ROUTER_ID
                        .matcher(Files.readString(file, StandardCharsets.ISO_8859_1))
                        .results()
                        .forEach(match -> found.add(Integer.valueOf(match.group(1))));
            }
        }
        return found;
    }
}
