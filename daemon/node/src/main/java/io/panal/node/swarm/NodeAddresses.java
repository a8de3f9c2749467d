package io.panal.node.swarm;

import io.panal.http.HttpRefusal;
import io.panal.network.dataplane.HostAddresses;
import io.panal.network.plan.Cidr;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/// Parses and resolves `--listen-addr`, `--advertise-addr` and `--data-path-addr`: an IP address or an interface
/// name, with an optional port.
public final class NodeAddresses {
    public static final int MANAGER_PORT = 2377;

    /// The error format for an invalid listen, advertise or data path address.
    private static final String NOT_AN_ADDRESS =
            "%s must be a non-zero IP address or network interface (with optional port number)";

    /// Matches the interfaces that container engines create: bridges, veth pairs and the node's endpoint in the
    /// ingress network.
    private static final Pattern ENGINE_INTERFACES = Pattern.compile("(panal|docker|veth).*|br-[0-9a-f]{12}");

    /// An IP address with a port.
    public record HostPort(String host, int port) {
        @Override
        public String toString() {
            return host.contains(":") ? "[%s]:%d".formatted(host, port) : "%s:%d".formatted(host, port);
        }

        /// Converts the host and port to a socket address, for binding or connecting.
        public InetSocketAddress toSocketAddress() {
            return new InetSocketAddress(host, port);
        }
    }

    private NodeAddresses() {}

    /// Resolves `--listen-addr`, with 2377 as the default port.
    ///
    /// @param text the option's value; empty means every address of this host
    static HostPort resolveListen(String text) throws IOException {
        HostPort parsed = split(text.isEmpty() ? "0.0.0.0" : text, MANAGER_PORT);
        return new HostPort(resolveAddress(parsed.host(), "listen address", true), parsed.port());
    }

    /// Resolves `--advertise-addr`, with the listen port as the default port.
    ///
    /// @param text the option's value; empty selects a specific listen address, or else the address that routes to
    ///     `remote`, or this host's only address
    /// @param remote a manager's host; empty if there is no manager yet
    static HostPort resolveAdvertise(String text, HostPort listen, String remote) throws IOException {
        if (!text.isEmpty()) {
            HostPort parsed = split(text, listen.port());
            return new HostPort(resolveAddress(parsed.host(), "advertise address", false), parsed.port());
        }
        if (!InetAddress.getByName(listen.host()).isAnyLocalAddress()) {
            return listen;
        }
        return new HostPort(remote.isEmpty() ? soleHostAddress() : sourceAddressFor(remote), listen.port());
    }

    /// Resolves `--data-path-addr` to an IP address.
    ///
    /// @param text the option's value; empty selects the advertised address
    static String resolveDataPath(String text, HostPort advertise) throws IOException {
        return text.isEmpty() ? advertise.host() : resolveAddress(text, "data path address", false);
    }

    /// Splits `host[:port]`, where an IPv6 host with a port is in brackets.
    ///
    /// @throws HttpRefusal with status 400 if the port is invalid
    public static HostPort split(String text, int defaultPort) throws HttpRefusal {
        int colon = text.lastIndexOf(':');
        boolean hasPort = colon >= 0 && (text.indexOf(':') == colon || text.charAt(colon - 1) == ']');
        String host = hasPort ? text.substring(0, colon) : text;
        String bare = host.startsWith("[") && host.endsWith("]") ? host.substring(1, host.length() - 1) : host;
        if (!hasPort) {
            return new HostPort(bare, defaultPort);
        }
        String digits = text.substring(colon + 1);
        if (!digits.matches("[0-9]{1,5}") || Integer.parseInt(digits) > 65_535) {
            throw new HttpRefusal(400, "invalid port in address %s".formatted(text));
        }
        return new HostPort(bare, Integer.parseInt(digits));
    }

    /// Adds the default manager port to each address that has no port.
    ///
    /// @param remotes the managers' addresses as the user typed them
    static List<String> withManagerPorts(List<String> remotes) throws HttpRefusal {
        List<String> complete = new ArrayList<>();
        for (String remote : remotes) {
            complete.add(split(remote, MANAGER_PORT).toString());
        }
        return complete;
    }

    /// Returns the address at which this host reaches a local listener: loopback in place of a wildcard address.
    ///
    /// @param listen the listen address, for example `0.0.0.0:2377`
    static String localDialAddress(String listen) {
        int colon = listen.lastIndexOf(':');
        return switch (hostOf(listen)) {
            case "0.0.0.0" -> "127.0.0.1" + listen.substring(colon);
            case "::", "0:0:0:0:0:0:0:0" -> "[::1]" + listen.substring(colon);
            default -> listen;
        };
    }

    /// Returns the host part of an address, without the optional port and without IPv6 brackets.
    static String hostOf(String address) {
        int colon = address.lastIndexOf(':');
        boolean hasPort = colon >= 0 && (address.startsWith("[") || address.indexOf(':') == colon);
        String host = hasPort ? address.substring(0, colon) : address;
        return host.startsWith("[") ? host.substring(1, host.length() - 1) : host;
    }

    static boolean isIpLiteral(String text) {
        return text.matches("([0-9]+\\.){3}[0-9]+|[0-9a-fA-F:.]*:[0-9a-fA-F:.]*");
    }

    /// Resolves an interface name or an IP literal to an IP address.
    private static String resolveAddress(String text, String description, boolean allowsWildcard) throws IOException {
        Optional<NetworkInterface> device = Optional.ofNullable(NetworkInterface.getByName(text));
        if (device.isPresent()) {
            return firstAddressOf(device.get(), text, description);
        }
        if (!isIpLiteral(text)) {
            throw new HttpRefusal(400, NOT_AN_ADDRESS.formatted(description));
        }
        try {
            InetAddress address = InetAddress.getByName(text);
            if (address.isAnyLocalAddress() && !allowsWildcard) {
                throw new HttpRefusal(400, NOT_AN_ADDRESS.formatted(description));
            }
            return Cidr.formatAddress(address);
        } catch (UnknownHostException _) {
            throw new HttpRefusal(400, NOT_AN_ADDRESS.formatted(description));
        }
    }

    /// Returns an interface's first permanent address, preferring IPv4.
    ///
    /// @param what the address's purpose, for the error message
    private static String firstAddressOf(NetworkInterface device, String name, String what) throws HttpRefusal {
        List<InetAddress> addresses =
                device.inetAddresses().filter(HostAddresses::isPermanent).toList();
        return addresses.stream()
                .filter(Inet4Address.class::isInstance)
                .findFirst()
                .or(() -> addresses.stream().findFirst())
                .map(Cidr::formatAddress)
                .orElseThrow(() ->
                        new HttpRefusal(400, "interface %s has no usable addresses for the %s".formatted(name, what)));
    }

    /// Returns the host's only IPv4 address, or the only IPv6 address on a host without IPv4.
    ///
    /// @throws HttpRefusal if there is no such address, or several
    private static String soleHostAddress() throws IOException {
        List<InetAddress> all = Collections.list(NetworkInterface.getNetworkInterfaces()).stream()
                .filter(device -> !ENGINE_INTERFACES.matcher(device.getName()).matches())
                .flatMap(device -> Collections.list(device.getInetAddresses()).stream())
                .filter(address -> !address.isLoopbackAddress() && !address.isLinkLocalAddress())
                .filter(HostAddresses::isPermanent)
                .toList();
        boolean hasIpv4 = all.stream().anyMatch(Inet4Address.class::isInstance);
        List<String> usable = all.stream()
                .filter(address -> hasIpv4 == address instanceof Inet4Address)
                .map(Cidr::formatAddress)
                .sorted()
                .toList();
        if (usable.isEmpty()) {
            throw new HttpRefusal(400, "could not find the system's IP address");
        }
        if (usable.size() > 1) {
            throw new HttpRefusal(
                    400,
                    "could not choose an IP address to advertise since this system has multiple addresses (%s)"
                            .formatted(String.join(" and ", usable)));
        }
        return usable.getFirst();
    }

    /// Returns the local address that the kernel would use to reach a remote host. Sends no packet.
    private static String sourceAddressFor(String remote) throws IOException {
        var target = new InetSocketAddress(remote, MANAGER_PORT);
        if (target.isUnresolved()) {
            throw new HttpRefusal(
                    500, "could not find local IP address: dial udp: lookup %s: no such host".formatted(remote));
        }
        try (DatagramSocket socket = new DatagramSocket()) {
            socket.connect(target);
            InetAddress local = socket.getLocalAddress();
            return local.isAnyLocalAddress() ? soleHostAddress() : Cidr.formatAddress(local);
        }
    }
}
