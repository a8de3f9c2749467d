package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// Tests the administration of a swarm: autolock, CA rotation and host shutdowns.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class AdministrationIT {
    private static final String SERVE = "mkdir /w; echo here >/w/index.html; exec httpd -f -p 80 -h /w";
    private static final String RECORD_STOP_SIGNAL =
            "for s in TERM INT QUIT; do trap \"echo $s >/data/heard; exit 0\" $s; done; while :; do sleep 0.1; done";
    private static final String LOCKED =
            "Error response from daemon: Swarm is encrypted and needs to be unlocked before it can be used. "
                    + "Please use \"docker swarm unlock\" to unlock it.\n";

    private ThreeManagers swarm;
    private MachineFixture place;

    @BeforeAll
    void makeThreeManagers() throws Exception {
        swarm = ThreeManagers.create("busybox");
        place = swarm.place();
    }

    @AfterAll
    void tearDown() {
        swarm.close();
    }

    /// Restores the swarm after each test: removes the test service and down nodes, and waits for all managers.
    @AfterEach
    void resetSwarm() {
        place.docker("one", "service", "rm", ThreeManagers.SERVICE);
        place.docker("one", "node", "ls", "--format", "{{.ID}} {{.Status}}")
                .requireSuccess()
                .lines()
                .filter(line -> line.endsWith(" Down"))
                .forEach(line -> place.docker("one", "node", "rm", "--force", line.split(" ")[0]));
        ThreeManagers.MACHINES.forEach(swarm::awaitHealthy);
    }

    @Test
    void aLockedManagerNeedsItsKeyAfterARestart() {
        place.docker("one", "swarm", "update", "--autolock=true").requireSuccess();
        String key = place.docker("one", "swarm", "unlock-key", "-q").requireSuccess();
        assertThat(key).matches("SWMKEY-1-[A-Za-z0-9+/]{43}");
        String keyFile = "/var/lib/panal/swarm/certificates/swarm-node.key";
        for (String machine : ThreeManagers.MACHINES) {
            Eventually.awaitMatch(
                    "the key on " + machine,
                    () -> place.runInside(machine, "cat " + keyFile).out(),
                    text -> !text.contains("PRIVATE KEY"));
        }
        restart("three");

        assertThat(place.docker("three", "node", "ls").err()).isEqualTo(LOCKED);
        assertThat(place.docker("three", "info", "--format", "{{.Swarm.LocalNodeState}}")
                        .requireSuccess())
                .isEqualTo("locked");
        assertThat(place.docker("three", "swarm", "leave").err())
                .contains("Swarm is encrypted and locked. Please unlock it first or use `--force`");
        assertThat(unlock("three", "foo").output()).contains("invalid key string");
        assertThat(unlock("three", "SWMKEY-1-" + "A".repeat(43)).output())
                .contains("swarm could not be unlocked: invalid key provided");
        unlock("three", key).requireSuccess();
        assertThat(place.docker("three", "node", "ls", "--format", "{{.ManagerStatus}}")
                        .requireSuccess()
                        .lines())
                .contains("Leader");
        Eventually.awaitEqual("the manager", "ReadyReachable", () -> swarm.status("three", "three"));

        assertThat(place.docker("one", "swarm", "unlock-key", "--rotate", "-q").requireSuccess())
                .isNotEqualTo(key);
        place.docker("one", "swarm", "update", "--autolock=false").requireSuccess();
        for (String machine : ThreeManagers.MACHINES) {
            Eventually.awaitMatch(
                    "the key on " + machine,
                    () -> place.runInside(machine, "cat " + keyFile).out(),
                    text -> text.contains("PRIVATE KEY"));
        }
        restart("three");
        Eventually.awaitEqual("the open manager", "ReadyReachable", () -> swarm.status("three", "three"));
        assertThat(place.docker("one", "swarm", "unlock-key").err()).contains("no unlock key is set");
    }

    private void restart(String machine) {
        place.machine("restart", machine).requireSuccess();
    }

    private ProcessResult unlock(String machine, String key) {
        return place.runInside(machine, "echo %s | docker swarm unlock 2>&1".formatted(key));
    }

    /// Verifies that standalone containers on a swarm node get the configured stop signal at a reboot, and restart
    /// with the same published ports.
    @Test
    void aRebootSendsEachContainersStopSignalAndRestoresPublishedPorts() {
        List<Integer> ports = IntStream.rangeClosed(9101, 9108).boxed().toList();
        for (int port : ports) {
            run(
                    "--restart=always",
                    "--stop-signal=KILL",
                    "--publish=%d:80".formatted(port),
                    swarm.image(),
                    "sh",
                    "-c",
                    SERVE);
        }
        run("--name=ends", "--stop-signal=INT", "--volume=ends:/data", swarm.image(), "sh", "-c", RECORD_STOP_SIGNAL);

        restart("three");

        for (int port : ports) {
            Eventually.awaitEqual(
                    "port " + port,
                    "here",
                    () -> Commands.run(
                                    "curl",
                                    "-s",
                                    "--max-time",
                                    "5",
                                    "http://%s:%d/".formatted(place.address("three"), port))
                            .out()
                            .strip());
        }
        assertThat(place.docker("three", "inspect", "--format", "{{.State.ExitCode}}", "ends")
                        .requireSuccess())
                .isEqualTo("0");
        assertThat(place.docker("three", "run", "--rm", "--volume=ends:/data", swarm.image(), "cat", "/data/heard")
                        .requireSuccess())
                .isEqualTo("INT");
        place.runInside("three", "docker rm -f $(docker ps -aq)").requireSuccess();
    }

    private void run(String... words) {
        List<String> all = new ArrayList<>(List.of("run", "-d"));
        all.addAll(List.of(words));
        place.docker("three", all.toArray(String[]::new)).requireSuccess();
    }

    @Test
    void theRootCaIsRotatedWithoutRestartingTasks() {
        swarm.createService("one", 2);
        String containers = place.docker("one", "service", "ps", "-q", "sleeps").requireSuccess();
        String before = place.docker("one", "swarm", "ca").requireSuccess();
        String token =
                place.docker("one", "swarm", "join-token", "-q", "worker").requireSuccess();

        place.docker("one", "swarm", "ca", "--rotate", "-q").requireSuccess();

        String after = place.docker("one", "swarm", "ca").requireSuccess();
        assertThat(after).isNotEqualTo(before).startsWith("-----BEGIN CERTIFICATE-----");
        for (String machine : ThreeManagers.MACHINES) {
            assertThat(place.docker("one", "node", "inspect", "--format", "{{.Description.TLSInfo.TrustRoot}}", machine)
                            .requireSuccess())
                    .isEqualTo(after);
        }
        assertThat(place.docker("one", "swarm", "join-token", "-q", "worker").requireSuccess())
                .isNotEqualTo(token);
        assertThat(place.docker("one", "service", "ps", "-q", "sleeps").requireSuccess())
                .isEqualTo(containers);
        // As the manual removes a server: without a pause, and without force.
        place.docker("one", "node", "demote", "three").requireSuccess();
        place.docker("three", "swarm", "leave").requireSuccess();
        Eventually.awaitEqual("the one that left", "Down", () -> swarm.status("one", "three"));
        swarm.join("three");
        place.docker("three", "service", "scale", "-d", "sleeps=3").requireSuccess();
        swarm.awaitReplicas("three", "3/3");
    }

    @Test
    void aMachineThatIsShutDownIsDownAtOnce() {
        swarm.createService("one", 3);

        place.machine("stop", "three").requireSuccess();

        assertThat(swarm.status("one", "three")).startsWith("Down");
        // Do not use REPLICAS: as in Docker, it still counts the last tasks of a node that is down.
        Eventually.untilAsserted(() -> assertThat(place.panal(
                                "one",
                                "service",
                                "ps",
                                "--filter",
                                "desired-state=running",
                                "--format",
                                "{{.Node}} {{.CurrentState}}",
                                "sleeps")
                        .out()
                        .lines())
                .hasSize(3)
                .allMatch(line -> line.matches("(one|two) Running .*")));
        assertThat(place.docker("one", "node", "inspect", "--format", "{{.Status.Message}}", "three")
                        .requireSuccess())
                .isEqualTo("the node's host was shut down");
        place.machine("start", "three").requireSuccess();
        Eventually.awaitEqual("the machine", "ReadyReachable", () -> swarm.status("one", "three"));
    }
}
