package io.panal.core.manager;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.codec.Codec;
import io.panal.api.model.Id;
import io.panal.api.model.Network;
import io.panal.api.model.Node;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.Stored;
import io.panal.api.model.Task;
import io.panal.core.agent.Upward;
import io.panal.core.health.ClockSkew;
import io.panal.core.health.Neighbours;
import io.panal.core.health.Observation;
import io.panal.core.health.Problems;
import io.panal.core.manager.control.Command;
import io.panal.core.sharing.ImageDistribution;
import io.panal.core.sharing.SharingEvent;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Verifies by fuzzing that no decodable message from a node causes an exception in the leader or in the list of
/// problems.
///
/// The test generates random messages of every kind from the record types. [FakeCluster] fails even for an
/// exception that the leader survives. `-Dpanal.seeds=FROM-TO` runs other seeds.
class UpwardFuzzTest {
    private static final Id<Node> HOSTILE = new Id<>("node2");
    private static final List<Long> NUMBERS = List.of(0L, 1L, 1L, 2L, -1L, 80L, Long.MAX_VALUE, Long.MIN_VALUE);
    private static final List<String> TIMES = List.of(
            "2026-01-01T00:00:09Z",
            "2026-01-01T00:00:09Z",
            "0001-01-01T00:00:00Z",
            "9999-12-31T23:59:59Z",
            Instant.MAX.toString(),
            Instant.MIN.toString());

    private final FakeCluster cluster = FakeCluster.of(2);
    private final ImageDistribution sharing = new ImageDistribution();
    private final List<String> texts = new ArrayList<>(List.of(
            "",
            "",
            "x",
            "%s%",
            "{{",
            "/",
            "node1",
            "node2",
            "node2.1",
            "open",
            "rows",
            "10.0.0.7",
            "10.0.0.0/8",
            "0.0.0.0/0",
            "1.2.3.4/99",
            "::/0",
            "a:b",
            "sha256:" + "0".repeat(64),
            "y".repeat(3000)));
    private SplittableRandom random = new SplittableRandom(0);

    static LongStream seeds() {
        String[] range = System.getProperty("panal.seeds", "1-6").split("-");
        return LongStream.rangeClosed(Long.parseLong(range[0]), Long.parseLong(range[1]));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void noMessageCausesAnException(long seed) {
        random = new SplittableRandom(seed);
        cluster.submit(new Command.CreateNetwork(
                new Id<>("open"),
                read("{'Name': 'open', 'Driver': 'overlay', 'Attachable': true}", Network.NetworkSpec.class)));
        Set<Class<?>> decoded = new LinkedHashSet<>();
        for (int step = 0; step < 1500; step++) {
            if (step % 150 == 0) {
                deploy(step);
            }
            Upward message;
            try {
                message = Codec.BINARY.readLimited(Codec.BINARY.write(randomValue(Upward.class)), Upward.class);
            } catch (Codec.Malformed refused) {
                continue;
            }
            decoded.add(message.getClass());
            send(message);
            assertThat(Problems.of(new Observation(cluster.view, FakeCluster.MANAGER, cluster.now, Duration.ZERO)))
                    .noneMatch(problem -> problem.id().startsWith("swarm/daemon"));
            var _ = new Neighbours(cluster.view)
                    .surroundingsOf(cluster.view.nodes().require(new Id<>("node1")), "10.0.0.1", Duration.ZERO);
        }
        assertThat(decoded).containsExactlyInAnyOrder(Upward.class.getPermittedSubclasses());
    }

    private void deploy(int number) {
        cluster.submit(new Command.CreateNetwork(
                new Id<>("n" + number),
                read("{'Name': 'n%d', 'Driver': 'overlay'}".formatted(number), Network.NetworkSpec.class)));
        texts.add(cluster.create(read("""
                {'Name': 'web%1$d', 'EndpointSpec': {'Ports': [{'TargetPort': 80, 'PublishMode': 'host'}]},
                 'Labels': {'io.panal.https': 'a%1$d.test:80', 'io.panal.scale.min': '3', 'io.panal.scale.max': '4', 'io.panal.scale.requests': '1'},
                 'TaskTemplate': {'Networks': [{'Target': 'open'}], 'Resources': {'Reservations': {'MemoryBytes': 5000000}},
                   'ContainerSpec': {'Image': 'web:1', 'Hostname': '{{.Node.Hostname}}', 'Mounts': [{'Type': 'volume', 'Source': 'v%1$d-{{.Task.Slot}}', 'Target': '/v'}]}}}
                """.formatted(number), ServiceSpec.class)).value());
        cluster.advance(Duration.ofSeconds(6));
        cluster.reconnect(cluster.nodes.get(HOSTILE));
    }

    private void send(Upward message) {
        String session = cluster.nodes.get(HOSTILE).session;
        switch (message) {
            case Upward.Hello hello -> {
                cluster.nodes.put(HOSTILE, cluster.nodes.get(HOSTILE).withSession(session));
                cluster.deliver(new ManagerEvent.SessionOpened(
                        HOSTILE, session, hello.description(), "10.0.0.9", hello.report()));
            }
            case Upward.OfMembership(var report) ->
                cluster.deliver(new ManagerEvent.MembershipReported(HOSTILE, session, report));
            case Upward.Heartbeat(var clock) -> clock.ifPresent(time -> new ClockSkew().measure(time, cluster.now));
            case Upward.Reports(var reports) -> cluster.deliver(new ManagerEvent.Reported(HOSTILE, session, reports));
            case Upward.Connected(long generation) ->
                cluster.deliver(new ManagerEvent.Connected(HOSTILE, session, generation));
            case Upward.Hosts hosts ->
                cluster.submit(new Command.HostGuest(
                        hosts.guest(),
                        HOSTILE,
                        hosts.container(),
                        hosts.network(),
                        hosts.names(),
                        hosts.address(),
                        hosts.disablesIpv6()));
            case Upward.Drops(var guests) -> cluster.submit(new Command.DropGuests(HOSTILE, guests));
            case Upward.OfImages(var word) ->
                sharing.on(new SharingEvent.MessageReceived(HOSTILE, session, word, cluster.view), cluster.now);
            case Upward.OfVolumes(var reports) ->
                cluster.deliver(new ManagerEvent.VolumesReported(HOSTILE, session, reports));
            case Upward.OfLoad(var report) -> cluster.deliver(new ManagerEvent.LoadReported(HOSTILE, session, report));
            case Upward.OfLeases(var request) ->
                cluster.deliver(new ManagerEvent.LeasesRequested(HOSTILE, session, request));
            case Upward.Pausing _ -> cluster.deliver(new ManagerEvent.Paused(HOSTILE, session));
            case Upward.Parting _ -> submitRarely(new Command.PartNode(HOSTILE));
            case Upward.Farewell _ -> submitRarely(new Command.FarewellNode(HOSTILE));
        }
    }

    /// Submits the command with a probability of 1 in 20, because a node that is down most of the time would have
    /// no tasks to report about.
    private void submitRarely(Command command) {
        if (random.nextInt(20) == 0) {
            cluster.submit(command);
        }
    }

    private Object randomValue(Type type) {
        if (type instanceof ParameterizedType generic) {
            Type last = List.of(generic.getActualTypeArguments()).getLast();
            if (generic.getRawType() == Id.class) {
                Collection<? extends Stored<?>> known =
                        last == Task.class ? cluster.view.tasksOn(HOSTILE) : cluster.view.volumesOn(HOSTILE);
                return known.isEmpty() || random.nextInt(4) == 0
                        ? randomElement(texts)
                        : randomElement(List.copyOf(known)).id().value();
            }
            Map<String, Object> entries = new LinkedHashMap<>();
            for (int count = random.nextInt(3); count > 0 && generic.getRawType() != Optional.class; count--) {
                entries.put(randomElement(texts), random.nextInt(30) == 0 ? null : randomValue(last));
            }
            return generic.getRawType() == Optional.class
                    ? randomValue(last)
                    : generic.getRawType() == Map.class ? entries : entries.values();
        }
        return switch ((Class<?>) type) {
            case Class<?> kind when kind == String.class -> randomElement(texts);
            case Class<?> kind when kind == Instant.class -> randomElement(TIMES);
            case Class<?> kind when kind == boolean.class -> random.nextBoolean();
            case Class<?> kind
            when kind == int.class || kind == Integer.class ->
                Math.clamp(randomElement(NUMBERS), Integer.MIN_VALUE, Integer.MAX_VALUE);
            case Class<?> kind when kind.isEnum() -> randomElement(List.of(kind.getEnumConstants()));
            case Class<?> kind
            when kind.isSealed() -> {
                Class<?> chosen = randomElement(List.of(kind.getPermittedSubclasses()));
                yield Map.of(chosen.getSimpleName(), randomValue(chosen));
            }
            case Class<?> kind
            when kind.isRecord() -> {
                Map<String, Object> fields = new LinkedHashMap<>();
                for (RecordComponent field : kind.getRecordComponents()) {
                    fields.put(
                            Codec.nameOf(field), random.nextInt(12) == 0 ? null : randomValue(field.getGenericType()));
                }
                yield fields;
            }
            case Class<?> _ -> randomElement(NUMBERS);
        };
    }

    private <T> T randomElement(List<T> all) {
        return all.get(random.nextInt(all.size()));
    }

    private static <T> T read(String json, Class<T> type) {
        return Codec.JSON.read(json.replace('\'', '"').getBytes(StandardCharsets.UTF_8), type);
    }
}
