package io.panal.containers.plan;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/// Verifies how a container's `resolv.conf` is derived from the host's file and the container's DNS options.
class HostFilesTest {
    private static final List<String> HOST_RESOLV_CONF = List.of(
            "# by hand", "nameserver 192.0.2.1", "nameserver 192.0.2.2", "search office.example", "options rotate");

    private static String resolvConf(List<String> servers, List<String> searches, List<String> options) {
        return HostFiles.renderResolvConf(NamesPlan.of("bee").withDns(servers, searches, options), HOST_RESOLV_CONF);
    }

    @Test
    void unsetDnsOptionsAreInheritedFromTheHost() {
        assertThat(resolvConf(List.of(), List.of(), List.of()).lines()).containsExactlyElementsOf(HOST_RESOLV_CONF);
        assertThat(resolvConf(List.of(), List.of("hive.example"), List.of("ndots:3")))
                .isEqualTo("""
                # by hand
                nameserver 192.0.2.1
                nameserver 192.0.2.2
                search hive.example
                options ndots:3
                """);
        assertThat(resolvConf(List.of("198.51.100.1"), List.of(), List.of())).isEqualTo("""
                # by hand
                search office.example
                options rotate
                nameserver 198.51.100.1
                """);
    }

    @Test
    void aDotDisablesSearchDomains() {
        assertThat(resolvConf(List.of(), List.of("."), List.of())).doesNotContain("search");
    }
}
