package io.panal.cli.machine;

import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage.Arity;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.client.session.CommandFailure;
import io.panal.machines.model.MachineState;
import java.io.IOException;

/// Implements `machine config`, which prints the docker client options for connecting to a machine.
final class ConfigCommand implements Subcommand.Action {
    private ConfigCommand() {}

    /// Returns the command `machine config`, which prints the docker client options for a machine.
    static Subcommand command() {
        return new Subcommand.Leaf(
                Storages.usage("config", "[OPTIONS] [NAME]", "Print the connection config for machine", "", Arity.ANY),
                new ConfigCommand());
    }

    @Override
    public int run(Arguments arguments, Session session) throws CommandFailure, IOException {
        var machines = Storages.open(arguments, session);
        var name = Storages.selectMachine(arguments, machines);
        if (machines.state(name) != MachineState.RUNNING) {
            throw CommandFailure.because("Error checking TLS connection: Host is not running");
        }
        var certificates = machines.certificates(name);
        session.out().print("""
                        --tlsverify
                        --tlscacert="%1$s/ca.pem"
                        --tlscert="%1$s/cert.pem"
                        --tlskey="%1$s/key.pem"
                        -H=%2$s
                        """.formatted(certificates, machines.require(name).url()));
        return 0;
    }
}
