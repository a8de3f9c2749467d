package io.panal.machines;

import io.panal.machines.model.CommandResult;
import io.panal.machines.model.StepProgress;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;

/// What each driver does in its own way for one machine.
///
/// The caller holds the machine's lock when it calls a method that changes something.
interface MachineHost {
    /// Waits until the daemon answers a docker client.
    @FunctionalInterface
    interface Readiness {
        /// @param waiting gets a line for the user every ten seconds
        void await(Consumer<String> waiting) throws IOException;
    }

    boolean isRunning() throws IOException;

    /// Creates the machine and starts it; its certificates are already in its folder.
    Readiness create(StepProgress progress) throws IOException;

    Readiness start() throws IOException;

    /// Shuts the machine down.
    void stop() throws IOException;

    /// Cuts the machine's power.
    void kill() throws IOException;

    Readiness restart() throws IOException;

    /// Makes the running daemon use the certificates that are now in the machine's folder.
    void reloadCertificates() throws IOException;

    /// The command of this host that runs a program in the machine.
    ///
    /// @param terminal    whether the program gets a terminal, connected to the caller's own
    /// @param environment entries of the form `NAME=value`
    List<String> command(boolean terminal, List<String> environment, List<String> words);

    /// Runs a program in the machine, without input, and collects its output.
    CommandResult execute(List<String> words) throws IOException;
}
