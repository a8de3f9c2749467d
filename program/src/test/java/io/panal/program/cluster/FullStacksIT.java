package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.codec.Codec;
import io.panal.api.setting.Grant;
import io.panal.client.engine.DaemonAddress;
import io.panal.client.engine.DockerContexts;
import io.panal.client.engine.EngineClient;
import io.panal.client.engine.HttpConnection;
import io.panal.kernel.system.Interrupts;
import io.panal.kernel.time.Stopwatch;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/// Tests that no daemon exits and no lease expires while ten deployers concurrently fill all stack limits, on
/// three daemons with 256 MB of heap.
///
/// The test prints the leader's longest turn and the latency of an administrator's `service create`, but asserts
/// no duration. The deployers' image does not exist, because a test host cannot run a thousand containers: the
/// tasks reach the nodes and are rejected. The manager gets none of the tasks, so that worker load does not affect
/// the measurements.
///
/// The test runs with no other test beside it (`setup/suites.txt`). A worker has a tenth of the manager's CPU weight,
/// so other tests would leave it too little CPU time to read its lease renewals.
class FullStacksIT {
    private static final List<String> MACHINES = ThreeManagers.MACHINES;
    private static final String MISSING_IMAGE = "127.0.0.1:1/missing";

    private static final Duration SAMPLING_INTERVAL = Duration.ofMillis(500);

    private static final String PROBE = """
            {"Name":"%s","Mode":{"Replicated":{"Replicas":0}},"TaskTemplate":{"ContainerSpec":{"Image":"a"}}}""";

    private final MachineFixture place = MachineFixture.make();
    private int created;

    @Test
    void noDaemonExitsAndNoLeaseExpires() throws Exception {
        try (place) {
            place.create("--memory=2g", "one", "two", "three");
            try (var registry = ImageRegistry.start(place, "busybox");
                    var clients = Executors.newCachedThreadPool()) {
                joinSwarm();
                place.docker(
                                "one",
                                "service",
                                "create",
                                "-q",
                                "--name=fenced",
                                "--mode=global",
                                "--label=io.panal.fence=true",
                                registry.image("busybox"),
                                "sleep",
                                "100000")
                        .requireSuccess();
                List<String> processes = findProcesses();
                place.docker("one", "node", "update", "--availability=pause", "one")
                        .requireSuccess();
                FullStack.Api root = connect(DaemonAddress.parse("unix://" + place.socket("one"), Optional.empty()));
                root.send("POST", "/secrets/create", FullStack.sharedSecret()).require();
                List<FullStack> stacks = new ArrayList<>();
                for (int number = 0; number < FullStack.COUNT; number++) {
                    // Another stack's image would need its registry's consent.
                    stacks.add(new FullStack(number, MISSING_IMAGE + number, addDeployer(number)));
                }
                place.withCpuPriority("one", () -> {
                    measure("idle", root, List.of());

                    measure("filling", root, start(stacks, FullStack::fill, clients));
                    measure("full", root, List.of());
                    measure(
                            "operations",
                            root,
                            start(
                                    stacks,
                                    stack -> {
                                        assertThat(stack.callOperations()).doesNotContainValue(500);
                                        assertThat(stack.removeAndRollBack(10).status())
                                                .isLessThan(500);
                                    },
                                    clients));
                });

                assertThat(findProcesses())
                        .as("the daemons and the fenced tasks")
                        .isEqualTo(processes);
                assertThat(place.panal("one", "node", "ls", "--format={{.Status}}")
                                .requireSuccess()
                                .lines())
                        .containsOnly("Ready");
            }
        }
    }

    private static List<Future<?>> start(List<FullStack> stacks, Consumer<FullStack> work, ExecutorService clients) {
        return stacks.stream()
                .<Future<?>>map(stack -> clients.submit(() -> work.accept(stack)))
                .toList();
    }

    /// Measures and prints the latency of an administrator's `service create`, sampling until the deployers have
    /// finished and at least twenty times.
    private void measure(String phase, FullStack.Api root, List<Future<?>> deployers) {
        List<Long> requests = new ArrayList<>();
        List<Long> commands = new ArrayList<>();
        while (requests.size() < 20 || !deployers.stream().allMatch(Future::isDone)) {
            requests.add(timeCreation(
                    root,
                    name -> root.send("POST", "/services/create", PROBE.formatted(name))
                            .require()));
            commands.add(timeCreation(root, this::createWithDocker));
            Interrupts.runOrReturn(() -> Thread.sleep(SAMPLING_INTERVAL));
        }
        System.out.printf(
                "%s: request %s; command %s; longest turn %.3f s%n",
                phase,
                summarize(requests),
                summarize(commands),
                place.readMetric("one", "leader_longest_turn_cpu_seconds"));
        for (Future<?> deployer : deployers) {
            assertThat(deployer).succeedsWithin(Duration.ZERO);
        }
    }

    /// Creates and removes a service, and returns the milliseconds that the creation took.
    private long timeCreation(FullStack.Api root, Consumer<String> creation) {
        String name = "probe" + ++created;
        Stopwatch stopwatch = Stopwatch.start();
        creation.accept(name);
        long millis = stopwatch.elapsed().toMillis();
        root.send("DELETE", "/services/" + name, "").require();
        return millis;
    }

    private void createWithDocker(String name) {
        String command = "docker -H unix://%s service create -d --no-resolve-image --replicas=0 --name %s a";
        Commands.run(
                        Map.of(),
                        List.of(command.formatted(place.socket("one"), name).split(" ")))
                .requireSuccess();
    }

    private static String summarize(List<Long> millis) {
        Collections.sort(millis);
        return "median %d ms, 90th percentile %d ms of %d"
                .formatted(millis.get(millis.size() / 2), millis.get(millis.size() * 9 / 10), millis.size());
    }

    private void joinSwarm() {
        place.panal("one", "swarm", "init", "--advertise-addr", place.address("one"))
                .requireSuccess();
        String token =
                place.docker("one", "swarm", "join-token", "-q", "worker").requireSuccess();
        for (String machine : List.of("two", "three")) {
            place.docker(machine, "swarm", "join", "--token", token, place.address("one") + ":2377")
                    .requireSuccess();
        }
        assertThat(place.readMetric("one", "heap_limit_bytes")).isBetween(250e6, 270e6);
    }

    private FullStack.Api addDeployer(int number) throws IOException {
        Path home = Files.createDirectories(place.storage().resolve("laptop"));
        String script =
                "%s -H unix://%s user add u%d --deploy s%3$d --names '*.test' --secrets %4$s --backup-to %4$s --grant %5$s | docker context import u%3$d -"
                        .formatted(
                                place.launcher(),
                                place.socket("one"),
                                number,
                                FullStack.SHARED_SECRET,
                                String.join(",", Grant.words()));
        Commands.run(Map.of("DOCKER_CONFIG", home.toString()), List.of("sh", "-c", script))
                .requireSuccess();
        return connect(new DockerContexts(home).address("u" + number));
    }

    /// Returns an API client that retries a request while the manager responds with 429 or 503.
    private static FullStack.Api connect(DaemonAddress address) {
        var connection = new HttpConnection(address);
        return (method, target, body) -> {
            var reply = new AtomicReference<FullStack.Reply>();
            Eventually.untilAsserted(() -> {
                reply.set(exchange(connection, method, target, body));
                assertThat(reply.get().status())
                        .as("%s %s: %s", method, target, reply.get().body().path("message"))
                        .isNotIn(429, 503);
            });
            return reply.get();
        };
    }

    private static FullStack.Reply exchange(HttpConnection connection, String method, String target, String body) {
        try {
            var response = connection.send(
                    method,
                    "/v" + EngineClient.NEWEST + target,
                    "Content-Type: application/json\r\n",
                    body.getBytes(StandardCharsets.UTF_8));
            byte[] bytes = response.body().readAllBytes();
            boolean isJson = bytes.length > 0
                    && response.headers().getOrDefault("content-type", "").startsWith("application/json");
            return new FullStack.Reply(response.status(), isJson ? Codec.JSON.parse(bytes) : LargeSpecs.json("{}"));
        } catch (IOException failed) {
            throw new UncheckedIOException(method + " " + target, failed);
        }
    }

    private List<String> findProcesses() {
        return MACHINES.stream()
                .map(machine -> place.runInside(
                                machine,
                                "grep -slx java /proc/[0-9]*/comm | grep . && grep -slzx 10000[0] /proc/[0-9]*/cmdline | grep .")
                        .requireSuccess())
                .toList();
    }
}
