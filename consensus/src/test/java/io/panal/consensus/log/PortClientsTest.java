package io.panal.consensus.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// Tests the limits for connections without a certificate.
class PortClientsTest {
    private static final InetAddress CROWD = InetAddress.ofLiteral("192.0.2.1");
    private static final InetAddress NODE = InetAddress.ofLiteral("192.0.2.2");

    private Instant now = Instant.EPOCH;
    private final PortClients visitors = new PortClients(() -> now);
    private final List<String> closed = new ArrayList<>();

    private Optional<PortClients.Client> connect(InetAddress from, String name) {
        return visitors.register(from, () -> closed.add(name));
    }

    /// Opens as many connections as the limit, as fast as allowed.
    private void flood() {
        for (int i = 0; i < PortClients.STRANGERS_MAX; i++) {
            now = now.plus(PortClients.ANOTHER_AFTER);
            assertThat(connect(CROWD, "crowd " + i)).isPresent();
        }
    }

    @Test
    void aNewConnectionEvictsAConnectionOfTheBusiestAddress() {
        PortClients.Client early = connect(NODE, "early").orElseThrow();
        flood();
        assertThat(closed).containsExactly("crowd 0");

        PortClients.Client late = connect(NODE, "late").orElseThrow();

        assertThat(closed).containsExactly("crowd 0", "crowd 1");
        assertThat(early.assignToNode("node1")).isTrue();
        assertThat(late.assignToNode("node1")).isTrue();
    }

    @Test
    void handshakesOfEachAddressAreLimited() {
        for (int i = 0; i < PortClients.HANDSHAKES_AT_ONCE; i++) {
            connect(CROWD, "x").orElseThrow().unregister();
        }
        assertThat(connect(CROWD, "x")).isEmpty();
        assertThat(connect(NODE, "other")).isPresent();

        now = now.plus(PortClients.ANOTHER_AFTER);

        assertThat(connect(CROWD, "x")).isPresent();
        assertThat(connect(CROWD, "x")).isEmpty();
    }

    @Test
    void connectionsOfNodesDoNotCountForTheirAddress() {
        for (int i = 0; i < 10 * PortClients.HANDSHAKES_AT_ONCE; i++) {
            assertThat(connect(NODE, "x").orElseThrow().assignToNode("node" + i)).isTrue();
        }
        assertThat(closed).isEmpty();
    }

    @Test
    void connectionsOfEachNodeAreLimited() {
        List<PortClients.Client> open = new ArrayList<>();
        for (int i = 0; i < PortClients.CONNECTIONS_PER_NODE; i++) {
            PortClients.Client client = connect(NODE, "x").orElseThrow();
            assertThat(client.assignToNode("node1")).isTrue();
            open.add(client);
        }
        assertThat(connect(NODE, "x").orElseThrow().assignToNode("node1")).isFalse();
        assertThat(connect(NODE, "x").orElseThrow().assignToNode("node2")).isTrue();

        open.getFirst().unregister();

        assertThat(connect(NODE, "x").orElseThrow().assignToNode("node1")).isTrue();
    }

    @Test
    void anIpv6NetworkCountsAsOneAddress() {
        for (int i = 0; i < PortClients.HANDSHAKES_AT_ONCE; i++) {
            assertThat(connect(InetAddress.ofLiteral("2001:db8::" + Integer.toHexString(i + 1)), "x"))
                    .isPresent();
        }
        assertThat(connect(InetAddress.ofLiteral("2001:db8::ffff"), "x")).isEmpty();
        assertThat(connect(InetAddress.ofLiteral("2001:db8:0:1::1"), "x")).isPresent();
        now = now.plus(Duration.ofHours(1));
        assertThat(connect(InetAddress.ofLiteral("2001:db8::ffff"), "x")).isPresent();
    }
}
