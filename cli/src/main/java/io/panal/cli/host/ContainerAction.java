package io.panal.cli.host;

import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.OneByOne;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.client.engine.RequestPath;
import io.panal.client.session.CommandFailure;
import java.io.IOException;
import java.util.List;

/// `container start`, `stop`, `restart` and `kill`.
record ContainerAction(String verb) implements Subcommand.Action {
    /// @param path `panal container stop`, or the short form `panal stop`
    static Subcommand command(String path) {
        String verb = path.substring(path.lastIndexOf(' ') + 1);
        String options = switch (verb) {
            case "kill" -> "-s, --signal string   Signal to send to the container\n";
            case "start" -> "";
            default -> """
                            -s, --signal string   Signal to send to the container
                            -t, --timeout int   Seconds to wait before killing the container
                            """;
        };
        String summary = switch (verb) {
            case "kill" -> "Kill one or more running containers";
            case "restart" -> "Restart one or more containers";
            case "start" -> "Start one or more stopped containers";
            default -> "Stop one or more running containers";
        };
        CommandUsage usage = new CommandUsage(
                path,
                (options.isEmpty() ? "" : "[OPTIONS] ") + "CONTAINER [CONTAINER...]",
                summary,
                List.of("panal container " + verb, "panal " + verb),
                options,
                CommandUsage.Arity.SOME);
        return new Subcommand.Leaf(usage, new ContainerAction(verb));
    }

    @Override
    public int run(Arguments arguments, Session session) throws CommandFailure, IOException {
        return OneByOne.run(arguments.operands(), reference -> {
            RequestPath query = RequestPath.of("/containers/", reference, "/" + verb);
            if (arguments.has("signal")) {
                query.with("signal", arguments.text("signal"));
            }
            if (arguments.has("timeout")) {
                query.with("t", arguments.text("timeout"));
            }
            session.engine().post(query.toString(), null);
            session.out().println(reference);
        });
    }
}
