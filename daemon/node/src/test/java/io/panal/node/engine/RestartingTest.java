package io.panal.node.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.containers.plan.Container;
import io.panal.node.host.EngineEvent;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Verifies requests that race with the restarts of crashing containers, and with each other. The expected
/// responses come from Docker 28.5.
@Timeout(300)
class RestartingTest extends SharedEngineFixture {
    private static String inspect(String name, String format) throws Exception {
        return host.docker.run("inspect", "--format", format, name).out().strip();
    }

    private static <T> List<T> runConcurrently(int threads, List<Callable<T>> work) throws Exception {
        List<T> results = new ArrayList<>();
        try (var pool = Executors.newFixedThreadPool(threads)) {
            for (Future<T> result : pool.invokeAll(work)) {
                results.add(result.get());
            }
        }
        return results;
    }

    @Test
    void aCrashLoopingContainerStaysStoppedAfterAStop() throws Exception {
        Path runs = Files.createDirectory(host.directory.resolve("runs"));
        List<String> names = IntStream.range(0, 40).mapToObj(i -> "crash" + i).toList();

        List<Long> atStop = runConcurrently(
                4,
                names.stream()
                        .<Callable<Long>>map(name -> () -> {
                            startCrashingContainer(name, runs);
                            String command = name.endsWith("7") ? "kill" : "stop";
                            assertThat(host.docker.run(command, name))
                                    .isEqualTo(new StockDocker.Outcome(0, name + "\n", ""));
                            return runs.resolve(name).toFile().length();
                        })
                        .toList());
        // While the container `clock` restarts five times, every restart delay that the stopped containers could
        // have had expires.
        startCrashingContainer("clock", runs);
        while (runs.resolve("clock").toFile().length() < 6) {
            host.docker.run("wait", "clock");
        }

        assertThat(names.stream().map(name -> runs.resolve(name).toFile().length()))
                .containsExactlyElementsOf(atStop);
        assertThat(host.docker.run("ps", "-q", "-f", "name=crash").out()).isEmpty();
        assertThat(host.docker.run("rm", "-f", "clock").code()).isZero();
        assertThat(host.docker.run("container", "prune", "-f").code()).isZero();
    }

    /// Starts a container with the restart policy `always` that appends a byte to the file `name` in `runs` at
    /// each run, and then fails.
    private static void startCrashingContainer(String name, Path runs) throws Exception {
        String script = "echo >>/runs/%s; exit 3".formatted(name);
        var outcome = host.docker.run(
                "run", "-d", "--name", name, "--restart=always", "-v", runs + ":/runs", "busybox", "sh", "-c", script);
        assertThat(outcome.code()).as(outcome.err()).isZero();
    }

    @Test
    void aContainerThatWaitsForItsRestartCountsAsRunning() throws Exception {
        Path needed = Files.createDirectory(host.directory.resolve("needed"));
        String script = "until test -e /needed/end; do sleep 0.05; done";
        String id = host.docker
                .run(
                        "run",
                        "-d",
                        "--name=waits",
                        "--restart=always",
                        "-v",
                        needed + ":/needed",
                        "busybox",
                        "sh",
                        "-c",
                        script)
                .out()
                .strip();
        // Without its directory each restart fails, so the container waits for as long as the test needs.
        Files.createFile(Files.move(needed, host.directory.resolve("away")).resolve("end"));
        host.awaitOutput("restarting 127", "inspect", "--format", "{{.State.Status}} {{.State.ExitCode}}", "waits");

        assertThat(SdkCallsTest.sendRequest("POST", "/containers/waits/start", ""))
                .contains(" 304 ");
        assertThat(SdkCallsTest.sendRequest("POST", "/containers/waits/pause", ""))
                .contains(" 409 ", "Container %s is restarting, wait until the container is running".formatted(id));
        for (String call : List.of("attach", "exec")) {
            assertThat(SdkCallsTest.sendRequest("POST", "/containers/waits/" + call, "{\"Cmd\":[\"true\"]}"))
                    .contains(" 409 ", "is restarting, wait");
        }
        assertThat(SdkCallsTest.sendRequest("DELETE", "/containers/waits", ""))
                .contains(" 409 ", "container is restarting");
        assertThat(SdkCallsTest.sendRequest("POST", "/containers/prune", "")).doesNotContain(id);
        try (var stops = host.events.listen(Instant.MAX)) {
            assertThat(SdkCallsTest.sendRequest("POST", "/containers/waits/stop", ""))
                    .contains(" 204 ");
            assertThat(inspect("waits", "{{.State.Status}} {{.State.ExitCode}} {{ge .RestartCount 2}}"))
                    .isEqualTo("exited 127 true");
            EngineEvent event = stops.next(60_000);
            while (!event.action().equals("stop")) {
                event = stops.next(60_000);
            }
        }
        assertThat(SdkCallsTest.sendRequest("POST", "/containers/waits/stop", ""))
                .contains(" 304 ");
        host.docker.run("rm", "waits");
    }

    @Test
    void aChangedRestartPolicyAppliesToTheNextExit() throws Exception {
        host.docker.run("run", "-d", "--name", "changed", "--restart=always", "busybox", "false");

        host.docker.run("update", "--restart=no", "changed");

        host.awaitOutput("exited", "inspect", "--format", "{{.State.Status}}", "changed");
        host.docker.run("update", "--restart=on-failure:1", "changed");
        host.docker.run("start", "changed");
        host.awaitOutput("exited 1", "inspect", "--format", "{{.State.Status}} {{.RestartCount}}", "changed");
        host.docker.run("rm", "changed");
    }

    @Test
    void aPausedContainerGetsItsStopSignal() throws Exception {
        String polite = "trap 'exit 5' TERM; echo ready; while :; do sleep 0.05; done";
        host.docker.run("run", "-d", "--name", "paused", "busybox", "sh", "-c", polite);
        host.awaitOutput("ready", "logs", "paused");
        host.docker.run("pause", "paused");

        assertThat(host.docker.run("start", "paused").err()).contains("cannot start a paused container");
        assertThat(host.docker.run("stop", "-t", "50", "paused").code()).isZero();

        assertThat(inspect("paused", "{{.State.ExitCode}}")).isEqualTo("5");
        host.docker.run("rm", "paused");
    }

    @Test
    void autoRemovedContainersReportTheirExitCodes() throws Exception {
        List<Integer> codes = IntStream.rangeClosed(1, 16).boxed().toList();

        List<Integer> reportedCodes = runConcurrently(
                8,
                codes.stream()
                        .<Callable<Integer>>map(code -> () -> host.docker
                                .run("run", "--rm", "--label=brief", "busybox", "sh", "-c", "exit " + code)
                                .code())
                        .toList());

        assertThat(reportedCodes).isEqualTo(codes);
        assertThat(host.docker.run("ps", "-aq", "-f", "label=brief").out()).isEmpty();
    }

    /// Verifies that collisions of generated container names are resolved. There are 676 pairs of words, so 150
    /// requests choose about 16 names twice.
    @Test
    void concurrentlyCreatedContainersGetDifferentNames() throws Exception {
        Callable<String> create =
                () -> SdkCallsTest.sendRequest("POST", "/containers/create", "{\"Image\":\"busybox\"}");

        List<String> responses = runConcurrently(
                150, IntStream.range(0, 150).mapToObj(_ -> create).toList());

        assertThat(responses).allMatch(response -> response.startsWith("HTTP/1.1 201 "));
        assertThat(host.containers.list().stream().map(Container::plan).map(plan -> plan.name()))
                .hasSizeGreaterThanOrEqualTo(150)
                .doesNotHaveDuplicates();
        host.docker.run("container", "prune", "-f");
    }
}
