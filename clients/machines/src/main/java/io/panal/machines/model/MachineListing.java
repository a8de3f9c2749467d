package io.panal.machines.model;

import java.time.Duration;
import java.util.Optional;

/// The status of a machine, for a row of `panal machine ls`.
///
/// @param machine the stored configuration; empty if unreadable
/// @param engine the engine's version and swarm role; empty if the engine did not respond
/// @param error the error message; empty if no error occurred
public record MachineListing(
        MachineName name,
        Optional<Machine> machine,
        MachineState state,
        Optional<ReportedEngine> engine,
        String error,
        Duration responseTime) {
    /// Returns the URL of the machine's engine, or empty unless the machine is running.
    public Optional<String> url() {
        return state == MachineState.RUNNING ? machine.map(Machine::url) : Optional.empty();
    }
}
