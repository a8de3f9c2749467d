package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/// Tests that `panal lab` recovers from a failure, from Ctrl-C and from a stop, and then tests the lab's
/// dashboard.
class InterruptedLabIT extends OnOneLab {
    private static final String FIRST = "docker-swarm-manager-1";

    /// The prefixes of the output lines at which the lab is interrupted: while machines are created, nodes join
    /// and tasks start.
    private static final List<String> INTERRUPTION_POINTS =
            List.of("  $ panal machine create", "4. Join the managers", "7. Scale it");

    /// Runs the steps of one scenario: each begins with the state that the preceding step has left.
    @Test
    void aLabResumesAfterEachInterruptionAndLeavesNothing() throws Exception {
        aFailedLabReportsTheReasonAndHowToResume();
        anInterruptedLabExplainsHowToResumeAndResumes();
        aStoppedLabStartsAgain();
        theDashboardShowsTheStackInABrowserAndChangesIt();
        aRemovedLabLeavesNothing();
    }

    private void aFailedLabReportsTheReasonAndHowToResume() throws Exception {
        ProcessResult failed = lab("--cidr", place.network() + "1/29");
        assertThat(failed.status()).isEqualTo(1);
        assertThat(failed.err().lines())
                .anyMatch(line -> line.contains("no free address"))
                .last()
                .isEqualTo("When you have solved this, panal lab continues from here, panal lab rm removes the lab.");
        lab("rm").requireSuccess();
        assertNoLeftovers();
    }

    private void anInterruptedLabExplainsHowToResumeAndResumes() throws Exception {
        for (String moment : INTERRUPTION_POINTS) {
            interruptAt(moment);
        }

        ProcessResult ran = lab("--cidr", place.cidr());

        assertThat(ran.requireSuccess())
                .contains("every address serves the same page")
                .contains("The lab is ready");
        assertThat(ran.out()).contains("5. Join the workers").contains("6 already running");
        assertThat(lab("status").requireSuccess()).contains("docker-swarm-worker-3", " Leader ", "10/10");
    }

    private void aStoppedLabStartsAgain() {
        assertThat(lab("stop").requireSuccess()).contains("6 machines are off");
        assertThat(lab("start").requireSuccess()).contains(" Leader ").doesNotContain(" Down ");
    }

    private void theDashboardShowsTheStackInABrowserAndChangesIt() throws Exception {
        Path file = Files.writeString(outputs.resolve("compose.yaml"), """
                services:
                  frontend: {image: nginx, deploy: {replicas: 2, labels: {io.panal.https: "greetings.test:80"}}}
                """);
        place.docker(FIRST, "stack", "deploy", "-c", file.toString(), "challenge")
                .requireSuccess();
        awaitReplicas(FIRST, "challenge_frontend", "2/2");
        try (var dashboard =
                PageServer.start(outputs.resolve("dashboard.log"), place.tlsEnvironment(FIRST), "dashboard")) {
            dashboard.run("lab.mjs").requireSuccess();
        }
        awaitReplicas(FIRST, "challenge_frontend", "3/3");
    }

    private void aRemovedLabLeavesNothing() throws IOException {
        assertThat(lab("rm").requireSuccess()).contains("6 machines removed");
        assertNoLeftovers();
    }

    /// Starts the lab, and simulates Ctrl-C by sending SIGINT to the process group once an output line has the
    /// prefix.
    ///
    /// Restores the default signal handling first, because processes ignore SIGINT in a shell's background, where
    /// tests may run.
    private void interruptAt(String linePrefix) throws IOException, InterruptedException {
        Path out = Files.createTempFile(outputs, "lab", ".out");
        Path err = Files.createTempFile(outputs, "lab", ".err");
        ProcessBuilder builder = new ProcessBuilder(
                        "setsid",
                        "env",
                        "--default-signal=INT",
                        place.launcher().toString(),
                        "lab",
                        "--cidr",
                        place.cidr())
                .redirectOutput(out.toFile())
                .redirectError(err.toFile());
        builder.environment().putAll(environment());
        Process lab = builder.start();
        Eventually.awaitMatch(
                "the line " + linePrefix,
                () -> read(out),
                output -> output.lines().anyMatch(line -> line.startsWith(linePrefix)));
        // This process leads the group that setsid created.
        Commands.run("kill", "-INT", "--", "-" + lab.pid()).requireSuccess();

        assertThat(lab.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
        assertThat(lab.exitValue()).as(linePrefix).isEqualTo(130);
        assertThat(read(err).strip())
                .as(linePrefix)
                .endsWith("Interrupted: panal lab continues from here, panal lab rm removes the lab.");
    }
}
