package io.panal.web.play;

import io.panal.client.json.JsonObject;
import io.panal.core.access.Operation;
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

/// Asks a session's engines for each machine's role in the swarm and its published ports.
final class SwarmObserver {
    private static final Logger LOG = System.getLogger(SwarmObserver.class.getName());

    private final MachineEngines engines;
    private volatile Optional<MachineName> lastManager = Optional.empty();
    private volatile long polledAtNanos =
            System.nanoTime() - Duration.ofHours(1).toNanos();
    private volatile Observation last = new Observation(Map.of(), Map.of());

    SwarmObserver(MachineEngines engines) {
        this.engines = engines;
    }

    /// @param roles the roles by machine, for machines in the swarm
    /// @param ports the ports, by machine
    record Observation(Map<String, NodeRole> roles, Map<String, List<Integer>> ports) {
        Observation {
            roles = Map.copyOf(roles);
            ports = Map.copyOf(ports);
        }
    }

    /// @param role `manager` or `worker`
    record NodeRole(String role, boolean leader) {
        static final NodeRole NONE = new NodeRole("", false);
    }

    Observation last() {
        return last;
    }

    /// A running manager of the swarm, if one answered last time.
    Optional<MachineName> manager() {
        return lastManager;
    }

    /// The time since the last observation began.
    Duration age() {
        return Duration.ofNanos(System.nanoTime() - polledAtNanos);
    }

    /// Asks again.
    ///
    /// @param running machines whose engines can answer
    Observation poll(List<MachineName> running) {
        polledAtNanos = System.nanoTime();
        var roles = new HashMap<String, NodeRole>();
        var servicePorts = new TreeSet<Integer>();
        lastManager = running.stream()
                .sorted((a, b) ->
                        Boolean.compare(lastManager.equals(Optional.of(b)), lastManager.equals(Optional.of(a))))
                .filter(name -> tryReadFromManager(name, roles, servicePorts))
                .findFirst();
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

    /// Adds a manager's information; other machines refuse.
    private boolean tryReadFromManager(MachineName name, Map<String, NodeRole> roles, Set<Integer> ports) {
        try {
            List<JsonObject> nodes =
                    engines.call(name, MachineEngines.SHORT_TIMEOUT, engine -> engine.list(Operation.NODE_LIST));
            for (JsonObject node : nodes) {
                roles.put(
                        node.text("Description.Hostname"),
                        new NodeRole(node.text("Spec.Role"), node.isTrue("ManagerStatus.Leader")));
            }
            for (JsonObject service :
                    engines.call(name, MachineEngines.SHORT_TIMEOUT, engine -> engine.list(Operation.SERVICE_LIST))) {
                addPorts(service.trees("Endpoint.Ports"), "PublishedPort", ports);
            }
            return true;
        } catch (IOException other) {
            LOG.log(Level.DEBUG, () -> "no manager machine=%s reason=%s".formatted(name, other.getMessage()));
            return false;
        }
    }

    private Set<Integer> fetchContainerPorts(MachineName name) {
        var ports = new TreeSet<Integer>();
        try {
            for (JsonObject container :
                    engines.call(name, MachineEngines.SHORT_TIMEOUT, engine -> engine.list(Operation.CONTAINER_LIST))) {
                addPorts(container.trees("Ports"), "PublicPort", ports);
            }
        } catch (IOException failure) {
            LOG.log(Level.DEBUG, () -> "no ports machine=%s reason=%s".formatted(name, failure.getMessage()));
        }
        return ports;
    }

    private static void addPorts(List<JsonObject> found, String field, Set<Integer> ports) {
        found.stream()
                .map(port -> (int) port.number(field))
                .filter(port -> port > 0)
                .forEach(ports::add);
    }
}
