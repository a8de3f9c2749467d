package io.panal.program;

import io.panal.cli.CommandWarmUp;
import io.panal.cli.command.Subcommand;
import io.panal.cli.machine.MachineRehearsal;
import io.panal.machines.MachineWarmUp;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/// Runs CLI commands once after a build, as the training run for the JVM's class cache.
///
/// Each start loads all classes of a cache, so the docker commands have a separate cache without the classes for
/// machines.
public final class CommandRehearsal {
    private CommandRehearsal() {}

    /// Runs CLI commands as a training run, so that the JVM's class cache contains their classes.
    ///
    /// @param args `tls DIRECTORY` for docker's commands, also over TLS; `certificates DIRECTORY` only to fill that
    ///     directory, so that the classes which issue certificates stay out of that cache; `machine` to include
    ///     the commands for machines and compose files; `client` for the same in the standalone client
    public static void main(String[] args) throws IOException {
        String mode = args[0];
        if (mode.equals("certificates")) {
            MachineWarmUp.run(Path.of(args[1]));
            return;
        }
        List<Subcommand> commands = mode.equals("client") ? ClientMain.commands() : Main.commands();
        // Each command reads the environment, but the rehearsed ones are given theirs.
        var _ = System.getenv();
        CommandWarmUp.run(commands);
        if (mode.equals("tls")) {
            CommandWarmUp.runOverTls(Path.of(args[1]));
        } else {
            MachineRehearsal.run();
            CommandWarmUp.runComposeCommands(commands);
        }
    }
}
