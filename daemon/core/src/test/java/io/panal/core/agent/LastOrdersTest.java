package io.panal.core.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.panal.api.codec.Codec;
import io.panal.api.model.Guest;
import io.panal.api.model.Id;
import io.panal.api.model.Network;
import io.panal.api.model.Node;
import io.panal.api.model.Task;
import io.panal.api.model.TaskSpec;
import io.panal.api.model.TaskState;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Verifies that the manager sends a node's orders (the desired state) as small deltas, and that the node rebuilds
/// the full orders from the deltas.
class LastOrdersTest {
    private static final TaskSpec SPEC = Codec.JSON.read(
            "{\"ContainerSpec\": {\"Image\": \"web:1\"}}".getBytes(StandardCharsets.UTF_8), TaskSpec.class);

    private final Random random = new Random(7);
    private final LastOrders manager = new LastOrders();
    private final LastOrders node = new LastOrders();

    private static Downward roundTrip(Downward message) {
        return Codec.BINARY.read(Codec.BINARY.write(message), Downward.class);
    }

    private Assignments receiveOnNode(Downward message) {
        return switch (roundTrip(message)) {
            case Downward.Orders whole -> node.decode(whole);
            case Downward.Changes changes -> node.decode(changes);
            case Downward.Hosted _,
                    Downward.Welcome _,
                    Downward.Released _,
                    Downward.OfLeases _,
                    Downward.Taken _,
                    Downward.Surroundings _,
                    Downward.OfImages _ -> throw new AssertionError("no orders: " + message);
        };
    }

    private Assignments randomOrders(long generation) {
        List<NetworkOrders.Overlay> overlays =
                randomNames("net").stream().map(this::overlay).toList();
        List<Assignment> tasks = randomNames("task").stream().map(this::task).toList();
        return new Assignments(
                generation,
                tasks,
                List.of(),
                new NetworkOrders(
                        "192.168.0.1", 4789, overlays, randomGuests(), randomNetworks(), randomNames("192.168.0.")),
                randomNames("manager"),
                Duration.ofSeconds(1 + random.nextInt(3)),
                random.nextBoolean() ? Node.Role.MANAGER : Node.Role.WORKER,
                Assignments.Trust.UNCHANGED,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                List.of(),
                Optional.empty());
    }

    private List<Network> randomNetworks() {
        return randomNames("net").stream()
                .map(id -> Network.create(
                        new Id<>(id),
                        Codec.JSON.read(
                                "{\"Name\": \"app%d\"}"
                                        .formatted(random.nextInt(2))
                                        .getBytes(StandardCharsets.UTF_8),
                                Network.NetworkSpec.class)))
                .toList();
    }

    private List<Guest> randomGuests() {
        return randomNames("guest").stream()
                .map(id -> Guest.create(
                        new Id<>(id),
                        new Id<>("node"),
                        id,
                        new Task.Attachment(new Id<>("net1"), randomNames("10.0.0."), randomNames("name"))))
                .toList();
    }

    private List<String> randomNames(String prefix) {
        List<String> names = new ArrayList<>();
        for (int number = 0; number < 8; number++) {
            if (random.nextBoolean()) {
                names.add(prefix + number);
            }
        }
        return List.copyOf(names);
    }

    private NetworkOrders.Overlay overlay(String id) {
        return new NetworkOrders.Overlay(
                new Id<>(id),
                "app",
                4097,
                List.of(),
                random.nextInt(2),
                false,
                random.nextBoolean(),
                Optional.empty(),
                "10.0.1.2/24",
                randomNames("10.0.1.1").stream()
                        .map(ip -> new NetworkOrders.Peer(ip, "192.168.0." + random.nextInt(3)))
                        .toList(),
                randomNames("service").stream().map(this::randomBalancedService).toList(),
                randomNames("named").stream()
                        .map(ip -> new NetworkOrders.NamedAddress(ip, randomNames("name")))
                        .toList(),
                false);
    }

    private NetworkOrders.BalancedService randomBalancedService(String id) {
        return new NetworkOrders.BalancedService(
                new Id<>(id),
                "web",
                List.of(),
                "10.0.1.9",
                randomNames("web.1.").stream()
                        .map(name -> new NetworkOrders.Backend(name, "10.0.1.3", List.of()))
                        .toList(),
                List.of());
    }

    private Assignment task(String id) {
        return task(
                id, random.nextBoolean() ? Map.of() : Map.of("secret", "c2VjcmV0" + random.nextInt(3), "config", "0"));
    }

    private Assignment task(String id, Map<String, String> files) {
        return new Assignment(
                new Id<>(id),
                1,
                random.nextBoolean() ? TaskState.RUNNING : TaskState.READY,
                new Assignment.ServiceIdentity(new Id<>("service1"), "web", Map.of()),
                SPEC,
                List.of(),
                List.of(),
                false,
                false,
                files,
                "");
    }

    @Test
    void aConfigThatManyTasksHaveIsSentOnce() {
        Map<String, String> files = Map.of("config", "A".repeat(1_000_000));
        Assignments any = randomOrders(1);
        var orders = new Assignments(
                1,
                IntStream.range(100, 200)
                        .mapToObj(number -> task("task" + number, files))
                        .toList(),
                List.of(),
                any.network(),
                List.of(),
                any.heartbeat(),
                any.role(),
                any.trust(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                List.of(),
                Optional.empty());

        Downward word = manager.encode("session", orders);

        assertThat(Codec.BINARY.write(word).length).isLessThan(1_100_000);
        assertThat(receiveOnNode(word).equals(orders)).isTrue();
    }

    @Test
    void aNodeRebuildsTheManagersOrdersAfterAnyChange() {
        for (int generation = 1; generation <= 500; generation++) {
            Assignments orders = randomOrders(generation);
            assertThat(receiveOnNode(manager.encode("session", orders))).isEqualTo(orders);
        }
    }

    @Test
    void aChangeOfOneServiceIsSmall() {
        List<NetworkOrders.BalancedService> many = IntStream.range(1_000, 3_000)
                .mapToObj(number -> randomBalancedService("service" + number))
                .toList();
        Assignments first = ordersWithServices(1, many);
        List<NetworkOrders.BalancedService> next = new ArrayList<>(many);
        next.set(500, randomBalancedService("service1500"));
        int whole = Codec.BINARY.write(manager.encode("session", first)).length;
        int change = Codec.BINARY.write(manager.encode("session", ordersWithServices(2, next))).length;

        assertThat(whole).isGreaterThan(100_000);
        assertThat(change).isLessThan(2_000);
    }

    private Assignments ordersWithServices(long generation, List<NetworkOrders.BalancedService> services) {
        NetworkOrders.Overlay overlay = new NetworkOrders.Overlay(
                new Id<>("net1"),
                "app",
                4097,
                List.of(),
                0,
                false,
                false,
                Optional.empty(),
                "",
                List.of(),
                services,
                List.of(),
                false);
        return new Assignments(
                generation,
                List.of(),
                List.of(),
                new NetworkOrders("192.168.0.1", 4789, List.of(overlay), List.of(), List.of(), List.of()),
                List.of(),
                Duration.ofSeconds(5),
                Node.Role.WORKER,
                Assignments.Trust.UNCHANGED,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                List.of(),
                Optional.empty());
    }

    @Test
    void aDeltaAfterALostDeltaIsRejected() {
        receiveOnNode(manager.encode("session", randomOrders(1)));
        Downward lost = manager.encode("session", randomOrders(2));
        assertThat(lost).isInstanceOf(Downward.Changes.class);

        Downward next = manager.encode("session", randomOrders(3));
        assertThatThrownBy(() -> receiveOnNode(next))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("does not have");
    }

    @Test
    void aDeltaOmitsTheUnchangedBackendsOfAService() {
        Assignments previous = receiveOnNode(manager.encode("session", randomOrders(1)));
        int spared = 0;
        for (int generation = 2; generation < 50; generation++) {
            var news = (Downward.Changes) manager.encode("session", randomOrders(generation));
            for (OrderChanges.Members members : news.changes().overlays()) {
                for (NetworkOrders.BalancedService sent : members.services().put()) {
                    List<NetworkOrders.Backend> known = previous.network().overlays().stream()
                            .filter(overlay -> overlay.id().equals(members.network()))
                            .flatMap(overlay -> overlay.services().stream())
                            .filter(service -> service.id().equals(sent.id()))
                            .flatMap(service -> service.backends().stream())
                            .toList();
                    if (!known.isEmpty()) {
                        spared++;
                        assertThat(sent.backends()).isEmpty();
                        assertThat(members.backends().get(sent.id().value()).put())
                                .doesNotContainAnyElementsOf(known);
                    }
                }
            }
            previous = receiveOnNode(news);
        }
        assertThat(spared).isPositive();
    }

    @Test
    void aNodeKeepsOneCopyOfAFileWhoseTasksArriveOneByOne() {
        Assignments any = randomOrders(1);
        List<Assignment> tasks = new ArrayList<>();
        List<Assignment> kept = List.of();
        for (int number = 1; number <= 2; number++) {
            tasks.add(task("task" + number, Map.of("config", "A".repeat(1000))));
            var orders = new Assignments(
                    number,
                    List.copyOf(tasks),
                    List.of(),
                    any.network(),
                    List.of(),
                    Duration.ofSeconds(5),
                    Node.Role.WORKER,
                    Assignments.Trust.UNCHANGED,
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    List.of(),
                    Optional.empty());
            kept = receiveOnNode(manager.encode("session", orders)).tasks();
        }

        assertThat(kept.get(1).files().get("config"))
                .isSameAs(kept.get(0).files().get("config"));
    }

    @Test
    void tasksOfARevisionShareOneSpecUnlessTheNodeIsOlder() {
        TaskSpec large = Codec.JSON.read(
                "{\"ContainerSpec\": {\"Env\": [\"%s\"]}}"
                        .formatted("x".repeat(50_000))
                        .getBytes(StandardCharsets.UTF_8),
                TaskSpec.class);
        var service = new Assignment.ServiceIdentity(new Id<>("web"), "web", Map.of());
        Assignments orders = Stream.generate(() -> randomOrders(1))
                .filter(sample -> sample.tasks().size() > 2)
                .findFirst()
                .orElseThrow()
                .mapTasks(task -> new Assignment(
                        task.task(),
                        1,
                        task.desired(),
                        service,
                        large,
                        List.of(),
                        List.of(),
                        false,
                        false,
                        Map.of(),
                        "login"));

        Downward message = manager.encode("session", orders);
        Assignments received = receiveOnNode(message);

        assertThat(received).isEqualTo(orders);
        assertThat(received.tasks().getLast().spec())
                .isSameAs(received.tasks().getFirst().spec());
        assertThat(Codec.BINARY.write(message).length).isLessThan(70_000);
    }
}
