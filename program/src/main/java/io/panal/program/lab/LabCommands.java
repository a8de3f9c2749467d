package io.panal.program.lab;

import io.panal.cli.Cli;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.cli.machine.MachineCommand;
import io.panal.client.session.CommandFailure;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Runs Panal's CLI commands inside this process for the lab, on this host or against a machine's daemon.
final class LabCommands {
    /// The subcommands that the lab's in-process CLI needs besides the docker commands.
    private static final List<Subcommand> EXTRA_COMMANDS = List.of(MachineCommand.command());

    /// The result of a finished command.
    ///
    /// @param status the exit status
    /// @param output the interleaved stdout and stderr
    record CommandResult(int status, String output) {
        boolean isSuccess() {
            return status == 0;
        }
    }

    private LabCommands() {}

    /// Runs `panal machine ...` on this host, with the lab's storage path.
    static CommandResult machine(LabSettings site, List<String> words) {
        List<String> line = new java.util.ArrayList<>(List.of("machine"));
        line.addAll(words);
        line.addAll(List.of("--storage-path", site.storage().toString()));
        return run(site, line, Map.of());
    }

    /// Runs a docker command against a machine's daemon, over TLS.
    static CommandResult docker(LabSettings site, String machine, String address, String... words) {
        return run(
                site,
                List.of(words),
                Map.of(
                        "DOCKER_HOST",
                        "tcp://%s:2376".formatted(address),
                        "DOCKER_TLS_VERIFY",
                        "1",
                        "DOCKER_CERT_PATH",
                        site.storage().resolve("machines").resolve(machine).toString()));
    }

    /// Returns the output of a command that must have succeeded.
    ///
    /// @param description the description of the step, for the error message
    /// @throws CommandFailure if the exit status is not 0
    static String requireSuccess(CommandResult result, String description) throws CommandFailure {
        if (!result.isSuccess()) {
            throw CommandFailure.because(
                    "%s failed:\n%s".formatted(description, result.output().strip()));
        }
        return result.output();
    }

    /// Runs a `panal` command in this process with extra environment variables, and captures the output.
    private static CommandResult run(LabSettings site, List<String> words, Map<String, String> environment) {
        Map<String, String> all = new TreeMap<>(System.getenv());
        all.put("PANAL_HOME", site.home().toString());
        all.putAll(environment);
        var bytes = new ByteArrayOutputStream();
        var print = new PrintStream(bytes, true, StandardCharsets.UTF_8);
        int status = new Cli(EXTRA_COMMANDS)
                .run(words, all, new Session.Streams(InputStream.nullInputStream(), print, print, false));
        return new CommandResult(status, bytes.toString(StandardCharsets.UTF_8));
    }
}
