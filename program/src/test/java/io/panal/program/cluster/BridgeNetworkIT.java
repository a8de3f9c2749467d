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

/// Networks of one host, which is a worker of a swarm, created and used by the docker client.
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
        this.port = cluster.port();
    }

    @BeforeEach
    void makeNetworks() {
        docker("network", "create", "--subnet", "10.77.0.0/24", "--label", "it=bridge", "app")
                .must();
        docker("network", "create", "--internal", "--label", "it=bridge", "inner")
                .must();
        run("web", "--network", "app", "--ip", "10.77.0.50", "--network-alias", "store", "-p", port + ":80");
        run("client", "--network", "app", "--add-host", "outside:host-gateway");
    }

    @AfterEach
    void clear() {
        containers.forEach(name -> docker("rm", "-f", name));
        docker("network", "prune", "-f", "--filter", "label=it=bridge");
        assertThat(docker("network", "ls", "-q", "--filter", "label=it=bridge").must())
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
        docker(words.toArray(String[]::new)).must();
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
                .must();
        docker("rmi", built.strip()).must();
        for (String name : List.of("web", "store", "web.app", "10.77.0.50")) {
            assertThat(ping("client", name).must()).contains("10.77.0.50");
        }
        assertThat(ping("client", "outside").must()).contains("10.77.0.1");
        Eventually.is("the page behind the port", "web", this::fetch);
        assertThat(docker("network", "inspect", "-f", "{{range .Containers}}{{.Name}}={{.IPv4Address}} {{end}}", "app")
                        .must())
                .contains("web=10.77.0.50/24", "client=10.77.0.2/24");
        assertThat(docker("network", "rm", "app").said()).contains("has active endpoints");
        run("stranger");
        assertThat(ping("stranger", "10.77.0.50").isWell()).isFalse();
        assertThat(ping("stranger", "web").isWell()).isFalse();
        assertThat(ping("stranger", place.host()).isWell()).isTrue();
    }

    /// Does what compose does for `network_mode: service:web`, `links`, port ranges and `tmpfs`: creates all
    /// containers, then starts them.
    @Test
    void whatComposeAsksForIsDone() {
        docker("stop", "-t", "0", "web").must();
        containers.addAll(List.of("aside", "linked", "second"));
        docker("create", "--name", "aside", "--network", "container:web", cluster.image("busybox"), "sleep", "600")
                .must();
        assertThat(docker("start", "aside").said())
                .contains("cannot join network namespace of a non running container");
        docker("start", "web").must();
        docker("start", "aside").must();
        Eventually.is(
                "the page",
                "web",
                () -> docker("exec", "aside", "wget", "-qO-", "http://127.0.0.1/")
                        .out()
                        .strip());
        assertThat(ping("aside", "client").isWell()).isTrue();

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
                .must();
        assertThat(ping("linked", "database").must()).contains("10.77.0.50");
        assertThat(docker("exec", "linked", "grep", " /fast ", "/proc/mounts").must())
                .contains("size=65536k", "mode=755")
                .doesNotContain("noexec");
        assertThat(docker("port", "linked", "80").must()).doesNotContain(":" + port + "\n");
        assertThat(docker("ps", "--filter", "since=web", "--filter", "publish=%d-%d".formatted(port, port + 40), "-aq")
                        .must()
                        .lines())
                .hasSize(1);
        assertThat(docker("volume", "create", "-o", "type=nfs", "far").said())
                .contains("missing required option: \"device\"");
    }

    /// A link resolves to the container that currently has the other name, and only for the container that asked
    /// for the link.
    @Test
    void aLinkLeadsToWhoHasTheNameNow() {
        run("linking", "--network", "app", "--link", "late:bar", "--mac-address", "02:42:ac:11:00:99");
        assertThat(ping("linking", "bar").isWell()).isFalse();
        run("late", "--network", "app");
        assertThat(ping("linking", "bar").isWell()).isTrue();
        assertThat(ping("client", "bar").isWell()).isFalse();
        docker("rm", "-f", "late").must();
        run("filler", "--network", "app");
        run("late", "--network", "app");
        String address = docker("inspect", "-f", "{{.NetworkSettings.Networks.app.IPAddress}}", "late")
                .must();
        assertThat(ping("linking", "bar").must()).contains("(" + address + ")");
        assertThat(docker("exec", "linking", "cat", "/sys/class/net/eth0/address")
                        .must())
                .isEqualTo("02:42:ac:11:00:99");
        assertThat(docker(
                                "inspect",
                                "-f",
                                "{{json .NetworkSettings.Networks.app.Links}} {{.NetworkSettings.Networks.app.MacAddress}}",
                                "linking")
                        .must())
                .isEqualTo("[\"late:bar\"] 02:42:ac:11:00:99");
    }

    @Test
    void aLinkOnTheDefaultNetworkLeadsToWhereTheOtherIsNow() {
        run("old", "--expose", "7", "--env", "ROLE=store", "--env", "SIZE=1");
        run("asks", "--link", "old:db", "--env", "DB_ENV_SIZE=own");
        assertThat(docker("exec", "asks", "env").must())
                .contains("DB_NAME=/asks/db", "DB_PORT_7_TCP_PORT=7", "DB_ENV_ROLE=store", "DB_ENV_SIZE=own");
        assertThat(ping("asks", "db").isWell()).isTrue();

        docker("stop", "-t", "0", "old").must();
        // This container takes the address.
        run("between");
        docker("start", "old").must();

        assertThat(docker("exec", "asks", "wget", "-qO", "-", "http://db/").must())
                .isEqualTo("old");
    }

    @Test
    void networksComeAndGoWhileContainersRun() {
        run("deep", "--network", "inner");
        assertThat(ping("deep", place.host()).isWell()).isFalse();
        docker("network", "connect", "--alias", "backend", "inner", "web").must();
        assertThat(ping("deep", "backend").isWell()).isTrue();
        docker("rename", "web", "shop").must();
        containers.add("shop");
        assertThat(ping("deep", "shop").isWell()).isTrue();
        docker("network", "disconnect", "app", "shop").must();
        assertThat(ping("client", "store").isWell()).isFalse();
        docker("restart", "-t", "0", "shop").must();
        assertThat(docker("inspect", "-f", "{{range $name, $_ := .NetworkSettings.Networks}}{{$name}}{{end}}", "shop")
                        .must())
                .isEqualTo("inner");
        assertThat(docker("network", "connect", "--ip", "10.77.0.2", "app", "shop")
                        .said())
                .contains("Address already in use");
    }

    @Test
    void aContainerWithoutIpv6HasNoSuchAddress() {
        docker("network", "create", "--ipv6", "--subnet", "fd64:40cd::/64", "--label", "it=bridge", "dual")
                .must();
        run("four", "--network", "dual", "--sysctl", "net.ipv6.conf.all.disable_ipv6=1");
        docker("network", "connect", "dual", "client").must();
        String setting = "com.docker.network.endpoint.sysctls=net.ipv6.conf.IFNAME.disable_ipv6=1";
        docker("network", "connect", "--driver-opt", setting, "dual", "web").must();

        for (String name : List.of("four", "web")) {
            docker("exec", "client", "ping", "-4", "-c", "1", "-W", "2", name + ".dual")
                    .must();
            assertThat(docker("exec", "client", "ping", "-6", "-c", "1", "-W", "2", name + ".dual")
                            .said())
                    .contains("bad address");
        }
        String shown = "{{.NetworkSettings.Networks.dual.GlobalIPv6Address}};";
        assertThat(docker("inspect", "-f", shown, "four", "web", "client").must())
                .matches(";\\s;\\sfd64:40cd::.*");
        assertThat(docker("exec", "four", "cat", "/etc/hosts").must()).doesNotContain("::");
        assertThat(place.panal(HOST, "network", "doctor").said()).doesNotContain("fd64");
    }

    @Test
    void aRoutedNetworkNeedsNoPortOfTheHost() {
        String mode = "com.docker.network.bridge.gateway_mode_ipv4=routed";
        docker("network", "create", "-o", mode, "--subnet", "10.77.1.0/24", "--label", "it=bridge", "routed")
                .must();

        run("direct", "--network", "routed", "--ip", "10.77.1.9", "-p", port + ":80");

        Eventually.is(
                "the page",
                "direct",
                () -> docker("exec", "client", "timeout", "3", "wget", "-qO-", "http://10.77.1.9/")
                        .out()
                        .strip());
        Eventually.is("the page behind the port", "web", this::fetch);
        assertThat(docker("port", "direct").must()).isEmpty();
    }

    @Test
    void portsAreShownOnlyForTheFamilyThatIsNotRouted() {
        String mode = "com.docker.network.bridge.gateway_mode_ipv6=routed";
        docker("network", "create", "-o", mode, "--ipv6", "--subnet", "fd64:40ce::/64", "--label", "it=bridge", "half")
                .must();

        run("half", "--network", "half", "-p", "18480:80", "-p", "[::1]:18481:81");

        assertThat(docker("port", "half").must()).isEqualTo("80/tcp -> 0.0.0.0:18480");
    }

    @Test
    void aBridgeThatSomebodyDeletesComesBack() {
        run("stranger");
        Eventually.is("the page behind the port", "web", this::fetch);
        String device = "panal-"
                + docker("network", "inspect", "-f", "{{.Id}}", "app").must().substring(0, 9);
        for (String each : List.of(device, "panal0")) {
            place.inside(HOST, "ip link del " + each).must();
            Eventually.asserted(() -> assertThat(
                            place.inside(HOST, "ip -o link show " + each).out())
                    .contains("UP"));
        }
        Eventually.is("the page behind the port", "web", this::fetch);
        assertThat(ping("client", "store").isWell()).isTrue();
        assertThat(ping("stranger", place.host()).isWell()).isTrue();
    }

    @Test
    void aKilledDaemonLosesNoPacket() {
        Eventually.is("the page behind the port", "web", this::fetch);
        docker("exec", "-d", "client", "sh", "-c", "ping -i 0.1 -c 80 -W 1 web >/w/pings")
                .must();
        place.inside(HOST, FaultIT.toDaemon("KILL")).must();
        Eventually.asserted(
                () -> assertThat(docker("exec", "client", "cat", "/w/pings").out())
                        .contains("80 packets transmitted, 80 packets received"));
        assertThat(fetch()).isEqualTo("web");
        assertThat(ping("client", "store").isWell()).isTrue();
        run("late", "--network", "app");
        assertThat(ping("late", "client").isWell()).isTrue();
        assertThat(docker("inspect", "-f", "{{.NetworkSettings.Networks.app.IPAddress}}", "late")
                        .must())
                .isEqualTo("10.77.0.3");
    }
}
