package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.images.client.RegistryClient;
import io.panal.images.debian.DebianImages;
import io.panal.images.outside.Outside;
import io.panal.images.reference.Reference;
import io.panal.images.registry.RegistryServer;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;

/// A swarm of three managers on separate machines, `one`, `two` and `three`, with a registry that has busybox.
final class ThreeManagers implements AutoCloseable {
    static final List<String> MACHINES = List.of("one", "two", "three");
    /// The service that tests create here.
    static final String SERVICE = "sleeps";

    private static final int REGISTRY_PORT = 5000;
    private static final Path CACHE = Path.of("/var/cache/panal/images");

    private final Place place;
    private final RegistryServer registry;

    private ThreeManagers(Place place) throws Exception {
        this.place = place;
        place.create(MACHINES.toArray(String[]::new));
        this.registry = RegistryServer.start(
                new InetSocketAddress(place.host(), REGISTRY_PORT),
                place.storage().resolve("registry"));
    }

    /// @param cidr see [Place#in]
    static ThreeManagers in(String cidr) throws Exception {
        Place place = Place.in(cidr);
        AutoCloseable made = place;
        try {
            ThreeManagers managers = new ThreeManagers(place);
            made = managers;
            managers.fill();
            managers.join();
            return managers;
        } catch (Exception | AssertionError failed) {
            made.close();
            throw failed;
        }
    }

    private void fill() throws Exception {
        try (RegistryClient client = new RegistryClient("panal-it", List.of(), List.of(), Outside.direct())) {
            DebianImages.push(
                    DebianImages.busybox(CACHE, _ -> {}),
                    Reference.parse(image()).taggedByDefault(),
                    client);
        }
    }

    private void join() {
        place.panal("one", "swarm", "init", "--advertise-addr", place.address("one"))
                .must();
        for (String other : List.of("two", "three")) {
            join(other);
            awaitWhole(other);
        }
    }

    /// Waits until a manager is ready and reachable.
    void awaitWhole(String manager) {
        Eventually.asserted(() -> assertThat(
                        place.docker("one", "node", "ls", "--format", "{{.Hostname}} {{.Status}} {{.ManagerStatus}}")
                                .must()
                                .lines()
                                .map(String::strip))
                .containsAnyOf(manager + " Ready Reachable", manager + " Ready Leader"));
    }

    Place place() {
        return place;
    }

    String image() {
        return "%s:%d/busybox".formatted(place.host(), REGISTRY_PORT);
    }

    /// Joins a machine to the swarm of `one` as a manager.
    void join(String machine) {
        String token =
                place.docker("one", "swarm", "join-token", "-q", "manager").must();
        assertThat(place.docker(machine, "swarm", "join", "--token", token, place.address("one") + ":2377")
                        .must())
                .isEqualTo("This node joined a swarm as a manager.");
    }

    /// Creates the service and waits for its tasks.
    void service(String machine, int replicas) {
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
                .must();
        awaitReplicas(machine, "%1$d/%1$d".formatted(replicas));
    }

    void awaitReplicas(String machine, String wanted) {
        Eventually.is(
                "the service",
                wanted,
                () -> place.docker(machine, "service", "ls", "--format", "{{.Replicas}}")
                        .out()
                        .strip());
    }

    /// A node's status and manager status as `asked` reports them, such as `ReadyLeader`.
    String status(String asked, String node) {
        return place.docker(
                        asked, "node", "ls", "--filter", "name=" + node, "--format", "{{.Status}}{{.ManagerStatus}}")
                .out()
                .strip();
    }

    @Override
    public void close() {
        registry.close();
        place.close();
    }
}
