package io.panal.program;

import io.panal.cli.Cli;
import java.util.List;

/// The entry point of the standalone client, which lacks the commands that need Linux or root.
public final class ClientMain {
    private ClientMain() {}

    /// Runs one client command, and exits with the command's status.
    public static void main(String[] args) {
        System.exit(new Cli(List.of()).run(args));
    }
}
