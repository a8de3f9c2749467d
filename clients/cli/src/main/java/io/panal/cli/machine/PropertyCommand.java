package io.panal.cli.machine;

import io.panal.api.codec.Release;
import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage.Arity;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.client.session.CommandFailure;
import io.panal.machines.Machines;
import io.panal.machines.model.MachineFailure;
import io.panal.machines.model.MachineName;
import io.panal.machines.model.MachineState;
import java.io.IOException;
import java.time.Duration;

/// Implements `machine ip`, `status`, `url` and `version`, which print one line per machine.
final class PropertyCommand implements Subcommand.Action {
    /// The argument part of the usage line, shared by `machine ip`, `status`, `url` and `version`.
    private static final String NAMES = "[OPTIONS] [NAME...]";
    /// Limits how long `machine version` waits for a machine's daemon.
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /// Reads the value to print for each machine, such as the IP address.
    private final Property property;

    private PropertyCommand(Property property) {
        this.property = property;
    }

    /// Reads one printable property of a machine, such as the IP address.
    @FunctionalInterface
    private interface Property {
        /// Returns the property's value for the named machine.
        String read(MachineName name, Machines machines) throws IOException;
    }

    /// Returns the command `machine ip`.
    static Subcommand address() {
        return command(
                "ip",
                "Get the IP address of a machine",
                (name, machines) ->
                        requireRunning(name, machines).require(name).address().toString());
    }

    /// Returns the command `machine status`.
    static Subcommand status() {
        return command(
                "status",
                "Get the status of a machine",
                (name, machines) -> machines.state(name).text());
    }

    /// Returns the command `machine url`, which prints the address of a machine's Engine API.
    static Subcommand url() {
        return command(
                "url",
                "Get the URL of a machine",
                (name, machines) -> requireRunning(name, machines).require(name).url());
    }

    /// Returns the command `machine version`, which prints each named machine's engine version, or Panal's own
    /// version without a name.
    static Subcommand version() {
        var ofEngine = new PropertyCommand((name, machines) -> requireRunning(name, machines)
                .queryEngine(machines.require(name), TIMEOUT)
                .version());
        return new Subcommand.Leaf(
                Storages.usage(
                        "version", NAMES, "Show the version, or the version of a machine's engine", "", Arity.ANY),
                (arguments, session) -> {
                    if (arguments.operands().isEmpty()) {
                        session.out().println("panal machine version " + Release.CURRENT);
                        return 0;
                    }
                    return ofEngine.run(arguments, session);
                });
    }

    /// Defines a `machine` subcommand that prints one property of each named machine.
    private static Subcommand command(String name, String summary, Property property) {
        return new Subcommand.Leaf(Storages.usage(name, NAMES, summary, "", Arity.ANY), new PropertyCommand(property));
    }

    @Override
    public int run(Arguments arguments, Session session) throws CommandFailure, IOException {
        var machines = Storages.open(arguments, session);
        for (var name : Storages.selectMachines(arguments, machines)) {
            session.out().println(property.read(name, machines));
        }
        return 0;
    }

    /// Throws unless the named machine is running. Returns `machines`, for chaining.
    private static Machines requireRunning(MachineName name, Machines machines) throws IOException {
        if (machines.state(name) != MachineState.RUNNING) {
            throw new MachineFailure("Host is not running");
        }
        return machines;
    }
}
