package io.panal.simulator;

import io.panal.api.address.Subnet;
import io.panal.api.model.Id;
import io.panal.api.model.Network;
import io.panal.api.model.Service;
import io.panal.api.model.Task;
import io.panal.core.agent.NetworkOrders;
import io.panal.core.store.View;
import java.util.ArrayList;
import java.util.List;

/// Checks the load-balancing endpoints in the simulated kernels against the IP address leases in the cluster
/// state. [Invariants] checks only the state.
final class EndpointInvariants {
    private EndpointInvariants() {}

    /// Returns a message for each released IP address to which a simulated kernel still sends traffic. Such
    /// endpoints may exist while the leader's updates are in flight, but not after convergence.
    static List<String> findStaleEndpoints(SimulatedSwarm swarm, View view) {
        List<String> staleEndpoints = new ArrayList<>();
        for (SimulatedMachine machine : swarm.machines()) {
            for (NetworkOrders.Overlay overlay : overlays(swarm, machine)) {
                for (NetworkOrders.Peer peer : overlay.peers()) {
                    if (!view.leases().isTaken(overlay.id(), Subnet.parseOrInvalid(peer.ip()))) {
                        staleEndpoints.add(
                                "%s sends to %s of %s, which nobody has".formatted(machine, peer.ip(), overlay.name()));
                    }
                }
                for (NetworkOrders.BalancedService service : overlay.services()) {
                    for (NetworkOrders.Backend backend : service.backends()) {
                        if (!isAddressOfService(service.id(), overlay.id(), backend.ip(), view)) {
                            staleEndpoints.add("%s sends to %s for %s, which has no such task"
                                    .formatted(machine, backend.ip(), service.name()));
                        }
                    }
                }
            }
        }
        return staleEndpoints;
    }

    /// Checks that no task address was reused while a machine still sends traffic there.
    ///
    /// @throws InvariantViolation if a machine sends a service's clients to another service's task
    static void check(SimulatedSwarm swarm) {
        View view = swarm.view();
        for (SimulatedMachine machine : swarm.machines()) {
            for (NetworkOrders.Overlay overlay : overlays(swarm, machine)) {
                for (NetworkOrders.BalancedService service : overlay.services()) {
                    for (NetworkOrders.Backend backend : service.backends()) {
                        boolean belongsToOtherService = tasksWithAddress(overlay.id(), backend.ip(), view).stream()
                                .anyMatch(task -> !task.serviceId().equals(service.id()));
                        if (belongsToOtherService) {
                            throw new InvariantViolation(
                                    "an address is reused only when nobody sends to it any more: %s sends to %s for %s"
                                            .formatted(machine, backend.ip(), service.name()));
                        }
                    }
                }
            }
        }
    }

    /// Returns the overlay networks that a machine's kernel has configured; empty for a machine that is down.
    private static List<NetworkOrders.Overlay> overlays(SimulatedSwarm swarm, SimulatedMachine machine) {
        return machine.isUp()
                ? swarm.agentOn(machine).containers().appliedNetwork().overlays()
                : List.of();
    }

    /// Returns whether a task of the service has the IP address in the network.
    private static boolean isAddressOfService(Id<Service> service, Id<Network> network, String ip, View view) {
        return tasksWithAddress(network, ip, view).stream()
                .anyMatch(task -> task.serviceId().equals(service));
    }

    private static List<Task> tasksWithAddress(Id<Network> network, String ip, View view) {
        return view.tasksIn(network).stream()
                .filter(task -> task.networksAttachments().stream()
                        .filter(attachment -> attachment.network().equals(network))
                        .flatMap(attachment -> attachment.addresses().stream())
                        .anyMatch(address -> address.startsWith(ip + "/")))
                .toList();
    }
}
