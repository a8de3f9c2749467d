package io.panal.consensus.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// Verifies the limits that [PortClients] sets for connections to the managers' port, especially for connections
/// without a certificate.
class PortClientsTest {
    private static final InetAddress FLOODING_ADDRESS = InetAddress.ofLiteral("192.0.2.1");
    private static final InetAddress NODE_ADDRESS = InetAddress.ofLiteral("192.0.2.2");

    private Instant now = Instant.EPOCH;
    private final PortClients clients = new PortClients(() -> now);
    private final List<String> closed = new ArrayList<>();

    private Optional<PortClients.Client> connect(InetAddress from, String name) {
        return clients.register(from, () -> closed.add(name));
    }

    /// Opens the maximum number of untrusted connections from a single address, at the highest permitted rate.
    private void flood() {
        for (int i = 0; i < PortClients.UNTRUSTED_CONNECTIONS_MAX; i++) {
            now = now.plus(PortClients.HANDSHAKE_REFILL_INTERVAL);
            assertThat(connect(FLOODING_ADDRESS, "crowd " + i)).isPresent();
        }
    }

    @Test
    void aNewConnectionEvictsAConnectionOfTheBusiestAddress() {
        PortClients.Client early = connect(NODE_ADDRESS, "early").orElseThrow();
        flood();
        assertThat(closed).containsExactly("crowd 0");

        PortClients.Client late = connect(NODE_ADDRESS, "late").orElseThrow();

        assertThat(closed).containsExactly("crowd 0", "crowd 1");
        assertThat(early.assignToNode("node1")).isTrue();
        assertThat(late.assignToNode("node1")).isTrue();
    }

    @Test
    void handshakesOfEachAddressAreLimited() {
        for (int i = 0; i < PortClients.HANDSHAKE_BURST; i++) {
            connect(FLOODING_ADDRESS, "x").orElseThrow().unregister();
        }
        assertThat(connect(FLOODING_ADDRESS, "x")).isEmpty();
        assertThat(connect(NODE_ADDRESS, "other")).isPresent();

        now = now.plus(PortClients.HANDSHAKE_REFILL_INTERVAL);

        assertThat(connect(FLOODING_ADDRESS, "x")).isPresent();
        assertThat(connect(FLOODING_ADDRESS, "x")).isEmpty();
    }

    @Test
    void connectionsOfNodesDoNotCountForTheirAddress() {
        for (int i = 0; i < 10 * PortClients.HANDSHAKE_BURST; i++) {
            assertThat(connect(NODE_ADDRESS, "x").orElseThrow().assignToNode("node" + i))
                    .isTrue();
        }
        assertThat(closed).isEmpty();
    }

    @Test
    void connectionsOfEachNodeAreLimited() {
        List<PortClients.Client> open = new ArrayList<>();
        for (int i = 0; i < PortClients.CONNECTIONS_PER_NODE; i++) {
            PortClients.Client client = connect(NODE_ADDRESS, "x").orElseThrow();
            assertThat(client.assignToNode("node1")).isTrue();
            open.add(client);
        }
        assertThat(connect(NODE_ADDRESS, "x").orElseThrow().assignToNode("node1"))
                .isFalse();
        assertThat(connect(NODE_ADDRESS, "x").orElseThrow().assignToNode("node2"))
                .isTrue();

        open.getFirst().unregister();

        assertThat(connect(NODE_ADDRESS, "x").orElseThrow().assignToNode("node1"))
                .isTrue();
    }

    @Test
    void anIpv6NetworkCountsAsOneAddress() {
        for (int i = 0; i < PortClients.HANDSHAKE_BURST; i++) {
            assertThat(connect(InetAddress.ofLiteral("2001:db8::" + Integer.toHexString(i + 1)), "x"))
                    .isPresent();
        }
        assertThat(connect(InetAddress.ofLiteral("2001:db8::ffff"), "x")).isEmpty();
        assertThat(connect(InetAddress.ofLiteral("2001:db8:0:1::1"), "x")).isPresent();
        now = now.plus(Duration.ofHours(1));
        assertThat(connect(InetAddress.ofLiteral("2001:db8::ffff"), "x")).isPresent();
    }
}
