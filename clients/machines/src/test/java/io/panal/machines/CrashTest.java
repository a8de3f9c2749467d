package io.panal.machines;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.panal.kernel.testing.RequiresRoot;
import io.panal.machines.model.MachineName;
import io.panal.machines.model.MachineState;
import io.panal.machines.model.StepProgress;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Verifies that local machines recover from a killed creation, a crashed daemon, a host reboot and a corrupt
/// configuration file.
@RequiresRoot
class CrashTest {
    @ParameterizedTest(name = "killed at: {0}")
    @ValueSource(strings = {"Creating machine...", "(node1) Starting", "Checking connection"})
    void aKilledCreationIsListedWithAnErrorAndCanBeRetried(String step) throws Exception {
        try (var lab = Lab.open("10.231.10.1/24")) {
            killCreationAtStep(step, lab.storage);
            var name = MachineName.of("node1");
            var listing = lab.machines.listing(name, Duration.ofSeconds(1));
            assertThat(listing.state()).isIn(MachineState.ERROR, MachineState.RUNNING);
            assertThat(listing.error()).isNotEmpty();

            lab.create("node1");

            // Nothing of the creation is left, except the fake daemon's own output.
            assertThat(lab.machines.listing(name, Duration.ofSeconds(5)).error())
                    .isEqualTo("the disk is full");
            assertThat(lab.machines.require(name).address()).hasToString("10.231.10.100");
        }
        LeakChecks.assertNoLeftovers("10.231.10.0");
    }

    private static void killCreationAtStep(String step, Path storage) throws Exception {
        var creation = new ProcessBuilder(
                        System.getProperty("java.home") + "/bin/java",
                        "-cp",
                        System.getProperty("java.class.path"),
                        CreateForKill.class.getName(),
                        storage.toString(),
                        "node1",
                        "10.231.10.1/24",
                        step)
                .redirectErrorStream(true)
                .start();
        var output = new StringBuilder();
        try (var lines = new BufferedReader(new InputStreamReader(creation.getInputStream()))) {
            for (var line = lines.readLine(); line != null && !line.startsWith(step); line = lines.readLine()) {
                output.append(line).append('\n');
            }
            assertThat(creation.isAlive()).as(output.toString()).isTrue();
            creation.destroyForcibly().waitFor();
        }
    }

    @Test
    void aCrashedDaemonIsRestartedAndOrphanProcessesAreReaped() throws Exception {
        try (var lab = Lab.open("10.231.11.1/24")) {
            var name = lab.create("node1");
            lab.shell(name, "pkill -9 -f StandInDaemon");
            Eventually.assertEquals("2", () -> lab.shell(name, "wc -l </var/lib/panal/starts"));

            lab.shell(name, "(sleep 0.05 &) ; (sh -c 'exit 3' &)");
            Eventually.assertEquals("0", () -> lab.shell(name, "ps -eo stat | grep -c '^Z'"));
            assertThat(lab.shell(name, "cat /var/log/panal.log")).contains("the daemon ended with status 137");
        }
    }

    /// A delay of 8 s before the restart makes a node miss its heartbeats, so the swarm replaces its tasks.
    @Test
    void aDaemonThatRanForTenSecondsIsRestartedWithoutDelayAfterEarlierCrashes() throws Exception {
        try (var lab = Lab.open("10.231.61.1/24")) {
            var name = lab.create("node1");
            for (int crash = 0; crash < 4; crash++) {
                killDaemonAndAwaitRestart(lab, name);
            }
            Eventually.assertEquals(
                    "old enough",
                    () -> lab.shell(name, "[ $(ps -o etimes= -C java) -lt 10 ] && echo too young || echo old enough"));

            killDaemonAndAwaitRestart(lab, name);

            assertThat(lab.shell(name, "grep 'the daemon ended' /var/log/panal.log | tail -n 1"))
                    .endsWith("it starts again in 0 s");
        }
    }

    private static void killDaemonAndAwaitRestart(Lab lab, MachineName name) throws Exception {
        String countStarts = "wc -l </var/lib/panal/starts";
        int starts = Integer.parseInt(lab.shell(name, countStarts));
        lab.shell(name, "pkill -9 -x java");
        Eventually.assertEquals(Integer.toString(starts + 1), () -> lab.shell(name, countStarts));
    }

    @Test
    void aDaemonThatCannotStartIsRestartedWithGrowingDelays() throws Exception {
        try (var lab = Lab.open("10.231.62.1/24", List.of("/bin/sh", "-c", "exit 4"))) {
            assertThatThrownBy(() -> lab.create("node1")).hasMessageContaining("ended 3 times");

            String printDelays = "grep -o 'again in [0-9]*' /var/log/panal.log | head -n 4 | cut -d' ' -f3 | xargs";
            Eventually.assertEquals("0 1 2 4", () -> lab.shell(MachineName.of("node1"), printDelays));
        }
    }

    @Test
    void aDaemonThatCannotStartIsReportedWithItsLogAndTheMachineStays() throws Exception {
        try (var lab = Lab.open("10.231.12.1/24", List.of("/bin/sh", "-c", "echo no such luck; exit 4"))) {
            assertThatThrownBy(() -> lab.create("node1"))
                    .hasMessageContaining("ended 3 times")
                    .hasMessageContaining("no such luck")
                    .hasMessageContaining("panal machine rm node1");
            assertThat(lab.machines.state(MachineName.of("node1"))).isEqualTo(MachineState.RUNNING);
        }
        LeakChecks.assertNoLeftovers("10.231.12.0");
    }

    @Test
    void aHostThatLostItsRunDirectoryShowsTheMachineStoppedAndStartsIt() throws Exception {
        try (var lab = Lab.open("10.231.13.1/24")) {
            var name = lab.create("node1");
            // After a reboot there are files on disk, but no kernel objects, and nothing in /run.
            lab.machines.kill(name, StepProgress.silent());
            new ProcessBuilder("ip", "link", "delete", "panal-0ae70d00").start().waitFor();
            new ProcessBuilder("nft", "delete", "table", "ip", "panal_0ae70d00")
                    .start()
                    .waitFor();
            new ProcessBuilder("rm", "-rf", lab.site.runDirectory().toString())
                    .start()
                    .waitFor();

            assertThat(lab.machines.state(name)).isEqualTo(MachineState.STOPPED);
            lab.machines.start(name, StepProgress.silent());
            assertThat(lab.machines.state(name)).isEqualTo(MachineState.RUNNING);
        }
        LeakChecks.assertNoLeftovers("10.231.13.0");
    }

    @Test
    void anUnreadableConfigurationIsReportedAndCanBeRemoved() throws Exception {
        try (var lab = Lab.open("10.231.14.1/24")) {
            var name = lab.create("node1");
            Files.writeString(lab.storage.resolve("machines/node1/config.json"), "{\"Name\": ");
            var listing = lab.machines.listing(name, Duration.ofSeconds(1));
            assertThat(listing.state()).isEqualTo(MachineState.ERROR);
            assertThat(listing.error()).contains("cannot be read", "panal machine rm -f node1");
        }
        LeakChecks.assertNoLeftovers("10.231.14.0");
    }
}
