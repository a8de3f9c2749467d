package io.panal.kernel.system;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;

/// Orders the addresses of a host name, so that those to which this host has a route come first.
///
/// Java puts IPv4 first, also on a host that has only IPv6, and its sockets use only the first address.
public final class HostAddresses {
    /// Any port will do to look up a route.
    private static final int DISCARD_PORT = 9;

    private HostAddresses() {}

    /// Resolves a name or a literal address to the first address that has a route, or else to the first address.
    public static InetAddress resolve(String host) throws UnknownHostException {
        return routableFirst(List.of(InetAddress.getAllByName(host))).getFirst();
    }

    /// Moves the addresses without a route to the end, and otherwise keeps the order.
    public static List<InetAddress> routableFirst(List<InetAddress> addresses) {
        if (addresses.size() == 1) {
            return addresses;
        }
        List<InetAddress> routable = new ArrayList<>();
        List<InetAddress> others = new ArrayList<>();
        for (InetAddress address : addresses) {
            (hasRoute(address) ? routable : others).add(address);
        }
        routable.addAll(others);
        return routable;
    }

    /// Connecting a UDP socket looks up the route, and sends nothing.
    private static boolean hasRoute(InetAddress address) {
        try (var socket = new DatagramSocket()) {
            socket.connect(new InetSocketAddress(address, DISCARD_PORT));
            return true;
        } catch (IOException _) {
            return false;
        }
    }
}
