package io.panal.machines;

import io.panal.machines.model.CommandResult;
import io.panal.machines.model.StepProgress;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;

/// Controls one machine in the way of a specific driver: namespaces, a virtual machine, or an existing server.
///
/// The caller must hold the machine's lock for any method that changes something.
interface MachineHost {
    /// Lets the caller wait until a started machine's daemon responds to docker clients.
    @FunctionalInterface
    interface Readiness {
        /// Blocks until the machine's daemon responds, or fails with a diagnosis.
        ///
        /// @param waiting a callback that receives a progress line for the user every ten seconds
        void await(Consumer<String> waiting) throws IOException;
    }

    /// Returns whether the machine is up, regardless of whether the daemon responds.
    boolean isRunning() throws IOException;

    /// Creates and starts the machine, and returns a handle to wait for the daemon. The certificates must already
    /// be in the machine's folder.
    Readiness create(StepProgress progress) throws IOException;

    /// Starts a stopped machine, and returns a handle to wait for the daemon.
    Readiness start() throws IOException;

    /// Shuts the machine down gracefully.
    void stop() throws IOException;

    /// Stops the machine immediately, like a power cut.
    void kill() throws IOException;

    /// Shuts the machine down if running and starts the machine again. Returns a handle to wait for the daemon.
    Readiness restart() throws IOException;

    /// Makes the running daemon use the certificates that are now in the machine's folder.
    void reloadCertificates() throws IOException;

    /// Returns the command line with which this host runs a program inside the machine.
    ///
    /// @param terminal whether the program gets a terminal that is connected to the caller's terminal
    /// @param environment the environment variables, each as `NAME=value`
    /// @param words the program and the arguments
    List<String> command(boolean terminal, List<String> environment, List<String> words);

    /// Runs a program inside the machine with empty stdin, and returns the exit status and the output.
    CommandResult execute(List<String> words) throws IOException;
}
