package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Tests that daemons with 256 MB of heap survive replicating six volumes, each with 14,000 long paths, to
/// standbys.
class MemoryAccountIT {
    private static final List<String> MACHINES = List.of("one", "two");
    private static final List<String> VOLUMES =
            IntStream.range(0, 6).mapToObj(number -> "big_v" + number).toList();
    /// A shell script that fills a volume with 14,000 empty directories whose paths have 3,965 bytes.
    private static final String FILL = """
            set -e
            cd /var/lib/panal/volumes/%s/_data
            for level in $(seq 15); do mkdir $(printf %%0250d 0); cd 0*; done
            seq -f %%0200g 14000 | xargs mkdir
            """;

    private final MachineFixture place = MachineFixture.make();

    @AfterEach
    void removeMachines() {
        place.close();
    }

    @Test
    void largeVolumesAreRejectedAsAGroupAndQueuedSeparatelyWhileASmallVolumeReplicates() throws Exception {
        place.create("--memory=2g", "one", "two");
        try (var registry = ImageRegistry.start(place, "busybox")) {
            joinSwarm();
            List<String> daemons = findDaemons();
            assertThat(place.readMetric("one", "heap_limit_bytes")).isBetween(250e6, 270e6);
            String image = registry.image("busybox");
            createService("shop_db", image, List.of("shop_db"), "5s");
            for (String volume : VOLUMES) {
                place.docker("one", "volume", "create", volume).requireSuccess();
                place.runInside("one", FILL.formatted(volume), Duration.ofMinutes(3))
                        .requireSuccess();
            }

            assertOneRoundOfAllIsRefused(image);
            assertSeparateRoundsAreQueued(image);

            assertThat(findDaemons()).isEqualTo(daemons);
        }
    }

    private void assertOneRoundOfAllIsRefused(String image) {
        createService("big_all", image, VOLUMES, "1h");
        Eventually.untilAsserted(
                () -> assertThat(place.panal("one", "doctor").output().replaceAll("\\s+", " "))
                        .contains("no room for a standby round of volumes big_*", "PANAL_DAEMON_HEAP"));
        place.awaitStandby("one", "shop_db");
        place.panal("one", "service", "rm", "big_all").requireSuccess();
    }

    private void assertSeparateRoundsAreQueued(String image) {
        VOLUMES.forEach(volume -> createService(volume, image, List.of(volume), "1h"));
        Eventually.awaitMatch(
                "waiting rounds", () -> place.readMetric("one", "memory_account_queued"), count -> count >= 4);
        place.awaitStandby("one", "shop_db");
        Eventually.awaitMatch("whole copies", this::countCopies, count -> count >= 1);
        assertThat(place.readMetric("one", "memory_account_queued")).isPositive();

        for (String volume : VOLUMES) {
            place.panal("one", "service", "rm", volume).requireSuccess();
        }
        Eventually.awaitMatch(
                "waiting rounds", () -> place.readMetric("one", "memory_account_queued"), count -> count == 0);
        for (String machine : MACHINES) {
            Eventually.awaitMatch(
                    "the account", () -> place.readMetric(machine, "memory_account_used_bytes"), used -> used < 5e5);
        }
        assertThat(countCopies()).as("rounds that ran to their end").isLessThan(VOLUMES.size());
    }

    private long countCopies() {
        return VOLUMES.stream()
                .map(volume -> place.panal("one", "volume", "inspect", "-f", "{{.Standby.CopiedAt}}", volume))
                .filter(result -> result.out().strip().matches("2.*Z"))
                .count();
    }

    private void joinSwarm() {
        place.panal("one", "swarm", "init", "--advertise-addr", place.address("one"))
                .requireSuccess();
        String token =
                place.docker("one", "swarm", "join-token", "-q", "worker").requireSuccess();
        place.docker("two", "swarm", "join", "--token", token, place.address("one") + ":2377")
                .requireSuccess();
        place.docker("one", "volume", "create", "shop_db").requireSuccess();
        place.runInside("one", "echo row > /var/lib/panal/volumes/shop_db/_data/rows")
                .requireSuccess();
    }

    private void createService(String name, String image, List<String> volumes, String interval) {
        List<String> words =
                new ArrayList<>(List.of("service", "create", "-d", "--stop-grace-period=1s", "--name", name));
        for (String volume : volumes) {
            words.add(
                    "--mount=src=%1$s,dst=/%1$s,volume-label=io.panal.volume.standby=%2$s".formatted(volume, interval));
        }
        words.addAll(List.of(image, "sleep", "100000"));
        place.docker("one", words.toArray(String[]::new)).requireSuccess();
    }

    private List<String> findDaemons() {
        return MACHINES.stream()
                .map(machine -> place.runInside(machine, "grep -slx java /proc/[0-9]*/comm | grep .")
                        .requireSuccess())
                .toList();
    }
}
