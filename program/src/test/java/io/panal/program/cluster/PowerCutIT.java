package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.request.Operation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Tests durability by cutting a machine's power right after each mutating API route. The cases are in
/// `power-cuts.txt`.
///
/// `-Dpanal.rows=REGEX` selects cases by name.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PowerCutIT {
    private static final Path RESOURCES = Path.of("src/test/resources/io/panal/program/cluster");
    private static final String MACHINE = "solo";
    private static final String PEER = "peer";

    /// A shell script that flushes a case's setup to disk, and delays ext4's periodic journal commit, which would
    /// hide a missing fsync in the daemon.
    private static final String FLUSH_SETUP = "mount -o remount,commit=600 /var/lib/panal; sync -f /var/lib/panal";

    private MachineFixture place;
    private ImageRegistry registry;
    private String preamble;

    /// A test case, parsed from a paragraph of `power-cuts.txt`.
    ///
    /// @param lines the scripts `given`, `when` and `then`, or only a `reason` for not testing the routes
    record Row(String name, List<String> routes, Map<String, String> lines) {
        static Row parse(String paragraph) {
            List<String> text = paragraph.lines().toList();
            List<String> title = List.of(text.getFirst().split("[:,] ?"));
            Map<String, String> lines = new HashMap<>();
            for (String line : text.subList(1, text.size())) {
                String[] parts = line.strip().split(" +", 2);
                lines.put(parts[0], parts[1]);
            }
            return new Row(title.getFirst(), title.subList(1, title.size()), lines);
        }
    }

    @BeforeAll
    void start() throws IOException {
        PageServer.buildPage();
        place = MachineFixture.make();
        place.createWithDisks(List.of(MACHINE, PEER));
        registry = ImageRegistry.start(place, "busybox");
        place.docker(MACHINE, "pull", registry.image("busybox")).requireSuccess();
        installBuildx();
        place.panal(PEER, "swarm", "init").requireSuccess();
        String token = place.panal(PEER, "swarm", "join-token", "-q", "worker").requireSuccess();
        preamble = "IMAGE=%s PEER=%s TOKEN=%s\n".formatted(registry.image("busybox"), place.address(PEER), token)
                + Files.readString(RESOURCES.resolve("power-cuts.sh"));
    }

    private void installBuildx() {
        String script = """
                mkdir -p target/docker-buildx
                ../setup/docker-buildx.sh target/docker-buildx
                cp -RLT target/docker-buildx/config /proc/%d/root/root/.docker
                """;
        Commands.run("sh", "-ec", script.formatted(place.initPid(MACHINE))).requireSuccess();
    }

    @AfterAll
    void remove() {
        try (var _ = place) {
            registry.close();
        }
    }

    private static Stream<Row> rows() throws IOException {
        return Stream.of(Files.readString(RESOURCES.resolve("power-cuts.txt")).split("\n\n"))
                .filter(paragraph -> !paragraph.startsWith("#"))
                .map(Row::parse);
    }

    static Stream<Named<Row>> cuts() throws IOException {
        return rows().filter(row -> !row.lines().containsKey("reason"))
                .filter(row -> row.name().matches(System.getProperty("panal.rows", ".*")))
                .map(row -> Named.of(row.name(), row));
    }

    /// Verifies that `power-cuts.txt` has a case or an exemption for every mutating route. [Operation] omits the
    /// routes that only a host administrator may call, so the test also queries the daemon's route list.
    @Test
    void eachWritingRouteHasARowOrAReason() throws IOException {
        String served = shell("api GET /panal/api").replaceAll("[\\[\\]\"]", "");
        List<String> writing = Stream.concat(
                        Stream.of(Operation.values()).map(operation -> operation.method() + " " + operation.pattern()),
                        Stream.of(served.split(",")))
                .filter(route -> !route.matches("(GET|HEAD|OPTIONS) .*"))
                .toList();

        assertThat(rows().flatMap(row -> row.routes().stream())).hasSameElementsAs(writing);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("cuts")
    void acknowledgedWritesSurviveAPowerCutAndNothingPartialRemains(Row row) {
        String name = "N=%s\n".formatted(row.name());
        shell(name + row.lines().get("given") + "\n: >/var/log/panal.log\n" + FLUSH_SETUP);

        String output = shell(name + row.lines().get("when"));
        place.machine("kill", MACHINE).requireSuccess();
        place.machine("start", MACHINE).requireSuccess();

        shell(name
                + "OUTPUT='%s'\n".formatted(output.replace("'", ""))
                + row.lines().get("then"));
        assertThat(shell("cat /var/log/panal.log")).doesNotContainPattern("Z (warn|error) .*(set aside|damaged)");
    }

    private String shell(String script) {
        return place.runInside(MACHINE, preamble + script).requireSuccess();
    }
}
