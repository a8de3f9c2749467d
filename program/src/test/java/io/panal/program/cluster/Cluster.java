package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/// A test swarm of three managers and two workers on real machines, formed with the stock Docker client, with a
/// registry that serves Debian's nginx and busybox.
///
/// The cluster is created once and shared, so each test must leave the cluster healthy.
final class Cluster implements AutoCloseable {
    static final List<String> MANAGERS = List.of("manager-1", "manager-2", "manager-3");
    static final List<String> WORKERS = List.of("worker-1", "worker-2");
    static final List<String> MACHINES =
            Stream.concat(MANAGERS.stream(), WORKERS.stream()).toList();

    private final AtomicInteger ports = new AtomicInteger(8100);
    private final MachineFixture place;
    private final ImageRegistry registry;

    private Cluster(MachineFixture place, ImageRegistry registry) {
        this.place = place;
        this.registry = registry;
    }

    static Cluster create() throws IOException {
        MachineFixture place = MachineFixture.make();
        try {
            place.createWithDisks(MACHINES);
            ImageRegistry registry = ImageRegistry.start(place, "busybox", "nginx");
            Cluster cluster = new Cluster(place, registry);
            cluster.join();
            return cluster;
        } catch (IOException | RuntimeException | AssertionError failed) {
            place.close();
            throw failed;
        }
    }

    private void join() {
        String first = MANAGERS.getFirst();
        place.docker(first, "swarm", "init", "--advertise-addr", place.address(first))
                .requireSuccess();
        for (String name : MANAGERS.subList(1, MANAGERS.size())) {
            place.docker(name, "swarm", "join", "--token", token("manager"), place.address(first) + ":2377")
                    .requireSuccess();
        }
        for (String name : WORKERS) {
            place.docker(name, "swarm", "join", "--token", token("worker"), place.address(first) + ":2377")
                    .requireSuccess();
        }
        awaitHealthy();
    }

    String token(String role) {
        return docker("swarm", "join-token", "-q", role).requireSuccess();
    }

    MachineFixture place() {
        return place;
    }

    /// Returns the full reference of an image in the cluster's registry.
    String image(String name) {
        return registry.image(name);
    }

    /// Allocates a port that no other test publishes.
    int allocatePort() {
        return ports.getAndIncrement();
    }

    /// Runs the Docker client against the first manager that responds.
    ProcessResult docker(String... words) {
        return place.docker(respondingManager(), words);
    }

    /// Runs Panal's client in this process against the first manager that responds.
    ProcessResult panal(String... words) {
        return place.panal(respondingManager(), words);
    }

    String address(String machine) {
        return place.address(machine);
    }

    private String respondingManager() {
        return MANAGERS.stream().filter(this::responds).findFirst().orElse(MANAGERS.getFirst());
    }

    private boolean responds(String manager) {
        try {
            return Wire.to(place.socket(manager)).get("/v1.44/nodes").status() == 200;
        } catch (UncheckedIOException silent) {
            return false;
        }
    }

    /// Waits until the swarm has a leader, and returns the leader's machine name.
    String leader() {
        return Eventually.awaitMatch(
                "the swarm's leader",
                () -> panal("node", "ls", "--format", "{{.Hostname}} {{.ManagerStatus}}")
                        .out()
                        .lines()
                        .filter(line -> line.endsWith(" Leader"))
                        .map(line -> line.substring(0, line.indexOf(' ')))
                        .findFirst()
                        .orElse(""),
                name -> !name.isEmpty());
    }

    /// Returns the name of a manager other than `excluded`.
    static String otherManager(String excluded) {
        return MANAGERS.stream()
                .filter(name -> !name.equals(excluded))
                .findFirst()
                .orElseThrow();
    }

    /// Waits until every manager reports all nodes as ready and all managers as reachable.
    void awaitHealthy() {
        for (String manager : MANAGERS) {
            Eventually.untilAsserted(() -> {
                List<String> nodes = place.panal(manager, "node", "ls", "--format", "{{.Status}} {{.ManagerStatus}}")
                        .requireSuccess()
                        .lines()
                        .map(String::strip)
                        .sorted()
                        .toList();
                assertThat(nodes)
                        .containsExactly("Ready", "Ready", "Ready Leader", "Ready Reachable", "Ready Reachable");
            });
        }
    }

    /// Returns the current states, such as `Running`, of the service's tasks whose desired state is running.
    List<String> taskStates(String service) {
        return panal("service", "ps", "--filter", "desired-state=running", "--format", "{{.CurrentState}}", service)
                .out()
                .lines()
                .map(line -> line.split(" ")[0])
                .toList();
    }

    /// Returns the machine name of each running task of the service, sorted.
    List<String> machinesOf(String service) {
        return panal(
                        "service",
                        "ps",
                        "--filter",
                        "desired-state=running",
                        "--format",
                        "{{.Node}} {{.CurrentState}}",
                        service)
                .out()
                .lines()
                .filter(line -> line.contains(" Running "))
                .map(line -> line.split(" ")[0])
                .sorted()
                .toList();
    }

    /// Waits until the service's running and desired task counts both equal `tasks`.
    void awaitRunning(String service, int tasks) {
        Eventually.awaitEqual(
                "running tasks of " + service,
                "%d/%d".formatted(tasks, tasks),
                () -> panal("service", "ls", "--filter", "name=" + service, "--format", "{{.Name}} {{.Replicas}}")
                        .out()
                        .lines()
                        .filter(line -> line.startsWith(service + " "))
                        .map(line -> line.split(" ")[1])
                        .findFirst()
                        .orElse(""));
    }

    /// Removes a service at the end of a test, ignoring any failure.
    void removeService(String service) {
        docker("service", "rm", service);
    }

    @Override
    public void close() {
        registry.close();
        place.close();
    }
}
