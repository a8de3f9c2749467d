package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Overlay networks on five machines, created and used by the docker client.
@OnSharedCluster
class OverlayIT {
    private static final String LABEL = "it=overlay";
    private static final String SERVE = "mkdir -p /w && hostname >/w/index.html && exec httpd -f -p 80 -h /w";
    /// A command that needs some time to end.
    private static final String LINGER = "trap 'sleep 3; exit 0' TERM; while :; do sleep 0.2; done";

    private final Cluster cluster;

    OverlayIT(Cluster cluster) {
        this.cluster = cluster;
    }

    @AfterEach
    void clear() {
        docker("service", "ls", "-q", "--filter", "label=" + LABEL)
                .out()
                .lines()
                .forEach(cluster::remove);
        docker("network", "prune", "-f", "--filter", "label=" + LABEL);
        assertThat(docker("network", "ls", "-q", "--filter", "label=" + LABEL).must())
                .isEmpty();
    }

    private ProcessResult docker(String... words) {
        return cluster.docker(words);
    }

    private void network(String name, String... options) {
        docker(words(List.of("network", "create", "-d", "overlay", "--label", LABEL), options, name))
                .must();
    }

    private void service(String name, String network, int replicas, String program) {
        docker(words(
                        List.of("service", "create", "-d", "--name", name, "--network", network, "--label", LABEL),
                        new String[] {"--replicas", String.valueOf(replicas), cluster.image("busybox"), "sh", "-c"},
                        program))
                .must();
    }

    private static String[] words(List<String> first, String[] next, String last) {
        List<String> words = new ArrayList<>(first);
        words.addAll(List.of(next));
        words.add(last);
        return words.toArray(String[]::new);
    }

    private String inspected(String format, String network) {
        return docker("network", "inspect", "-v", "-f", format, network).must();
    }

    /// Runs a command in a task of a service, on any machine.
    private ProcessResult inTask(String service, String... words) {
        String machine = cluster.machinesOf(service).getFirst();
        String container = cluster.place()
                .docker(machine, "ps", "-q", "--filter", "label=com.docker.swarm.service.name=" + service)
                .must()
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
    void aNetworkIsAsAskedAndShown() {
        network(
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

        assertThat(inspected("{{.Driver}} {{.Scope}} {{.EnableIPv6}} {{.Attachable}} {{.Internal}}", "asked"))
                .isEqualTo("overlay swarm true true false");
        assertThat(inspected(
                        "{{range .IPAM.Config}}{{.Subnet}},{{.IPRange}},{{.Gateway}},{{.AuxAddress}} {{end}}", "asked"))
                .as("in the order that the docker client sends them, which is any")
                .contains("10.61.0.0/24,10.61.0.64/26,10.61.0.9,map[router:10.61.0.64]", "fd00:61::/64");
        assertThat(inspected("{{json .Options}}", "asked")).contains("\"6100\"").contains("\"1400\"");
        assertThat(docker(
                                "network",
                                "ls",
                                "--filter",
                                "name=asked",
                                "--filter",
                                "dangling=true",
                                "--format",
                                "{{.Name}}")
                        .must())
                .isEqualTo("asked");

        service("ends", "asked", 2, SERVE);
        cluster.awaitRunning("ends", 2);
        assertThat(docker("network", "ls", "--filter", "name=asked", "--filter", "dangling=true", "-q")
                        .must())
                .isEmpty();
        assertThat(inspected("{{range .Services}}{{.VIP}}{{range .Tasks}} {{.EndpointIP}}{{end}}{{end}}", "asked"))
                .matches("10\\.61\\.0\\.65( 10\\.61\\.0\\.6[67]){2}");
        assertThat(inspected("{{len .Peers}}", "asked")).isEqualTo("2");
        assertThat(docker("network", "rm", "asked").said()).contains("is in use by service");
        assertThat(inTask("ends", "cat", "/sys/class/net/eth0/mtu").must().strip())
                .as("what the tunnel leaves of it")
                .isEqualTo("1350");
    }

    @Test
    void tasksTakeAddressesOfTheSubnetThatWasNamedFirst() {
        network("several", "--subnet=10.62.0.0/24", "--subnet=10.63.0.0/24");
        // The docker client sends them in random order.
        String first = inspected("{{(index .IPAM.Config 0).Subnet}}", "several").strip();
        assertThat(inspected("{{range .IPAM.Config}}{{.Subnet}},{{.Gateway}} {{end}}", "several"))
                .contains("10.62.0.0/24,10.62.0.1", "10.63.0.0/24,10.63.0.1");

        service("taker", "several", 1, SERVE);
        cluster.awaitRunning("taker", 1);
        assertThat(inspected("{{range .Services}}{{.VIP}}{{range .Tasks}} {{.EndpointIP}}{{end}}{{end}}", "several"))
                .isEqualTo("%1$s.2 %1$s.3".formatted(first.replace(".0/24", "")));
    }

    @Test
    void tasksOfTwoFamiliesFindEachOtherByNameAndAddress() {
        network("both", "--ipv6", "--subnet=fd00:63::/64", "--subnet=10.63.0.0/24");
        service("pages", "both", 3, SERVE);
        service("asker", "both", 1, "sleep 10000");
        cluster.awaitRunning("pages", 3);
        cluster.awaitRunning("asker", 1);

        String ask = "printf 'GET / HTTP/1.0\r\n\r\n' | nc -w 5 fd00:63::a3f:2 80";
        Eventually.asserted(() -> assertThat(inTask("asker", "sh", "-c", ask).said())
                .as("the virtual address of IPv6")
                .contains("200 OK"));
        assertThat(inTask("asker", "nslookup", "pages").said()).contains("fd00:63::a3f:2", "10.63.0.2");
        Eventually.asserted(
                () -> assertThat(inTask("asker", "nslookup", "tasks.pages").said())
                        .contains("fd00:63::a3f:3", "fd00:63::a3f:4", "fd00:63::a3f:5"));
        for (String task : List.of("2", "3", "4", "5")) {
            Eventually.asserted(() -> inTask("asker", "ping", "-6", "-c", "1", "-W", "3", "fd00:63::a3f:" + task)
                    .must());
        }
    }

    @Test
    void tasksAndContainersWithoutIpv6HaveNoSuchAddress() {
        network("dual", "--ipv6", "--attachable", "--subnet=fd00:64::/64", "--subnet=10.64.0.0/24");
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
                .must();
        service("asker", "dual", 1, "sleep 10000");
        cluster.awaitRunning("four", 2);
        cluster.awaitRunning("asker", 1);
        docker("run", "-d", "--name=lone", "--network=dual", off, busybox, "sleep", "10000")
                .must();
        try {
            for (String name : List.of("four", "tasks.four", "lone")) {
                Eventually.asserted(
                        () -> assertThat(inTask("asker", "nslookup", name).said())
                                .as(name)
                                .contains("10.64.0.")
                                .doesNotContain("fd00:64"));
            }
            Eventually.asserted(
                    () -> inTask("asker", "wget", "-qO-", "http://four/").must());
            assertThat(inTask("asker", "nslookup", "asker").said()).contains("fd00:64::");
            assertThat(docker("inspect", "-f", "{{.NetworkSettings.Networks.dual.GlobalIPv6Address}}", "lone")
                            .must())
                    .isEmpty();
        } finally {
            docker("rm", "-f", "lone");
        }
    }

    @Test
    void tasksOfAnInternalNetworkFindEachOtherAndNobodyOutside() {
        network("inner", "--internal");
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
                .must();
        service("asker", "inner", 1, "sleep 10000");
        cluster.awaitRunning("pages", 2);
        cluster.awaitRunning("asker", 1);

        List<String> tasks = inspected("{{range .Services}}{{range .Tasks}}{{.EndpointIP}} {{end}}{{end}}", "inner")
                .lines()
                .flatMap(line -> Stream.of(line.strip().split(" ")))
                .toList();
        assertThat(tasks).hasSize(3);
        Eventually.asserted(() -> assertThat(inTask("asker", "nslookup", "pages")
                        .said()
                        .lines()
                        .filter(line -> line.matches("Address.*10\\..*")))
                .hasSize(2));
        Eventually.asserted(() -> assertThat(
                        inTask("asker", "wget", "-qO-", "http://pages/").isWell())
                .isTrue());
        assertThat(inTask("asker", "ping", "-c", "1", "-W", "1", cluster.place().host())
                        .isWell())
                .isFalse();
        assertThat(inTask("pages", "cat", "/etc/resolv.conf", "/etc/hosts").must())
                .contains("search example.org", "192.0.2.7\told.example.org");
    }

    /// Uses another subnet, as administrators do when the default one is in use.
    @Test
    void theIngressNetworkCanBeReplaced() {
        try {
            ingress("10.70.0.0/24");
            int port = cluster.port();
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
                    .must();
            cluster.awaitRunning("entered", 1);
            for (String machine : Cluster.MACHINES) {
                String url = "http://%s:%d/".formatted(cluster.address(machine), port);
                Eventually.asserted(() ->
                        Commands.run("curl", "-sf", "--max-time", "5", url).must());
            }
            Eventually.asserted(() -> assertThat(docker("service", "logs", "--raw", "entered")
                            .must()
                            .lines()
                            .filter(line -> line.contains("GET / ")))
                    .hasSizeGreaterThanOrEqualTo(5)
                    .allMatch(line -> line.startsWith(cluster.place().host() + " ")));
        } finally {
            cluster.remove("entered");
            ingress("10.0.0.0/24");
        }
    }

    private void ingress(String subnet) {
        Eventually.asserted(() -> cluster.place()
                .panal("manager-1", "network", "rm", "ingress", "--force")
                .must());
        // Its VXLAN id stays reserved until the last node has removed the network.
        Eventually.asserted(() -> docker(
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
                .must());
    }

    /// Does what `stack rm` and an immediate new deployment do.
    @Test
    void aNetworkGoesRightAfterItsServiceWhileTasksAreStillEnding() {
        for (int round = 0; round < 20; round++) {
            network("again", "--subnet=10.64.0.0/24");
            service("lingers", "again", 2, LINGER);
            if (round % 4 == 0) {
                cluster.awaitRunning("lingers", 2);
            }
            docker("service", "rm", "lingers").must();
            docker("network", "rm", "again").must();
        }
        network("again", "--subnet=10.64.0.0/24");
        service("last", "again", 3, SERVE);
        cluster.awaitRunning("last", 3);
        Eventually.asserted(() -> assertThat(
                        inTask("last", "ping", "-c", "1", "-W", "3", "last").must())
                .contains("10.64.0.2"));
    }

    @Test
    void aFullNetworkIsToldWithNumbersAndItsTasksGoOnWhenThereIsRoom() {
        network("narrow", "--subnet=10.65.0.0/29");
        service("one", "narrow", 2, SERVE);
        cluster.awaitRunning("one", 2);
        service("two", "narrow", 2, SERVE);
        Eventually.asserted(() -> assertThat(docker("service", "ps", "--no-trunc", "--format", "{{.Error}}", "two")
                        .out())
                .contains("network narrow has no free address: 5 of 5 are in use"));

        docker("service", "scale", "-d", "one=1").must();
        cluster.awaitRunning("two", 2);
    }

    @Test
    void aWorkerShowsTheNetworksOfItsTasksWhichFindTheirHost() {
        network("seen");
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
                .must();
        cluster.awaitRunning("seer", 1);
        assertThat(cluster.place()
                        .docker("worker-1", "network", "ls", "--format", "{{.Name}} {{.Driver}} {{.Scope}}")
                        .must()
                        .lines())
                .contains("ingress overlay swarm", "seen overlay swarm");
        inTask("seer", "ping", "-c", "1", "-W", "5", "outside").must();
    }

    /// Each node says which interface leads to the others, and which addresses it assigns.
    @Test
    void tasksMayBeNeighboursOfTheirNodesNeighbours() {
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
                    .must();
        }
        docker("network", "create", "-d", "macvlan", "--scope=swarm", "--config-from=own", "--label", LABEL, "lan")
                .must();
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
                .must();
        cluster.awaitRunning("lan", 2);

        assertThat(inTask("lan", "sh", "-c", "wget -qO- http://10.88.0.16 && wget -qO- http://10.88.0.32")
                        .must())
                .hasLineCount(2);

        cluster.remove("lan");
        docker("network", "rm", "lan").must();
        // Each node removes it when it gets its new orders.
        for (String machine : machines) {
            Eventually.asserted(() ->
                    cluster.place().docker(machine, "network", "rm", "own").must());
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
    void whatCannotBeIsRefused(String options, String text) {
        ProcessResult refused = docker(words(List.of("network", "create", "-d", "overlay"), options.split(" "), "odd"));
        assertThat(refused.status()).isEqualTo(1);
        assertThat(refused.said()).contains(text);
    }
}
