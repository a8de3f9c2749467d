package io.panal.program;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.machines.model.MachineSite;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests that `setup/clean-run`, the wrapper with which `./test` runs tests, removes all leftovers of a run. A
/// shell script replaces the tests, and creates the resources of a local machine.
class CleanRunTest {
    private static final String FAKE_TESTS_SCRIPT = """
            set -e
            storage=$(mktemp -d /var/tmp/panal-it-${PANAL_TEST_RUN}XXXX)
            echo $storage
            read -r key
            ip link add panal-$1 type bridge
            ip link set dev panal-$1 alias "panal machines in $storage"
            nft add table ip panal_$1
            mkdir /run/$key $storage/disk
            mount -t tmpfs disk $storage/disk
            machine=$(setsid sleep 600 </dev/null >/dev/null 2>&1 & echo $!)
            group=/sys/fs/cgroup/$key/one
            [ ! -d /sys/fs/cgroup/freezer ] || group=/sys/fs/cgroup/freezer/$key/one
            mkdir -p $group
            echo $machine >$group/cgroup.procs
            [ ! -e $group/freezer.state ] || echo FROZEN >$group/freezer.state
            echo $machine $PPID $group
            read -r _
            """;

    private static Run other;

    /// A running `setup/clean-run` process and the resources created inside the run.
    ///
    /// @param files the resources of the run that are visible as paths
    private record Run(Process process, String hex, String keeper, List<Path> files) {
        static Run start(String hex) throws IOException {
            Process process = new ProcessBuilder(
                            "setsid", "../setup/clean-run", "sh", "-c", FAKE_TESTS_SCRIPT, "sh", hex)
                    .redirectError(ProcessBuilder.Redirect.INHERIT)
                    .start();
            Path storage = Path.of(process.inputReader().readLine());
            MachineSite site = MachineSite.forInstallation(storage, storage);
            process.getOutputStream().write((site.key() + "\n").getBytes(StandardCharsets.UTF_8));
            process.getOutputStream().flush();
            String[] made = process.inputReader().readLine().split(" ");
            List<Path> files = List.of(
                    storage,
                    site.runDirectory(),
                    Path.of("/proc", made[0], "cwd"),
                    Path.of(made[2]).getParent(),
                    Path.of("/sys/class/net/panal-" + hex));
            return new Run(process, hex, made[1], files);
        }

        List<String> leftovers() {
            return Stream.concat(
                            files.stream().filter(Files::exists).map(Path::toString),
                            shell("nft list tables").lines().filter(table -> table.endsWith(hex)))
                    .toList();
        }
    }

    @BeforeAll
    static void startAnotherRun() throws IOException {
        other = Run.start("c6120000");
    }

    @AfterAll
    static void anEndedRunLeavesNothingAndHasItsCommandsStatus() throws Exception {
        other.process().getOutputStream().close();
        assertThat(other.process().waitFor()).isEqualTo(1);
        assertThat(other.leftovers()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "kill -TERM SCRIPT",
                "kill -KILL SCRIPT",
                "kill -KILL -SCRIPT",
                "kill -KILL KEEPER -SCRIPT; flock LOCK true; ../setup/clean-run true"
            })
    void aKilledRunLeavesNothingAndSparesOtherRuns(String kill) throws Exception {
        Run run = Run.start("c6120100");
        assertThat(run.leftovers()).hasSize(6);

        shell(kill.replace("SCRIPT", Long.toString(run.process().pid()))
                .replace("KEEPER", run.keeper())
                .replace("LOCK", run.files().getFirst().toString().replaceFirst("\\w+$", "lock")));

        assertThat(DaemonProcess.awaitCondition(() -> run.leftovers().isEmpty()))
                .as(() -> "left: " + run.leftovers())
                .isTrue();
        assertThat(other.leftovers()).hasSize(6);
    }

    private static String shell(String script) {
        try {
            Process shell = new ProcessBuilder("sh", "-c", script).start();
            return new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}
