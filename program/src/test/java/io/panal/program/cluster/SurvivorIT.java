package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A forced new swarm after the loss of its managers.
class SurvivorIT {
    private static final String TASK_ID = "{{.Label \"com.docker.swarm.task.id\"}}";

    private ThreeManagers swarm;
    private MachineFixture place;

    @BeforeEach
    void makeThreeManagers() throws Exception {
        swarm = ThreeManagers.make("busybox");
        place = swarm.place();
    }

    @AfterEach
    void clear() {
        swarm.close();
    }

    @Test
    void oneSurvivorBeginsTheSwarmAnewAndTheFormerMajorityDoesNoHarm() throws IOException {
        swarm.service("one", 4);
        place.docker("one", "secret", "create", "kept", "/etc/hostname").must();
        String tokens =
                place.docker("three", "swarm", "join-token", "-q", "worker").must();
        place.machine("kill", "one", "two").must();

        Eventually.holds(
                "a refusal",
                () -> place.docker("three", "service", "scale", "-d", "sleeps=5"),
                ran -> ran.said()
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
                        .must())
                .startsWith("Swarm initialized: current node (");

        assertThat(place.docker("three", "node", "ls", "-q").must().lines()).hasSize(3);
        assertThat(swarm.status("three", "three")).isEqualTo("ReadyLeader");
        assertThat(place.docker("three", "secret", "ls", "--format", "{{.Name}}")
                        .must())
                .isEqualTo("kept");
        assertThat(place.docker("three", "swarm", "join-token", "-q", "worker").must())
                .isEqualTo(tokens);
        place.docker("three", "service", "scale", "-d", "sleeps=5").must();
        swarm.awaitReplicas("three", "5/5");

        place.machine("start", "one", "two").must();
        Eventually.is("a former manager", "Ready", () -> swarm.status("three", "one"));
        Eventually.is("the other former manager", "Ready", () -> swarm.status("three", "two"));
        assertThat(swarm.status("three", "three")).isEqualTo("ReadyLeader");
        // Its agent may connect before its manager has stepped down.
        Eventually.asserted(
                () -> assertThat(place.panal("one", "node", "ls").err()).contains("This node is not a swarm manager."));
        swarm.awaitReplicas("three", "5/5");

        // A manager that stepped down continues with its own log, and the others become its workers.
        place.docker("two", "swarm", "init", "--force-new-cluster").must();
        Eventually.is("the manager that is back", "ReadyLeader", () -> swarm.status("two", "two"));
        Eventually.is("the one that stepped down for it", "Ready", () -> swarm.status("two", "three"));
        assertThat(place.docker("two", "secret", "ls", "--format", "{{.Name}}").must())
                .isEqualTo("kept");
        swarm.awaitReplicas("two", "4/4");

        place.docker("one", "swarm", "leave", "--force").must();
        String token =
                place.docker("two", "swarm", "join-token", "-q", "manager").must();
        place.docker("one", "swarm", "join", "--token", token, place.address("two") + ":2377")
                .must();
        Eventually.asserted(() -> assertThat(place.panal("one", "node", "ls", "--format", "{{.ManagerStatus}}")
                        .must()
                        .lines())
                .contains("Leader", "Reachable"));

        restoreWithoutAnyManager();
    }

    /// Begins with the managers `one` and `two` and the worker `three`.
    private void restoreWithoutAnyManager() throws IOException {
        String file = Files.writeString(
                        place.storage().resolve("repository"),
                        "RESTIC_REPOSITORY=/var/lib/backups\nRESTIC_PASSWORD=secret\n")
                .toString();
        place.docker("two", "secret", "create", "backups", file).must();
        place.docker("two", "swarm", "update", "--autolock").must();
        String key = place.docker("two", "swarm", "unlock-key", "-q").must();
        // The worker may still run tasks of the swarm that it led.
        Eventually.asserted(() -> assertThat(
                        place.docker("three", "ps", "--format", TASK_ID).must().lines())
                .containsExactlyInAnyOrderElementsOf(
                        place.panal("two", "node", "ps", "-q", "--no-trunc", "-f", "desired-state=running", "three")
                                .must()
                                .lines()
                                .toList()));
        String tasks = place.docker("three", "ps", "-q").must();
        place.panal("two", "swarm", "backup", "--to", "backups").must();
        place.docker("two", "secret", "create", "later", file).must();
        assertThat(place.panal("two", "swarm", "restore", file).err()).contains("--force");
        place.machine("kill", "one").must();
        place.docker("two", "swarm", "leave", "--force").must();

        assertThat(place.panal("two", "swarm", "restore", "--advertise-addr", place.address("two"), file)
                        .must())
                .contains(key);

        assertThat(place.docker("two", "secret", "ls", "--format", "{{.Name}}")
                        .must()
                        .lines())
                .containsExactlyInAnyOrder("kept", "backups");
        // A new manager gets the restored state from the log.
        place.docker("two", "node", "promote", "three").must();
        Eventually.is("the worker that is back", "ReadyReachable", () -> swarm.status("three", "three"));
        assertThat(place.docker("three", "ps", "-q").must().lines())
                .containsAll(tasks.lines().toList());
        place.machine("start", "one").must();
        Eventually.asserted(() -> place.inside("one", "echo %s | docker swarm unlock".formatted(key))
                .must());
        Eventually.asserted(
                () -> assertThat(place.panal("one", "node", "ls").err()).contains("This node is not a swarm manager."));
    }
}
