package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Tests the memory footprint of idle daemons. `docs/performance.md` has the exact figures; the limits
/// here allow for a busy host and for the effects of other tests.
@OnSharedCluster
class WeightIT {
    private static final Path JCMD = Path.of(System.getProperty("java.home"), "bin", "jcmd");
    private static final String DAEMON = "$(pgrep -o -x java)";
    /// The limit for a worker's daemon after a restart.
    private static final int WORKER_MEGABYTES = 160;
    /// The limit for a worker's daemon that has served the other tests: builds, pulls, logs and the Engine API.
    private static final int USED_WORKER_MEGABYTES = 230;
    /// The limit for the daemon of the second and the third manager.
    private static final int MANAGER_MEGABYTES = 250;
    /// The limit for the first manager's daemon, which has led the swarm and served the other tests' requests.
    /// That daemon keeps about 30 MB more than a follower: compiled code, classes, buffers and live objects.
    private static final int USED_MANAGER_MEGABYTES = 270;

    private final Cluster cluster;
    private final MachineFixture place;

    WeightIT(Cluster cluster) {
        this.cluster = cluster;
        this.place = cluster.place();
    }

    @Test
    void anIdleWorkerStaysBelowItsMemoryLimitAndLoadsNothingOfAManagersLibraries() {
        for (String worker : Cluster.WORKERS) {
            Eventually.untilAsserted(() -> assertThat(residentMegabytes(worker)).isLessThan(USED_WORKER_MEGABYTES));
            restartDaemon(worker);
            Eventually.untilAsserted(() -> assertThat(residentMegabytes(worker)).isLessThan(WORKER_MEGABYTES));
            List<String> loaded = Eventually.awaitMatch(
                    "the classes of " + worker,
                    () -> place.runInside(worker, "%s %s VM.classes".formatted(JCMD, DAEMON))
                            .out()
                            .lines()
                            .map(String::strip)
                            .toList(),
                    lines -> lines.stream().anyMatch(line -> line.endsWith(" io.panal.node.swarm.WorkerRole")));
            // Java loads a few of these classes only to verify signatures and exceptions in our code.
            assertThat(loaded.stream().filter(line -> line.contains("org.apache.ratis.")))
                    .hasSizeLessThan(50);
            assertThat(loaded.stream().filter(line -> line.contains("org.bouncycastle.")))
                    .hasSizeLessThan(50);
        }
    }

    @Test
    void anIdleManagerStaysBelowItsMemoryLimit() {
        for (String manager : Cluster.MANAGERS) {
            int limit = manager.equals(Cluster.MANAGERS.getFirst()) ? USED_MANAGER_MEGABYTES : MANAGER_MEGABYTES;
            Eventually.untilAsserted(
                    () -> assertThat(residentMegabytes(manager)).as(manager).isLessThan(limit));
        }
    }

    /// Restarts a worker's daemon. Another test may have promoted the worker temporarily, and loaded classes stay
    /// loaded.
    private void restartDaemon(String worker) {
        place.restartDaemon(worker, "TERM");
        cluster.awaitHealthy();
    }

    private long residentMegabytes(String machine) {
        String resident = place.runInside(machine, "grep VmRSS /proc/%s/status".formatted(DAEMON))
                .requireSuccess();
        return Long.parseLong(resident.replaceAll("[^0-9]", "")) >> 10;
    }
}
