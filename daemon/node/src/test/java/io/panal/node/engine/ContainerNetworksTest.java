package io.panal.node.engine;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Verifies the networks and ports of standalone containers with the stock docker client.
@Timeout(120)
class ContainerNetworksTest extends SharedEngineFixture {
    @Test
    void aNetworksOptionsAreShown() throws Exception {
        StockDocker.Outcome made = host.docker.run(
                "network",
                "create",
                "--subnet=10.77.0.0/24",
                "--gateway=10.77.0.1",
                "--ip-range=10.77.0.128/25",
                "--label=a=b",
                "br1");
        assertThat(made.out().strip()).matches("[0-9a-f]{64}");
        host.docker.run("create", "--name", "on-br1", "--network", "br1", "--network-alias", "al", "busybox");
        host.docker.run("network", "connect", "--alias", "more", "bridge", "on-br1");
        assertThat(host.docker
                        .run(
                                "network",
                                "inspect",
                                "br1",
                                "--format",
                                "{{json .IPAM.Config}} {{json .Labels}} {{.Scope}} {{json .IPAM.Options}}")
                        .out())
                .startsWith("[{\"Subnet\":\"10.77.0.0/24\",\"IPRange\":\"10.77.0.128/25\",\"Gateway\":\"10.77.0.1\"}]"
                        + " {\"a\":\"b\"} local {}");
        assertThat(host.docker
                        .run(
                                "inspect",
                                "on-br1",
                                "--format",
                                "{{range $n, $e := .NetworkSettings.Networks}}{{$n}} {{end}}")
                        .out())
                .startsWith("br1 bridge ");
        assertThat(host.docker.run("ps", "-aq", "--filter", "network=br1").out())
                .isNotBlank();
        assertThat(host.docker.run("network", "disconnect", "br1", "on-br1").code())
                .isZero();
        assertThat(host.docker.run("network", "disconnect", "br1", "on-br1").err())
                .contains("is not connected to the network br1");
        assertThat(host.docker.run("network", "create", "br1").err()).contains("network with name br1 already exists");
        assertThat(host.docker.run("network", "prune", "-f").out()).contains("br1");
        host.docker.run("rm", "on-br1");
    }

    @Test
    void aContainerThatComposeLeftWithoutItsNetworkDoesNotStart() throws Exception {
        host.docker.run("network", "create", "renamed");
        host.docker.run(
                "create",
                "--name=stranded",
                "--label=com.docker.compose.config-hash=1",
                "--network=renamed",
                "busybox",
                "true");
        host.docker.run("network", "disconnect", "renamed", "stranded");
        host.docker.run("network", "rm", "renamed");

        assertThat(host.docker.run("start", "stranded").err())
                .contains("network renamed not found", "--force-recreate");
        host.docker.run("rm", "stranded");
    }

    /// Verifies that a container keeps the aliases when a network is replaced by a network with the same Compose
    /// key and another subnet. Replays the steps of Compose 5.5.1, which reconnects without any settings.
    @ParameterizedTest(name = "name {0}, key {1}: {2}")
    @CsvSource({"two, back, [db sql]", "one, back, [db sql]", "two, front, none"})
    void aContainerKeepsItsAliasesWhenComposeReplacesItsNetwork(String name, String key, String aliases)
            throws Exception {
        String project = "--label=com.docker.compose.project=shop";
        host.docker.run(
                "network",
                "create",
                project,
                "--label=com.docker.compose.network=back",
                "--subnet=10.79.0.0/24",
                "one");
        host.docker.run("create", "--name=shop-db-1", "--network=name=one,alias=db,alias=sql,ip=10.79.0.9", "busybox");

        host.docker.run("network", "disconnect", "one", "shop-db-1");
        host.docker.run("network", "rm", "one");
        host.docker.run("network", "create", project, "--label=com.docker.compose.network=" + key, name);
        host.docker.run("network", "connect", name, "shop-db-1");

        String format = "{{range .NetworkSettings.Networks}}{{or .Aliases `none`}}{{end}}";
        String found = host.docker.run("inspect", "-f", format, "shop-db-1").out();
        host.docker.run("rm", "shop-db-1");
        host.docker.run("network", "rm", name);
        assertThat(found.strip()).isEqualTo(aliases);
    }

    @ParameterizedTest
    @ValueSource(strings = {"--force=true", "--force=false"})
    void aStoppedContainerCanDisconnectFromARemovedNetworkAndStart(String force) throws Exception {
        host.docker.run("network", "create", "gone");
        host.docker.run("create", "--name", "left", "--network", "gone", "busybox", "true");
        host.docker.run("network", "connect", "bridge", "left");
        assertThat(host.docker.run("network", "rm", "gone").err()).isEmpty();
        assertThat(host.docker.run("start", "left").err()).contains("network gone not found");

        assertThat(host.docker
                        .run("network", "disconnect", force, "gone", "left")
                        .err())
                .isEmpty();

        assertThat(host.docker
                        .run("inspect", "-f", "{{json .NetworkSettings.Networks}}", "left")
                        .out())
                .contains("bridge")
                .doesNotContain("gone");
        assertThat(host.docker.run("start", "-a", "left").code()).isZero();
        host.docker.run("rm", "left");
    }

    @Test
    void aNetworkWithAnyNameCanBeRemoved() throws Exception {
        for (String name : List.of("a/b", "año", "two words", "x".repeat(300))) {
            assertThat(host.docker.run("network", "create", name).err()).isEmpty();
            assertThat(host.docker
                            .run("network", "inspect", "-f", "{{.Name}}", name)
                            .out()
                            .strip())
                    .isEqualTo(name);
            assertThat(host.docker.run("network", "rm", name).out().strip()).isEqualTo(name);
        }
    }

    @ParameterizedTest(name = "{0}: {1}")
    @CsvSource(delimiter = '|', textBlock = """
            default                    | operation is not permitted on predefined default network
            --scope odd odd            | invalid scope odd
            --scope local -d overlay o | cannot downgrade network scope for overlay networks
            --ipv4=false odd           | IPv4 or IPv6 must be enabled
            --config-only --internal o | configuration network can only contain network specific fields
            --config-from nobody odd   | configuration network "nobody" does not exist
            -d macvlan -o parent=lo o  | loopback interface is not a valid macvlan parent link
            -d macvlan -o macvlan_mode=odd o | requested macvlan mode 'odd' is not valid
            -d ipvlan -o ipvlan_flag=odd o   | requested ipvlan flag 'odd' is not valid
            -o com.docker.network.bridge.gateway_mode_ipv4=isolated o | can only be used for an internal network
            -o com.docker.network.bridge.gateway_mode_ipv6=odd o      | unknown gateway mode odd
            -o com.docker.network.host_ipv4=fd00::1 o                 | not an IPv4 address
            -o com.docker.network.bridge.inhibit_ipv4=true o          | bridge.inhibit_ipv4 is not supported
            -d macvlan -o com.docker.network.advertise_addr_ms=200 o  | advertise_addr_ms is not supported
            """)
    void aNetworkWithUnsupportedOptionsIsRefused(String words, String message) throws Exception {
        var command = new ArrayList<>(List.of("network", "create"));
        command.addAll(List.of(words.split(" ")));

        // Older docker clients refuse options that they do not know.
        assertThat(host.docker.run(command.toArray(String[]::new)).err())
                .containsAnyOf(message, "unknown flag: --ipv4");
    }

    @Test
    void aNetworkCanTakeItsSettingsFromAConfigurationOnlyNetwork() throws Exception {
        String[] inspect = {
            "network", "inspect", "--format", "{{.Driver}} {{json .IPAM.Config}} {{.Options}} {{.ConfigFrom}}"
        };
        assertThat(host.docker
                        .run(
                                "network",
                                "create",
                                "--config-only",
                                "--subnet=10.78.0.0/24",
                                "-o",
                                "parent=eth0.7",
                                "like")
                        .err())
                .isEmpty();
        assertThat(host.docker
                        .run("network", "create", "--config-from=like", "-d", "macvlan", "made")
                        .err())
                .isEmpty();

        assertThat(host.docker
                        .run(inspect[0], inspect[1], inspect[2], inspect[3], "like")
                        .out())
                .isEqualTo("null [{\"Subnet\":\"10.78.0.0/24\"}] map[parent:eth0.7] {}\n");
        assertThat(host.docker
                        .run(inspect[0], inspect[1], inspect[2], inspect[3], "made")
                        .out())
                .isEqualTo("macvlan [{\"Subnet\":\"10.78.0.0/24\"}] map[parent:eth0.7] {like}\n");
        assertThat(host.docker
                        .run("network", "create", "--config-from=like", "--subnet=10.79.0.0/24", "odd")
                        .err())
                .contains("user specified configurations are not supported");
        assertThat(host.docker.run("network", "rm", "like").err()).contains("configuration network \"like\" is in use");
        assertThat(host.docker.run("network", "rm", "made", "like").code()).isZero();
        host.docker.run("network", "create", "--config-only", "--subnet=10.78.0.0/24", "like");
        assertThat(host.docker
                        .run("network", "create", "--config-from=like", "made")
                        .err())
                .isEmpty();
        assertThat(host.docker.run("network", "rm", "made", "like").code()).isZero();
    }

    @Test
    void networksAreFilteredByARegularExpression() throws Exception {
        assertThat(host.docker
                        .run("network", "ls", "--filter", "name=^(host|no.e)$", "--format", "{{.Name}}")
                        .out())
                .isEqualTo("host\nnone\n");
        assertThat(host.docker.run("network", "ls", "--format", "{{.Name}}").out())
                .as("outside a swarm there is no way outside for tasks")
                .doesNotContain("docker_gwbridge");
    }

    @Test
    void aContainerInTheHostsNetworkResolvesTheHostAndItsExtraHosts() throws Exception {
        assertThat(host.docker
                        .run(
                                "run",
                                "--rm",
                                "--network=host",
                                "--add-host=outside:host-gateway",
                                "--add-host=api.localhost:10.0.0.5",
                                "busybox",
                                "cat",
                                "/etc/hosts")
                        .out())
                .contains("127.0.0.1\toutside\n", "10.0.0.5\tapi.localhost\n");
    }

    @Test
    void optionsWithoutEffectInTheHostsNetworkCauseAWarning() throws Exception {
        assertThat(host.docker
                        .run("create", "--network", "host", "--ip", "10.1.2.3", "busybox")
                        .err())
                .contains("user specified IP address is supported on user defined networks only");
        StockDocker.Outcome made = host.docker.run("create", "--network", "host", "-p", "80:80", "busybox");
        assertThat(made.err()).contains("Published ports are discarded when using host network mode");
        host.docker.run("rm", made.out().strip());
    }

    @Test
    void aContainerWithoutANetworkCannotJoinOne() throws Exception {
        host.docker.run("create", "--name", "alone", "--network", "none", "busybox");
        assertThat(host.docker.run("network", "connect", "bridge", "alone").err())
                .contains("networks in private (none) mode");
        assertThat(host.docker.run("network", "disconnect", "none", "alone").err())
                .contains("create it again with --network NAME");
        host.docker.run("rm", "alone");
    }

    @Test
    void publishedAndExposedPortsAreShown() throws Exception {
        host.docker.run(
                "run",
                "-d",
                "--name",
                "ported",
                "-p",
                "127.0.0.1:8099:80",
                "-p",
                "8098:81/udp",
                "--expose",
                "90",
                "busybox",
                "sleep",
                "60");

        assertThat(host.docker
                        .run("ps", "--filter", "name=ported", "--format", "{{.Ports}}")
                        .out())
                .isEqualTo("90/tcp, 127.0.0.1:8099->80/tcp, 0.0.0.0:8098->81/udp\n");
        // Older clients print the ports in any order.
        assertThat(host.docker.run("port", "ported").out().lines())
                .containsExactlyInAnyOrder("80/tcp -> 127.0.0.1:8099", "81/udp -> 0.0.0.0:8098");
        assertThat(host.docker.run("create", "-p", "[::1]:80:80/udp", "busybox").err())
                .contains("UDP ports cannot be published on ::1");
        host.docker.run("rm", "-f", "ported");
    }
}
