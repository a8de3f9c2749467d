package io.panal.network.dataplane;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.kernel.netfilter.Conntrack;
import io.panal.kernel.netlink.Netlink;
import io.panal.kernel.testing.RequiresRoot;
import java.io.IOException;
import java.net.InetAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.SocketChannel;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Verifies that the conntrack entries of a published port's removed backend are deleted, while a newer connection
/// from the same client port survives.
@RequiresRoot
class DeadConnectionsTest {
    private static final String REMOVED_BACKEND = "10.9.0.2";
    private static final String NEW_BACKEND = "10.9.0.3";
    private static final int PUBLISHED_PORT = 8080;
    private static final int CLIENT_PORT = 40_001;

    private Hosts hosts;
    private Netlink netlink;

    @BeforeEach
    void startHost() throws IOException {
        hosts = new Hosts(1);
        netlink = Netlink.netfilter(Hosts.host(1));
        for (String address : List.of(REMOVED_BACKEND, NEW_BACKEND)) {
            Hosts.runOn(1, "ip", "address", "add", address + "/32", "dev", "lo");
        }
        hosts.serve(Hosts.host(1), "server", 80);
        Hosts.runOn(1, "nft", "add table ip published");
        Hosts.runOn(1, "nft", "add chain ip published arriving { type nat hook prerouting priority -100; }");
    }

    @AfterEach
    void stopHost() throws Exception {
        netlink.close();
        hosts.close();
    }

    private SocketChannel connectThrough(String address) throws IOException {
        Hosts.runOn(1, "nft", "flush chain ip published arriving");
        Hosts.runOn(
                1,
                "nft",
                "add rule ip published arriving tcp dport %d dnat to %s:80".formatted(PUBLISHED_PORT, address));
        SocketChannel channel = hosts.connect(Hosts.client(), Hosts.address(1), PUBLISHED_PORT, CLIENT_PORT);
        assertThat(Hosts.sendRequest(channel)).isEqualTo("server " + Hosts.CLIENT);
        return channel;
    }

    private List<Conntrack.Connection> conntrackEntriesOf(String address) throws IOException {
        return Conntrack.listByServer(netlink, InetAddress.ofLiteral(address)::equals);
    }

    @Test
    void deletingAnOldEntryKeepsTheNewConnectionFromTheSamePort() throws IOException {
        SocketChannel before = connectThrough(REMOVED_BACKEND);
        before.setOption(StandardSocketOptions.SO_LINGER, 0);
        before.close();
        List<Conntrack.Connection> previous = conntrackEntriesOf(REMOVED_BACKEND);
        assertThat(previous).hasSize(1);

        SocketChannel held = connectThrough(NEW_BACKEND);
        Conntrack.delete(netlink, previous);

        assertThat(conntrackEntriesOf(NEW_BACKEND)).hasSize(1);
        assertThat(Hosts.sendRequest(held)).isEqualTo("server " + Hosts.CLIENT);
    }

    @Test
    void deletesEntriesOfAMissingBackend() throws IOException {
        connectThrough(REMOVED_BACKEND);
        Conntrack.delete(netlink, conntrackEntriesOf(REMOVED_BACKEND));
        assertThat(conntrackEntriesOf(REMOVED_BACKEND)).isEmpty();
    }
}
