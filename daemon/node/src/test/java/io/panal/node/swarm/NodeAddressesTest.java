package io.panal.node.swarm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the parsing and defaults of listen, advertise and manager addresses.
class NodeAddressesTest {
    @Test
    void managersWithoutAPortGetTheDefaultPort() throws Exception {
        assertThat(NodeAddresses.withManagerPorts(List.of("192.168.66.100", "192.168.66.101:4000", "[fd00::1]")))
                .containsExactly("192.168.66.100:2377", "192.168.66.101:4000", "[fd00::1]:2377");
    }

    @Test
    void thisHostsManagerIsReachedAtItsListenAddress() {
        assertThat(NodeAddresses.localDialAddress("0.0.0.0:2377")).isEqualTo("127.0.0.1:2377");
        assertThat(NodeAddresses.localDialAddress("[0:0:0:0:0:0:0:0]:2377")).isEqualTo("[::1]:2377");
        assertThat(NodeAddresses.localDialAddress("192.168.66.100:4000")).isEqualTo("192.168.66.100:4000");
    }

    @Test
    void ipv6AddressesAreInCanonicalForm() throws Exception {
        assertThat(NodeAddresses.resolveListen("[::]:2377")).hasToString("[::]:2377");
        assertThat(NodeAddresses.resolveAdvertise("fd00:0:0::2", NodeAddresses.resolveListen(""), ""))
                .hasToString("[fd00::2]:2377");
        assertThat(NodeAddresses.resolveAdvertise("", NodeAddresses.resolveListen(""), "::1"))
                .hasToString("[::1]:2377");
    }

    @Test
    void anUnknownHostIsRefusedWithDockersMessage() throws Exception {
        NodeAddresses.HostPort listen = NodeAddresses.resolveListen("");

        assertThatThrownBy(() -> NodeAddresses.resolveAdvertise("", listen, "no such name"))
                .hasMessageContaining("could not find local IP address: dial udp: lookup no such name: no such host");
    }

    @ParameterizedTest
    @ValueSource(strings = {"1.2.3", "3232235876", "1.2.3.4.5", "1.2.3.256", "0.0.0.0", "nosuch0", "fd00::g"})
    void anInvalidAddressIsRefused(String text) throws Exception {
        NodeAddresses.HostPort listen = NodeAddresses.resolveListen("");

        assertThatThrownBy(() -> NodeAddresses.resolveAdvertise(text, listen, ""))
                .hasMessage("advertise address must be a non-zero IP address or network interface"
                        + " (with optional port number)");
    }
}
