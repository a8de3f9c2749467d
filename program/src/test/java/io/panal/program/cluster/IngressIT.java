package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Tests that the ingress network grows while tasks are running. The first subnet has only five addresses in this
/// test.
class IngressIT {
    private static final String SERVE = "mkdir /www; hostname >/www/index.html; exec httpd -f -h /www";

    private final MachineFixture place = MachineFixture.make();

    @AfterEach
    void tearDown() {
        place.close();
    }

    @Test
    void oldAndNewNodesReachOldAndNewTasks() throws IOException {
        place.create("old", "new");
        place.docker(
                        "old",
                        "swarm",
                        "init",
                        "--advertise-addr",
                        place.address("old"),
                        "--default-addr-pool-mask-length=29",
                        "--default-addr-pool=10.0.0.0/8")
                .requireSuccess();
        importImage("old");
        importImage("new");
        place.docker(
                        "old",
                        "service",
                        "create",
                        "-d",
                        "--no-resolve-image",
                        "--name=web",
                        "--replicas=3",
                        "-p8000:80",
                        "web",
                        "sh",
                        "-c",
                        SERVE)
                .requireSuccess();
        Set<String> first = awaitResponses("old", place.address("old"), 3);

        String token =
                place.docker("old", "swarm", "join-token", "-q", "worker").requireSuccess();
        place.docker("new", "swarm", "join", "--token", token, place.address("old") + ":2377")
                .requireSuccess();
        place.docker("old", "service", "scale", "-d", "web=10").requireSuccess();

        for (String machine : List.of("old", "new")) {
            for (String address : List.of(place.address("old"), place.address("new"), "127.0.0.1", "[::1]")) {
                assertThat(awaitResponses(machine, address, 10)).containsAll(first);
            }
        }
        assertThat(place.docker(
                                "old",
                                "network",
                                "inspect",
                                "-f",
                                "{{range .IPAM.Config}}{{.Subnet}} {{end}}",
                                "ingress")
                        .requireSuccess()
                        .strip())
                .isEqualTo("10.0.0.0/29 10.0.0.8/29 10.0.0.16/28");
    }

    private void importImage(String machine) throws IOException {
        Path archive = place.storage().resolve("web.tar");
        if (!Files.exists(archive)) {
            Commands.run("sh", "-ec", """
                    mkdir -p "$0.d/bin"; cd "$0.d"; cp /bin/busybox bin
                    for name in sh mkdir hostname httpd; do ln -s busybox bin/$name; done; tar -cf "$0" bin
                    """, archive.toString()).requireSuccess();
        }
        place.docker(machine, "import", archive.toString(), "web").requireSuccess();
    }

    /// Waits until thirty consecutive requests succeed and every task has responded at least once.
    ///
    /// @return the tasks' host names
    private Set<String> awaitResponses(String machine, String address, int tasks) {
        Set<String> names = new HashSet<>();
        Eventually.untilAsserted(() -> {
            String script = "for i in $(seq 30); do curl -gsSf --max-time 2 http://%s:8000/ || exit; done";
            names.addAll(place.runInside(machine, script.formatted(address))
                    .requireSuccess()
                    .lines()
                    .toList());
            assertThat(names).as("%s from %s", address, machine).hasSize(tasks);
        });
        return names;
    }
}
