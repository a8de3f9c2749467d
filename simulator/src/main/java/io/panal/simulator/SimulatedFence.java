package io.panal.simulator;

import io.panal.core.agent.NodeLeases;
import io.panal.core.model.Id;
import io.panal.core.model.Task;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/// Holds the fencing leases of a simulated machine, and runs the watcher that kills a task when the lease expires,
/// with or without a daemon.
final class SimulatedFence {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    private final World world;
    private final SimulatedMachine machine;
    private final Consumer<Id<Task>> kill;
    private NodeLeases leases = new NodeLeases();
    private boolean isWatching;

    SimulatedFence(World world, SimulatedMachine machine, Consumer<Id<Task>> kill) {
        this.world = world;
        this.machine = machine;
        this.kill = kill;
    }

    NodeLeases leases() {
        return leases;
    }

    /// Resets the leases to the state that the next daemon reads from the watcher's files. A power loss deletes
    /// these files.
    void onDaemonExit() {
        Map<Id<Task>, NodeLeases.Lease> files = machine.hasPower() ? leases.all() : Map.of();
        leases = new NodeLeases();
        files.forEach((task, lease) -> leases.adopt(task, lease.fence(), lease.end()));
    }

    /// Starts the watcher, which kills tasks with expired leases, and polls as long as any lease exists.
    /// Idempotent.
    void watch() {
        if (isWatching || leases.all().isEmpty()) {
            return;
        }
        isWatching = true;
        world.schedule(POLL_INTERVAL, () -> {
            isWatching = false;
            for (Id<Task> task : List.copyOf(leases.all().keySet())) {
                if (!leases.mayContinueStart(task, machine.uptime())) {
                    kill.accept(task);
                }
            }
            leases.findAbandonedTasks(machine.uptime()).forEach(leases::onTaskExited);
            watch();
        });
    }
}
