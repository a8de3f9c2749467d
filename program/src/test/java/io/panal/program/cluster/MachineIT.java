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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/// Tests creating, using and removing machines with `panal machine`.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class MachineIT {
    private final MachineFixture place = MachineFixture.make();

    @BeforeAll
    void createMachine() {
        place.create("solo");
    }

    @AfterEach
    void removeOthers() {
        place.machine("ls", "-q")
                .requireSuccess()
                .lines()
                .filter(name -> !name.equals("solo"))
                .forEach(name -> place.machine("rm", "-f", "-y", name).requireSuccess());
    }

    @AfterAll
    void tearDown() {
        place.close();
    }

    @Test
    void stopAndStartKeepAddressDataAndContainers(@TempDir Path ofHost) throws IOException {
        String address = place.address("solo");
        Path marker = Files.writeString(ofHost.resolve("marker"), "of the host");
        place.runInside("solo", "echo kept >/root/file && ln -sf %s /usr/local/bin/panal".formatted(marker))
                .requireSuccess();

        place.machine("stop", "solo").requireSuccess();
        assertThat(place.machine("status", "solo").requireSuccess()).isEqualTo("Stopped");
        assertThat(place.docker("solo", "version").isSuccess()).isFalse();
        assertThat(place.machine("stop", "solo").err()).contains("already stopped");
        place.machine("start", "solo").requireSuccess();

        assertThat(place.machine("status", "solo").requireSuccess()).isEqualTo("Running");
        assertThat(place.machine("ip", "solo").requireSuccess())
                .isEqualTo(address)
                .isEqualTo(place.network() + "100");
        assertThat(place.runInside("solo", "cat /root/file").requireSuccess()).isEqualTo("kept");
        assertThat(marker).as("a machine's link leads to no file of the host").hasContent("of the host");
        place.runInside("solo", "panal version").requireSuccess();
        place.docker("solo", "version").requireSuccess();
    }

    @Test
    void environmentPointsTheStockClientAtTheMachine() {
        String environment = place.machine("env", "--shell", "sh", "solo").requireSuccess();
        ProcessResult ran = Commands.run("sh", "-c", environment + "\ndocker info --format '{{.Name}}'");
        assertThat(ran.requireSuccess()).isEqualTo("solo");
        assertThat(place.runInside("solo", "docker info --format '{{.Name}}'").requireSuccess())
                .isEqualTo("solo");
        assertThat(place.runInside("solo", "hostname; id -u").requireSuccess().lines())
                .containsExactly("solo", "0");
    }

    @Test
    void anEngineRejectsClientsWithoutACertificate() {
        ProcessResult ran = Commands.run(
                "curl", "-sk", "--max-time", "10", "https://%s:2376/version".formatted(place.address("solo")));
        assertThat(ran.isSuccess()).isFalse();
        assertThat(ran.out()).isEmpty();
    }

    @Test
    void aKilledMachineComesBackWithItsData() {
        place.runInside("solo", "echo kept >/root/file && sync").requireSuccess();
        // Freezes a process like `docker pause`. Cgroup v2 has no freezer directory, and can kill frozen
        // processes. A child that is frozen before its redirections keeps the pipe open for which `runc exec` waits.
        place.runInside("solo", """
                cd /sys/fs/cgroup/freezer 2>/dev/null || exit 0
                setsid sleep 1000 </dev/null >/dev/null 2>&1 &
                until [ "$(cat /proc/$!/comm)" = sleep ]; do kill -0 $! || exit 1; sleep 0.05; done
                mkdir paused && echo $! >paused/cgroup.procs && echo FROZEN >paused/freezer.state
                """).requireSuccess();
        place.machine("kill", "solo").requireSuccess();
        assertThat(place.machine("status", "solo").requireSuccess()).isEqualTo("Stopped");
        place.machine("start", "solo").requireSuccess();
        assertThat(place.runInside("solo", "cat /root/file").requireSuccess()).isEqualTo("kept");
    }

    @Test
    void aKilledMachineLosesUnflushedWritesOnlyIfItHasItsOwnDisk() {
        place.createWithDisks(List.of("disk"));
        for (String machine : List.of("solo", "disk")) {
            place.runInside(machine, "echo flushed >a && sync a . && echo unflushed >b")
                    .requireSuccess();
            place.machine("kill", machine).requireSuccess();
            place.machine("start", machine).requireSuccess();
        }

        assertThat(place.runInside("solo", "cat a b").out()).isEqualTo("flushed\nunflushed\n");
        assertThat(place.runInside("disk", "cat a b").out()).isEqualTo("flushed\n");
        place.machine("rm", "-y", "disk").requireSuccess();
    }

    @Test
    void aKilledMachineLeavesConnectionsHangingLikeAPowerFailure() throws IOException {
        try (Socket connection = new Socket(place.address("solo"), 2376)) {
            place.machine("kill", "solo").requireSuccess();

            connection.setSoTimeout(500);
            assertThatThrownBy(() -> connection.getInputStream().read()).isInstanceOf(SocketTimeoutException.class);
        } finally {
            place.machine("start", "solo").requireSuccess();
        }
    }

    @Test
    void machinesOfAnotherNetworkAreOutOfReach() throws IOException {
        place.machine("create", "--cidr", Scratch.allocateNetwork() + "1/24", "stranger")
                .requireSuccess();
        String connect = "timeout 20 bash -c '</dev/tcp/%s/2376'".formatted(place.address("stranger"));

        Commands.run("sh", "-c", connect).requireSuccess();
        assertThat(place.runInside("solo", connect).err()).contains("Connection refused");
    }

    @Test
    void aMachineStillReachesTheHostAfterAnotherVethIsDeleted() {
        String connect = "timeout 5 bash -c '</dev/tcp/%s1/1'".formatted(place.network());
        String bridge = Commands.run("ip", "route", "get", place.address("solo"))
                .requireSuccess()
                .split(" ")[2];
        String cable = bridge.replace("panal", "other");
        // By default, a bridge adopts the lowest MAC address among the attached ports.
        Commands.run("ip", "link", "add", cable, "address", "00:00:00:00:00:02", "master", bridge, "type", "veth")
                .requireSuccess();
        try {
            assertThat(place.runInside("solo", "ip neighbour flush all; " + connect)
                            .err())
                    .contains("Connection refused");
        } finally {
            Commands.run("ip", "link", "delete", cable).requireSuccess();
        }

        assertThat(place.runInside("solo", connect).err()).contains("Connection refused");
    }

    @Test
    void aMissingMachineIsReportedWithDockerMachinesMessage() {
        ProcessResult ran = place.machine("ip", "nobody");
        assertThat(ran.status()).isEqualTo(1);
        assertThat(ran.output()).contains("\"nobody\" does not exist");
        assertThat(place.machine("create", "--driver", "hyperv", "other").isSuccess())
                .isFalse();
        assertThat(place.machine("create", "not_a_host_name").isSuccess()).isFalse();
        assertThat(place.machine("create", "--cidr", place.cidr(), "solo").output())
                .contains("already exists");
    }

    @Test
    void aManagerOnAFullDiskServesReadsRejectsWritesAndRecovers() {
        place.create("--disk-size", "600", "small");
        place.docker("small", "swarm", "init").requireSuccess();
        createNetwork("kept").requireSuccess();
        String fill =
                "fallocate -l $(($(df -B1 --output=avail /var/lib/panal | tail -1) - 20000000)) /var/lib/panal/fill";
        place.runInside("small", fill).requireSuccess();

        assertThat(createNetwork("refused").err()).contains("the disk of /var/lib/panal/swarm/raft is full");
        assertThat(place.docker("small", "network", "ls").requireSuccess())
                .contains("kept")
                .doesNotContain("refused");
        assertThat(place.machine("ls").requireSuccess()).contains("the disk of /var/lib/panal is full");

        place.runInside("small", "kill -9 $(pgrep -f [i]o.panal.program.Main)").requireSuccess();
        Eventually.untilAsserted(
                () -> assertThat(place.panal("small", "node", "ls").err())
                        .contains("the disk of /var/lib/panal/swarm/raft is full"));
        place.docker("small", "ps").requireSuccess();

        place.runInside("small", "rm /var/lib/panal/fill").requireSuccess();
        Eventually.untilAsserted(
                () -> assertThat(createNetwork("later").isSuccess()).isTrue());
        assertThat(place.docker("small", "network", "ls").requireSuccess()).contains("kept", "later");
    }

    private ProcessResult createNetwork(String name) {
        return place.docker("small", "network", "create", "-d", "overlay", name);
    }

    @Test
    void removalLeavesNothingOnTheHost() throws IOException {
        try (MachineFixture alone = MachineFixture.make()) {
            alone.create("solo");
            String key = alone.key();
            String network = hex(alone.network() + "0").substring(0, 6);
            long process = alone.initPid("solo");

            alone.machine("rm", "-y", "solo").requireSuccess();

            Eventually.untilAsserted(
                    () -> assertThat(Path.of("/proc/" + process)).doesNotExist());
            Eventually.untilAsserted(() ->
                    assertThat(interfaces()).noneMatch(name -> name.startsWith("panal") && name.contains(network)));
            assertThat(Commands.run("nft", "list", "tables").requireSuccess()).doesNotContain("panal_" + network);
            assertThat(Files.readString(Path.of("/proc/mounts")))
                    .doesNotContain(alone.storage().toString());
            assertThat(cgroups()).noneMatch(group -> group.endsWith(key));
            assertThat(Path.of("/run", key)).doesNotExist();
            assertThat(alone.storage().resolve("machines")).doesNotExist();
            assertThat(alone.machine("ls", "-q").requireSuccess()).isEmpty();
        }
    }

    private static String hex(String address) throws IOException {
        return HexFormat.of().formatHex(InetAddress.getByName(address).getAddress());
    }

    private static List<String> interfaces() {
        return Commands.run("ls", "/sys/class/net").requireSuccess().lines().toList();
    }

    private static List<String> cgroups() throws IOException {
        try (Stream<Path> groups = Files.walk(Path.of("/sys/fs/cgroup"), 2)) {
            return groups.map(Path::toString).toList();
        }
    }
}
