package io.panal.cli.machine;

import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage.Arity;
import io.panal.cli.command.Confirmation;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.client.session.CommandFailure;
import io.panal.machines.Machines;
import io.panal.machines.model.Driver;
import io.panal.machines.model.MachineName;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// Implements `machine rm`, which removes machines after a confirmation that `-y` or `-f` skips.
final class RemoveCommand implements Subcommand.Action {
    /// The option definitions and help of `machine rm`.
    private static final String OPTIONS = """
            -f, --force   Remove local configuration even if machine cannot be removed, also implies an automatic yes (`-y`)
            -y, --yes     Assumes automatic yes to proceed with remove, without prompting further user confirmation
            """;

    private RemoveCommand() {}

    /// Returns the command `machine rm`.
    static Subcommand command() {
        return new Subcommand.Leaf(
                Storages.usage("rm", "[OPTIONS] NAME [NAME...]", "Remove a machine", OPTIONS, Arity.ANY),
                new RemoveCommand());
    }

    @Override
    public int run(Arguments arguments, Session session) throws CommandFailure, IOException {
        if (arguments.operands().isEmpty()) {
            throw CommandFailure.because("Error: Expected to get one or more machine names as arguments");
        }
        var machines = Storages.open(arguments, session);
        var force = arguments.isOn("force");
        var missing = new ArrayList<String>();
        var names = new ArrayList<MachineName>();
        for (var operand : arguments.operands()) {
            try {
                names.add(Storages.requireExisting(operand, machines));
            } catch (IOException unknown) {
                missing.add("Error removing host \"%s\": %s".formatted(operand, unknown.getMessage()));
            }
        }
        if (names.isEmpty()) {
            throw CommandFailure.because(String.join("\n", missing));
        }
        session.out().println("About to remove " + String.join(", ", arguments.operands()));
        warn(names, machines, session);
        if (!force && !arguments.isOn("yes") && !Confirmation.confirm(session, "Are you sure? (y/n): ")) {
            return 0;
        }
        remove(names, session, name -> machines.remove(name));
        if (!missing.isEmpty() && !force) {
            throw CommandFailure.because(String.join("\n", missing));
        }
        return 0;
    }

    /// Prints the consequences of removing the machines. An existing server of the driver `generic` is only
    /// unregistered, not deleted.
    private static void warn(List<MachineName> names, Machines machines, Session session) {
        var others = names.size();
        for (var name : names) {
            if (isGenericServer(name, machines)) {
                others--;
                session.out()
                        .println(
                                ("The server of %s stays as it is, with Panal installed. Only its entry on this host is removed."
                                                + " To remove Panal there: apt-get purge panal")
                                        .formatted(name));
            }
        }
        if (others > 0) {
            session.out().println("WARNING: This action will delete both local reference and remote instance.");
        }
    }

    /// Returns whether the machine is an existing server added with the driver `generic`; false if the
    /// configuration is unreadable.
    private static boolean isGenericServer(MachineName name, Machines machines) {
        try {
            return machines.require(name).plan().driver() instanceof Driver.Generic;
        } catch (IOException unreadable) {
            // The machine is removed anyway, with everything that has its name.
            return false;
        }
    }

    /// Runs the removal action on all machines in parallel, and prints each success.
    private static void remove(List<MachineName> names, Session session, ParallelActions.MachineAction action)
            throws CommandFailure {
        ParallelActions.apply(names, name -> {
            action.apply(name);
            session.out().println("Successfully removed " + name);
            session.out().flush();
        });
    }
}
