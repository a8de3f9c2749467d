package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;

/// Provides the tests of a subclass with a shared three-node swarm and the image busybox. Each test deploys the
/// stack `s`.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class OnApplicationSwarm {
    ApplicationSwarm swarm;

    @BeforeAll
    void makeSwarm() throws IOException {
        swarm = ApplicationSwarm.create("library/busybox");
    }

    @AfterEach
    void removeServices() {
        swarm.panal("service ls -q").lines().forEach(id -> swarm.panal("service rm " + id));
    }

    @AfterAll
    void removeSwarm() {
        swarm.close();
    }

    /// Deploys a compose file as the stack `s`, without waiting for the tasks. In the file, `<<: *idle` defines a
    /// service that only sleeps.
    ProcessResult deploy(String text, String... options) throws IOException {
        String idle = "x-idle: &idle {image: busybox, command: [sh, -c, 'trap \"exit 0\" TERM; sleep 9999 & wait']}\n";
        Path file = Files.writeString(swarm.place().storage().resolve("compose.yaml"), idle + text);
        List<String> words = new ArrayList<>(List.of("stack", "deploy", "--detach", "-c", file.toString(), "s"));
        words.addAll(List.of(options));
        ProcessResult ran = swarm.place().panal("one", words.toArray(String[]::new));
        ran.requireSuccess();
        return ran;
    }

    String runOn(String machine, String script) {
        return swarm.place().runInside(machine, script).requireSuccess();
    }

    /// Waits until the service has exactly one running task, and returns the task's node.
    String awaitRunning(String service) {
        Eventually.untilAsserted(() ->
                assertThat(swarm.nodesOf(service)).as(() -> tasks(service)).hasSize(1));
        return swarm.nodesOf(service).getFirst();
    }

    void awaitTask(String service, String words) {
        Eventually.untilAsserted(() -> assertThat(tasks(service)).contains(words));
    }

    String tasks(String service) {
        return swarm.panal("service ps --no-trunc " + service);
    }
}
