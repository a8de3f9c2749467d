package io.panal.machines.model;

import java.util.function.Consumer;

/// Gets the steps of a command for a machine, in the thread that executes them.
@FunctionalInterface
public interface StepProgress {
    /// @param step one line, as docker-machine logs it
    void report(MachineName machine, String step);

    /// The steps of one machine, each beginning with its name.
    default Consumer<String> forMachine(MachineName machine) {
        return step -> report(machine, "(%s) %s".formatted(machine, step));
    }

    /// For callers that show nothing.
    static StepProgress silent() {
        return (_, _) -> {};
    }
}
