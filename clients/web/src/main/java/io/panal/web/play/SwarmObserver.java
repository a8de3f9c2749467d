package io.panal.web.play;

import io.panal.api.request.Operation;
import io.panal.client.json.JsonObject;
import io.panal.client.view.NodeView;
import io.panal.client.view.PortView;
import io.panal.client.view.ServiceView;
import io.panal.machines.model.MachineName;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/// Polls the daemons of a playground session for each machine's swarm role and published ports, and caches the
/// result.
final class SwarmObserver {
    private static final Logger LOG = System.getLogger(SwarmObserver.class.getName());

    /// Sends Engine API requests to the daemons in the playground's machines.
    private final MachineEngines engines;
    /// The manager that responded in the last poll, which the next poll tries first.
    private volatile Optional<MachineName> lastManager = Optional.empty();
    /// The `System.nanoTime()` at which the last poll of the daemons began.
    private volatile long polledAtNanos =
            System.nanoTime() - Duration.ofHours(1).toNanos();
    /// The machines' swarm roles and published ports from the last poll.
    private volatile Observation last = new Observation(Map.of(), Map.of());

    /// The ports of the services when a manager last responded.
    private volatile Set<Integer> lastServicePorts = Set.of();

    SwarmObserver(MachineEngines engines) {
        this.engines = engines;
    }

    /// The result of one poll of a session's daemons.
    ///
    /// @param roles the roles of the machines in the swarm, by machine name
    /// @param ports the published ports, by machine name
    record Observation(Map<String, NodeRole> roles, Map<String, List<Integer>> ports) {
        Observation {
            roles = Map.copyOf(roles);
            ports = Map.copyOf(ports);
        }
    }

    /// A machine's role in the swarm, and whether the machine is the leader.
    ///
    /// @param role the role, `manager` or `worker`; empty outside the swarm
    record NodeRole(String role, boolean leader) {
        /// The role of a machine outside the swarm.
        static final NodeRole NONE = new NodeRole("", false);
    }

    /// Returns the machines' swarm roles and published ports from the last poll.
    Observation last() {
        return last;
    }

    /// Returns the manager that responded in the last poll; empty if none responded.
    Optional<MachineName> manager() {
        return lastManager;
    }

    /// Returns the time since the last poll began.
    Duration age() {
        return Duration.ofNanos(System.nanoTime() - polledAtNanos);
    }

    /// Queries the daemons for swarm roles and published ports, and caches the result.
    ///
    /// @param running the machines whose daemons can respond
    Observation poll(List<MachineName> running) {
        polledAtNanos = System.nanoTime();
        var roles = new HashMap<String, NodeRole>();
        var servicePorts = new TreeSet<Integer>();
        lastManager = running.stream()
                .sorted((a, b) ->
                        Boolean.compare(lastManager.equals(Optional.of(b)), lastManager.equals(Optional.of(a))))
                .filter(name -> tryReadFromManager(name, roles, servicePorts))
                .findFirst();
        if (lastManager.isEmpty()) {
            // Without a majority nobody lists the swarm, but its members and their ports remain.
            running.stream()
                    .filter(name -> last.roles().containsKey(name.text()) && isInSwarm(name))
                    .forEach(name -> {
                        roles.put(
                                name.text(),
                                new NodeRole(
                                        last.roles()
                                                .getOrDefault(name.text(), NodeRole.NONE)
                                                .role(),
                                        false));
                        servicePorts.addAll(lastServicePorts);
                    });
        } else {
            lastServicePorts = Set.copyOf(servicePorts);
        }
        var ports = new TreeMap<String, List<Integer>>();
        try (var scope = Executors.newVirtualThreadPerTaskExecutor()) {
            var pendingPorts = new TreeMap<String, Future<Set<Integer>>>();
            running.forEach(name -> pendingPorts.put(name.text(), scope.submit(() -> fetchContainerPorts(name))));
            for (var response : pendingPorts.entrySet()) {
                Set<Integer> ofMachine = response.getValue().get();
                if (roles.containsKey(response.getKey())) {
                    ofMachine.addAll(servicePorts);
                }
                ports.put(response.getKey(), List.copyOf(ofMachine));
            }
        } catch (ExecutionException broken) {
            throw new IllegalStateException("could not check a machine", broken.getCause());
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
        last = new Observation(roles, ports);
        return last;
    }

    /// Adds the nodes' roles and the services' published ports from a machine to the collections. Returns false if
    /// the machine is not a manager or does not respond.
    private boolean tryReadFromManager(MachineName name, Map<String, NodeRole> roles, Set<Integer> ports) {
        try {
            List<NodeView> nodes = engines.call(
                    name, MachineEngines.SHORT_TIMEOUT, engine -> NodeView.listOf(engine.list(Operation.NODE_LIST)));
            for (NodeView node : nodes) {
                roles.put(node.hostname(), new NodeRole(node.role(), node.isLeader()));
            }
            for (ServiceView service : engines.call(
                    name,
                    MachineEngines.SHORT_TIMEOUT,
                    engine -> ServiceView.listOf(engine.list(Operation.SERVICE_LIST)))) {
                addPorts(service.ports(), "PublishedPort", ports);
            }
            return true;
        } catch (IOException other) {
            LOG.log(Level.DEBUG, () -> "no manager machine=%s reason=%s".formatted(name, other.getMessage()));
            return false;
        }
    }

    /// Returns the host ports that a machine's containers publish; empty if the daemon does not respond.
    private Set<Integer> fetchContainerPorts(MachineName name) {
        var ports = new TreeSet<Integer>();
        try {
            for (JsonObject container :
                    engines.call(name, MachineEngines.SHORT_TIMEOUT, engine -> engine.list(Operation.CONTAINER_LIST))) {
                addPorts(PortView.listOf(container.trees("Ports")), "PublicPort", ports);
            }
        } catch (IOException failure) {
            LOG.log(Level.DEBUG, () -> "no ports machine=%s reason=%s".formatted(name, failure.getMessage()));
        }
        return ports;
    }

    /// Adds the positive port number in each JSON object's `field` to `ports`.
    private static void addPorts(List<PortView> found, String field, Set<Integer> ports) {
        found.stream()
                .map(port -> (int) port.number(field))
                .filter(port -> port > 0)
                .forEach(ports::add);
    }

    private boolean isInSwarm(MachineName name) {
        try {
            return !engines.call(name, MachineEngines.SHORT_TIMEOUT, engine -> engine.get(Operation.SYSTEM_INFO))
                    .text("Swarm.NodeID")
                    .isEmpty();
        } catch (IOException _) {
            return false;
        }
    }
}
