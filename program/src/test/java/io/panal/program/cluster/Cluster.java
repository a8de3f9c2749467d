package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/// Three managers and two workers on real machines, joined into a swarm by the stock client, with a registry that
/// holds Debian's nginx and busybox.
///
/// Made once for all tests that share it; each leaves it whole.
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

    /// The name of an image in the cluster's registry.
    String image(String name) {
        return registry.image(name);
    }

    /// A port that no other test publishes.
    int allocatePort() {
        return ports.getAndIncrement();
    }

    /// Runs the docker client on the first manager that answers.
    ProcessResult docker(String... words) {
        return place.docker(respondingManager(), words);
    }

    /// Asks the API of the same manager with panal's client, which starts no process.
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

    /// The leader's machine.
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

    /// A manager other than this one.
    static String otherManager(String excluded) {
        return MANAGERS.stream().filter(name -> !name.equals(excluded)).findFirst().orElseThrow();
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

    /// The states of a service's current tasks, such as `Running`.
    List<String> taskStates(String service) {
        return panal("service", "ps", "--filter", "desired-state=running", "--format", "{{.CurrentState}}", service)
                .out()
                .lines()
                .map(line -> line.split(" ")[0])
                .toList();
    }

    /// The machines on which a service's tasks run.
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

    /// Waits until this number of a service's tasks is running.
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

    /// Removes a service at the end of its test.
    void removeService(String service) {
        docker("service", "rm", service);
    }

    @Override
    public void close() {
        registry.close();
        place.close();
    }
}
