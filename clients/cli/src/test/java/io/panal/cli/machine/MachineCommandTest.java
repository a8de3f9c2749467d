package io.panal.cli.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.cli.Cli;
import io.panal.cli.command.Session.Streams;
import io.panal.kernel.testing.RequiresRoot;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests the options, help and error messages of `panal machine`, without creating machines.
class MachineCommandTest {
    @TempDir
    Path storage;

    /// The exit code, stdout and stderr of one command.
    private record RunResult(int exit, String out, String err) {}

    private RunResult runMachineCommand(String line) {
        var words = new ArrayList<>(List.of("machine"));
        words.addAll(line.isEmpty() ? List.of() : List.of(line.split(" ")));
        var out = new ByteArrayOutputStream();
        var err = new ByteArrayOutputStream();
        var exit = new Cli(List.of(MachineCommand.command()))
                .run(
                        words,
                        Map.of(
                                "PANAL_HOME",
                                "/nowhere",
                                "MACHINE_STORAGE_PATH",
                                storage.toString(),
                                "SHELL",
                                "/bin/sh"),
                        new Streams(InputStream.nullInputStream(), new PrintStream(out), new PrintStream(err), false));
        return new RunResult(exit, out.toString(), err.toString());
    }

    @ParameterizedTest(name = "machine {0}: {1}")
    @CsvSource(delimiter = '|', textBlock = """
            create                  | Error: No machine name specified
            create a_b              | Error creating machine: Invalid hostname specified. Allowed hostname chars are: 0-9a-zA-Z . -
            create --memory x m     | Error creating machine: invalid value "x" for memory: megabytes, or a size such as 512m or 2g
            create --engine-opt bip=1 m | --engine-opt bip: a machine's engine supports only insecure-registry, label, registry-mirror
            create --cidr 1.2.3 m   | Error creating machine: invalid CIDR address: 1.2.3
            create -d generic m     | Error creating machine: generic driver requires the --generic-ip-address option
            create -d generic --generic-ip-address 10.0.0.5 a b | Error: the driver generic needs exactly one machine name
            create -d generic --generic-ip-address ::1 m | Error creating machine: --generic-ip-address ::1: only IPv4 addresses are supported
            create -d generic --generic-ip-address 10.0.0.5 --generic-ssh-key /no/key m | Error creating machine: --generic-ssh-key: no file /no/key can be read
            create -d generic --memory 2g m | --memory: the driver generic cannot change an existing server's hardware
            create --generic-ip-address 10.0.0.5 m | --generic-ip-address: this option belongs to the driver generic: add --driver generic
            create --qemu-image /dev/null m | --qemu-image: this option belongs to the driver qemu: add --driver qemu
            create --panal-package /dev/null m | --panal-package: a machine of namespaces always runs this host's Panal
            create -d qemu --qemu-image /no/disk m | Error creating machine: --qemu-image: no file /no/disk can be read
            rm                      | Error: Expected to get one or more machine names as arguments
            rm -y m                 | Error removing host "m": Docker machine "m" does not exist. Use "panal machine ls" to list machines. Use "panal machine create" to add a new one.
            stop m                  | Docker machine "m" does not exist. Use "panal machine ls" to list machines. Use "panal machine create" to add a new one.
            ssh m true              | Docker machine "m" does not exist. Use "panal machine ls" to list machines. Use "panal machine create" to add a new one.
            ip                      | Error: No machine name(s) specified and no "default" machine exists
            env                     | Error: No machine name(s) specified and no "default" machine exists
            env -u m                | Error: Expected no machine name when the -u flag is present
            env a b                 | Error: Expected one machine name as an argument
            active m                | Error: Too many arguments given
            active                  | No active host found
            scp a                   | Error: Improper number of arguments
            ls --filter x           | Unsupported filter syntax.
            """)
    @RequiresRoot
    void aUsageErrorHasDockerMachinesMessage(String line, String error) {
        var result = runMachineCommand(line);
        assertThat(result.err()).isEqualTo(error + "\n");
        assertThat(result.exit()).isEqualTo(1);
    }

    @Test
    void createHelpShowsEachOptionBesideItsDescription() {
        assertThat(runMachineCommand("create --help").out().lines())
                .anyMatch(line -> line.matches(" +--cidr string +Network of .*"))
                .noneMatch(line -> line.endsWith(" "));
    }

    @Test
    void theVirtualBoxDriverIsAcceptedWithANotice() {
        var result = runMachineCommand("create --driver virtualbox --virtualbox-cpu-count 1 not_a_host_name");
        assertThat(result.exit()).isEqualTo(1);
        assertThat(result.err())
                .contains("Panal creates a machine of namespaces instead")
                .contains("Error creating machine: ");
    }

    @Test
    void anUnknownDriverErrorSuggestsTheLocalDriver() {
        assertThat(runMachineCommand("create -d hyperfoo m").err())
                .startsWith("Error loading driver \"hyperfoo\": Driver \"hyperfoo\" not found.")
                .endsWith("panal machine create --driver local m\n");
    }

    @Test
    @RequiresRoot
    void anEmptyStorageListsNothingAndIsNotMade() {
        var missing = storage.resolve("missing");
        var result = runMachineCommand("-s " + missing + " ls");
        assertThat(result.out()).isEqualTo("NAME   ACTIVE   DRIVER   STATE   URL   SWARM   DOCKER   ERRORS\n");
        assertThat(runMachineCommand("ls -q --storage-path " + missing).out()).isEmpty();
        assertThat(missing).doesNotExist();
    }

    @Test
    void variablesAreUnsetInTheOrderTheyAreSet() {
        assertThat(runMachineCommand("env -u --shell bash").out()).isEqualTo("""
                unset DOCKER_TLS_VERIFY
                unset DOCKER_HOST
                unset DOCKER_CERT_PATH
                unset DOCKER_MACHINE_NAME
                # Run this command to configure your shell:\s
                # eval $(panal machine env --shell bash -u)
                """);
    }

    @Test
    void ignoredFlagsAreAcceptedWithAWarning() {
        var result = runMachineCommand("create --swarm --virtualbox-ui-type gui --engine-storage-driver aufs a_b");
        assertThat(result.err())
                .contains("Warning: --swarm has no effect: classic Swarm no longer exists.")
                .contains("Warning: --engine-storage-driver has no effect: Panal's daemon has no such setting")
                .contains("Warning: --virtualbox-ui-type has no effect: a local machine has no virtual hardware");
    }

    @Test
    void everyCommandHasHelp() {
        for (var line : runMachineCommand("")
                .out()
                .lines()
                .filter(line -> line.startsWith("  "))
                .toList()) {
            var name = line.strip().split(" ")[0];
            var help = runMachineCommand(name + " --help");
            assertThat(help.exit()).isZero();
            assertThat(help.out()).startsWith("Usage:  panal machine " + name);
            assertThat(runMachineCommand("help " + name)).isEqualTo(help);
        }
    }
}
