package io.panal.cli.machine;

import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.CommandUsage.Arity;
import io.panal.cli.command.Session;
import io.panal.client.session.CommandFailure;
import io.panal.machines.Machines;
import io.panal.machines.model.MachineFailure;
import io.panal.machines.model.MachineName;
import io.panal.machines.model.MachineSite;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Resolves the machine storage directory and the machines that a command refers to.
final class Storages {
    /// The name of the machine used when a command names none, as in docker-machine.
    private static final String DEFAULT_NAME = "default";

    /// The definition and help of `--storage-path`, which the `machine` subcommands share.
    static final String STORAGE_PATH_OPTION =
            "-s, --storage-path string   Configures storage path [$MACHINE_STORAGE_PATH] (default \"/var/lib/panal-machines\")\n";

    private Storages() {}

    /// Returns the usage of a `panal machine` subcommand, adding the common option `--storage-path`.
    static CommandUsage usage(String name, String operands, String summary, String options, Arity arity) {
        return CommandUsage.of("panal machine " + name, operands, summary, options + STORAGE_PATH_OPTION, arity);
    }

    /// Opens the set of machines stored in `--storage-path`, `MACHINE_STORAGE_PATH` or the default directory.
    static Machines open(Arguments arguments, Session session) throws IOException {
        return Machines.at(site(arguments, session));
    }

    /// Resolves the machine storage directory and Panal's installation directory from options and environment.
    private static MachineSite site(Arguments arguments, Session session) throws MachineFailure {
        var requested = arguments.text("storage-path", session.variable("MACHINE_STORAGE_PATH"));
        var storage = requested.isEmpty() ? MachineSite.DEFAULT_STORAGE : Path.of(requested);
        var home = session.variable("PANAL_HOME");
        if (home.isEmpty()) {
            throw new MachineFailure("PANAL_HOME is not set: start this program with its launcher, panal");
        }
        return MachineSite.forInstallation(storage, Path.of(home));
    }

    /// Returns the machines named in the arguments, or else the machine called `default`.
    static List<MachineName> selectMachines(Arguments arguments, Machines machines) throws CommandFailure, IOException {
        var names = new ArrayList<MachineName>();
        for (var operand : arguments.operands()) {
            names.add(requireExisting(operand, machines));
        }
        if (names.isEmpty()) {
            names.add(defaultMachine(machines));
        }
        return names;
    }

    /// Returns the single machine named in the arguments, or else the machine called `default`.
    static MachineName selectMachine(Arguments arguments, Machines machines) throws CommandFailure, IOException {
        if (arguments.operands().size() > 1) {
            throw CommandFailure.because("Error: Expected one machine name as an argument");
        }
        return selectMachines(arguments, machines).getFirst();
    }

    /// Returns the name of the existing machine that an argument refers to. An invalid name is reported as a
    /// missing machine.
    static MachineName requireExisting(String operand, Machines machines) throws IOException {
        for (var name : machines.names()) {
            if (name.text().equals(operand)) {
                return name;
            }
        }
        throw MachineFailure.notFound(operand);
    }

    /// Returns the machine called `default`, or throws if there is none.
    private static MachineName defaultMachine(Machines machines) throws CommandFailure, IOException {
        for (var name : machines.names()) {
            if (name.text().equals(DEFAULT_NAME)) {
                return name;
            }
        }
        throw CommandFailure.because(
                "Error: No machine name(s) specified and no \"%s\" machine exists".formatted(DEFAULT_NAME));
    }
}
