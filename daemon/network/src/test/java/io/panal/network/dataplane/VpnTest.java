package io.panal.network.dataplane;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.kernel.system.NetworkNamespace;
import io.panal.kernel.testing.RequiresRoot;
import io.panal.network.plan.NetworkState;
import io.panal.network.plan.OverlayNetwork;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Verifies the routing mesh between two nodes that advertise addresses in a WireGuard network, as in
/// `docs/guides/wireguard.md`.
@RequiresRoot
class VpnTest {
    /// The name prefix of the WireGuard interfaces. Contains the PID, because wireguard-go names the control
    /// socket after the interface, across all namespaces.
    private static final String DEVICE_PREFIX = "wg" + ProcessHandle.current().pid();

    @Test
    void theMeshCarriesFullPacketsOverWireGuardAlone(@TempDir Path keys) throws Exception {
        Hosts.run("sh", "-ec", "cd $0; umask 077; wg genkey >1; wg genkey >2", keys.toString());
        try (Hosts hosts = new Hosts(2);
                AutoCloseable _ = openTunnel(1, keys);
                AutoCloseable _ = openTunnel(2, keys)) {
            Dataplane second = hosts.dataplane(2);
            assertThat(hosts.dataplane(1).apply(state(1, Hosts.taskAddress(2)))).isEmpty();
            assertThat(second.apply(state(2, Hosts.ingressAddress(1)))).isEmpty();
            var task = new NetworkNamespace(second.attach(Hosts.task("web", 2)).namespace());
            assertThat(Hosts.run("nsenter", "--net=" + task.path(), "ip", "link", "show", "eth0"))
                    .contains("mtu 1370");

            try (var server = task.enter(() -> ServerSocketChannel.open().bind(new InetSocketAddress(80)));
                    Socket client = hosts.connect(Hosts.client(), Hosts.address(1), 8080)
                            .socket();
                    Socket accepted = server.accept().socket()) {
                assertThat(accepted.getInetAddress().getHostAddress()).isEqualTo(Hosts.CLIENT);
                client.setSoTimeout(10_000);
                accepted.setSoTimeout(10_000);
                client.getOutputStream().write(new byte[20_000]);
                accepted.getOutputStream().write(accepted.getInputStream().readNBytes(20_000));
                assertThat(client.getInputStream().readNBytes(20_000)).hasSize(20_000);
            }
        }
    }

    /// Creates a host's WireGuard interface, and drops all other packets from the other host.
    ///
    /// @return a handle that deletes the interface, which also ends wireguard-go
    private static AutoCloseable openTunnel(int host, Path keys) {
        Hosts.runOn(
                host,
                "sh",
                "-ec",
                """
                ip link add $1 type wireguard || wireguard-go $1 >/dev/null 2>&1
                wg set $1 listen-port 51820 private-key $0/$2 peer $(wg pubkey <$0/$3) endpoint $4:51820 allowed-ips 192.168.99.$3/32
                ip address add 192.168.99.$2/24 dev $1
                ip link set $1 up
                nft "add table ip own; add chain ip own in { type filter hook prerouting priority 0; };
                    add rule ip own in udp dport 51820 accept; add rule ip own in ip saddr $4 drop"
                """,
                keys.toString(),
                DEVICE_PREFIX + host,
                "" + host,
                "" + (3 - host),
                Hosts.address(3 - host));
        return () -> Hosts.runOn(host, "ip", "link", "del", DEVICE_PREFIX + host);
    }

    private static NetworkState state(int host, String peer) {
        OverlayNetwork ingress = new OverlayNetwork(
                "ingressnetwork",
                "ingress",
                4096,
                List.of(new OverlayNetwork.Subnet("10.0.0.0/24", "10.0.0.1")),
                0,
                true,
                false,
                Optional.of(Hosts.ingressAddress(host) + "/24"),
                false,
                List.of(new OverlayNetwork.Peer(peer, "192.168.99." + (3 - host))),
                List.of(),
                Hosts.publishedPorts(Hosts.taskAddress(2)));
        return new NetworkState("192.168.99." + host, 4789, List.of(ingress));
    }
}
