package io.panal.network.wireguard;

import io.panal.kernel.netlink.Links;
import io.panal.kernel.netlink.Netlink;
import io.panal.kernel.system.KernelException;
import io.panal.kernel.system.NetworkNamespace;
import io.panal.kernel.system.OpenDescriptor;
import io.panal.network.task.NamespaceCommand;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.BindException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.DatagramChannel;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/// Creates and configures a WireGuard interface whose UDP socket is in the host's namespace. It is the kernel's, or
/// else that of a `wireguard-go` process, which ends with the interface. `wg` configures both.
///
/// @param inside the namespace of the interface
record WireGuardDevice(NodeKey key, NetworkNamespace host, NetworkNamespace inside) {
    private static final System.Logger LOG = System.getLogger(WireGuardDevice.class.getName());
    /// The interval of keepalives. They start a handshake before any task sends, and keep firewalls' state alive.
    private static final int KEEPALIVE_SECONDS = 25;

    /// Another node's end of the tunnel.
    ///
    /// @param endpoint its UDP socket, whose address is also the only one that it may use inside the tunnel
    record Peer(String publicKey, InetSocketAddress endpoint) {
        InetAddress address() {
            return endpoint.getAddress();
        }

        private String section() {
            String address = address().getHostAddress();
            String host = address() instanceof Inet6Address ? "[" + address + "]" : address;
            return "[Peer]\nPublicKey=%s\nEndpoint=%s:%d\nAllowedIPs=%s\nPersistentKeepalive=%d\n"
                    .formatted(publicKey, host, endpoint.getPort(), address, KEEPALIVE_SECONDS);
        }
    }

    String name() {
        return key.interfaceName();
    }

    /// Creates the interface in the state down.
    ///
    /// @param route a netlink socket in the host's namespace
    /// @throws IOException if the port is in use, or the host has no WireGuard; the message is for users
    void create(Netlink route, int port) throws IOException {
        route.send(Links.remove(name()));
        requireFree(port);
        try {
            route.send(Links.wireGuard(name()));
        } catch (KernelException refused) {
            if (refused.error() != KernelException.EOPNOTSUPP) {
                throw refused;
            }
            startUserspaceImplementation();
        }
        try (OpenDescriptor into = inside.open()) {
            route.send(Links.move(Links.require(route, name()).index(), name(), into));
        }
    }

    /// Checks the port beforehand, because wireguard-go binds it later, and reports no failure.
    private void requireFree(int port) throws IOException {
        try (DatagramChannel probe = host.enter(DatagramChannel::open)) {
            probe.bind(new InetSocketAddress(port));
        } catch (BindException taken) {
            throw new IOException(
                    "another program uses %d/udp, which WireGuard needs: `ss -lunp 'sport = :%1$d'` shows which; \"swarm-transfer-port\" in daemon.json chooses another port"
                            .formatted(port),
                    taken);
        }
    }

    private void startUserspaceImplementation() throws IOException {
        try {
            // With LOG_LEVEL set, the process would keep the pipe of this command open.
            NamespaceCommand.run(host, List.of("env", "-u", "LOG_LEVEL", "setsid", "wireguard-go", name()));
            // The process detaches before it has looked its interface up, and responds only afterwards.
            NamespaceCommand.run(host, List.of("wg", "show", name(), "listen-port"));
            LOG.log(Level.INFO, () -> "wireguard-go started, because the kernel has no WireGuard interface=" + name());
        } catch (IOException failed) {
            String reason = String.valueOf(failed.getMessage()).lines().reduce("", (_, last) -> last);
            throw new IOException(
                    "this kernel has no WireGuard, and wireguard-go does not start (%s): run `apt install wireguard-go`, which needs /dev/net/tun"
                            .formatted(reason),
                    failed);
        }
    }

    /// Sets the key, the port and exactly these peers. Sessions with unchanged peers go on.
    void configure(int port, List<Peer> peers) throws IOException {
        String configuration = "[Interface]\nPrivateKey=%s\nListenPort=%d\n".formatted(key.privateKey(), port)
                + peers.stream().map(Peer::section).collect(Collectors.joining());
        NamespaceCommand.run(inside, List.of("wg", "syncconf", name(), "/dev/stdin"), configuration);
    }

    /// Returns for the public key of each configured peer whether a handshake with that peer has ever succeeded.
    Map<String, Boolean> readHandshakes() throws IOException {
        return NamespaceCommand.run(inside, List.of("wg", "show", name(), "latest-handshakes"))
                .lines()
                .map(line -> line.split("\t", 2))
                .filter(fields -> fields.length == 2)
                .collect(Collectors.toMap(fields -> fields[0], fields -> !fields[1].equals("0")));
    }
}
