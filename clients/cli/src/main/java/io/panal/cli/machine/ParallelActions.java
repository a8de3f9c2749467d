package io.panal.cli.machine;

import io.panal.client.session.CommandFailure;
import io.panal.kernel.system.CommandThreads;
import io.panal.machines.model.MachineName;
import io.panal.machines.model.StepProgress;
import java.io.IOException;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;

/// Runs the same action on several machines at once.
final class ParallelActions {
    private ParallelActions() {}

    /// An action that is run for each of several machines in parallel.
    @FunctionalInterface
    interface MachineAction {
        /// Runs the action on the named machine.
        void apply(MachineName name) throws IOException;
    }

    /// Runs the action on all machines in parallel, and waits for all.
    ///
    /// @throws CommandFailure if any action failed, with one line per failure
    static void apply(List<MachineName> names, MachineAction action) throws CommandFailure {
        var futures = new ArrayList<Future<Optional<IOException>>>();
        var reasons = new ArrayList<String>();
        try (var threads = CommandThreads.perTask()) {
            for (var name : names) {
                futures.add(threads.submit(() -> runAndCaptureError(name, action)));
            }
            for (var done : futures) {
                done.get().ifPresent(failure -> reasons.add(String.valueOf(failure.getMessage())));
            }
        } catch (ExecutionException bug) {
            throw new IllegalStateException(bug.getCause());
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw CommandFailure.because("interrupted");
        }
        if (!reasons.isEmpty()) {
            throw CommandFailure.because(String.join("\n", reasons));
        }
    }

    /// Runs the action on one machine, and returns the failure; empty on success.
    private static Optional<IOException> runAndCaptureError(MachineName name, MachineAction action) {
        try {
            action.apply(name);
            return Optional.empty();
        } catch (IOException failure) {
            return Optional.of(failure);
        }
    }

    /// Returns a progress listener that prints each step, prefixed with the machine's name if there are several
    /// machines.
    static StepProgress progressPrinter(PrintStream out, int machines) {
        return (name, step) -> {
            var named = machines == 1 || step.contains("\"" + name + "\"") || step.startsWith("(" + name + ")");
            out.println(named ? step : "(%s) %s".formatted(name, step));
            out.flush();
        };
    }
}
