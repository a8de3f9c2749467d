package io.panal.cli.machine;

import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage.Arity;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.client.session.CommandFailure;
import io.panal.machines.model.MachineState;
import java.io.IOException;

/// Implements `machine active`, which prints the machine that `DOCKER_HOST` points to.
final class ActiveCommand implements Subcommand.Action {
    /// The option definitions and help of `machine active`.
    private static final String OPTIONS = """
            -t, --timeout int   Timeout in seconds, default to 10s (accepted, not used)
            """;

    private ActiveCommand() {}

    /// Returns the command `machine active`, which prints the machine that `DOCKER_HOST` points to.
    static Subcommand command() {
        return new Subcommand.Leaf(
                Storages.usage("active", "[OPTIONS]", "Print which machine is active", OPTIONS, Arity.ANY),
                new ActiveCommand());
    }

    @Override
    public int run(Arguments arguments, Session session) throws CommandFailure, IOException {
        if (!arguments.operands().isEmpty()) {
            throw CommandFailure.because("Error: Too many arguments given");
        }
        var machines = Storages.open(arguments, session);
        for (var name : machines.names()) {
            var isActive = machines.state(name) == MachineState.RUNNING
                    && machines.require(name).url().equals(session.variable("DOCKER_HOST"));
            if (isActive) {
                session.out().println(name);
                return 0;
            }
        }
        throw CommandFailure.because("No active host found");
    }
}
