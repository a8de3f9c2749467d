package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests local bridge networks on a swarm worker, created and used through the Docker client.
@OnSharedCluster
class BridgeNetworkIT {
    private static final String HOST = "worker-1";
    private static final String SERVE = "mkdir -p /w && hostname >/w/index.html && exec httpd -f -p 80 -h /w";

    private final Cluster cluster;
    private final MachineFixture place;
    private final int port;
    private final List<String> containers = new ArrayList<>();

    BridgeNetworkIT(Cluster cluster) {
        this.cluster = cluster;
        this.place = cluster.place();
        this.port = cluster.allocatePort();
    }

    @BeforeEach
    void makeNetworks() {
        docker("network", "create", "--subnet", "10.77.0.0/24", "--label", "it=bridge", "app")
                .requireSuccess();
        docker("network", "create", "--internal", "--label", "it=bridge", "inner")
                .requireSuccess();
        run("web", "--network", "app", "--ip", "10.77.0.50", "--network-alias", "store", "-p", port + ":80");
        run("client", "--network", "app", "--add-host", "outside:host-gateway");
    }

    @AfterEach
    void tearDown() {
        containers.forEach(name -> docker("rm", "-f", name));
        docker("network", "prune", "-f", "--filter", "label=it=bridge");
        assertThat(docker("network", "ls", "-q", "--filter", "label=it=bridge").requireSuccess())
                .isEmpty();
    }

    private ProcessResult docker(String... words) {
        return place.docker(HOST, words);
    }

    private void run(String name, String... options) {
        List<String> words = new ArrayList<>(List.of("run", "-d", "--name", name, "--hostname", name));
        words.addAll(List.of(options));
        words.addAll(List.of(cluster.image("busybox"), "sh", "-c", SERVE));
        containers.add(name);
        docker(words.toArray(String[]::new)).requireSuccess();
    }

    private ProcessResult ping(String from, String to) {
        return docker("exec", from, "ping", "-c", "1", "-W", "2", to);
    }

    private String fetch() {
        return Commands.run("curl", "-s", "--max-time", "5", "http://%s:%d/".formatted(cluster.address(HOST), port))
                .out()
                .strip();
    }

    @Test
    void containersFindEachOtherByNameAndAreReachedThroughTheirPorts(@TempDir Path context) throws IOException {
        Files.writeString(
                context.resolve("Dockerfile"), "FROM %s\nRUN ping -c 1 store\n".formatted(cluster.image("busybox")));
        String built = place.classicBuild(HOST, "-q", "--network", "app", context.toString())
                .requireSuccess();
        docker("rmi", built.strip()).requireSuccess();
        for (String name : List.of("web", "store", "web.app", "10.77.0.50")) {
            assertThat(ping("client", name).requireSuccess()).contains("10.77.0.50");
        }
        assertThat(ping("client", "outside").requireSuccess()).contains("10.77.0.1");
        Eventually.awaitEqual("the page behind the port", "web", this::fetch);
        assertThat(docker("network", "inspect", "-f", "{{range .Containers}}{{.Name}}={{.IPv4Address}} {{end}}", "app")
                        .requireSuccess())
                .contains("web=10.77.0.50/24", "client=10.77.0.2/24");
        assertThat(docker("network", "rm", "app").output()).contains("has active endpoints");
        run("stranger");
        assertThat(ping("stranger", "10.77.0.50").isSuccess()).isFalse();
        assertThat(ping("stranger", "web").isSuccess()).isFalse();
        assertThat(ping("stranger", place.host()).isSuccess()).isTrue();
    }

    /// Verifies that `network_mode: service:web`, `links`, port ranges and `tmpfs` work in Compose's order: all
    /// containers are created first and started afterwards.
    @Test
    void theContainerOptionsThatComposeUsesWork() {
        docker("stop", "-t", "0", "web").requireSuccess();
        containers.addAll(List.of("aside", "linked", "second"));
        docker("create", "--name", "aside", "--network", "container:web", cluster.image("busybox"), "sleep", "600")
                .requireSuccess();
        assertThat(docker("start", "aside").output())
                .contains("cannot join network namespace of a non running container");
        docker("start", "web").requireSuccess();
        docker("start", "aside").requireSuccess();
        Eventually.awaitEqual(
                "the page",
                "web",
                () -> docker("exec", "aside", "wget", "-qO-", "http://127.0.0.1/")
                        .out()
                        .strip());
        assertThat(ping("aside", "client").isSuccess()).isTrue();

        docker(
                        "run",
                        "-d",
                        "--name",
                        "linked",
                        "--network",
                        "app",
                        "--link",
                        "web:database",
                        "--tmpfs",
                        "/fast:size=64m,mode=755,exec",
                        "-p",
                        "%d-%d:80".formatted(port, port + 40),
                        cluster.image("busybox"),
                        "sleep",
                        "600")
                .requireSuccess();
        assertThat(ping("linked", "database").requireSuccess()).contains("10.77.0.50");
        assertThat(docker("exec", "linked", "grep", " /fast ", "/proc/mounts").requireSuccess())
                .contains("size=65536k", "mode=755")
                .doesNotContain("noexec");
        assertThat(docker("port", "linked", "80").requireSuccess()).doesNotContain(":" + port + "\n");
        assertThat(docker("ps", "--filter", "since=web", "--filter", "publish=%d-%d".formatted(port, port + 40), "-aq")
                        .requireSuccess()
                        .lines())
                .hasSize(1);
        assertThat(docker("volume", "create", "-o", "type=nfs", "far").output())
                .contains("missing required option: \"device\"");
    }

    /// Verifies that a link resolves to the container that currently has the target name, and only for the
    /// container that declared the link.
    @Test
    void aLinkResolvesToTheCurrentContainerWithThatName() {
        run("linking", "--network", "app", "--link", "late:bar", "--mac-address", "02:42:ac:11:00:99");
        assertThat(ping("linking", "bar").isSuccess()).isFalse();
        run("late", "--network", "app");
        assertThat(ping("linking", "bar").isSuccess()).isTrue();
        assertThat(ping("client", "bar").isSuccess()).isFalse();
        docker("rm", "-f", "late").requireSuccess();
        run("filler", "--network", "app");
        run("late", "--network", "app");
        String address = docker("inspect", "-f", "{{.NetworkSettings.Networks.app.IPAddress}}", "late")
                .requireSuccess();
        assertThat(ping("linking", "bar").requireSuccess()).contains("(" + address + ")");
        assertThat(docker("exec", "linking", "cat", "/sys/class/net/eth0/address")
                        .requireSuccess())
                .isEqualTo("02:42:ac:11:00:99");
        assertThat(docker(
                                "inspect",
                                "-f",
                                "{{json .NetworkSettings.Networks.app.Links}} {{.NetworkSettings.Networks.app.MacAddress}}",
                                "linking")
                        .requireSuccess())
                .isEqualTo("[\"late:bar\"] 02:42:ac:11:00:99");
    }

    @Test
    void aLinkOnTheDefaultNetworkResolvesToTheTargetsCurrentAddress() {
        run("old", "--expose", "7", "--env", "ROLE=store", "--env", "SIZE=1");
        run("asks", "--link", "old:db", "--env", "DB_ENV_SIZE=own");
        assertThat(docker("exec", "asks", "env").requireSuccess())
                .contains("DB_NAME=/asks/db", "DB_PORT_7_TCP_PORT=7", "DB_ENV_ROLE=store", "DB_ENV_SIZE=own");
        assertThat(ping("asks", "db").isSuccess()).isTrue();

        docker("stop", "-t", "0", "old").requireSuccess();
        // This container takes the address.
        run("between");
        docker("start", "old").requireSuccess();

        assertThat(docker("exec", "asks", "wget", "-qO", "-", "http://db/").requireSuccess())
                .isEqualTo("old");
    }

    @Test
    void runningContainersAreConnectedAndDisconnected() {
        run("deep", "--network", "inner");
        assertThat(ping("deep", place.host()).isSuccess()).isFalse();
        docker("network", "connect", "--alias", "backend", "inner", "web").requireSuccess();
        assertThat(ping("deep", "backend").isSuccess()).isTrue();
        docker("rename", "web", "shop").requireSuccess();
        containers.add("shop");
        assertThat(ping("deep", "shop").isSuccess()).isTrue();
        docker("network", "disconnect", "app", "shop").requireSuccess();
        assertThat(ping("client", "store").isSuccess()).isFalse();
        docker("restart", "-t", "0", "shop").requireSuccess();
        assertThat(docker("inspect", "-f", "{{range $name, $_ := .NetworkSettings.Networks}}{{$name}}{{end}}", "shop")
                        .requireSuccess())
                .isEqualTo("inner");
        assertThat(docker("network", "connect", "--ip", "10.77.0.2", "app", "shop")
                        .output())
                .contains("Address already in use");
    }

    @Test
    void aContainerWithoutIpv6HasNoSuchAddress() {
        docker("network", "create", "--ipv6", "--subnet", "fd64:40cd::/64", "--label", "it=bridge", "dual")
                .requireSuccess();
        run("four", "--network", "dual", "--sysctl", "net.ipv6.conf.all.disable_ipv6=1");
        docker("network", "connect", "dual", "client").requireSuccess();
        String setting = "com.docker.network.endpoint.sysctls=net.ipv6.conf.IFNAME.disable_ipv6=1";
        docker("network", "connect", "--driver-opt", setting, "dual", "web").requireSuccess();

        for (String name : List.of("four", "web")) {
            docker("exec", "client", "ping", "-4", "-c", "1", "-W", "2", name + ".dual")
                    .requireSuccess();
            assertThat(docker("exec", "client", "ping", "-6", "-c", "1", "-W", "2", name + ".dual")
                            .output())
                    .contains("bad address");
        }
        String format = "{{.NetworkSettings.Networks.dual.GlobalIPv6Address}};";
        assertThat(docker("inspect", "-f", format, "four", "web", "client").requireSuccess())
                .matches(";\\s;\\sfd64:40cd::.*");
        assertThat(docker("exec", "four", "cat", "/etc/hosts").requireSuccess()).doesNotContain("::");
        assertThat(place.panal(HOST, "network", "doctor").output()).doesNotContain("fd64");
    }

    @Test
    void aRoutedNetworkNeedsNoPortOfTheHost() {
        String mode = "com.docker.network.bridge.gateway_mode_ipv4=routed";
        docker("network", "create", "-o", mode, "--subnet", "10.77.1.0/24", "--label", "it=bridge", "routed")
                .requireSuccess();

        run("direct", "--network", "routed", "--ip", "10.77.1.9", "-p", port + ":80");

        Eventually.awaitEqual(
                "the page",
                "direct",
                () -> docker("exec", "client", "timeout", "3", "wget", "-qO-", "http://10.77.1.9/")
                        .out()
                        .strip());
        Eventually.awaitEqual("the page behind the port", "web", this::fetch);
        assertThat(docker("port", "direct").requireSuccess()).isEmpty();
    }

    @Test
    void portsAreShownOnlyForTheFamilyThatIsNotRouted() {
        String mode = "com.docker.network.bridge.gateway_mode_ipv6=routed";
        docker("network", "create", "-o", mode, "--ipv6", "--subnet", "fd64:40ce::/64", "--label", "it=bridge", "half")
                .requireSuccess();

        run("half", "--network", "half", "-p", "18480:80", "-p", "[::1]:18481:81");

        assertThat(docker("port", "half").requireSuccess()).isEqualTo("80/tcp -> 0.0.0.0:18480");
    }

    @Test
    void aDeletedBridgeIsRecreated() {
        run("stranger");
        Eventually.awaitEqual("the page behind the port", "web", this::fetch);
        String device = "panal-"
                + docker("network", "inspect", "-f", "{{.Id}}", "app")
                        .requireSuccess()
                        .substring(0, 9);
        for (String bridge : List.of(device, "panal0")) {
            place.runInside(HOST, "ip link del " + bridge).requireSuccess();
            Eventually.untilAsserted(() -> assertThat(
                            place.runInside(HOST, "ip -o link show " + bridge).out())
                    .contains("UP"));
        }
        Eventually.awaitEqual("the page behind the port", "web", this::fetch);
        assertThat(ping("client", "store").isSuccess()).isTrue();
        assertThat(ping("stranger", place.host()).isSuccess()).isTrue();
    }

    @Test
    void aKilledDaemonLosesNoPacket() {
        Eventually.awaitEqual("the page behind the port", "web", this::fetch);
        docker("exec", "-d", "client", "sh", "-c", "ping -i 0.1 -c 80 -W 1 web >/w/pings")
                .requireSuccess();
        place.runInside(HOST, FaultIT.signalDaemonScript("KILL")).requireSuccess();
        Eventually.untilAsserted(
                () -> assertThat(docker("exec", "client", "cat", "/w/pings").out())
                        .contains("80 packets transmitted, 80 packets received"));
        assertThat(fetch()).isEqualTo("web");
        assertThat(ping("client", "store").isSuccess()).isTrue();
        run("late", "--network", "app");
        assertThat(ping("late", "client").isSuccess()).isTrue();
        assertThat(docker("inspect", "-f", "{{.NetworkSettings.Networks.app.IPAddress}}", "late")
                        .requireSuccess())
                .isEqualTo("10.77.0.3");
    }
}
