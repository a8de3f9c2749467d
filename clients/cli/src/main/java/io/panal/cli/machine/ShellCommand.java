package io.panal.cli.machine;

import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage.Arity;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.client.session.CommandFailure;
import io.panal.client.session.StandardStreams;
import java.io.IOException;
import java.util.List;

/// Implements `machine ssh`, which opens a root shell in a machine, or runs one command and returns the exit
/// status.
///
/// Namespace-based machines need neither an SSH server nor keys: any user who can run this command is already root
/// on the host.
final class ShellCommand implements Subcommand.Action {
    /// The script that starts a login shell: Bash if installed, like root's login shell, or else `sh`.
    private static final String LOGIN_SCRIPT = "[ -x /bin/bash ] && exec /bin/bash -l; exec /bin/sh -l";
    /// The script that runs the command in `$1` with Bash if installed, or else with `sh`.
    private static final String RUN_SCRIPT = "[ -x /bin/bash ] && exec /bin/bash -c \"$1\"; exec /bin/sh -c \"$1\"";

    private ShellCommand() {}

    /// Returns the command `machine ssh`.
    static Subcommand command() {
        return new Subcommand.Leaf(
                Storages.usage(
                        "ssh",
                        "[OPTIONS] [NAME] [COMMAND...]",
                        "Log into or run a command on a machine",
                        "",
                        new Arity(0, Integer.MAX_VALUE, true)),
                new ShellCommand());
    }

    @Override
    public int run(Arguments arguments, Session session) throws CommandFailure, IOException {
        var machines = Storages.open(arguments, session);
        var operands = arguments.operands();
        var name = operands.isEmpty()
                ? Storages.selectMachine(arguments, machines)
                : Storages.requireExisting(operands.getFirst(), machines);
        var words = operands.subList(Math.min(1, operands.size()), operands.size());
        if (!words.isEmpty() && words.getFirst().equals("--")) {
            words = words.subList(1, words.size());
        }
        var terminal = StandardStreams.isTerminal(0) && StandardStreams.isTerminal(1);
        var type = session.variable("TERM");
        var environment = terminal ? List.of("TERM=" + (type.isEmpty() ? "xterm" : type)) : List.<String>of();
        var command = machines.command(
                name,
                terminal,
                environment,
                words.isEmpty()
                        ? List.of("/bin/sh", "-c", LOGIN_SCRIPT)
                        : List.of("/bin/sh", "-c", RUN_SCRIPT, "ssh", String.join(" ", words)));
        session.out().flush();
        return StandardStreams.runInForeground(command);
    }
}
