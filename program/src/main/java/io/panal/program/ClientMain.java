package io.panal.program;

import io.panal.cli.Cli;
import java.util.List;

/// The client alone, without the commands that need Linux or root.
public final class ClientMain {
    private ClientMain() {}

    public static void main(String[] args) {
        System.exit(new Cli(List.of()).run(args));
    }
}
