package io.panal.network.dataplane;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.panal.kernel.system.NetworkNamespace;
import io.panal.kernel.testing.RequiresRoot;
import io.panal.kernel.time.Deadline;
import io.panal.network.plan.NetworkState;
import io.panal.network.plan.OverlayNetwork;
import io.panal.network.task.ReplyRouting;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Verifies the routing mesh of three hosts on the real kernel. The first two hosts have a task each.
@RequiresRoot
class RoutingMeshTest {
    private static final int HOST_COUNT = 3;
    private static final List<Integer> TASK_HOSTS = List.of(1, 2);

    private Hosts hosts;
    private List<Dataplane> dataplanes;

    @BeforeEach
    void startHosts() throws IOException {
        hosts = new Hosts(HOST_COUNT);
        dataplanes = new ArrayList<>();
        for (int host = 1; host <= HOST_COUNT; host++) {
            dataplanes.add(hosts.dataplane(host));
            assertThat(dataplaneOf(host).apply(state(host))).isEmpty();
        }
        for (int host : TASK_HOSTS) {
            Sandbox sandbox = dataplaneOf(host).attach(Hosts.task("task" + host, host));
            hosts.serve(new NetworkNamespace(sandbox.namespace()), "task" + host, 80);
        }
    }

    @AfterEach
    void stopHosts() throws Exception {
        hosts.close();
    }

    private Dataplane dataplaneOf(int host) {
        return dataplanes.get(host - 1);
    }

    private static NetworkState state(int host) {
        return Hosts.state(host, HOST_COUNT, TASK_HOSTS, Hosts.publishedPorts("10.0.0.11", "10.0.0.12"));
    }

    @Test
    void aPublishedPortWorksOnEveryHostAndShowsTheClientsAddress() throws IOException {
        for (int host = 1; host <= HOST_COUNT; host++) {
            assertThat(hosts.countResponses(Hosts.client(), Hosts.address(host), 10))
                    .as("host %d", host)
                    .isEqualTo(Map.of("task1 " + Hosts.CLIENT, 5, "task2 " + Hosts.CLIENT, 5));
            assertThat(Hosts.fetchUdp(Hosts.client(), Hosts.address(host), 8080))
                    .endsWith(" " + Hosts.CLIENT);
        }
    }

    @Test
    void aPublishedPortWorksOnTheLoopbackAddressOfEveryHost() throws IOException {
        for (int host = 1; host <= HOST_COUNT; host++) {
            for (String address : List.of("127.0.0.1", Hosts.address(host))) {
                assertThat(hosts.countResponses(Hosts.host(host), address, 4))
                        .as("host %d %s", host, address)
                        .isEqualTo(Map.of("task1 " + Hosts.address(host), 2, "task2 " + Hosts.address(host), 2));
            }
            assertThat(hosts.fetch(Hosts.host(host), "::1", 8080)).endsWith(" " + Hosts.address(host));
        }
    }

    @Test
    void conntrackDoesNotTrackTheOverlaysTunnels() throws IOException {
        hosts.countResponses(Hosts.client(), Hosts.address(3), 4);

        List<String> tracked =
                Hosts.host(3).enter(() -> Files.readAllLines(Path.of("/proc/thread-self/net/nf_conntrack")));
        assertThat(tracked).anyMatch(line -> line.contains("dport=8080"));
        assertThat(tracked).noneMatch(line -> line.contains("dport=4789"));
    }

    @Test
    void anUnresponsiveHostGetsNoNewConnectionsUntilItRespondsAgain() throws Exception {
        // Waits until both other hosts have received ping replies from host 2.
        await(() -> echoRepliesSentBy(2) >= 6);

        Hosts.runOn(2, "ip", "link", "set", "eth0", "down");
        await(() ->
                hosts.countResponses(Hosts.client(), Hosts.address(3), 4).equals(Map.of("task1 " + Hosts.CLIENT, 4)));

        Hosts.runOn(2, "ip", "link", "set", "eth0", "up");
        await(() -> hosts.countResponses(Hosts.client(), Hosts.address(3), 4)
                .equals(Map.of("task1 " + Hosts.CLIENT, 2, "task2 " + Hosts.CLIENT, 2)));
    }

    @Test
    void aServiceWhoseTasksAreAllOnUnresponsiveHostsKeepsThem() throws Exception {
        dataplaneOf(3).apply(Hosts.state(3, HOST_COUNT, TASK_HOSTS, Hosts.publishedPorts("10.0.0.12")));
        await(() -> echoRepliesSentBy(1) >= 6 && echoRepliesSentBy(2) >= 6);
        // A host that only ignores pings has not failed.
        dropIncoming(1, "icmp");
        dropIncoming(2, "icmp, tcp");

        await(() -> dataplaneOf(3).unresponsiveHosts().equals(Set.of(InetAddress.ofLiteral(Hosts.address(2)))));
        assertThat(hosts.fetch(Hosts.client(), Hosts.address(3), 8080)).isEqualTo("task2 " + Hosts.CLIENT);
    }

    /// Verifies that publishing a port redirects a UDP flow that already exists, as from sensors and log senders.
    /// Unless the conntrack entry is deleted, the kernel would never redirect such a flow.
    @Test
    void aUdpClientThatStartedBeforeThePortWasPublishedReachesTheService() throws Exception {
        dataplaneOf(3).apply(Hosts.state(3, HOST_COUNT, TASK_HOSTS, List.of()));
        try (DatagramChannel sensor = Hosts.client().enter(DatagramChannel::open)) {
            sensor.configureBlocking(false);
            InetSocketAddress port = new InetSocketAddress(Hosts.address(3), 8080);
            ByteBuffer response = ByteBuffer.allocate(100);
            sensor.send(ByteBuffer.wrap(new byte[] {'?'}), port);
            await(() -> Hosts.host(3)
                    .enter(() -> Files.readString(Path.of("/proc/thread-self/net/nf_conntrack")))
                    .contains("dport=8080"));
            dataplaneOf(3).apply(state(3));
            await(() -> {
                sensor.send(ByteBuffer.wrap(new byte[] {'?'}), port);
                return sensor.receive(response) != null;
            });
            assertThat(StandardCharsets.UTF_8.decode(response.flip()).toString())
                    .endsWith(" " + Hosts.CLIENT);
        }
    }

    @Test
    void conntrackKeepsIdleConnectionsOfTheMeshForDays() throws Exception {
        try (SocketChannel held = hosts.connect(Hosts.client(), Hosts.address(3), 8080)) {
            String task = Hosts.sendRequest(held).split(" ", 2)[0];
            Path inside = hosts.runDirectory(task.equals("task1") ? 1 : 2)
                    .resolve("netns")
                    .resolve(task);
            await(() -> Hosts.conntrackSecondsLeft(Hosts.host(3), 8080) > 4 * 86_400);
            await(() -> Hosts.conntrackSecondsLeft(new NetworkNamespace(inside), 80) > 4 * 86_400);
        }
    }

    private static void dropIncoming(int host, String protocols) {
        Hosts.runOn(
                host,
                "nft",
                "add table ip quiet; add chain ip quiet in { type filter hook input priority 0; }; add rule ip quiet in ip protocol { "
                        + protocols + " } drop");
    }

    private static long echoRepliesSentBy(int host) throws IOException {
        List<String> lines = Hosts.host(host)
                .enter(() -> Files.readAllLines(Path.of("/proc/thread-self/net/snmp")).stream()
                        .filter(line -> line.startsWith("Icmp: "))
                        .toList());
        int column = List.of(lines.getFirst().split(" ")).indexOf("OutEchoReps");
        return Long.parseLong(lines.getLast().split(" ")[column]);
    }

    static void await(Callable<Boolean> condition) throws Exception {
        Instant deadline = Instant.now().plusSeconds(30);
        boolean isTrue = false;
        while (!isTrue) {
            assertThat(Instant.now()).as("the deadline").isBefore(deadline);
            try {
                isTrue = condition.call();
            } catch (IOException notYet) {
                assertThat(notYet).as("a failed request").isNotNull();
            }
        }
    }

    @Test
    void withoutTheEgressHookRepliesFollowRoutes() throws IOException {
        for (int host : TASK_HOSTS) {
            dataplaneOf(host).close();
            dataplanes.set(host - 1, hosts.dataplane(host, ReplyRouting.ROUTES));
            dataplaneOf(host).apply(state(host));
            dataplaneOf(host).detach("task" + host);
            Sandbox sandbox = dataplaneOf(host).attach(Hosts.task("late" + host, host));
            hosts.serve(new NetworkNamespace(sandbox.namespace()), "task" + host, 80);
        }
        for (int host = 1; host <= HOST_COUNT; host++) {
            assertThat(hosts.countResponses(Hosts.client(), Hosts.address(host), 4))
                    .isEqualTo(Map.of("task1 " + Hosts.CLIENT, 2, "task2 " + Hosts.CLIENT, 2));
        }
    }

    @Test
    void connectionsFromOnePortThroughTwoHostsAreSeparate() throws IOException {
        for (int host = 1; host <= HOST_COUNT; host++) {
            dataplaneOf(host).apply(Hosts.state(host, HOST_COUNT, TASK_HOSTS, Hosts.publishedPorts("10.0.0.12")));
        }
        SocketChannel first = hosts.connect(Hosts.client(), Hosts.address(1), 8080, 40_001);
        SocketChannel second = hosts.connect(Hosts.client(), Hosts.address(3), 8080, 40_001);
        assertThat(Hosts.sendRequest(first)).isEqualTo("task2 " + Hosts.CLIENT);
        assertThat(Hosts.sendRequest(second)).isEqualTo("task2 " + Hosts.CLIENT);
    }

    /// Verifies that a client can reuse a source port through another host, as load balancers do.
    ///
    /// The task's TCP keeps closed connections in TIME_WAIT for a minute, and the timestamps seem to run
    /// backwards, because the hosts' clocks differ.
    @Test
    void aPortThatIsUsedAgainThroughAnotherHostGetsANewConnection() throws Exception {
        for (int host = 1; host <= HOST_COUNT; host++) {
            dataplaneOf(host).apply(Hosts.state(host, HOST_COUNT, TASK_HOSTS, Hosts.publishedPorts("10.0.0.12")));
        }
        NetworkNamespace task = new NetworkNamespace(hosts.runDirectory(2).resolve("netns/task2"));
        String inside = "--net=" + task.path();
        Hosts.run("nsenter", inside, "sysctl", "-qw", "net.netfilter.nf_conntrack_tcp_timeout_time_wait=1");
        for (int host : List.of(1, 3)) {
            for (int port = 40_100; port < 40_116; port++) {
                try (SocketChannel client = hosts.connect(Hosts.client(), Hosts.address(host), 8080, port)) {
                    assertThat(Hosts.sendLastRequest(client)).isEqualTo("task2 " + Hosts.CLIENT);
                }
            }
            // Conntrack, which distinguishes the hosts, has deleted the entries
            // then.
            await(() -> task.enter(() -> Files.readAllLines(Path.of("/proc/thread-self/net/nf_conntrack"))).stream()
                    .noneMatch(line -> line.contains("dport=80 ")));
        }
        assertThat(Hosts.run("nsenter", inside, "nstat", "-az", "TcpExtPAWSTimewait"))
                .containsPattern("TcpExtPAWSTimewait +0 ");
    }

    @Test
    void aTaskSeesTheClientsPort() throws IOException {
        dataplaneOf(3).apply(Hosts.state(3, HOST_COUNT, TASK_HOSTS, Hosts.publishedPorts("10.0.0.12")));
        SocketChannel held = hosts.connect(Hosts.client(), Hosts.address(3), 8080, 40_002);
        assertThat(Hosts.sendRequest(held)).isEqualTo("task2 " + Hosts.CLIENT);
        String sandbox = hosts.runDirectory(2).resolve("netns/task2").toString();
        assertThat(Hosts.run("nsenter", "--net=" + sandbox, "ss", "-Htn")).contains(Hosts.CLIENT + "]:40002");
    }

    @Test
    void aTaskReachesPublishedPortsAndTheOutside() throws IOException {
        NetworkNamespace task = new NetworkNamespace(hosts.runDirectory(1).resolve("netns/task1"));
        assertThat(hosts.countResponses(task, Hosts.address(1), 4).values()).containsExactly(2, 2);
        assertThat(hosts.countResponses(task, Hosts.address(3), 4).values()).containsExactly(2, 2);
        hosts.serve(Hosts.client(), "outside", 80);
        assertThat(hosts.fetch(task, Hosts.CLIENT, 80)).isEqualTo("outside " + Hosts.address(1));
    }

    @Test
    void aRemovedBackendKeepsItsConnectionsButGetsNoNewOnes() throws IOException {
        List<SocketChannel> held = new ArrayList<>();
        for (int i = 0; i < 2; i++) {
            held.add(hosts.connect(Hosts.client(), Hosts.address(3), 8080));
        }
        dataplaneOf(3).apply(Hosts.state(3, HOST_COUNT, TASK_HOSTS, Hosts.publishedPorts("10.0.0.12")));
        assertThat(hosts.countResponses(Hosts.client(), Hosts.address(3), 4))
                .isEqualTo(Map.of("task2 " + Hosts.CLIENT, 4));
        assertThat(List.of(Hosts.sendRequest(held.get(0)), Hosts.sendRequest(held.get(1))))
                .containsExactlyInAnyOrder("task1 " + Hosts.CLIENT, "task2 " + Hosts.CLIENT);
    }

    @Test
    void endsAConnectionToADeadBackendAtOnce() throws IOException {
        dataplaneOf(3).apply(Hosts.state(3, HOST_COUNT, TASK_HOSTS, Hosts.publishedPorts("10.0.0.11")));
        SocketChannel held = hosts.connect(Hosts.client(), Hosts.address(3), 8080);
        assertThat(Hosts.sendRequest(held)).isEqualTo("task1 " + Hosts.CLIENT);
        dataplaneOf(1).detach("task1");
        dataplaneOf(3).apply(Hosts.state(3, HOST_COUNT, List.of(2), Hosts.publishedPorts("10.0.0.12")));
        assertThatThrownBy(() -> Hosts.sendRequest(held))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("reset");
    }

    @Test
    void aPortWithoutBackendsRejectsConnectionsAndARemovedPortIsFree() throws IOException {
        dataplaneOf(3).apply(Hosts.state(3, HOST_COUNT, TASK_HOSTS, Hosts.publishedPorts()));
        assertThatThrownBy(() -> hosts.fetch(Hosts.client(), Hosts.address(3), 8080))
                .isInstanceOf(ConnectException.class);
        for (String local : List.of("127.0.0.1", Hosts.address(3))) {
            assertThatThrownBy(() -> hosts.fetch(Hosts.host(3), local, 8080)).isInstanceOf(ConnectException.class);
        }
        dataplaneOf(3).apply(Hosts.state(3, HOST_COUNT, TASK_HOSTS, List.of()));
        hosts.serve(Hosts.host(3), "other", 8080);
        assertThat(hosts.fetch(Hosts.client(), Hosts.address(3), 8080)).isEqualTo("other " + Hosts.CLIENT);
    }

    @Test
    void reportsAPortThatAnotherProgramUses() throws IOException {
        hosts.serve(Hosts.host(3), "other", 9090);
        List<OverlayNetwork.Published> both = new ArrayList<>(Hosts.publishedPorts("10.0.0.11"));
        both.add(new OverlayNetwork.Published("tcp", 9090, 80, List.of("10.0.0.11")));
        assertThat(dataplaneOf(3).apply(Hosts.state(3, HOST_COUNT, TASK_HOSTS, both)))
                .singleElement()
                .asString()
                .contains("port 9090/tcp is already in use on this node");
        assertThat(hosts.fetch(Hosts.client(), Hosts.address(3), 9090)).isEqualTo("other " + Hosts.CLIENT);
        assertThat(hosts.fetch(Hosts.client(), Hosts.address(3), 8080)).isEqualTo("task1 " + Hosts.CLIENT);
    }

    @Test
    void publishesAPortAsSoonAsAnotherProgramReleasesIt() throws Exception {
        List<OverlayNetwork.Published> port =
                List.of(new OverlayNetwork.Published("tcp", 9090, 80, List.of("10.0.0.11")));
        Process other = new ProcessBuilder(
                        "nsenter", "--net=" + Hosts.host(3).path(), "busybox", "httpd", "-f", "-p", "9090")
                .start();
        try {
            while (Hosts.runOn(3, "ss", "-Hltn", "sport = :9090").isBlank()) {
                assertThat(other.isAlive()).isTrue();
            }
            assertThat(dataplaneOf(3).apply(Hosts.state(3, HOST_COUNT, TASK_HOSTS, port)))
                    .singleElement()
                    .asString()
                    .contains("in use on this node by busybox (process %d)".formatted(other.pid()));
        } finally {
            other.destroyForcibly().waitFor();
        }
        Deadline end = Deadline.after(Duration.ofSeconds(30));
        while (!dataplaneOf(3).problems().isEmpty() && !end.isOver()) {
            Thread.sleep(20);
        }
        assertThat(hosts.fetch(Hosts.client(), Hosts.address(3), 9090)).isEqualTo("task1 " + Hosts.CLIENT);
    }

    @Test
    void aLaterRedirectionOfAnotherProgramDoesNotTakeAPort() throws IOException {
        hosts.serve(Hosts.host(3), "other", 9090);
        Hosts.runOn(3, "nft", """
                table ip other {
                    chain arriving { type nat hook prerouting priority -100; tcp dport 8080 redirect to :9090; }
                }""");
        assertThat(hosts.fetch(Hosts.client(), Hosts.address(3), 8080)).startsWith("task");
    }

    @Test
    void tasksAreReachableOnlyThroughPublishedPorts() {
        Hosts.run("ip", "-n", Hosts.CLIENT_NAMESPACE, "route", "add", "10.0.0.0/24", "via", Hosts.address(1));
        assertThatThrownBy(() -> hosts.connect(Hosts.client(), Hosts.taskAddress(1), 80))
                .isInstanceOf(IOException.class);
    }

    @Test
    void applyingTheSameStateIsIdempotent() throws IOException {
        String before = dumpKernelState(1);
        assertThat(dataplaneOf(1).apply(state(1))).isEmpty();
        dataplaneOf(1).attach(Hosts.task("task1", 1));
        assertThat(dumpKernelState(1)).isEqualTo(before);
    }

    @Test
    void applyingAgainRepairsWhatOtherProgramsChanged() throws IOException {
        Hosts.runOn(3, "ip", "link", "del", "panal_ingress");
        dataplaneOf(3).apply(state(3));
        assertThat(hosts.fetch(Hosts.client(), Hosts.address(3), 8080)).endsWith(" " + Hosts.CLIENT);
    }

    @Test
    void aNewDaemonAdoptsTasksWithoutInterruptingConnections() throws IOException {
        SocketChannel held = hosts.connect(Hosts.client(), Hosts.address(1), 8080);
        String response = Hosts.sendRequest(held);
        dataplaneOf(1).close();
        assertThat(Hosts.sendRequest(held)).isEqualTo(response);
        Dataplane next = hosts.dataplane(1);
        assertThat(Hosts.sendRequest(held)).isEqualTo(response);
        assertThat(next.apply(state(1))).isEmpty();
        next.detachAllExcept(Set.of("task1"));
        next.attach(Hosts.task("task1", 1));
        assertThat(Hosts.sendRequest(held)).isEqualTo(response);
        assertThat(hosts.countResponses(Hosts.client(), Hosts.address(1), 4).values())
                .containsExactly(2, 2);
        next.detachAllExcept(Set.of());
        assertThat(hosts.runDirectory(1).resolve("netns")).isEmptyDirectory();
    }

    @Test
    void clearRemovesEverythingFromTheKernel() throws IOException {
        dataplaneOf(1).clear();
        assertThat(Hosts.runOn(1, "ip", "-o", "link")).doesNotContain("panal_gwbridge", "panal_ingress");
        assertThat(Hosts.runOn(1, "nft", "list", "ruleset")).isBlank();
        assertThat(Hosts.runOn(1, "ip", "route")).doesNotContain("10.0.0.0", "172.");
        assertThat(Hosts.runOn(1, "sysctl", "-n", "net.ipv4.ip_forward")).isEqualTo("0\n");
        assertThat(Hosts.run("cat", "/proc/self/mounts"))
                .doesNotContain(hosts.runDirectory(1).toString());
        dataplaneOf(1).apply(state(1));
        dataplaneOf(1).attach(Hosts.task("task1", 1));
    }

    private static String dumpKernelState(int host) {
        return Hosts.runOn(host, "ip", "-o", "address")
                + Hosts.runOn(host, "ip", "route")
                + Hosts.runOn(host, "nft", "-a", "list", "ruleset");
    }
}
