package io.panal.program;

import io.panal.cli.Cli;
import io.panal.cli.command.Subcommand;
import io.panal.cli.machine.MachineCommand;
import io.panal.program.lab.LabCommand;
import io.panal.program.selftest.SelfTestCommand;
import java.util.List;

/// The entry point of the program `panal`.
public final class Main {
    private Main() {}

    /// Runs one command, and exits with the command's status.
    public static void main(String[] args) {
        int exitCode = new Cli(commands()).run(args);
        if (args.length > 0 && args[0].equals("daemon")) {
            System.exit(exitCode);
        }
        // The command has finished. An orderly exit would first initialise logging.
        Runtime.getRuntime().halt(exitCode);
    }

    /// Returns the commands that the full program adds to the client, such as `daemon` and `machine`.
    static List<Subcommand> commands() {
        return List.of(
                MachineCommand.command(),
                DaemonCommand.command(),
                SelfTestCommand.command(),
                LabCommand.command(),
                PlayCommand.command(),
                DashboardCommand.command(),
                SimulateCommand.command());
    }
}
