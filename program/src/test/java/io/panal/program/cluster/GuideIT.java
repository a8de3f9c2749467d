package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Tests that all commands on the manual's lab and challenge pages behave as described. The lab's commands run
/// with both `docker` and `panal`.
class GuideIT {
    private static final Path LAB = Guide.page("start/lab.md");
    private static final Path CHALLENGE = Guide.page("start/challenge.md");
    private static final Duration TIMEOUT = Duration.ofMinutes(20);

    /// A regex for the page's block of `panal lab` commands, which is skipped here because [LabIT] runs the
    /// commands.
    private static final String LAB_COMMANDS_BLOCK = "```sh\n(panal lab( status| stop| start| rm)? +#.*\n){5}```";
    /// Matches the idempotent commands, which can be run once with each client.
    private static final Pattern IDEMPOTENT_COMMAND = Pattern.compile(
            "docker ((node|service) (ls|ps|inspect|logs)|swarm join-token|node (update|promote|demote))\\b.*");

    private final MachineFixture place = MachineFixture.make();
    private boolean isTurnOfDocker;

    @AfterEach
    void tearDown() {
        Commands.run(environment(), List.of(launcher(), "lab", "rm"), TIMEOUT);
        place.close();
    }

    @Test
    void theLabPageWorksWithBothDockerAndPanal() throws IOException {
        List<String> page = Guide.read(LAB)
                .replaceFirst(LAB_COMMANDS_BLOCK, "")
                .lines()
                .flatMap(line -> clientVariants(line).stream())
                .toList();
        int end = page.indexOf("## 10. Clean up");
        // The challenge writes files beside its sources.
        Commands.run("cp", "-R", "../examples", place.storage().toString()).requireSuccess();
        String script = Guide.script(page.subList(0, end), place.storage(), this::adaptToTestEnvironment)
                + Guide.LONGER_WAITS
                + Guide.script(Guide.read(CHALLENGE).lines().toList(), place.storage(), this::adaptToTestEnvironment)
                + "unset wait_seconds\n"
                + Guide.script(page.subList(end, page.size()), place.storage(), this::adaptToTestEnvironment);
        Path file = Files.writeString(place.storage().resolve("guide.sh"), script);

        ProcessResult ran = Commands.run(environment(), List.of("bash", file.toString()), TIMEOUT);

        assertThat(ran.requireSuccess())
                .contains("$ docker node ls")
                .contains("$ panal node ls")
                .contains("docker-swarm-worker-3")
                .contains("$ panal lab rm");
        Guide.compare(CHALLENGE, ran.out().replace(place.network(), "192.168.66."));
    }

    /// Returns the commands to run for a line of the page, because readers without a Docker client type `panal`
    /// instead of `docker`.
    ///
    /// Idempotent commands run with both clients; other commands alternate between the clients. Only `docker` has
    /// commands for containers.
    private List<String> clientVariants(String line) {
        if (!line.startsWith("docker ") || line.contains("docker ps")) {
            return List.of(line);
        }
        String command = line.replaceAll("\\bdocker (?!swarm-)", "panal ");
        if (IDEMPOTENT_COMMAND.matcher(line).matches()) {
            return List.of(line, command);
        }
        isTurnOfDocker = !isTurnOfDocker;
        return List.of(isTurnOfDocker ? line : command);
    }

    /// Rewrites a line of the page to use the test's network and the already built program.
    private String adaptToTestEnvironment(String line) {
        return line.replace("192.168.66.", place.network())
                .replace(
                        "machine create --driver local docker",
                        "machine create --driver local --cidr " + place.cidr() + " docker")
                .replaceFirst("^panal lab(?= |$)(?! status| rm)", "panal lab --cidr " + place.cidr())
                .replaceFirst("^\\./panal build.*", "true")
                .replaceFirst("^export PATH=.*", "true");
    }

    private String launcher() {
        return place.launcher().toString();
    }

    private Map<String, String> environment() {
        return Map.of(
                "MACHINE_STORAGE_PATH",
                place.storage().resolve("machines").toString(),
                "DOCKER_CONFIG",
                place.storage().resolve("no-docker-config").toString(),
                "PATH",
                place.launcher().getParent() + ":" + System.getenv("PATH"));
    }
}
