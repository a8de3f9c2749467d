package io.panal.node.engine;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Verifies that container logs are found at Docker's paths, because log collectors mount Docker's directories and
/// read the files there.
@Timeout(300)
class LogCollectorTest extends SharedEngineFixture {
    @Test
    void aLogCollectorFindsLogsAtDockersPaths() throws Exception {
        String id = host.docker
                .run("run", "-d", "--name", "web", "--label", "tier=front", "busybox", "echo", "hello")
                .out()
                .strip();
        host.awaitOutput("hello", "logs", "web");
        assertThat(host.docker.run("rename", "web", "site").code()).isZero();

        String mount = host.directory.resolve("docker/containers") + ":/logs:ro";
        String log = host.docker
                .run("run", "--rm", "-v", mount, "busybox", "cat", "/logs/" + id + "/" + id + "-json.log")
                .out();
        String about = host.docker
                .run("run", "--rm", "-v", mount, "busybox", "cat", "/logs/" + id + "/config.v2.json")
                .out();

        assertThat(log).startsWith("{\"log\":\"hello\\n\",\"stream\":\"stdout\",\"time\":\"");
        assertThat(about)
                .contains("\"ID\":\"" + id + "\"", "\"Name\":\"/site\"", "\"Image\":\"busybox", "\"tier\":\"front\"");
        assertThat(host.directory.resolve("docker")).doesNotExist();
    }
}
