package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Tests the routing mesh: access to a published port from outside the cluster and from the nodes.
@OnSharedCluster
class MeshIT {
    private static final String NAME = "mesh";

    private final Cluster cluster;
    private final MachineFixture place;
    private final int port;

    MeshIT(Cluster cluster) {
        this.cluster = cluster;
        this.place = cluster.place();
        this.port = cluster.allocatePort();
    }

    @AfterEach
    void tearDown() {
        cluster.removeService(NAME);
    }

    @Test
    void thePortRespondsOnEveryMachineAndPreservesTheClientAddress() {
        publish("1", cluster.image("nginx"));
        for (String machine : Cluster.MACHINES) {
            Eventually.untilAsserted(() -> assertThat(fetch(machine)).contains("Welcome to nginx"));
            ProcessResult local = place.runInside(
                    machine, "curl -s --max-time 5 http://127.0.0.1:%d/local-%s".formatted(port, machine));
            assertThat(local.requireSuccess()).contains("404 Not Found");
        }
        Commands.run(
                "curl", "-s", "--max-time", "5", "http://%s:%d/outside".formatted(cluster.address("worker-2"), port));
        Eventually.untilAsserted(() -> {
            List<String> lines = cluster.docker("service", "logs", "--raw", NAME)
                    .requireSuccess()
                    .lines()
                    .toList();
            assertThat(lines)
                    .filteredOn(line -> line.contains("GET /outside "))
                    .singleElement()
                    .asString()
                    .startsWith(place.host() + " ");
            assertThat(lines.stream().filter(line -> line.contains("GET / ")))
                    .hasSizeGreaterThanOrEqualTo(5)
                    .allMatch(line -> line.startsWith(place.host() + " "));
        });
    }

    @Test
    void ipv6ClientsAreServedOnEveryMachineAndKeepTheirAddress() {
        int number = 1;
        for (String machine : Cluster.MACHINES) {
            place.runInside(machine, "ip address replace fd00:6::%d/64 dev eth0 nodad".formatted(number++))
                    .requireSuccess();
        }
        publish("1", cluster.image("nginx"));
        String client = Cluster.MACHINES.getLast();
        for (int machineNumber = 1; machineNumber < Cluster.MACHINES.size(); machineNumber++) {
            String url = "http://[fd00:6::%d]:%d/six-%d".formatted(machineNumber, port, machineNumber);
            Eventually.untilAsserted(() -> assertThat(place.runInside(client, "curl -s --max-time 5 " + url)
                            .out())
                    .contains("404 Not Found"));
        }
        String seen = "fd00:6::%d ".formatted(Cluster.MACHINES.size());
        Eventually.untilAsserted(() -> assertThat(cluster.docker("service", "logs", "--raw", NAME)
                        .requireSuccess()
                        .lines()
                        .filter(line -> line.contains("GET /six-")))
                .hasSizeGreaterThanOrEqualTo(Cluster.MACHINES.size() - 1)
                .allMatch(line -> line.startsWith(seen)));
    }

    @Test
    void requestsAreSpreadOverTheTasks() {
        publish(
                "4",
                cluster.image("busybox"),
                "sh",
                "-c",
                "mkdir /w && hostname >/w/index.html && exec httpd -f -p 80 -h /w");
        for (String machine : List.of("manager-1", "worker-2")) {
            Eventually.untilAsserted(() -> assertThat(IntStream.range(0, 24)
                            .mapToObj(_ -> fetch(machine).strip())
                            .distinct())
                    .hasSize(4));
        }
    }

    @Test
    void aServiceMayPublishPortRangesAndDynamicallyAllocatedPorts() {
        int[] ports = IntStream.range(0, 3).map(_ -> cluster.allocatePort()).toArray();
        cluster.docker(
                        "service",
                        "create",
                        "-d",
                        "--name",
                        NAME,
                        "-p",
                        "%d-%d:80-82".formatted(ports[0], ports[2]),
                        "-p",
                        "80",
                        cluster.image("busybox"),
                        "sh",
                        "-c",
                        "mkdir /w && for p in 80 81 82; do echo port $p >/w/index.html; cp -r /w /w$p; httpd -p $p -h /w$p; done;"
                                + " exec sleep 1000")
                .requireSuccess();
        cluster.awaitRunning(NAME, 1);
        String allocatedPort = cluster.docker("service", "inspect", "--format", "{{json .Endpoint.Ports}}", NAME)
                .requireSuccess()
                .replaceAll(".*\"PublishedPort\":(3\\d{4}).*", "$1");
        for (String machine : List.of("manager-2", "worker-2")) {
            for (int i = 0; i < 3; i++) {
                String page = "port %d%n".formatted(80 + i);
                int published = ports[i];
                Eventually.untilAsserted(
                        () -> assertThat(fetch(machine, published)).isEqualTo(page));
            }
            Eventually.untilAsserted(() ->
                    assertThat(fetch(machine, Integer.parseInt(allocatedPort))).isEqualTo("port 80\n"));
        }
    }

    @Test
    void thePortClosesWithItsService() {
        publish("2", cluster.image("nginx"));
        Eventually.untilAsserted(() -> assertThat(fetch("worker-1")).contains("Welcome to nginx"));
        cluster.docker("service", "rm", NAME).requireSuccess();
        for (String machine : Cluster.MACHINES) {
            Eventually.untilAsserted(() -> assertThat(fetch(machine)).isEmpty());
        }
    }

    private void publish(String replicas, String... imageAndCommand) {
        List<String> words = new ArrayList<>(
                List.of("service", "create", "-d", "--name", NAME, "--replicas", replicas, "-p", port + ":80"));
        words.addAll(List.of(imageAndCommand));
        cluster.docker(words.toArray(String[]::new)).requireSuccess();
        cluster.awaitRunning(NAME, Integer.parseInt(replicas));
    }

    /// Returns the page at the test's published port on the machine, or an empty string if the request fails.
    private String fetch(String machine) {
        return fetch(machine, port);
    }

    private String fetch(String machine, int published) {
        String url = "http://%s:%d/".formatted(cluster.address(machine), published);
        return Commands.run("curl", "-sf", "--max-time", "5", url).out();
    }
}
