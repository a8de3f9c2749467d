package io.panal.machines.model;

import java.util.function.Consumer;

/// A callback that receives the progress messages of a machine command, in the thread that executes the steps.
@FunctionalInterface
public interface StepProgress {
    /// Reports a step of a command that runs for a machine.
    ///
    /// @param step a single line, as docker-machine would log the step
    void report(MachineName machine, String step);

    /// Returns a consumer that reports progress messages for a machine, each prefixed with the machine's name.
    default Consumer<String> forMachine(MachineName machine) {
        return step -> report(machine, "(%s) %s".formatted(machine, step));
    }

    /// Returns a callback that discards all progress messages.
    static StepProgress silent() {
        return (_, _) -> {};
    }
}
