package io.panal.program;

import io.panal.cli.CommandWarmUp;
import io.panal.cli.command.Subcommand;
import io.panal.cli.machine.MachineRehearsal;
import java.io.IOException;
import java.util.List;

/// Runs CLI commands once after a build, as the training run for the JVM's class cache.
///
/// Each start loads all classes of a cache, so the docker commands have a separate cache without the classes for
/// machines.
public final class CommandRehearsal {
    private CommandRehearsal() {}

    /// Runs CLI commands as a training run, so that the JVM's class cache contains their classes.
    ///
    /// @param args the argument `machine` to include the commands for machines, TLS and compose files; `client`
    ///     for the same in the standalone client
    public static void main(String[] args) throws IOException {
        List<Subcommand> commands = List.of(args).contains("client") ? ClientMain.commands() : Main.commands();
        CommandWarmUp.run(commands);
        if (args.length > 0) {
            MachineRehearsal.run();
            CommandWarmUp.runComposeCommands(commands);
        }
    }
}
