package io.panal.network.dataplane;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.codec.Codec;
import io.panal.core.agent.NameScope;
import io.panal.network.names.NameTable;
import io.panal.network.plan.OverlayNetwork;
import io.panal.network.plan.TaskNetwork;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Verifies the DNS [NameTable]: reverse lookups, incremental updates, and the isolation of names between stacks.
class NameTableTest {
    private static final List<String> CLIENT_NETWORKS = List.of("sixnetwork");
    private static final String REVERSE_ZONE = "0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.1.0.0.0.0.0.d.f.ip6.arpa";

    private final NameTable table = NameTable.EMPTY.next(
            List.of(Hosts.overlay(
                    "sixnetwork",
                    "six",
                    List.of(new OverlayNetwork.Service(
                            "web",
                            List.of(),
                            List.of("fd00:1::a00:102"),
                            List.of(new OverlayNetwork.Backend(
                                    "fd00:1::a00:103", List.of("web.1.x", "0123456789ab"))))))),
            List.of(),
            List.of());

    @Test
    void findsNamesOfIpv6Addresses() {
        assertThat(table.nameOf("2.0.1.0.0.0.a.0." + REVERSE_ZONE, CLIENT_NETWORKS))
                .contains("web.six");
        assertThat(table.nameOf("3.0.1.0.0.0.a.0." + REVERSE_ZONE, CLIENT_NETWORKS))
                .contains("web.1.x.six");
        assertThat(table.nameOf("4.0.1.0.0.0.a.0." + REVERSE_ZONE, CLIENT_NETWORKS))
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ip6.arpa",
                ".ip6.arpa",
                "1.2.ip6.arpa",
                "x.0.1.0.0.0.a.0." + REVERSE_ZONE,
                "256.1.0.10.in-addr.arpa"
            })
    void ignoresInvalidReverseNames(String reverse) {
        assertThat(table.nameOf(reverse, CLIENT_NETWORKS)).isEmpty();
    }

    /// Verifies that an incrementally updated table resolves all names like a newly built table, for random
    /// changes of services.
    @Test
    void anUpdatedTableEqualsANewOne() {
        Random random = new Random(5);
        List<OverlayNetwork.Service> services = new ArrayList<>();
        NameTable updated = NameTable.EMPTY;
        for (int step = 0; step < 500; step++) {
            int number = random.nextInt(20);
            services.removeIf(service -> service.name().equals("S" + number));
            if (random.nextBoolean()) {
                services.add(random.nextInt(services.size() + 1), service(number, random.nextInt(3)));
            }
            List<OverlayNetwork> overlays = List.of(overlay(services));
            updated = updated.next(overlays, List.of(), List.of());
            // Zones are created only when a name is looked up, so some versions are
            // skipped.
            if (random.nextBoolean()) {
                assertThat(resolveAll(updated))
                        .isEqualTo(resolveAll(NameTable.EMPTY.next(overlays, List.of(), List.of())));
            }
        }
    }

    private static OverlayNetwork.Service service(int number, int tasks) {
        List<OverlayNetwork.Backend> backends = IntStream.range(0, tasks)
                .mapToObj(task ->
                        new OverlayNetwork.Backend("10.1.%d.%d".formatted(number, task), List.of("t" + number + task)))
                .toList();
        return new OverlayNetwork.Service(
                "S" + number, List.of("shared" + number % 3), List.of("10.0.0." + number), backends);
    }

    private static OverlayNetwork overlay(List<OverlayNetwork.Service> services) {
        return new OverlayNetwork(
                "sixnetwork",
                "six",
                4097,
                List.of(),
                0,
                false,
                false,
                Optional.empty(),
                false,
                List.of(),
                services,
                List.of());
    }

    private static Map<String, Object> resolveAll(NameTable table) {
        Map<String, Object> results = new TreeMap<>();
        for (int number = 0; number < 20; number++) {
            for (String name :
                    List.of("s" + number, "tasks.s" + number + ".six", "shared" + number, "t" + number + 0)) {
                results.put(
                        name,
                        table.addresses(name, CLIENT_NETWORKS, Optional.of("")).map(Set::copyOf));
            }
            results.put("vip" + number, table.nameOf(number + ".0.0.10.in-addr.arpa", CLIENT_NETWORKS));
            results.put("task" + number, table.nameOf("0." + number + ".1.10.in-addr.arpa", CLIENT_NETWORKS));
        }
        return results;
    }

    private static OverlayNetwork.Service deployersService(
            String name, int number, boolean ownsNetwork, String... aliases) {
        List<String> names = new ArrayList<>(List.of(aliases));
        names.addFirst(name + ".1.x");
        return new OverlayNetwork.Service(
                name,
                List.of(aliases),
                List.of(),
                List.of(new OverlayNetwork.Backend("10.0.0." + number, names)),
                Optional.of(new NameScope(name.substring(0, name.indexOf('_')), ownsNetwork)),
                List.of());
    }

    @ParameterizedTest(name = "stack {0} in {1} asks for {2}")
    @CsvSource(delimiter = '|', textBlock = """
            blog | shared      | blog_db        | 1
            blog | shared      | tasks.blog_db  | 1
            blog | shared      | blog_db.shared | 1
            blog | shared      | blog_db.1.x    | 1
            blog | shared      | db             | 1
            blog | shared      | web            | ''
            blog | shared      | shop_web       | 2
            shop | shared      | db             | 2
            shop | back shared | blog_db        | 1
            shop | back shared | example.test   | 3
            edge | back shared | blog_db        | 1
            edge | back shared | db             | ''
            edge | back shared | db.back        | 3
            edge | back shared | tasks.shop_web | 3
            ''   | back        | db             | 3
            ''   | back        | blog_db        | ''
            ''   | back        | example.test   | ''
            """)
    void aDeployersAliasesNeverResolveForAnotherStack(String stack, String networks, String name, String expected) {
        String[] chosen = {"web", "db", "Blog_DB", "blog_db.shared", "blog_db.1.x", "example.test"};
        NameTable names = NameTable.EMPTY.next(
                List.of(
                        Hosts.overlay(
                                "shared",
                                "shared",
                                List.of(
                                        deployersService("blog_db", 1, false, "db"),
                                        deployersService("shop_web", 2, false, chosen))),
                        Hosts.overlay("back", "back", List.of(deployersService("shop_web", 3, true, chosen)))),
                List.of(),
                List.of());

        assertThat(names.addresses(name, List.of(networks.split(" ")), Optional.of(stack)))
                .isEqualTo(
                        expected.isEmpty()
                                ? Optional.empty()
                                : Optional.of(List.of(InetAddress.ofLiteral("10.0.0." + expected))));
    }

    @Test
    void aTaskFromBeforeTheUpgradeKeepsTheNamesOfItsStack() {
        NameTable names = NameTable.EMPTY.next(
                List.of(overlay(List.of(deployersService("blog_db", 1, false, "db")))), List.of(), List.of());
        var previous = Codec.JSON.read("{}".getBytes(StandardCharsets.UTF_8), TaskNetwork.Names.class);
        var present = Codec.BINARY.read(Codec.BINARY.write(TaskNetwork.Names.NONE), TaskNetwork.Names.class);

        assertThat(names.addresses("db", CLIENT_NETWORKS, previous.stack())).isPresent();
        assertThat(names.addresses("db", CLIENT_NETWORKS, present.stack())).isEmpty();
    }

    @ParameterizedTest(name = "stack {0} asks for {1}")
    @CsvSource({
        "shop, db-1, true",
        "shop, db-1.six, true",
        "shop, db, true",
        "shop, example.test, false",
        "blog, db-1, false",
        "blog, db, false"
    })
    void aServiceWithoutTasksReservesNamesOnlyInItsStack(String stack, String name, boolean isReserved) {
        var stopped = new OverlayNetwork.Service(
                "shop_db",
                List.of("db", "example.test"),
                List.of(),
                List.of(),
                Optional.of(new NameScope("shop", false)),
                List.of("db-1"));
        NameTable names = NameTable.EMPTY.next(List.of(overlay(List.of(stopped))), List.of(), List.of());

        assertThat(names.isReserved(name, CLIENT_NETWORKS, Optional.of(stack))).isEqualTo(isReserved);
    }
}
