package io.panal.program.lab;

import io.panal.api.ProgressTimeout;
import io.panal.client.session.CommandFailure;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/// Stops and starts the lab's machines, without changing the swarm or the services.
record LabPower(LabSettings site) {
    /// The time without a change in `node ls` after which `panal lab start` fails.
    private static final Duration STALL_TIMEOUT = Duration.ofMinutes(1);
    /// The interval between polls of `node ls`. Each poll costs a TLS handshake on both sides, on CPUs that the
    /// machines need.
    private static final Duration POLL_INTERVAL = Duration.ofMillis(300);

    /// Stops the lab's machines and registry, and returns the exit code.
    int stop() throws CommandFailure {
        List<String> running = machinesInState("Running");
        if (!running.isEmpty()) {
            // Workers first, so that they can still notify the managers.
            List<String> words = new ArrayList<>(List.of("stop"));
            words.addAll(running.reversed());
            String _ = LabCommands.requireSuccess(LabCommands.machine(site, words), "stopping the machines");
        }
        new RegistryProcess(site).stop();
        printUnlessQuiet("%d machines are off. panal lab start switches them on again.".formatted(running.size()));
        return 0;
    }

    /// Starts the registry and the stopped machines, and waits until the swarm has a leader and all nodes are
    /// ready.
    int start() throws CommandFailure, IOException {
        List<String> stopped = machinesInState("Stopped");
        boolean _ = new RegistryProcess(site).start();
        if (!stopped.isEmpty()) {
            List<String> words = new ArrayList<>(List.of("start"));
            words.addAll(stopped);
            String _ = LabCommands.requireSuccess(LabCommands.machine(site, words), "starting the machines");
        }
        String first = LabSettings.MANAGERS.getFirst();
        String address = LabCommands.requireSuccess(
                        LabCommands.machine(site, List.of("ip", first)), "asking for " + first)
                .strip();
        var timeout = new ProgressTimeout(STALL_TIMEOUT, System::nanoTime);
        LabCommands.CommandResult nodes = LabCommands.docker(site, first, address, "node", "ls");
        while (!nodes.isSuccess() || nodes.output().matches("(?s).* (Down|Unknown|Unreachable) .*")) {
            if (timeout.isOver(nodes.output())) {
                throw CommandFailure.because("the machines are on, but the swarm is still incomplete %s:\n%s"
                        .formatted(timeout.describeElapsed(), nodes.output().strip()));
            }
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
            nodes = LabCommands.docker(site, first, address, "node", "ls");
        }
        printUnlessQuiet(nodes.output().strip());
        return 0;
    }

    /// Returns the names of the lab machines that are `Running` or `Stopped`, as requested. Fails if a machine is
    /// missing.
    private List<String> machinesInState(String state) throws CommandFailure {
        List<String> found = new ArrayList<>();
        for (String name : LabSettings.machines()) {
            LabCommands.CommandResult result = LabCommands.machine(site, List.of("status", name));
            if (!result.isSuccess()) {
                throw CommandFailure.because("the lab is incomplete: panal lab creates what is missing");
            }
            if (result.output().strip().equals(state)) {
                found.add(name);
            }
        }
        return found;
    }

    private void printUnlessQuiet(String text) {
        if (!site.quiet()) {
            site.session().out().println(text);
        }
    }
}
