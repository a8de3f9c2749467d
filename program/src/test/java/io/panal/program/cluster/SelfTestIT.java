package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.client.json.Json;
import io.panal.client.json.JsonObject;
import io.panal.containers.fence.Freezer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests `panal selftest` on this host. The suite `kernels` runs the self-test on other kernels.
@Timeout(600)
class SelfTestIT {
    @TempDir
    private Path directory;

    @Test
    void allChecksPassAndLeaveNothingBehind() throws Exception {
        Process process = start("--format", "json");
        Path run = awaitRun();

        JsonObject report = JsonObject.of(Json.read(process.getInputStream().readAllBytes()));

        assertThat(report.trees("Checks"))
                .hasSize(17)
                .allMatch(check -> check.text("Status").equals("ok"));
        assertThat(process.waitFor()).isZero();
        assertThat(findLeftovers(run)).isEmpty();
    }

    /// Verifies that an interrupted or killed self-test is cleaned up, even with a frozen container. Under cgroup
    /// v1, a frozen container survives SIGKILL.
    @ParameterizedTest
    @CsvSource({"INT, 130", "KILL, 137"})
    void aSignalLeavesNothingBehindEvenWithAFrozenContainer(String signal, int exitCode) throws Exception {
        Process process = start();
        Path run = awaitRun();
        freezeContainers(run);
        assertThat(findLeftovers(run)).contains("/sys/fs/cgroup", "java");

        Commands.run("kill", "-" + signal, Long.toString(process.pid())).requireSuccess();

        assertThat(process.waitFor()).isEqualTo(exitCode);
        if (signal.equals("KILL")) {
            Eventually.awaitEqual("the leftovers", "", () -> findLeftovers(run));
        }
        assertThat(findLeftovers(run)).isEmpty();
    }

    @Test
    void aKilledSupervisorIsNotBlamedOnTheServerAndLeavesNothingBehind() throws Exception {
        Process process = start();
        Path run = awaitRun();
        freezeContainers(run);

        process.children().forEach(ProcessHandle::destroyForcibly);

        assertThat(process.inputReader().readAllAsString()).contains("has killed the self-test's nodes");
        assertThat(process.waitFor()).isEqualTo(1);
        Eventually.awaitEqual("the leftovers", "", () -> findLeftovers(run));
    }

    @Test
    void aBrokenProgramFailsItsCheckWithARemedyAndSkipsThoseThatNeedIt() throws Exception {
        Files.createSymbolicLink(directory.resolve("containerd"), Path.of("/bin/false"));

        ProcessResult ran = Commands.run(Map.of("PATH", directory + ":" + System.getenv("PATH")), command("exec"));

        assertThat(ran.status()).isEqualTo(1);
        assertThat(ran.out())
                .containsPattern("daemon +FAILED .*containerd.*\n +remedy: ")
                .containsPattern("exec +skipped +needs the check run")
                .contains("0 ok, 1 failed, 2 skipped");
    }

    @Test
    void theSelfTestRemovesStaleRunsButNotAConcurrentRun() throws Exception {
        Process neighbour = start("pause");
        awaitRun();
        Path stale = directory.resolve("panal-selftest-stale1");
        Commands.run("mkdir", "-m", "700", stale.toString()).requireSuccess();
        Files.createFile(stale.resolve("lock"));

        Commands.run(Map.of(), command("daemon")).requireSuccess();

        assertThat(neighbour.waitFor()).isZero();
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void theSelfTestDoesNotStartOnAServerThatIsShortOfMemory() throws Exception {
        String facts = Files.readString(Path.of("/proc/meminfo"));
        Path file = directory.resolve("meminfo");
        Files.writeString(file, facts.replaceFirst("MemAvailable:.*", "MemAvailable: 204800 kB"));
        String script = "mount --bind \"$0\" /proc/meminfo && mount -t tmpfs none /sys/fs/cgroup && exec \"$@\"";
        List<String> words = new ArrayList<>(List.of("unshare", "--mount", "sh", "-c", script, file.toString()));
        words.addAll(command());

        ProcessResult ran = Commands.run(Map.of(), words);

        assertThat(ran.status()).isEqualTo(1);
        assertThat(ran.err()).contains("needs 600 MiB of memory, and only 200 are available");
    }

    @Test
    void aNamedCheckIsNotSkippedForLackOfItsProgram() throws Exception {
        String script = "for file in $(which -a restic); do mount --bind /dev/null $file; done; exec \"$@\"";
        List<String> words = new ArrayList<>(List.of("unshare", "--mount", "sh", "-c", script, "sh"));
        words.addAll(command("restic"));

        ProcessResult ran = Commands.run(Map.of(), words);

        assertThat(ran.status()).isEqualTo(1);
        assertThat(ran.err()).contains("apt-get install restic");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            volumes              | the checks are daemon, run,
            --format=yaml        | it must be table or json
            --timeout=0s         | it must be a positive duration
            --directory=/missing | there is no such directory
            --directory=/proc    | choose another --directory
            """)
    void badInputIsRefusedBeforeAnythingStarts(String argument, String message) throws Exception {
        ProcessResult ran = Commands.run(Map.of(), command(argument));

        assertThat(ran.status()).isNotZero();
        assertThat(ran.err()).contains(message);
        assertThat(ran.out()).isEmpty();
    }

    /// Returns the `panal selftest` command line. Resets SIGINT to the default action, because the child of a
    /// background test would inherit an ignored SIGINT.
    private List<String> command(String... arguments) throws IOException {
        List<String> words = new ArrayList<>(
                List.of("env", "--default-signal=INT", Distribution.launcher().toString()));
        words.addAll(List.of("selftest", "--timeout=3m", "--directory=" + directory));
        words.addAll(List.of(arguments));
        return words;
    }

    private Process start(String... arguments) throws IOException {
        return new ProcessBuilder(command(arguments)).redirectErrorStream(true).start();
    }

    private static void freezeContainers(Path run) throws IOException {
        Path ticks = run.resolve("node-1/data/volumes/idle/_data/ticks");
        Eventually.awaitMatch("a running container", () -> ticks, Files::exists);
        Freezer.of("/" + run.getFileName()).freeze();
    }

    private Path awaitRun() {
        return Eventually.awaitMatch("the run's directory", directory.toFile()::listFiles, runs -> runs.length == 1)[0]
                .toPath();
    }

    /// Lists the files, cgroups, mounts and processes that belong to a self-test run.
    private static String findLeftovers(Path run) {
        String script = """
                name=${RUN##*/}
                ls -d "$RUN" /sys/fs/cgroup/"$name" /sys/fs/cgroup/*/"$name"
                grep -l "$name" /proc/[0-9]*/mountinfo /proc/[0-9]*/cgroup
                pgrep -l -f "$name"
                """;
        return Commands.run(Map.of("RUN", run.toString()), List.of("sh", "-c", script))
                .out()
                .strip();
    }
}
