package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;

/// A test swarm of three managers on the machines `one`, `two` and `three`, with a registry that serves some
/// images. [#image] is the first.
final class ThreeManagers implements AutoCloseable {
    static final List<String> MACHINES = List.of("one", "two", "three");
    /// The name of the idle service that [#createService] creates.
    static final String SERVICE = "sleeps";

    private final MachineFixture place;
    private final String image;
    private final ImageRegistry registry;

    private ThreeManagers(MachineFixture place, String... images) throws Exception {
        this.image = images[0];
        this.place = place;
        place.createWithDisks(MACHINES);
        this.registry = ImageRegistry.start(place, images);
    }

    static ThreeManagers create(String... images) throws Exception {
        MachineFixture place = MachineFixture.make();
        AutoCloseable made = place;
        try {
            ThreeManagers managers = new ThreeManagers(place, images);
            made = managers;
            managers.join();
            return managers;
        } catch (Exception | AssertionError failed) {
            made.close();
            throw failed;
        }
    }

    private void join() {
        place.panal("one", "swarm", "init", "--advertise-addr", place.address("one"))
                .requireSuccess();
        for (String other : List.of("two", "three")) {
            join(other);
            awaitHealthy(other);
        }
    }

    /// Waits until a manager is ready and reachable.
    void awaitHealthy(String manager) {
        Eventually.untilAsserted(() -> assertThat(
                        place.panal("one", "node", "ls", "--format", "{{.Hostname}} {{.Status}} {{.ManagerStatus}}")
                                .requireSuccess()
                                .lines()
                                .map(String::strip))
                .containsAnyOf(manager + " Ready Reachable", manager + " Ready Leader"));
    }

    MachineFixture place() {
        return place;
    }

    String image() {
        return registry.image(image);
    }

    /// Joins a machine to the swarm of `one` as a manager.
    void join(String machine) {
        String token =
                place.docker("one", "swarm", "join-token", "-q", "manager").requireSuccess();
        assertThat(place.docker(machine, "swarm", "join", "--token", token, place.address("one") + ":2377")
                        .requireSuccess())
                .isEqualTo("This node joined a swarm as a manager.");
    }

    /// Creates the idle test service through the specified manager, and waits until all replicas are running.
    void createService(String machine, int replicas) {
        place.docker(
                        machine,
                        "service",
                        "create",
                        "-d",
                        "--name",
                        SERVICE,
                        "--replicas",
                        Integer.toString(replicas),
                        image(),
                        "sleep",
                        "100000")
                .requireSuccess();
        awaitReplicas(machine, "%1$d/%1$d".formatted(replicas));
    }

    void awaitReplicas(String machine, String expected) {
        Eventually.awaitEqual(
                "the service",
                expected,
                () -> place.panal(machine, "service", "ls", "--format", "{{.Replicas}}")
                        .out()
                        .strip());
    }

    /// Returns a node's status and manager status as reported by `manager`, concatenated, such as `ReadyLeader`.
    String status(String manager, String node) {
        return place.panal(
                        manager, "node", "ls", "--filter", "name=" + node, "--format", "{{.Status}}{{.ManagerStatus}}")
                .out()
                .strip();
    }

    @Override
    public void close() {
        registry.close();
        place.close();
    }
}
