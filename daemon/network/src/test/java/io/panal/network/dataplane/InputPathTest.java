package io.panal.network.dataplane;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.kernel.netfilter.FilterChain;
import io.panal.kernel.netfilter.IncomingSyn;
import io.panal.kernel.netfilter.InputPath;
import io.panal.kernel.netlink.Links;
import io.panal.kernel.netlink.Netlink;
import io.panal.kernel.testing.RequiresRoot;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.SocketChannel;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Verifies that the firewall verdict that [InputPath] predicts for port 443 matches the kernel's handling of a
/// real client.
///
/// The first column of each table lists the blocked IP versions.
@RequiresRoot
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class InputPathTest {
    private Hosts hosts;

    @BeforeAll
    void startServer() throws IOException {
        hosts = new Hosts(1);
        hosts.serve(Hosts.host(1), "server", 443);
        hosts.serve(Hosts.host(1), "server", 8443);
    }

    @AfterEach
    void removeRules() {
        Hosts.runOn(1, "nft", "flush ruleset");
    }

    @AfterAll
    void stopHosts() throws Exception {
        hosts.close();
    }

    private void assertBlocked(String versions, String table) throws IOException {
        try (Netlink route = Netlink.route(Hosts.host(1));
                Netlink netfilter = Netlink.netfilter(Hosts.host(1))) {
            for (String address : List.of(Hosts.address(1), Hosts.address6(1))) {
                boolean isBlocked = versions.contains(address.contains(":") ? "6" : "4");
                var packet = new IncomingSyn(Links.require(route, "eth0"), InetAddress.ofLiteral(address), 443);
                assertThat(InputPath.findBlockingChain(netfilter, packet, _ -> false)
                                .map(FilterChain.Name::table))
                        .as(address)
                        .isEqualTo(isBlocked ? Optional.of(table) : Optional.empty());
                assertThat(canConnect(address, isBlocked ? 50 : 10_000))
                        .as("a client of " + address)
                        .isNotEqualTo(isBlocked);
            }
        }
    }

    private static boolean canConnect(String address, int timeoutMillis) throws IOException {
        SocketChannel channel = Hosts.client().enter(SocketChannel::open);
        try (channel) {
            channel.socket().connect(new InetSocketAddress(address, 443), timeoutMillis);
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    @ParameterizedTest(name = "{1}")
    @CsvSource(delimiter = '|', textBlock = """
            46 | tcp dport 443 drop
            46 | iif lo accept; ct state established,related accept; tcp dport { 80, 443 } counter log reject
            46 | ip saddr 127.0.0.0/8 accept; ip6 saddr ::1 accept; tcp dport 400-500 drop
            46 | iifname "eth*" tcp flags syn tcp dport { 22, 400-500 } drop
            46 | ct state vmap { established : accept, invalid : drop }; tcp dport != { 22, 80 } drop
            46 | fib daddr type local meta l4proto . th dport { tcp . 443 } drop
            46 | policy drop; meta l4proto ipv6-icmp accept; ip saddr 10.0.0.1 tcp dport 22 accept
            4  | ip daddr 192.168.66.96/28 tcp dport 443 drop
            6  | meta nfproto ipv6 tcp dport > 442 drop
            -  | tcp dport { 22, 400-442, 444-500 } drop; udp dport 443 drop; tcp dport < 443 drop
            -  | iifname "eth1" drop; ip daddr 192.168.66.1 drop; ct state invalid drop
            -  | ip saddr != 192.168.66.200 tcp dport 443 drop
            6  | ip saddr { 192.168.66.200, 10.0.0.0/8 } accept; tcp dport 443 drop
            -  | tcp dport 443 limit rate over 1000/second drop
            -  | tcp dport vmap { 22 : drop, * : accept }; tcp dport 443 drop
            """)
    void evaluatesRules(String versions, String rules) throws IOException {
        Hosts.runOn(
                1, "nft", "table inet other { chain in { type filter hook input priority 0; %s; }; }".formatted(rules));
        assertBlocked(versions, "other");
    }

    @ParameterizedTest(name = "{1} {2} {3}")
    @CsvSource(delimiter = '|', textBlock = """
            46 | inet   | prerouting          | ''
            4  | ip     | input               | ''
            46 | netdev | ingress device eth0 | ''
            -  | netdev | ingress device lo   | ''
            -  | inet   | forward             | ''
            -  | inet   | input               | flags dormant;
            -  | inet   | input               | chain n { type nat hook prerouting priority 0; tcp dport 443 redirect to 8443; };
            """)
    void followsTheHooks(String versions, String family, String hook, String more) throws IOException {
        Hosts.runOn(
                1,
                "nft",
                "table %s other { %s chain in { type filter hook %s priority -300; tcp dport 443 drop; }; }"
                        .formatted(family, more, hook));
        assertBlocked(versions, "other");
    }

    @ParameterizedTest(name = "{1}")
    @CsvSource(delimiter = '|', textBlock = """
            4 | -p tcp --dport 22 -j ACCEPT
            4 | -p tcp -m multiport --dports 22,8000:9000 -j ACCEPT
            4 | -p tcp ! --syn -j ACCEPT
            4 | -p tcp --dport 443 -m comment --comment closed -j REJECT; iptables -P INPUT ACCEPT
            - | -p tcp -m multiport --dports 22,400:500 -m state --state NEW -j ACCEPT
            - | -p tcp --syn --dport 443 -s 192.168.66.200 -j ACCEPT
            """)
    void evaluatesChainsLikeThoseOfUfw(String versions, String rule) throws IOException {
        Hosts.runOn(1, "sh", "-ec", """
                iptables -P INPUT DROP; iptables -N user; iptables -N not-local
                iptables -A not-local -m addrtype --dst-type LOCAL -j RETURN; iptables -A not-local -j DROP
                iptables -A INPUT -i lo -j ACCEPT; iptables -A INPUT -p icmp --icmp-type echo-request -j ACCEPT
                iptables -A INPUT -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT
                iptables -A INPUT -j not-local; iptables -A INPUT -j user; iptables -A INPUT -m limit -j LOG
                iptables -A user %s
                """.formatted(rule));
        assertBlocked(versions, "filter");
    }
}
