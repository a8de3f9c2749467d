package io.panal.network.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Verifies the parsing of a network endpoint's driver options: the interface name and the sysctls.
class EndpointOptionsTest {
    private static final String OPTION_PREFIX = "com.docker.network.endpoint.";

    @Test
    void theInterfaceNameAndSysctlsAreParsed() throws Exception {
        EndpointOptions options = EndpointOptions.of(Map.of(
                OPTION_PREFIX + "ifname",
                "front0",
                OPTION_PREFIX + "sysctls",
                "net.ipv4.conf.IFNAME.log_martians=1,net.ipv6.conf.IFNAME.accept_ra=0"));

        assertThat(options.device()).isEqualTo("front0");
        assertThat(options.settings())
                .containsEntry("ipv4/conf/IFNAME/log_martians", "1")
                .containsEntry("ipv6/conf/IFNAME/accept_ra", "0");
    }

    @ParameterizedTest(name = "{0}={1}")
    @CsvSource(delimiter = '|', textBlock = """
            com.docker.network.endpoint.ifname  | a/b                            | invalid interface name: a/b
            com.docker.network.endpoint.ifname  | lo                             | invalid interface name: lo
            com.docker.network.endpoint.sysctls | net.ipv4.conf.eth0.forwarding=1 | invalid endpoint sysctl setting
            """)
    void invalidOptionsAreRefused(String name, String value, String refusal) {
        assertThatThrownBy(() -> EndpointOptions.of(Map.of(name, value))).hasMessageContaining(refusal);
    }
}
