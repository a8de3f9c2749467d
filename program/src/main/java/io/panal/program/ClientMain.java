package io.panal.program;

import io.panal.cli.Cli;
import io.panal.cli.command.Subcommand;
import java.util.List;

/// The entry point of the standalone client, which lacks the commands that need Linux or root.
public final class ClientMain {
    private ClientMain() {}

    /// Runs one client command, and exits with the command's status.
    public static void main(String[] args) {
        System.exit(new Cli(commands()).run(args));
    }

    /// Returns the commands that the standalone client has besides those of the module `cli`.
    static List<Subcommand> commands() {
        return List.of(DashboardCommand.command());
    }
}
