package io.panal.simulator;

import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.core.manager.ManagerEvent;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.TreeMap;

/// Simulates how a manager probes the kernels of all connected hosts once a second. A kernel responds as long as
/// the host has power and network, whatever the daemon does.
final class KernelProbes {
    /// The time between two simulated liveness probes of each connected host.
    private static final Duration PROBE_INTERVAL = Duration.ofSeconds(1);
    /// The time for which a host must be silent before the probe results are reported to the leader.
    private static final Duration QUIET_PERIOD = Duration.ofMillis(2_500);
    /// The time without a response after which the manager closes the connection to a host.
    private static final Duration CLOSE_AFTER = Duration.ofSeconds(15);

    /// The simulated cluster whose hosts are probed.
    private final SimulatedSwarm swarm;
    /// The manager that sends the liveness probes.
    private final SimulatedManagerRole manager;
    /// The time at which each connected host last responded to a liveness probe.
    private final Map<Id<Node>, Instant> lastResponseAt = new TreeMap<>();

    KernelProbes(SimulatedSwarm swarm, SimulatedManagerRole manager) {
        this.swarm = swarm;
        this.manager = manager;
    }

    /// Probes all other hosts, notifies a leading manager if any host is silent, and schedules the next probe.
    void probePeriodically() {
        Instant now = swarm.world().now();
        swarm.machines().stream()
                .filter(machine -> !machine.equals(manager.machine()))
                .forEach(machine -> probe(machine, now));
        lastResponseAt.values().removeIf(at -> at.plus(CLOSE_AFTER).isBefore(now));
        if (manager.isLeading()
                && lastResponseAt.values().stream()
                        .anyMatch(at -> !at.plus(QUIET_PERIOD).isAfter(now))) {
            Map<Id<Node>, Duration> ago = new TreeMap<>();
            lastResponseAt.forEach((node, at) -> ago.put(node, Duration.between(at, now)));
            manager.onEvent(new ManagerEvent.KernelsAnswered(ago));
        }
        swarm.world().schedule(PROBE_INTERVAL, this::probePeriodically);
    }

    /// Simulates a liveness probe, and records the response time if the host is reachable and connected.
    private void probe(SimulatedMachine machine, Instant now) {
        if (!manager.machine().isUp()) {
            lastResponseAt.clear();
        } else if (swarm.network().isHostReachable(manager.machine(), machine)) {
            if (isConnected(machine)) {
                lastResponseAt.put(machine.id(), now);
            } else {
                // The daemon has ended or uses another manager; its kernel has closed the connection.
                lastResponseAt.remove(machine.id());
            }
        }
    }

    /// Returns whether the machine's daemon has a connection to the probing manager, as a manager or as an agent.
    private boolean isConnected(SimulatedMachine machine) {
        boolean isManager = swarm.managerOn(machine).isPresent();
        boolean hasSession = swarm.agentOn(machine)
                .link()
                .filter(link -> link.manager().equals(manager))
                .isPresent();
        return machine.isUp() && (isManager || hasSession);
    }
}
