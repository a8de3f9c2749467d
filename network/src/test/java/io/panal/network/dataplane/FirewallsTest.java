package io.panal.network.dataplane;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.kernel.netlink.Netlink;
import io.panal.network.plan.NetworkState;
import io.panal.network.plan.OverlayNetwork;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Firewall rules of other programs on a host that forwards packets.
class FirewallsTest {
    /// The subnet of the ingress network's IPv6 aliases.
    private static final String ALIASES = "fd70:616e:616c::a00:0/120";

    private Hosts hosts;
    private Netlink netfilter;
    private Firewalls firewalls;

    @BeforeEach
    void startHost() throws IOException {
        hosts = new Hosts(1);
        netfilter = Netlink.netfilter(Hosts.host(1));
        firewalls = new Firewalls(Hosts.host(1), netfilter);
    }

    @AfterEach
    void stopHost() throws Exception {
        netfilter.close();
        hosts.close();
    }

    private List<String> problems() throws IOException {
        NetworkState state = Hosts.state(1, 1, List.of(), List.of());
        OverlayNetwork ingress =
                state.overlays().getFirst().extendedBy(List.of(new OverlayNetwork.Subnet(ALIASES, "")));
        return firewalls.problems(
                Optional.of(new NetworkState(state.nodeAddress(), state.dataPathPort(), List.of(ingress))), List.of());
    }

    @ParameterizedTest
    @ValueSource(strings = {"iptables", "iptables-legacy", "ip6tables", "ip6tables-legacy"})
    void theCommandInTheMessageLetsForwardedPacketsPass(String program) throws IOException {
        assertThat(problems()).isEmpty();
        Hosts.in(1, program, "-P", "FORWARD", "DROP");

        String problem = problems().getFirst();
        assertThat(problem).contains(program + " -I FORWARD -i panal_gwbridge -j ACCEPT");
        Hosts.in(1, "sh", "-c", problem.substring(problem.indexOf('`') + 1, problem.lastIndexOf('`')));

        assertThat(problems()).isEmpty();
    }

    @Test
    void readingDoesNotCreateTablesOfLegacyIptables() throws IOException {
        assertThat(problems()).isEmpty();
        assertThat(Hosts.host(1).enter(() -> Files.readAllLines(Path.of("/proc/thread-self/net/ip_tables_names"))))
                .isEmpty();
    }

    @Test
    void noticesChangesOfLegacyIptables() throws IOException {
        assertThat(problems()).isEmpty();
        assertThat(firewalls.hasChanged()).isFalse();
        Hosts.in(1, "iptables-legacy", "-P", "FORWARD", "DROP");
        assertThat(firewalls.hasChanged()).isTrue();
        assertThat(problems()).hasSize(1);
        assertThat(firewalls.hasChanged()).isFalse();
    }

    /// Tables in the form of firewalld and ufw, whose own commands survive a restart.
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            table inet firewalld { chain filter_FORWARD { type filter hook forward priority 10; ct state established \
            accept; reject with icmpx admin-prohibited; }; } | firewall-cmd --permanent --zone=trusted \
            --add-interface=panal_gwbridge --add-interface=panal_ingress; firewall-cmd --permanent --add-port=4789-4790/udp; \
            firewall-cmd --reload
            table ip filter { chain ufw-user-forward { }; chain FORWARD { type filter hook forward priority 0; policy \
            drop; jump ufw-user-forward; }; } | ufw route allow in on panal_gwbridge; ufw route allow out on \
            panal_gwbridge; ufw route allow in on panal_ingress; ufw route allow out on panal_ingress; ufw allow 4789:4790/udp
            """)
    void suggestsTheCommandsOfKnownFirewalls(String table, String command) throws IOException {
        Hosts.in(1, "nft", table);
        assertThat(problems()).singleElement().asString().endsWith("run `%s`".formatted(command));
    }

    @Test
    void anAcceptRuleInAnotherChainOfTheTableIsEnough() throws IOException {
        Hosts.in(
                1,
                "nft",
                "table ip filter { chain allowed { iifname panal_gwbridge accept; iifname panal_ingress accept; };"
                        + " chain FORWARD { type filter hook forward priority 0; policy drop; jump allowed; }; }");
        assertThat(problems()).isEmpty();
    }
}
