package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/// Creating, using and removing machines with `panal machine`.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class MachineIT {
    private final MachineFixture place = MachineFixture.make();

    @BeforeAll
    void makeOne() {
        place.create("solo");
    }

    @AfterEach
    void removeOthers() {
        place.machine("ls", "-q")
                .must()
                .lines()
                .filter(name -> !name.equals("solo"))
                .forEach(name -> place.machine("rm", "-f", "-y", name).must());
    }

    @AfterAll
    void clear() {
        place.close();
    }

    @Test
    void stopAndStartKeepAddressDataAndContainers(@TempDir Path ofHost) throws IOException {
        String address = place.address("solo");
        Path marker = Files.writeString(ofHost.resolve("marker"), "of the host");
        place.inside("solo", "echo kept >/root/file && ln -sf %s /usr/local/bin/panal".formatted(marker))
                .must();

        place.machine("stop", "solo").must();
        assertThat(place.machine("status", "solo").must()).isEqualTo("Stopped");
        assertThat(place.docker("solo", "version").isWell()).isFalse();
        assertThat(place.machine("stop", "solo").err()).contains("already stopped");
        place.machine("start", "solo").must();

        assertThat(place.machine("status", "solo").must()).isEqualTo("Running");
        assertThat(place.machine("ip", "solo").must()).isEqualTo(address).isEqualTo(place.network() + "100");
        assertThat(place.inside("solo", "cat /root/file").must()).isEqualTo("kept");
        assertThat(marker).as("a machine's link leads to no file of the host").hasContent("of the host");
        place.inside("solo", "panal version").must();
        place.docker("solo", "version").must();
    }

    @Test
    void environmentPointsTheStockClientAtTheMachine() {
        String environment = place.machine("env", "--shell", "sh", "solo").must();
        ProcessResult ran = Commands.run("sh", "-c", environment + "\ndocker info --format '{{.Name}}'");
        assertThat(ran.must()).isEqualTo("solo");
        assertThat(place.inside("solo", "docker info --format '{{.Name}}'").must())
                .isEqualTo("solo");
        assertThat(place.inside("solo", "hostname; id -u").must().lines()).containsExactly("solo", "0");
    }

    @Test
    void anEngineAnswersNobodyWithoutItsCertificate() {
        ProcessResult ran = Commands.run(
                "curl", "-sk", "--max-time", "10", "https://%s:2376/version".formatted(place.address("solo")));
        assertThat(ran.isWell()).isFalse();
        assertThat(ran.out()).isEmpty();
    }

    @Test
    void aKilledMachineComesBackWithItsData() {
        place.inside("solo", "echo kept >/root/file && sync").must();
        // As `docker pause` does. Version 2 of control groups has no such directory, and kills frozen processes.
        place.inside("solo", """
                cd /sys/fs/cgroup/freezer 2>/dev/null || exit 0
                setsid sleep 1000 </dev/null >/dev/null 2>&1 &
                mkdir paused && echo $! >paused/cgroup.procs && echo FROZEN >paused/freezer.state
                """).must();
        place.machine("kill", "solo").must();
        assertThat(place.machine("status", "solo").must()).isEqualTo("Stopped");
        place.machine("start", "solo").must();
        assertThat(place.inside("solo", "cat /root/file").must()).isEqualTo("kept");
    }

    @Test
    void aKilledMachineLosesUnflushedWritesOnlyIfItHasItsOwnDisk() {
        place.createWithDisks(List.of("disk"));
        for (String machine : List.of("solo", "disk")) {
            place.inside(machine, "echo flushed >a && sync a . && echo unflushed >b")
                    .must();
            place.machine("kill", machine).must();
            place.machine("start", machine).must();
        }

        assertThat(place.inside("solo", "cat a b").out()).isEqualTo("flushed\nunflushed\n");
        assertThat(place.inside("disk", "cat a b").out()).isEqualTo("flushed\n");
        place.machine("rm", "-y", "disk").must();
    }

    @Test
    void aKilledMachineEndsNoConnectionAsAHostWithoutPowerDoes() throws IOException {
        try (Socket connection = new Socket(place.address("solo"), 2376)) {
            place.machine("kill", "solo").must();

            connection.setSoTimeout(500);
            assertThatThrownBy(() -> connection.getInputStream().read()).isInstanceOf(SocketTimeoutException.class);
        } finally {
            place.machine("start", "solo").must();
        }
    }

    @Test
    void machinesOfAnotherNetworkAreOutOfReach() throws IOException {
        place.machine("create", "--cidr", Scratch.network() + "1/24", "stranger")
                .must();
        String connect = "timeout 20 bash -c '</dev/tcp/%s/2376'".formatted(place.address("stranger"));

        Commands.run("sh", "-c", connect).must();
        assertThat(place.inside("solo", connect).err()).contains("Connection refused");
    }

    @Test
    void aMachineReachesTheHostAtOnceWhenAnotherCableIsGone() {
        String connect = "timeout 5 bash -c '</dev/tcp/%s1/1'".formatted(place.network());
        String bridge =
                Commands.run("ip", "route", "get", place.address("solo")).must().split(" ")[2];
        String cable = bridge.replace("panal", "other");
        // The lowest hardware address is the one that a bridge borrows.
        Commands.run("ip", "link", "add", cable, "address", "00:00:00:00:00:02", "master", bridge, "type", "veth")
                .must();
        try {
            assertThat(place.inside("solo", "ip neighbour flush all; " + connect)
                            .err())
                    .contains("Connection refused");
        } finally {
            Commands.run("ip", "link", "delete", cable).must();
        }

        assertThat(place.inside("solo", connect).err()).contains("Connection refused");
    }

    @Test
    void whatIsNotThereIsSaidInDockerMachinesWords() {
        ProcessResult ran = place.machine("ip", "nobody");
        assertThat(ran.status()).isEqualTo(1);
        assertThat(ran.said()).contains("\"nobody\" does not exist");
        assertThat(place.machine("create", "--driver", "hyperv", "other").isWell())
                .isFalse();
        assertThat(place.machine("create", "not_a_host_name").isWell()).isFalse();
        assertThat(place.machine("create", "--cidr", place.cidr(), "solo").said())
                .contains("already exists");
    }

    @Test
    void aManagerOnAFullDiskAnswersRefusesChangesAndGoesOnWhenThereIsRoom() {
        place.create("--disk-size", "600", "small");
        place.docker("small", "swarm", "init").must();
        network("kept").must();
        String fill =
                "fallocate -l $(($(df -B1 --output=avail /var/lib/panal | tail -1) - 20000000)) /var/lib/panal/fill";
        place.inside("small", fill).must();

        assertThat(network("refused").err()).contains("the disk of /var/lib/panal/swarm/raft is full");
        assertThat(place.docker("small", "network", "ls").must())
                .contains("kept")
                .doesNotContain("refused");
        assertThat(place.machine("ls").must()).contains("the disk of /var/lib/panal is full");

        place.inside("small", "kill -9 $(pgrep -f [i]o.panal.program.Main)").must();
        Eventually.asserted(() -> assertThat(place.panal("small", "node", "ls").err())
                .contains("the disk of /var/lib/panal/swarm/raft is full"));
        place.docker("small", "ps").must();

        place.inside("small", "rm /var/lib/panal/fill").must();
        Eventually.asserted(() -> assertThat(network("later").isWell()).isTrue());
        assertThat(place.docker("small", "network", "ls").must()).contains("kept", "later");
    }

    private ProcessResult network(String name) {
        return place.docker("small", "network", "create", "-d", "overlay", name);
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void removalLeavesNothingOnTheHost() throws IOException {
        String key = place.key();
        String network = hex(place.network() + "0").substring(0, 6);
        long process = place.process("solo");

        place.machine("rm", "-y", "solo").must();

        Eventually.asserted(() -> assertThat(Path.of("/proc/" + process)).doesNotExist());
        Eventually.asserted(
                () -> assertThat(interfaces()).noneMatch(name -> name.startsWith("panal") && name.contains(network)));
        assertThat(Commands.run("nft", "list", "tables").must()).doesNotContain("panal_" + network);
        assertThat(Files.readString(Path.of("/proc/mounts")))
                .doesNotContain(place.storage().toString());
        assertThat(groups()).noneMatch(group -> group.endsWith(key));
        assertThat(Path.of("/run", key)).doesNotExist();
        assertThat(place.storage().resolve("machines")).doesNotExist();
        assertThat(place.machine("ls", "-q").must()).isEmpty();
    }

    private static String hex(String address) throws IOException {
        return HexFormat.of().formatHex(InetAddress.getByName(address).getAddress());
    }

    private static List<String> interfaces() {
        return Commands.run("ls", "/sys/class/net").must().lines().toList();
    }

    private static List<String> groups() throws IOException {
        try (Stream<Path> groups = Files.walk(Path.of("/sys/fs/cgroup"), 2)) {
            return groups.map(Path::toString).toList();
        }
    }
}
