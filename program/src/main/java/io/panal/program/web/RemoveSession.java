package io.panal.program.web;

import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.client.session.CommandFailure;
import io.panal.web.play.PlaySession;
import io.panal.web.play.Playground;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// Implements `panal play rm`, which closes playground sessions and removes the sessions' machines and networks.
record RemoveSession(Playground playground) implements Subcommand.Action {
    /// Returns the definition of `panal play rm` for the command line.
    static Subcommand command(Playground playground) {
        return new Subcommand.Leaf(
                PlayProgram.usage(
                        "rm",
                        "[OPTIONS] SESSION [SESSION...]",
                        "Close sessions and remove their machines",
                        "-a, --all   Close all sessions\n",
                        CommandUsage.Arity.ANY),
                new RemoveSession(playground));
    }

    @Override
    public int run(Arguments arguments, Session session) throws CommandFailure, IOException {
        List<PlaySession> chosen = new ArrayList<>();
        if (arguments.isOn("all")) {
            chosen.addAll(playground.all());
        } else if (arguments.operands().isEmpty()) {
            throw CommandFailure.because("name a session, or pass --all: panal play ls lists all sessions");
        }
        for (String text : arguments.operands()) {
            chosen.add(SessionLookup.require(playground, text));
        }
        for (PlaySession playSession : chosen) {
            playground.close(playSession);
            session.out().println(playSession.record().number());
        }
        return 0;
    }
}
