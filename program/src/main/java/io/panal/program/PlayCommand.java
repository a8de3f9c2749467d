package io.panal.program;

import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.client.session.CommandFailure;
import io.panal.program.web.PlayProgram;
import java.io.IOException;

/// Declares `panal play`, which starts the playground in the browser. The playground's classes are loaded only
/// when the command runs.
final class PlayCommand implements Subcommand.Action {
    /// The help text that also declares the flags of `panal play`.
    private static final String OPTIONS = """
            --cpus string        Cores that all machines of a session may use together (default all)
            --directory string   Directory of the sessions (default "/var/lib/panal-play")
            --disk-size string   Disk of each machine in MB, or with a unit (default "8g")
            --duration duration   Time until a session ends, such as 90m (default "4h")
            --forwarded          Browsers come through a port that is forwarded from their own 127.0.0.1: use no TLS
            --lessons string     Directory with your own courses in Killercoda's format
            --listen string      Address of the server; with TLS if other hosts can reach it (default "127.0.0.1:8880")
            --machines uint      Maximum number of machines in a session (default 5)
            --memory string      Memory that all machines of a session may use together, such as 4g (default all)
            --ports string       Ports of this host that lead to published ports, such as 8881-8899 (default any)
            --sessions uint      Maximum number of sessions of one student (default 2)
            --tlscert string     Certificate of the server (default a self-signed one)
            --tlskey string      Key of that certificate
            """;

    private static final String SUMMARY = "Start a playground in the browser, with machines to learn Swarm";

    private PlayCommand() {}

    /// Returns the definition of `panal play` for the command line.
    static Subcommand command() {
        return new Subcommand.Leaf(
                CommandUsage.of(
                        "panal play",
                        "[OPTIONS] [create|ls|exec|cp|rm]",
                        SUMMARY,
                        OPTIONS,
                        new CommandUsage.Arity(0, Integer.MAX_VALUE, true)),
                new PlayCommand());
    }

    @Override
    public int run(Arguments arguments, Session session) throws CommandFailure, IOException {
        return PlayProgram.run(arguments, session);
    }
}
