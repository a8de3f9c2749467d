package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Tests on real disks that a previous owner's copy takes over at the next power cut, with and without a round, and
/// that the writes which a failover discards are kept.
class SecondPowerCutIT {
    private static final String VOLUME = "shop_db";
    private static final String VOLUMES = "/var/lib/panal/volumes/";
    private static final String STACK = """
            services:
              db:
                image: %s
                command: [sh, -c, "test -e /data/base || date >/data/base; while date >>/data/rows; do sleep 1; done"]
                volumes: ["db:/data", "empty:/empty"]
            volumes:
              empty:
              db:
                labels: {io.panal.volume.standby: 5s, io.panal.volume.takeover: auto}
            """;

    private MachineFixture place;

    @Test
    void theReturningOwnersCopyTakesOverAtASecondAndAThirdPowerCut() throws Exception {
        try (ThreeManagers swarm = ThreeManagers.create("nginx")) {
            place = swarm.place();
            Path file = Files.writeString(place.storage().resolve("shop.yml"), STACK.formatted(swarm.image()));
            place.panal("one", "stack", "deploy", "-c", file.toString(), "shop").requireSuccess();
            place.awaitStandby("one", VOLUME);
            String first = inspect("one", "Hostname");
            String second = inspect("one", "Standby.Hostname");
            String third = ThreeManagers.MACHINES.stream()
                    .filter(machine -> !List.of(first, second).contains(machine))
                    .findFirst()
                    .orElseThrow();
            // Otherwise the third node might have a standby before a slow machine has booted.
            place.panal(third, "node", "update", "--availability", "pause", third)
                    .requireSuccess();
            String inode = run(first, "stat -c %i " + VOLUMES + VOLUME + "/_data/base");

            cutPowerAfterWriting(first, "only-first");
            awaitServiceOn(second, third);
            assertThat(place.panal(third, "doctor").output()).contains("the standby of volume shop_db is missing");
            run(second, "touch " + VOLUMES + VOLUME + "/_data/copied");
            place.machine("start", first).requireSuccess();
            place.awaitStandby(third, VOLUME);
            assertThat(inspect(third, "Standby.Hostname")).isEqualTo(first);
            Eventually.awaitEqual("the kept files", "base only-first rows", () -> list(first, VOLUME + ".replaced-*"));
            assertThat(place.panal(third, "volume", "copies", VOLUME).out()).contains(".replaced-");

            cutPowerAfterWriting(second, "only-second");
            awaitServiceOn(first, third);
            assertThat(list(first, VOLUME)).isEqualTo("base copied rows");
            assertThat(run(first, "stat -c %i " + VOLUMES + VOLUME + "/_data/base"))
                    .as("the inode of an unchanged file, which has not travelled")
                    .isEqualTo(inode);

            // This time the previous owner returns only after the cut, so its copy takes over as it is.
            place.machine("kill", first).requireSuccess();
            place.machine("start", second).requireSuccess();
            awaitServiceOn(second, third);
            assertThat(list(second, VOLUME)).isEqualTo("base copied only-second rows");
        }
    }

    private String inspect(String manager, String field) {
        return place.panal(manager, "volume", "inspect", "-f", "{{." + field + "}}", VOLUME)
                .out()
                .strip();
    }

    private String run(String machine, String script) {
        return place.runInside(machine, script).requireSuccess();
    }

    private String list(String machine, String volume) {
        return place.runInside(machine, "ls %s%s/_data | xargs".formatted(VOLUMES, volume))
                .out()
                .strip();
    }

    /// Writes a file that no round copies, and cuts the owner's power.
    private void cutPowerAfterWriting(String owner, String name) {
        run(
                owner,
                "kill -STOP $(grep -lx java /proc/[0-9]*/comm | cut -d/ -f3); cd %s%s/_data; touch %s; sync -f ."
                        .formatted(VOLUMES, VOLUME, name));
        place.machine("kill", owner).requireSuccess();
    }

    /// Waits until the volume belongs to `owner`, and a task there has written to it.
    private void awaitServiceOn(String owner, String manager) {
        Eventually.awaitEqual("the owner", owner, () -> inspect(manager, "Hostname"));
        Eventually.awaitEqual(
                "the status",
                "Ready",
                () -> place.panal(manager, "volume", "ls", "--format", "{{.Status}}")
                        .out()
                        .lines()
                        .findFirst()
                        .orElse("")
                        .strip());
        String rows = "wc -l " + VOLUMES + VOLUME + "/_data/rows";
        String before = run(owner, rows);
        Eventually.awaitMatch("new rows", () -> run(owner, rows), now -> !now.equals(before));
    }
}
