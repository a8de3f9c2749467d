package io.panal.program;

import io.panal.cli.CommandWarmUp;
import io.panal.cli.machine.MachineRehearsal;
import java.io.IOException;

/// Runs CLI commands once after a build, as the training run for the JVM's class cache.
///
/// Each start loads all classes of a cache, so the docker commands have a separate cache without the classes for
/// machines.
public final class CommandRehearsal {
    private CommandRehearsal() {}

    /// Runs CLI commands as a training run, so that the JVM's class cache contains their classes.
    ///
    /// @param args the argument `machine` to include the commands for machines, TLS and compose files
    public static void main(String[] args) throws IOException {
        CommandWarmUp.run(Main.commands());
        if (args.length > 0) {
            MachineRehearsal.run();
            CommandWarmUp.runComposeCommands(Main.commands());
        }
    }
}
