package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests overlay networks on five machines, created and used through the Docker client.
@OnSharedCluster
class OverlayIT {
    private static final String LABEL = "it=overlay";
    private static final String SERVE = "mkdir -p /w && hostname >/w/index.html && exec httpd -f -p 80 -h /w";
    /// A container command that takes three seconds to exit after SIGTERM.
    private static final String LINGER = "trap 'sleep 3; exit 0' TERM; while :; do sleep 0.2; done";

    private final Cluster cluster;

    OverlayIT(Cluster cluster) {
        this.cluster = cluster;
    }

    @AfterEach
    void tearDown() {
        docker("service", "ls", "-q", "--filter", "label=" + LABEL)
                .out()
                .lines()
                .forEach(cluster::removeService);
        docker("network", "prune", "-f", "--filter", "label=" + LABEL);
        assertThat(docker("network", "ls", "-q", "--filter", "label=" + LABEL).requireSuccess())
                .isEmpty();
    }

    private ProcessResult docker(String... words) {
        return cluster.docker(words);
    }

    private void createNetwork(String name, String... options) {
        docker(words(List.of("network", "create", "-d", "overlay", "--label", LABEL), options, name))
                .requireSuccess();
    }

    private void createService(String name, String network, int replicas, String program) {
        docker(words(
                        List.of("service", "create", "-d", "--name", name, "--network", network, "--label", LABEL),
                        new String[] {"--replicas", String.valueOf(replicas), cluster.image("busybox"), "sh", "-c"},
                        program))
                .requireSuccess();
    }

    private static String[] words(List<String> first, String[] next, String last) {
        List<String> words = new ArrayList<>(first);
        words.addAll(List.of(next));
        words.add(last);
        return words.toArray(String[]::new);
    }

    private String inspectNetwork(String format, String network) {
        return docker("network", "inspect", "-v", "-f", format, network).requireSuccess();
    }

    /// Runs a command in a task of a service, on any machine.
    private ProcessResult execInTask(String service, String... words) {
        String machine = cluster.machinesOf(service).getFirst();
        String container = cluster.place()
                .docker(machine, "ps", "-q", "--filter", "label=com.docker.swarm.service.name=" + service)
                .requireSuccess()
                .lines()
                .findFirst()
                .orElse("none");
        return cluster.place()
                .docker(
                        machine,
                        Stream.concat(Stream.of("exec", container), Stream.of(words))
                                .toArray(String[]::new));
    }

    @Test
    void aNetworkHasTheRequestedOptionsAndInspectShowsThem() {
        createNetwork(
                "asked",
                "--subnet=10.61.0.0/24",
                "--gateway=10.61.0.9",
                "--ip-range=10.61.0.64/26",
                "--aux-address=router=10.61.0.64",
                "--subnet=fd00:61::/64",
                "--ipv6",
                "--attachable",
                "--scope=swarm",
                "--opt=com.docker.network.driver.mtu=1400",
                "--opt=com.docker.network.driver.overlay.vxlanid_list=6100");

        assertThat(inspectNetwork("{{.Driver}} {{.Scope}} {{.EnableIPv6}} {{.Attachable}} {{.Internal}}", "asked"))
                .isEqualTo("overlay swarm true true false");
        assertThat(inspectNetwork(
                        "{{range .IPAM.Config}}{{.Subnet}},{{.IPRange}},{{.Gateway}},{{.AuxAddress}} {{end}}", "asked"))
                .as("in the order that the docker client sends them, which is any")
                .contains("10.61.0.0/24,10.61.0.64/26,10.61.0.9,map[router:10.61.0.64]", "fd00:61::/64");
        assertThat(inspectNetwork("{{json .Options}}", "asked"))
                .contains("\"6100\"")
                .contains("\"1400\"");
        assertThat(docker(
                                "network",
                                "ls",
                                "--filter",
                                "name=asked",
                                "--filter",
                                "dangling=true",
                                "--format",
                                "{{.Name}}")
                        .requireSuccess())
                .isEqualTo("asked");

        createService("ends", "asked", 2, SERVE);
        cluster.awaitRunning("ends", 2);
        assertThat(docker("network", "ls", "--filter", "name=asked", "--filter", "dangling=true", "-q")
                        .requireSuccess())
                .isEmpty();
        assertThat(inspectNetwork("{{range .Services}}{{.VIP}}{{range .Tasks}} {{.EndpointIP}}{{end}}{{end}}", "asked"))
                .matches("10\\.61\\.0\\.65( 10\\.61\\.0\\.6[67]){2}");
        assertThat(inspectNetwork("{{len .Peers}}", "asked")).isEqualTo("2");
        assertThat(docker("network", "rm", "asked").output()).contains("is in use by service");
        assertThat(execInTask("ends", "cat", "/sys/class/net/eth0/mtu")
                        .requireSuccess()
                        .strip())
                .as("what the tunnel leaves of it")
                .isEqualTo("1350");
    }

    @Test
    void tasksTakeAddressesOfTheSubnetThatWasNamedFirst() {
        createNetwork("several", "--subnet=10.62.0.0/24", "--subnet=10.63.0.0/24");
        // The docker client sends them in random order.
        String first =
                inspectNetwork("{{(index .IPAM.Config 0).Subnet}}", "several").strip();
        assertThat(inspectNetwork("{{range .IPAM.Config}}{{.Subnet}},{{.Gateway}} {{end}}", "several"))
                .contains("10.62.0.0/24,10.62.0.1", "10.63.0.0/24,10.63.0.1");

        createService("taker", "several", 1, SERVE);
        cluster.awaitRunning("taker", 1);
        assertThat(inspectNetwork(
                        "{{range .Services}}{{.VIP}}{{range .Tasks}} {{.EndpointIP}}{{end}}{{end}}", "several"))
                .isEqualTo("%1$s.2 %1$s.3".formatted(first.replace(".0/24", "")));
    }

    @Test
    void dualStackTasksReachEachOtherByNameAndAddress() {
        createNetwork("both", "--ipv6", "--subnet=fd00:63::/64", "--subnet=10.63.0.0/24");
        createService("pages", "both", 3, SERVE);
        createService("asker", "both", 1, "sleep 10000");
        cluster.awaitRunning("pages", 3);
        cluster.awaitRunning("asker", 1);

        String ask = "printf 'GET / HTTP/1.0\r\n\r\n' | nc -w 5 fd00:63::a3f:2 80";
        Eventually.untilAsserted(
                () -> assertThat(execInTask("asker", "sh", "-c", ask).output())
                        .as("the virtual address of IPv6")
                        .contains("200 OK"));
        assertThat(execInTask("asker", "nslookup", "pages").output()).contains("fd00:63::a3f:2", "10.63.0.2");
        Eventually.untilAsserted(
                () -> assertThat(execInTask("asker", "nslookup", "tasks.pages").output())
                        .contains("fd00:63::a3f:3", "fd00:63::a3f:4", "fd00:63::a3f:5"));
        for (String task : List.of("2", "3", "4", "5")) {
            Eventually.untilAsserted(
                    () -> execInTask("asker", "ping", "-6", "-c", "1", "-W", "3", "fd00:63::a3f:" + task)
                            .requireSuccess());
        }
    }

    @Test
    void tasksAndContainersWithoutIpv6HaveNoSuchAddress() {
        createNetwork("dual", "--ipv6", "--attachable", "--subnet=fd00:64::/64", "--subnet=10.64.0.0/24");
        String off = "--sysctl=net.ipv6.conf.all.disable_ipv6=1";
        String busybox = cluster.image("busybox");
        docker(
                        "service",
                        "create",
                        "-d",
                        "--name=four",
                        "--network=dual",
                        "--label",
                        LABEL,
                        "--replicas=2",
                        off,
                        busybox,
                        "sh",
                        "-c",
                        SERVE)
                .requireSuccess();
        createService("asker", "dual", 1, "sleep 10000");
        cluster.awaitRunning("four", 2);
        cluster.awaitRunning("asker", 1);
        docker("run", "-d", "--name=lone", "--network=dual", off, busybox, "sleep", "10000")
                .requireSuccess();
        try {
            for (String name : List.of("four", "tasks.four", "lone")) {
                Eventually.untilAsserted(
                        () -> assertThat(execInTask("asker", "nslookup", name).output())
                                .as(name)
                                .contains("10.64.0.")
                                .doesNotContain("fd00:64"));
            }
            Eventually.untilAsserted(
                    () -> execInTask("asker", "wget", "-qO-", "http://four/").requireSuccess());
            assertThat(execInTask("asker", "nslookup", "asker").output()).contains("fd00:64::");
            assertThat(docker("inspect", "-f", "{{.NetworkSettings.Networks.dual.GlobalIPv6Address}}", "lone")
                            .requireSuccess())
                    .isEmpty();
        } finally {
            docker("rm", "-f", "lone");
        }
    }

    @Test
    void tasksOfAnInternalNetworkFindEachOtherAndNobodyOutside() {
        createNetwork("inner", "--internal");
        docker(
                        "service",
                        "create",
                        "-d",
                        "--name",
                        "pages",
                        "--network",
                        "inner",
                        "--label",
                        LABEL,
                        "--endpoint-mode",
                        "dnsrr",
                        "--replicas",
                        "2",
                        "--dns-search",
                        "example.org",
                        "--host",
                        "old.example.org:192.0.2.7",
                        cluster.image("busybox"),
                        "sh",
                        "-c",
                        SERVE)
                .requireSuccess();
        createService("asker", "inner", 1, "sleep 10000");
        cluster.awaitRunning("pages", 2);
        cluster.awaitRunning("asker", 1);

        List<String> tasks = inspectNetwork(
                        "{{range .Services}}{{range .Tasks}}{{.EndpointIP}} {{end}}{{end}}", "inner")
                .lines()
                .flatMap(line -> Stream.of(line.strip().split(" ")))
                .toList();
        assertThat(tasks).hasSize(3);
        Eventually.untilAsserted(() -> assertThat(execInTask("asker", "nslookup", "pages")
                        .output()
                        .lines()
                        .filter(line -> line.matches("Address.*10\\..*")))
                .hasSize(2));
        Eventually.untilAsserted(() -> assertThat(
                        execInTask("asker", "wget", "-qO-", "http://pages/").isSuccess())
                .isTrue());
        assertThat(execInTask(
                                "asker",
                                "ping",
                                "-c",
                                "1",
                                "-W",
                                "1",
                                cluster.place().host())
                        .isSuccess())
                .isFalse();
        assertThat(execInTask("pages", "cat", "/etc/resolv.conf", "/etc/hosts").requireSuccess())
                .contains("search example.org", "192.0.2.7\told.example.org");
    }

    /// Verifies that the ingress network can be recreated with another subnet. Administrators do so when the
    /// default subnet is in use.
    @Test
    void theIngressNetworkCanBeReplaced() {
        try {
            recreateIngress("10.70.0.0/24");
            int port = cluster.allocatePort();
            docker(
                            "service",
                            "create",
                            "-d",
                            "--name",
                            "entered",
                            "--label",
                            LABEL,
                            "-p",
                            port + ":80",
                            cluster.image("nginx"))
                    .requireSuccess();
            cluster.awaitRunning("entered", 1);
            for (String machine : Cluster.MACHINES) {
                String url = "http://%s:%d/".formatted(cluster.address(machine), port);
                Eventually.untilAsserted(() ->
                        Commands.run("curl", "-sf", "--max-time", "5", url).requireSuccess());
            }
            Eventually.untilAsserted(() -> assertThat(docker("service", "logs", "--raw", "entered")
                            .requireSuccess()
                            .lines()
                            .filter(line -> line.contains("GET / ")))
                    .hasSizeGreaterThanOrEqualTo(5)
                    .allMatch(line -> line.startsWith(cluster.place().host() + " ")));
        } finally {
            cluster.removeService("entered");
            recreateIngress("10.0.0.0/24");
        }
    }

    private void recreateIngress(String subnet) {
        Eventually.untilAsserted(() -> cluster.place()
                .panal("manager-1", "network", "rm", "ingress", "--force")
                .requireSuccess());
        // Its VXLAN id stays reserved until the last node has removed the network.
        Eventually.untilAsserted(() -> docker(
                        "network",
                        "create",
                        "-d",
                        "overlay",
                        "--ingress",
                        "--subnet",
                        subnet,
                        "--opt",
                        "com.docker.network.driver.overlay.vxlanid_list=4096",
                        "ingress")
                .requireSuccess());
    }

    /// Verifies that a network can be removed and recreated while the removed service's tasks are still stopping.
    /// `stack rm` followed by an immediate deployment causes this sequence.
    @Test
    void aNetworkCanBeRemovedAndRecreatedWhileItsTasksAreStillStopping() {
        for (int round = 0; round < 20; round++) {
            createNetwork("again", "--subnet=10.64.0.0/24");
            createService("lingers", "again", 2, LINGER);
            if (round % 4 == 0) {
                cluster.awaitRunning("lingers", 2);
            }
            docker("service", "rm", "lingers").requireSuccess();
            docker("network", "rm", "again").requireSuccess();
        }
        createNetwork("again", "--subnet=10.64.0.0/24");
        createService("last", "again", 3, SERVE);
        cluster.awaitRunning("last", 3);
        Eventually.untilAsserted(() -> assertThat(
                        execInTask("last", "ping", "-c", "1", "-W", "3", "last").requireSuccess())
                .contains("10.64.0.2"));
    }

    @Test
    void anExhaustedSubnetIsReportedWithCountsAndTasksStartOnceAddressesAreFree() {
        createNetwork("narrow", "--subnet=10.65.0.0/29");
        createService("one", "narrow", 2, SERVE);
        cluster.awaitRunning("one", 2);
        createService("two", "narrow", 2, SERVE);
        Eventually.untilAsserted(() -> assertThat(docker("service", "ps", "--no-trunc", "--format", "{{.Error}}", "two")
                        .out())
                .contains("network narrow has no free address: 5 of 5 are in use"));

        docker("service", "scale", "-d", "one=1").requireSuccess();
        cluster.awaitRunning("two", 2);
    }

    @Test
    void aWorkerShowsTheNetworksOfItsTasksWhichFindTheirHost() {
        createNetwork("seen");
        docker(words(
                        List.of("service", "create", "-d", "--name", "seer", "--network", "seen", "--label", LABEL),
                        new String[] {
                            "--constraint",
                            "node.hostname==worker-1",
                            "--host",
                            "outside:host-gateway",
                            cluster.image("busybox"),
                            "sh",
                            "-c"
                        },
                        SERVE))
                .requireSuccess();
        cluster.awaitRunning("seer", 1);
        assertThat(cluster.place()
                        .docker("worker-1", "network", "ls", "--format", "{{.Name}} {{.Driver}} {{.Scope}}")
                        .requireSuccess()
                        .lines())
                .contains("ingress overlay swarm", "seen overlay swarm");
        execInTask("seer", "ping", "-c", "1", "-W", "5", "outside").requireSuccess();
    }

    /// Verifies that tasks communicate over a swarm-scoped macvlan network. A config-only network on each node
    /// defines the parent interface and the node's address range.
    @Test
    void tasksJoinTheNodesLanThroughMacvlan() {
        List<String> machines = Cluster.WORKERS;
        for (String machine : machines) {
            String part = "10.88.0.%d/28".formatted(16 * (1 + machines.indexOf(machine)));
            cluster.place()
                    .docker(
                            machine,
                            "network",
                            "create",
                            "--config-only",
                            "--subnet=10.88.0.0/24",
                            "--gateway=10.88.0.1",
                            "--ip-range=" + part,
                            "--opt=parent=eth0",
                            "own")
                    .requireSuccess();
        }
        docker("network", "create", "-d", "macvlan", "--scope=swarm", "--config-from=own", "--label", LABEL, "lan")
                .requireSuccess();
        docker(
                        "service",
                        "create",
                        "-d",
                        "--name=lan",
                        "--network=lan",
                        "--label",
                        LABEL,
                        "--replicas=2",
                        "--replicas-max-per-node=1",
                        "--constraint=node.role==worker",
                        cluster.image("busybox"),
                        "sh",
                        "-c",
                        SERVE)
                .requireSuccess();
        cluster.awaitRunning("lan", 2);

        assertThat(execInTask("lan", "sh", "-c", "wget -qO- http://10.88.0.16 && wget -qO- http://10.88.0.32")
                        .requireSuccess())
                .hasLineCount(2);

        cluster.removeService("lan");
        docker("network", "rm", "lan").requireSuccess();
        // Each node removes it when it gets its new orders.
        for (String machine : machines) {
            Eventually.untilAsserted(() ->
                    cluster.place().docker(machine, "network", "rm", "own").requireSuccess());
        }
    }

    @ParameterizedTest(name = "{0}: {1}")
    @CsvSource(delimiter = '|', textBlock = """
            --subnet 10.66.0.0/33                                 | invalid
            --subnet 10.66.0.0/24 --gateway 10.67.0.1             | gateway
            --subnet 10.66.0.0/24 --ip-range 10.67.0.0/26         | range
            --subnet 10.66.0.0/24 --subnet 10.66.0.0/25           | overlap
            --subnet 10.0.0.0/16                                  | Pool overlaps with other one on this address space
            --opt com.docker.network.driver.mtu=much              | invalid MTU value: much
            --opt com.docker.network.driver.overlay.vxlanid_list=4096 | vxlan id 4096 is in use by network ingress
            --ipam-driver nobodys                                 | plugin "nobodys" not found
            --config-from other                                   | --config-from is not supported
            --ingress                                             | ingress network
            """)
    void invalidNetworkOptionsAreRejected(String options, String text) {
        ProcessResult refused = docker(words(List.of("network", "create", "-d", "overlay"), options.split(" "), "odd"));
        assertThat(refused.status()).isEqualTo(1);
        assertThat(refused.output()).contains(text);
    }
}
