package io.panal.containers.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.kernel.system.ResolvConf;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Verifies how a container's `resolv.conf` is derived from the host's file and the container's DNS options.
class ResolverFileTest {
    private static final List<String> HOST_RESOLV_CONF = List.of(
            "# by hand", "nameserver 203.0.113.1", "nameserver 203.0.113.2", "search office.example", "options rotate");

    /// systemd-resolved's `stub-resolv.conf`, without the comments.
    private static final String STUB = "nameserver 127.0.0.53\noptions edns0 trust-ad\nsearch .\n";

    private static final NetworkPlan BRIDGE = new NetworkPlan.Joined("/run/netns/bee");

    @TempDir
    Path directory;

    private static String resolvConf(List<String> servers, List<String> searches, List<String> options) {
        return ResolverFile.merge(
                NamesPlan.of("bee").withDns(servers, searches, options), new ResolvConf(HOST_RESOLV_CONF));
    }

    private ResolverFile onHost(String hostFile, NetworkPlan network) throws IOException {
        HostPlan plan =
                ContainerPlan.of("a".repeat(64), "bee", "busybox").host().withNetwork(network);
        return new ResolverFile(
                directory, plan, Files.writeString(directory.resolve("host"), hostFile, StandardCharsets.ISO_8859_1));
    }

    private Path file() {
        return directory.resolve("resolv.conf");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            203.0.113.1 203.0.113.2     | 203.0.113.1 203.0.113.2
            203.0.113.1 2001:db8::1   | 203.0.113.1
            203.0.113.1 fe80::1%eth9  | 203.0.113.1
            127.0.0.53              | 127.0.0.11
            127.0.1.1 203.0.113.1     | 127.0.0.11
            203.0.113.1 ::1           | 127.0.0.11
            0.0.0.0                 | 127.0.0.11
            2001:db8::1 203.0.113.1   | 127.0.0.11
            fe80::1%eth9            | 127.0.0.11
            169.254.0.53            | 127.0.0.11
            ''                      | 127.0.0.11
            """)
    void aContainerGetsOnlyServersThatItCanReach(String host, String expected) throws IOException {
        onHost("# año\n" + host.replaceAll("(\\S+) ?", "nameserver $1 # of the provider\n"), BRIDGE)
                .write();

        assertThat(ResolvConf.read(file()).listedServers()).containsExactly(expected.split(" "));
    }

    @Test
    void aContainerOnTheHostsNetworkGetsTheHostsFile() throws IOException {
        onHost(STUB, new NetworkPlan.Host()).write();

        assertThat(file()).hasContent(STUB);
    }

    @Test
    void theFileFollowsTheHostsUntilItIsEdited() throws IOException {
        onHost("nameserver 203.0.113.1\n", BRIDGE).write();
        onHost("nameserver 203.0.113.2\n", BRIDGE).refresh();
        assertThat(file()).hasContent("nameserver 203.0.113.2\n");

        Files.writeString(file(), "nameserver 198.51.100.1\n");
        onHost(STUB, BRIDGE).refresh();
        assertThat(file()).hasContent("nameserver 198.51.100.1\n");
    }

    @Test
    void anUnfilteredCopyOfAnEarlierReleaseIsRepaired() throws IOException {
        Files.writeString(file(), STUB);

        onHost(STUB, BRIDGE).refresh();

        assertThat(file())
                .hasContent(
                        "options edns0 trust-ad\nsearch .\nnameserver 127.0.0.11\noptions attempts:5 timeout:20 timeout:5\n");
    }

    @Test
    void unsetDnsOptionsAreInheritedFromTheHost() {
        assertThat(resolvConf(List.of(), List.of(), List.of()).lines()).containsExactlyElementsOf(HOST_RESOLV_CONF);
        assertThat(resolvConf(List.of(), List.of("hive.example"), List.of("ndots:3")))
                .isEqualTo("""
                # by hand
                nameserver 203.0.113.1
                nameserver 203.0.113.2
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
