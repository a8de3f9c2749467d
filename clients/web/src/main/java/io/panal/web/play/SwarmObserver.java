package io.panal.web.play;

import io.panal.api.request.Operation;
import io.panal.client.view.InfoView;
import io.panal.client.view.NodeView;
import io.panal.client.view.PortView;
import io.panal.client.view.ServiceView;
import io.panal.machines.model.MachineName;
import io.panal.web.play.SessionSwarms.Node;
import io.panal.web.play.SessionSwarms.Standing;
import io.panal.web.play.SessionSwarms.Swarm;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Polls the daemons of a playground session for their swarms, roles and published ports, and caches the result.
final class SwarmObserver {
    private static final Logger LOG = System.getLogger(SwarmObserver.class.getName());

    /// Sends Engine API requests to the daemons in the playground's machines.
    private final MachineEngines engines;
    /// The `System.nanoTime()` as of which [#last] is true. A poll that began earlier is discarded.
    private volatile long knownAsOfNanos =
            System.nanoTime() - Duration.ofHours(1).toNanos();
    /// The knowledge from the polls so far.
    private volatile SessionSwarms last = SessionSwarms.NONE;

    SwarmObserver(MachineEngines engines) {
        this.engines = engines;
    }

    /// Returns the knowledge from the polls so far.
    SessionSwarms last() {
        return last;
    }

    /// Returns the time since the last finished poll began.
    Duration age() {
        return Duration.ofNanos(System.nanoTime() - knownAsOfNanos);
    }

    /// Shows the swarm of a manager. Returns false if the machine is no manager of a responding swarm.
    synchronized boolean show(MachineName manager) {
        Optional<Swarm> swarm = last.respondingSwarmOf(manager);
        if (swarm.isEmpty() || !last.standingOf(manager).isManager()) {
            return false;
        }
        last = last.withShown(swarm);
        return true;
    }

    /// Forgets a machine that has been removed.
    synchronized void forget(MachineName name) {
        last = last.without(name);
        knownAsOfNanos = System.nanoTime();
    }

    /// Queries the daemons, and caches the result.
    ///
    /// @param running the machines whose daemons can respond
    void poll(List<MachineName> running) {
        long beganNanos = System.nanoTime();
        SessionSwarms before = last;
        Map<MachineName, Standing> standings = new ConcurrentHashMap<>();
        try (var scope = Executors.newVirtualThreadPerTaskExecutor()) {
            for (MachineName name : running) {
                scope.execute(() -> fetchStanding(name, before.standingOf(name))
                        .ifPresent(standing -> standings.put(name, standing)));
            }
        }
        // The manager that responded last time comes first, because one that is cut off makes a poll wait.
        List<MachineName> ordered = running.stream()
                .sorted(Comparator.comparing(name -> !before.manager().equals(Optional.of(name))))
                .toList();
        List<Swarm> swarms = new ArrayList<>();
        for (MachineName name : ordered) {
            Standing standing = standings.getOrDefault(name, before.standingOf(name));
            boolean mayManage = standing.isManager() || (!standings.containsKey(name) && swarms.isEmpty());
            if (mayManage && swarms.stream().noneMatch(swarm -> swarm.contains(standing))) {
                fetchSwarm(name)
                        .filter(swarm -> swarms.stream().noneMatch(swarm::isSameAs))
                        .ifPresent(swarms::add);
            }
        }
        accept(beganNanos, standings, swarms);
    }

    private synchronized void accept(long beganNanos, Map<MachineName, Standing> standings, List<Swarm> swarms) {
        if (beganNanos - knownAsOfNanos > 0 && !Thread.currentThread().isInterrupted()) {
            last = last.afterPoll(standings, swarms);
            knownAsOfNanos = beganNanos;
        }
    }

    /// Asks a machine for its role and its containers' ports; empty if the daemon does not respond. A machine that
    /// is still looking for its swarm keeps its previous role.
    private Optional<Standing> fetchStanding(MachineName name, Standing before) {
        try {
            InfoView.Membership swarm = engines.call(name, MachineEngines.SHORT_TIMEOUT, engine -> engine.info())
                    .swarm();
            Set<Integer> ports = positivePorts(
                    engines
                            .call(name, MachineEngines.SHORT_TIMEOUT, engine -> engine.list(Operation.CONTAINER_LIST))
                            .stream()
                            .flatMap(container -> PortView.listOf(container.trees("Ports")).stream()),
                    "PublicPort");
            String role = swarm.isManager() ? "manager" : "worker";
            return Optional.of(
                    switch (swarm.localNodeState()) {
                        case "inactive" -> new Standing("", "", ports);
                        case "active" -> new Standing(role, swarm.nodeId(), ports);
                        case "locked" -> new Standing("manager", before.nodeId(), ports);
                        default -> new Standing(before.role(), before.nodeId(), ports);
                    });
        } catch (IOException failure) {
            LOG.log(Level.DEBUG, () -> "no standing machine=%s reason=%s".formatted(name, failure.getMessage()));
            return Optional.empty();
        }
    }

    /// Reads the nodes and the services' ports from a manager; empty if the manager does not respond.
    private Optional<Swarm> fetchSwarm(MachineName name) {
        try {
            List<NodeView> nodes = engines.call(
                    name, MachineEngines.SHORT_TIMEOUT, engine -> NodeView.listOf(engine.list(Operation.NODE_LIST)));
            List<ServiceView> services = engines.call(
                    name,
                    MachineEngines.SHORT_TIMEOUT,
                    engine -> ServiceView.listOf(engine.list(Operation.SERVICE_LIST)));
            return Optional.of(new Swarm(
                    name,
                    nodes.stream()
                            .map(node -> new Node(node.id(), node.hostname(), node.role()))
                            .toList(),
                    nodes.stream()
                            .filter(NodeView::isLeader)
                            .map(NodeView::id)
                            .findFirst()
                            .orElse(""),
                    positivePorts(services.stream().flatMap(service -> service.ports().stream()), "PublishedPort")));
        } catch (IOException other) {
            LOG.log(Level.DEBUG, () -> "no manager machine=%s reason=%s".formatted(name, other.getMessage()));
            return Optional.empty();
        }
    }

    /// Returns the positive port numbers in the JSON objects' `field`.
    private static Set<Integer> positivePorts(Stream<PortView> ports, String field) {
        return ports.map(port -> (int) port.number(field))
                .filter(port -> port > 0)
                .collect(Collectors.toSet());
    }
}
