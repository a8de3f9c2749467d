package io.panal.program.cluster;

import io.panal.http.ClientLimits;
import io.panal.http.Exchange;
import io.panal.http.HttpServer;
import io.panal.web.http.JsonRecords;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/// Tests the served dashboard in Chromium and Firefox, with three managers and a moving address. The tests are
/// the files `clients/web/page/test/served/*.test.mjs`, which run their commands through a socket of this class.
///
/// `-Dpanal.pages=users.test.mjs` runs only the named files. `-Dpanal.keep=SOCKET` runs none, and keeps the swarm
/// until that socket is deleted: run a file by `PANAL_SERVED=SOCKET node test/served/FILE` in `clients/web/page`.
class ServedDashboardIT {
    private static final String NAME = "panal.example.test";
    /// The file that kills managers, and therefore runs last.
    private static final String FAULTS = "faults.test.mjs";

    @TestFactory
    List<DynamicTest> allBrowserTestsPassAndPressEveryControl() throws Exception {
        PageServer.buildPage();
        try (var swarm = ThreeManagers.create("nginx", "busybox");
                var control =
                        new HttpServer(exchange -> runCommand(swarm, exchange), ClientLimits.ofRoot(), Map.of())) {
            serveDashboard(swarm);
            Path directory = swarm.place().storage();
            String kept = System.getProperty("panal.keep", "");
            Path socket = kept.isEmpty() ? directory.resolve("control") : Path.of(kept);
            control.listenUnix(socket);
            if (kept.isEmpty()) {
                return runFiles(Map.of("PANAL_SERVED", socket.toString(), "PANAL_PRESSES", directory + "/presses"));
            }
            while (Files.exists(socket)) {
                Thread.sleep(Duration.ofSeconds(1));
            }
            return List.of();
        }
    }

    /// Runs a command at manager `one`. The client in this process lacks `panal dashboard`.
    private static String runPanal(MachineFixture place, String... words) {
        ProcessResult result = words[0].equals("dashboard")
                ? place.runInside("one", "panal '" + String.join("' '", words) + "'")
                : place.panal("one", words);
        return result.requireSuccess();
    }

    private static String movingAddress(ThreeManagers swarm) {
        return swarm.place().network() + "10";
    }

    /// Serves the dashboard beside the stacks `blog` and `bank`, whose tasks run on the machine without the address.
    private static void serveDashboard(ThreeManagers swarm) {
        String service = "service create -q --name %1$s_web --label com.docker.stack.namespace=%1$s"
                + " --label io.panal.https=%1$s.example.test:80 --constraint node.hostname==one %2$s";
        for (String line : List.of(
                "address add %s --constraint node.hostname!=one".formatted(movingAddress(swarm)),
                "dashboard serve " + NAME,
                service.formatted("blog", swarm.image()),
                service.formatted("bank", swarm.image()))) {
            runPanal(swarm.place(), line.split(" "));
        }
        for (String name : List.of(NAME, "blog.example.test")) {
            Eventually.untilAsserted(() -> Commands.run(
                            "curl", "-fsSkm20", "--resolve", name + ":443:" + movingAddress(swarm), "https://" + name)
                    .requireSuccess());
        }
    }

    private static List<DynamicTest> runFiles(Map<String, String> environment) {
        String named = System.getProperty("panal.pages", "");
        Stream<String> files = named.isEmpty()
                ? Stream.of(PageServer.PAGE.resolve("test/served").toFile().list())
                        .filter(name -> name.endsWith(".test.mjs"))
                        .sorted(Comparator.<String, Boolean>comparing(FAULTS::equals)
                                .thenComparing(name -> name))
                : Stream.of(named.split(","));
        List<DynamicTest> tests = new ArrayList<>(files.flatMap(
                        file -> PageServer.toTests(file, PageServer.runScript(environment, "served/" + file)))
                .toList());
        if (named.isEmpty()) {
            tests.add(DynamicTest.dynamicTest(
                    "every control is pressed",
                    PageServer.runScript(environment, "unpressed.mjs", "account/")::requireSuccess));
        }
        return tests;
    }

    /// Runs a command for `swarm.mjs`, and responds with the output.
    private static void runCommand(ThreeManagers swarm, Exchange exchange) throws IOException {
        MachineFixture place = swarm.place();
        String[] words = JsonRecords.read(exchange, String[].class);
        try {
            Object response = switch (exchange.path()) {
                case "/panal" -> runPanal(place, words);
                case "/machine" -> place.machine(words).requireSuccess();
                case "/shell" -> place.runInside(words[0], words[1]).requireSuccess();
                default ->
                    Map.of(
                            "origin", "https://" + NAME,
                            "address", movingAddress(swarm),
                            "host", place.host(),
                            "image", swarm.image(),
                            "launcher", place.launcher().toString(),
                            "managers",
                                    ThreeManagers.MACHINES.stream()
                                            .collect(Collectors.toMap(name -> name, place::address)));
            };
            JsonRecords.respond(exchange, 200, response);
        } catch (AssertionError failed) {
            exchange.refuse(500, String.valueOf(failed.getMessage()));
        }
    }
}
