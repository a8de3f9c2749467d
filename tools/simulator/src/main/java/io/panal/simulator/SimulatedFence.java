package io.panal.simulator;

import io.panal.api.model.Id;
import io.panal.api.model.Task;
import io.panal.core.agent.NodeLeases;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/// Simulates a node's protection against split brain. A watchdog kills a task when the task's lease from the
/// leader expires, with or without a daemon.
final class SimulatedFence {
    /// The time between two checks for tasks whose permission to run has expired.
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    /// The simulation's virtual clock and event queue.
    private final World world;
    /// The simulated host whose clock determines when a task's permission to run expires.
    private final SimulatedMachine machine;
    /// Kills the container of a task whose permission to run has expired.
    private final Consumer<Id<Task>> kill;
    /// The node's leases: time-limited permissions from the leader to run tasks. To prevent split brain, a task is
    /// killed when the lease expires.
    private NodeLeases leases = new NodeLeases();
    /// Records whether the next check for expired task leases is scheduled.
    private boolean isWatching;

    SimulatedFence(World world, SimulatedMachine machine, Consumer<Id<Task>> kill) {
        this.world = world;
        this.machine = machine;
        this.kill = kill;
    }

    /// Returns the time-limited permissions from the leader to run this node's tasks with split-brain protection.
    NodeLeases leases() {
        return leases;
    }

    /// Simulates the effect of a daemon exit on the tasks' leases (time-limited permissions to run). Only the data
    /// in the watchdog's files survives for the next daemon. After a power loss, nothing survives.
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
