package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests recovering a swarm after the loss of managers, with `--force-new-cluster` and from a backup.
class SurvivorIT {
    private static final String TASK_ID = "{{.Label \"com.docker.swarm.task.id\"}}";

    private ThreeManagers swarm;
    private MachineFixture place;

    @BeforeEach
    void makeThreeManagers() throws Exception {
        swarm = ThreeManagers.create("busybox");
        place = swarm.place();
    }

    @AfterEach
    void tearDown() {
        swarm.close();
    }

    @Test
    void aSurvivorForcesANewClusterAndThePreviousMajorityStepsDown() throws IOException {
        swarm.createService("one", 4);
        place.docker("one", "secret", "create", "kept", "/etc/hostname").requireSuccess();
        String tokens =
                place.docker("three", "swarm", "join-token", "-q", "worker").requireSuccess();
        place.docker("one", "swarm", "update", "--autolock").requireSuccess();
        String key = place.docker("one", "swarm", "unlock-key", "-q").requireSuccess();
        ThreeManagers.MACHINES.forEach(machine -> awaitKeyFile(machine, "SEALED KEYS"));
        place.machine("kill", "one", "two").requireSuccess();

        Eventually.awaitMatch(
                "a refusal",
                () -> place.docker("three", "service", "scale", "-d", "sleeps=5"),
                ran -> ran.output()
                        .contains("The swarm does not have a leader. It's possible that too few managers are online. "
                                + "Make sure more than half of the managers are online."));
        assertThat(place.docker("three", "swarm", "leave").err()).contains("--force-new-cluster");

        assertThat(place.docker(
                                "three",
                                "swarm",
                                "init",
                                "--force-new-cluster",
                                "--advertise-addr",
                                place.address("three"))
                        .requireSuccess())
                .startsWith("Swarm initialized: current node (");

        assertThat(place.docker("three", "node", "ls", "-q").requireSuccess().lines())
                .hasSize(3);
        assertThat(swarm.status("three", "three")).isEqualTo("ReadyLeader");
        assertThat(place.docker("three", "secret", "ls", "--format", "{{.Name}}")
                        .requireSuccess())
                .isEqualTo("kept");
        assertThat(place.docker("three", "swarm", "join-token", "-q", "worker").requireSuccess())
                .isEqualTo(tokens);
        place.docker("three", "service", "scale", "-d", "sleeps=5").requireSuccess();
        swarm.awaitReplicas("three", "5/5");

        place.machine("start", "one", "two").requireSuccess();
        unlock("one", key).requireSuccess();
        unlock("two", key).requireSuccess();
        Eventually.awaitEqual("a former manager", "Ready", () -> swarm.status("three", "one"));
        Eventually.awaitEqual("the other former manager", "Ready", () -> swarm.status("three", "two"));
        assertThat(swarm.status("three", "three")).isEqualTo("ReadyLeader");
        // Its agent may connect before its manager has stepped down.
        Eventually.untilAsserted(
                () -> assertThat(place.panal("one", "node", "ls").err()).contains("This node is not a swarm manager."));
        swarm.awaitReplicas("three", "5/5");

        // A worker's own keys are in clear, and must not open its previous log.
        awaitKeyFile("two", "DISK KEY");
        assertThat(place.docker("two", "swarm", "init", "--force-new-cluster").err())
                .contains("previous state is locked");
        assertThat(unlock("two", "SWMKEY-1-" + "A".repeat(43)).err()).contains("needs the unlock key");
        unlock("two", key).requireSuccess();

        // A manager that stepped down continues with its own log, and the others become its workers.
        place.docker("two", "swarm", "init", "--force-new-cluster").requireSuccess();
        Eventually.awaitEqual("the manager that is back", "ReadyLeader", () -> swarm.status("two", "two"));
        Eventually.awaitEqual("the one that stepped down for it", "Ready", () -> swarm.status("two", "three"));
        assertThat(place.docker("two", "secret", "ls", "--format", "{{.Name}}").requireSuccess())
                .isEqualTo("kept");
        swarm.awaitReplicas("two", "4/4");

        place.docker("one", "swarm", "leave", "--force").requireSuccess();
        String token =
                place.docker("two", "swarm", "join-token", "-q", "manager").requireSuccess();
        place.docker("one", "swarm", "join", "--token", token, place.address("two") + ":2377")
                .requireSuccess();
        Eventually.untilAsserted(() -> assertThat(place.panal("one", "node", "ls", "--format", "{{.ManagerStatus}}")
                        .requireSuccess()
                        .lines())
                .contains("Leader", "Reachable"));

        restoreWithoutAnyManager();
    }

    private ProcessResult unlock(String machine, String key) {
        return place.runInside(machine, "echo %s | panal swarm unlock".formatted(key));
    }

    private void awaitKeyFile(String machine, String text) {
        Eventually.untilAsserted(
                () -> assertThat(place.runInside(machine, "cat /var/lib/panal/swarm/certificates/swarm-node.key")
                                .out())
                        .contains(text));
    }

    /// Backs up the swarm, removes all managers, and asserts that `swarm restore` recovers the state. Expects the
    /// managers `one` and `two` and the worker `three`.
    private void restoreWithoutAnyManager() throws IOException {
        String file = Files.writeString(
                        place.storage().resolve("repository"),
                        "RESTIC_REPOSITORY=/var/lib/backups\nRESTIC_PASSWORD=secret\n")
                .toString();
        place.docker("two", "secret", "create", "backups", file).requireSuccess();
        place.docker("two", "swarm", "update", "--autolock").requireSuccess();
        String key = place.docker("two", "swarm", "unlock-key", "-q").requireSuccess();
        // The worker may still run tasks of the swarm that it led.
        Eventually.untilAsserted(() -> assertThat(place.docker("three", "ps", "--format", TASK_ID)
                        .requireSuccess()
                        .lines())
                .containsExactlyInAnyOrderElementsOf(
                        place.panal("two", "node", "ps", "-q", "--no-trunc", "-f", "desired-state=running", "three")
                                .requireSuccess()
                                .lines()
                                .toList()));
        String tasks = place.docker("three", "ps", "-q").requireSuccess();
        place.panal("two", "swarm", "backup", "--to", "backups").requireSuccess();
        place.docker("two", "secret", "create", "later", file).requireSuccess();
        assertThat(place.panal("two", "swarm", "restore", file).err()).contains("--force");
        place.machine("kill", "one").requireSuccess();
        place.docker("two", "swarm", "leave", "--force").requireSuccess();

        assertThat(place.panal("two", "swarm", "restore", "--advertise-addr", place.address("two"), file)
                        .requireSuccess())
                .contains(key);

        assertThat(place.docker("two", "secret", "ls", "--format", "{{.Name}}")
                        .requireSuccess()
                        .lines())
                .containsExactlyInAnyOrder("kept", "backups");
        // A new manager gets the restored state from the log.
        place.docker("two", "node", "promote", "three").requireSuccess();
        Eventually.awaitEqual("the worker that is back", "ReadyReachable", () -> swarm.status("three", "three"));
        assertThat(place.docker("three", "ps", "-q").requireSuccess().lines())
                .containsAll(tasks.lines().toList());
        place.machine("start", "one").requireSuccess();
        Eventually.untilAsserted(() -> place.runInside("one", "echo %s | docker swarm unlock".formatted(key))
                .requireSuccess());
        Eventually.untilAsserted(
                () -> assertThat(place.panal("one", "node", "ls").err()).contains("This node is not a swarm manager."));
    }
}
