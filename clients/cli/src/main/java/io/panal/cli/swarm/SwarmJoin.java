package io.panal.cli.swarm;

import io.panal.api.request.Operation;
import io.panal.api.text.Utf8;
import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.client.json.JsonObject;
import io.panal.client.session.CommandFailure;
import java.io.IOException;
import java.util.List;

/// Implements `swarm join`, which adds this node to a swarm as a worker or manager.
final class SwarmJoin implements Subcommand.Action {
    private static final CommandUsage USAGE = CommandUsage.of(
            "panal swarm join",
            "[OPTIONS] HOST:PORT",
            "Join a swarm as a node and/or manager",
            """
            --advertise-addr string   Advertised address (format: "<ip|interface>[:port]")
            --availability string   Availability of the node ("active", "pause", "drain") (default "active")
            --data-path-addr string   Address or interface to use for data path traffic (format: "<ip|interface>")
            --listen-addr node-addr   Listen address (format: "<ip|interface>[:port]") (default 0.0.0.0:2377)
            --token string   Token for entry into the swarm
            """,
            CommandUsage.Arity.ONE);

    private SwarmJoin() {}

    static Subcommand command() {
        return new Subcommand.Leaf(USAGE, new SwarmJoin());
    }

    @Override
    public int run(Arguments arguments, Session session) throws CommandFailure, IOException {
        JsonObject request = JsonObject.empty()
                .put("ListenAddr", SwarmOptions.listenAddress(arguments))
                .put("AdvertiseAddr", arguments.text("advertise-addr"))
                .put("DataPathAddr", arguments.text("data-path-addr"))
                .put("RemoteAddrs", List.of(arguments.operand(0)))
                .put("JoinToken", readToken(arguments, session))
                .put("Availability", SwarmOptions.availability(arguments));
        session.engine().post(Operation.SWARM_JOIN, request.map());
        boolean manager = session.engine().info().swarm().isManager();
        session.out().println("This node joined a swarm as a " + (manager ? "manager." : "worker."));
        return 0;
    }

    /// Returns the join token from `--token`, or from stdin for `-`, because users of a host can see each other's
    /// command lines.
    private static String readToken(Arguments arguments, Session session) throws IOException {
        String token = arguments.text("token");
        return token.equals("-")
                ? Utf8.decode(session.in().readAllBytes(), "standard input", IOException::new)
                        .strip()
                : token;
    }
}
