package io.panal.cli.machine;

import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage.Arity;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.client.session.CommandFailure;
import io.panal.machines.Machines;
import io.panal.machines.model.MachineName;
import io.panal.machines.model.StepProgress;
import java.io.IOException;

/// Implements `machine start`, `stop`, `restart` and `kill`, for several machines in parallel.
final class PowerCommand implements Subcommand.Action {
    /// The action to apply to each machine: start, stop, restart or kill.
    private final PowerAction change;

    private PowerCommand(PowerAction change) {
        this.change = change;
    }

    /// An operation that starts, stops, restarts or kills a machine.
    @FunctionalInterface
    private interface PowerAction {
        /// Changes the power state of one machine, reporting each step to `progress`.
        void apply(Machines machines, MachineName name, StepProgress progress) throws IOException;
    }

    /// Returns the command `machine start`.
    static Subcommand start() {
        return command("start", "Start a machine", Machines::start);
    }

    /// Returns the command `machine stop`.
    static Subcommand stop() {
        return command("stop", "Stop a machine", Machines::stop);
    }

    /// Returns the command `machine restart`.
    static Subcommand restart() {
        return command("restart", "Restart a machine", Machines::restart);
    }

    /// Returns the command `machine kill`, which stops machines abruptly.
    static Subcommand kill() {
        return command("kill", """
                Kill (abruptly force stop) a machine

                A machine with its own disk (--disk-size) loses all writes that were not
                flushed, as in a power cut. A machine that shares the host's disk loses its
                network and its processes, but keeps every write.""", Machines::kill);
    }

    /// Defines a `machine` subcommand that applies a power action to the named machines in parallel.
    private static Subcommand command(String name, String summary, PowerAction change) {
        return new Subcommand.Leaf(
                Storages.usage(name, "[OPTIONS] [NAME...]", summary, "", Arity.ANY), new PowerCommand(change));
    }

    @Override
    public int run(Arguments arguments, Session session) throws CommandFailure, IOException {
        var machines = Storages.open(arguments, session);
        var names = Storages.selectMachines(arguments, machines);
        var progress = ParallelActions.progressPrinter(session.out(), names.size());
        ParallelActions.apply(names, name -> change.apply(machines, name, progress));
        return 0;
    }
}
