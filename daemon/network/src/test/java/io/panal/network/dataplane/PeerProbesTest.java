package io.panal.network.dataplane;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.model.Id;
import io.panal.core.agent.Downward.Surroundings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Verifies that a single health check detects partial packet loss. The probes run on virtual threads, so each
/// check runs in a JVM with its own network namespace, where loopback addresses stand for the nodes.
class PeerProbesTest {
    private static final String LOSS = "packets of overlay networks are lost between it and ";

    /// The nftables table, with a placeholder for the rules that select probes. It also drops the retransmissions
    /// of a dropped probe: on a busy host, the JVM can notice its timeout after the kernel has retransmitted.
    private static final String TABLE = """
            table ip loss {
                set dropped { typeof tcp sequence; flags dynamic; }
                chain in {
                    type filter hook input priority 0;
                    tcp flags syn tcp sequence @dropped drop;
                    %s
                }
            }
            """;

    @Test
    void partialLossIsReportedAlthoughTheFirstProbeToEachPeerPasses() {
        assertThat(checkWhileDropping(4, "numgen inc mod 5 4"))
                .containsExactly(
                        LOSS + "node-2",
                        LOSS + "node-3",
                        LOSS + "node-4",
                        LOSS + "node-5",
                        LOSS + "all nodes that it tries: node-2, node-3, node-4, node-5");
    }

    @Test
    void aSinglePeerGetsAllProbes() {
        assertThat(checkWhileDropping(1, "numgen inc mod 10 9")).containsExactly(LOSS + "node-2");
    }

    @Test
    void oneLostProbeForEachPeerIsNotReported() {
        assertThat(checkWhileDropping(4, "numgen inc mod 1000 0")).isEmpty();
    }

    @Test
    void noProbeLeavesByTheDefaultRouteWhileTheIngressInterfaceIsDown() {
        String script = """
                ip link add ingress type veth peer name other; ip address add 10.0.0.1/24 dev ingress
                ip link add out up type veth peer name in; ip link set in up
                ip address add 192.0.2.2/24 dev out; ip route add default via 192.0.2.1
                nft 'table ip seen { chain out { type filter hook output priority 0; oifname out counter; }; }'
                "$@"; nft list table ip seen
                """;

        assertThat(check(script, "", 1, "10.0.0.")).contains(LOSS + "node-2", "counter packets 0 ");
    }

    /// Runs one check, and returns the causes of the reported conditions.
    ///
    /// @param match the nftables expression that selects the probes to drop; each peer has its own counter
    private static List<String> checkWhileDropping(int peers, String match) {
        String rules = IntStream.rangeClosed(2, peers + 1)
                .mapToObj(peer -> "ip daddr 127.0.0.%d tcp dport %d %s add @dropped { tcp sequence } drop;"
                        .formatted(peer, PeerProbes.PORT, match))
                .collect(Collectors.joining());
        return check("nft \"$0\"; exec \"$@\"", TABLE.formatted(rules), peers, "127.0.0.")
                .lines()
                .toList();
    }

    /// Runs a script in a new network namespace, with a table of nftables as `$0` and the check as `$@`.
    ///
    /// @param ingress the nodes' ingress address without its last number
    private static String check(String script, String table, int peers, String ingress) {
        return Hosts.run(
                "unshare",
                "--net",
                "sh",
                "-ec",
                // The JVM would print a line for each of these variables.
                "unset JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS; ip link set lo up\n" + script,
                table,
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-cp",
                System.getProperty("surefire.test.class.path", System.getProperty("java.class.path")),
                Check.class.getName(),
                Integer.toString(peers),
                ingress);
    }

    /// Probes as many peers as the first argument says, and prints the cause of each condition.
    static final class Check {
        private Check() {}

        static void main(String[] arguments) {
            List<Surroundings.Peer> peers = IntStream.rangeClosed(2, Integer.parseInt(arguments[0]) + 1)
                    .mapToObj(number -> describeNode(number, arguments[1]))
                    .toList();
            new PeerProbes()
                    .check(new Surroundings(Duration.ZERO, "", 4789, describeNode(1, arguments[1]), peers))
                    .forEach(condition -> IO.println(condition.cause()));
        }

        private static Surroundings.Peer describeNode(int number, String ingress) {
            String address = "127.0.0." + number;
            return new Surroundings.Peer(new Id<>("node" + number), "node-" + number, address, 1, ingress + number);
        }
    }
}
