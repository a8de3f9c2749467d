package io.panal.cli.stack;

import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.client.session.CommandFailure;
import io.panal.client.stack.Yaml;
import io.panal.compose.stack.StackPlan;
import java.io.IOException;
import java.util.Optional;

/// Implements `stack config`, which prints the merged compose files with each key in the long syntax.
final class StackConfig implements Subcommand.Action {
    private static final CommandUsage USAGE = CommandUsage.of(
            "panal stack config",
            "[OPTIONS] [STACK]",
            "Show the final compose file, after merging files and replacing variables",
            StackFile.OPTIONS + "-q, --quiet   Only check whether it can be deployed\n",
            new CommandUsage.Arity(0, 1, false));

    private StackConfig() {}

    static Subcommand command() {
        return new Subcommand.Leaf(USAGE, new StackConfig());
    }

    @Override
    public int run(Arguments arguments, Session session) throws CommandFailure, IOException {
        StackFile file = StackFile.read(arguments, session, false);
        if (!arguments.isOn("quiet")) {
            session.out().print(Yaml.serialize(file.read().project(), session.hidden()::occursIn));
        }
        // A valid file may still contain keys that a swarm cannot honour; report them here too.
        StackPlan _ = file.plan(session, Optional.empty());
        return 0;
    }
}
