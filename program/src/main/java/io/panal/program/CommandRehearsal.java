package io.panal.program;

import io.panal.cli.CommandWarmUp;
import io.panal.cli.machine.MachineRehearsal;
import java.io.IOException;

/// Runs commands once after a build, so that the class cache contains their classes.
///
/// Each start loads all classes of a cache, so the docker commands have their own, without the classes for
/// machines.
public final class CommandRehearsal {
    private CommandRehearsal() {}

    /// @param args `machine` to include the commands for machines, TLS and compose files
    public static void main(String[] args) throws IOException {
        CommandWarmUp.run(Main.commands());
        if (args.length > 0) {
            MachineRehearsal.run();
            CommandWarmUp.runComposeCommands(Main.commands());
        }
    }
}
