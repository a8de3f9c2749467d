package io.panal.program;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What a former release has written is read by this one.
///
/// Each release leaves the data of a manager here, made by `docker swarm init`, a few objects of every kind, and
/// certificates that hold for twenty years.
class FormerReleaseTest {
    @TempDir
    private Path place;

    @ParameterizedTest(name = "of {0}")
    @ValueSource(strings = "0.1.0")
    void aSwarmIsFoundAsItWasLeft(String release) throws Exception {
        unpack(release, place);
        try (var daemon = new DaemonProcess(place, Map.of(), List.of(), List.of())) {
            boolean isThere = DaemonProcess.holds(
                    () -> daemon.ask(daemon.socket(), "service", "ls").contains("web"));
            assertThat(isThere).as(daemon.logged()).isTrue();
            assertThat(daemon.ask(daemon.socket(), "service", "ls", "--format", "{{.Name}} {{.Mode}} {{.Ports}}"))
                    .contains("each global", "web replicated *:8080->80/tcp");
            assertThat(daemon.ask(
                            daemon.socket(),
                            "service",
                            "inspect",
                            "web",
                            "--format",
                            "{{.Spec.Labels}} {{.Spec.TaskTemplate.ContainerSpec.Env}} {{.PreviousSpec.Name}}"))
                    .isEqualTo("map[team:blue] [A=1] web\n");
            assertThat(daemon.ask(daemon.socket(), "secret", "ls", "--format", "{{.Name}}"))
                    .isEqualTo("password\n");
            assertThat(daemon.ask(daemon.socket(), "config", "inspect", "settings", "--pretty"))
                    .contains("a=1");
            assertThat(daemon.ask(daemon.socket(), "network", "inspect", "inner", "--format", "{{.IPAM.Config}}"))
                    .contains("10.30.0.0/24");
            assertThat(daemon.ask(daemon.socket(), "node", "inspect", "self", "--format", "{{.Spec.Labels}}"))
                    .isEqualTo("map[rack:7]\n");
            // The swarm has a leader and accepts changes.
            assertThat(daemon.ask(daemon.socket(), "service", "scale", "--detach", "web=3"))
                    .contains("web scaled to 3");
            assertThat(daemon.ask(daemon.socket(), "swarm", "leave", "--force")).contains("Node left the swarm.");
        }
    }

    /// Creates the data root of a manager in `place/data`.
    static void unpack(String release, Path place) throws IOException, InterruptedException {
        Path archive = Path.of("src", "test", "resources", "swarm-of-%s.tar.xz".formatted(release));
        Process tar = new ProcessBuilder(
                        "tar",
                        "-C",
                        Files.createDirectories(place.resolve("data")).toString(),
                        "-xJf",
                        archive.toString())
                .inheritIO()
                .start();
        assertThat(tar.waitFor()).isZero();
    }
}
