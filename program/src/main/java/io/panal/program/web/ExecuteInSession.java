package io.panal.program.web;

import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.client.session.CommandFailure;
import io.panal.client.session.StandardStreams;
import io.panal.web.play.PlaySession;
import io.panal.web.play.Playground;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// Implements `panal play exec`, which runs a command in a playground machine with the caller's stdin, stdout and
/// exit status.
record ExecuteInSession(Playground playground) implements Subcommand.Action {
    /// Returns the definition of `panal play exec` for the command line.
    static Subcommand command(Playground playground) {
        return new Subcommand.Leaf(
                PlayProgram.usage(
                        "exec",
                        "SESSION MACHINE COMMAND [ARG...]",
                        "Run a command in a machine",
                        "",
                        new CommandUsage.Arity(3, Integer.MAX_VALUE, true)),
                new ExecuteInSession(playground));
    }

    @Override
    public int run(Arguments arguments, Session session) throws CommandFailure, IOException {
        PlaySession chosen = SessionLookup.require(playground, arguments.operand(0));
        boolean hasTerminal = StandardStreams.isTerminal(0) && StandardStreams.isTerminal(1);
        List<String> words =
                arguments.operands().subList(2, arguments.operands().size());
        var command = new ArrayList<String>(chosen.enterCommand(chosen.machine(arguments.operand(1)), hasTerminal));
        // One argument is a shell line, such as `docker node ls` in quotes; several are a program and its
        // arguments.
        command.addAll(words.size() == 1 ? List.of("/bin/sh", "-c", words.getFirst()) : words);
        session.out().flush();
        return StandardStreams.runInForeground(command);
    }
}
