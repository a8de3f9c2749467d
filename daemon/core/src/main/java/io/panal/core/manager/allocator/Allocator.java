package io.panal.core.manager.allocator;

import io.panal.api.model.ContainerSpec;
import io.panal.api.model.Id;
import io.panal.api.model.Network;
import io.panal.api.model.Node;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.SlotAddress;
import io.panal.api.model.Task;
import io.panal.api.model.TaskState;
import io.panal.api.model.TaskStatus.Reason;
import io.panal.api.reason.PlacementText;
import io.panal.core.manager.turn.Plan;
import io.panal.core.manager.turn.Turn;
import io.panal.core.store.Kind;
import io.panal.core.store.View;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Allocates subnets to networks, published ports and virtual IPs to services, and IP addresses to tasks and
/// nodes.
///
/// The leader creates a new instance for each turn.
public final class Allocator {
    /// The pause before retrying to allocate a virtual IP in a full network.
    private static final Duration RETRY_DELAY = Duration.ofSeconds(5);

    /// The current turn, whose draft state receives the allocations.
    private final Turn turn;
    /// Finds free IP addresses in the swarm's networks.
    private final AddressAllocator addresses;
    /// Counts the services whose virtual IPs or ports change in this turn, to enforce the batch limit.
    private int endpointUpdateCount;

    /// Creates an allocator of addresses and ports that works on the draft state of one turn.
    public Allocator(Turn turn) {
        this.turn = turn;
        this.addresses = new AddressAllocator(turn);
    }

    /// Deletes the networks that a user has removed, once no task is attached any more.
    public void deleteRemovedNetworks() {
        View view = turn.view();
        for (Network network : view.networks().all()) {
            if (network.departing() && view.tasksIn(network.id()).isEmpty()) {
                turn.delete(Kind.NETWORK, network.id());
            }
        }
    }

    /// Allocates subnets and a VXLAN ID to every overlay network that has no allocation yet.
    public void allocateNetworks() {
        for (Network network : turn.view().networks().all()) {
            if (network.allocation().isEmpty() && !network.isNodeLocal()) {
                SubnetPools.allocate(network, turn.view())
                        .map(network::withAllocation)
                        .ifPresent(turn::put);
            }
        }
    }

    /// Plans the allocation of a service's virtual IPs and published ports.
    ///
    /// These updates have a separate quota of one batch size, so that a service gets an address even if task
    /// changes fill every Raft batch.
    ///
    /// @return the service update, and a retry time if the quota is used up or a network has no free address
    public Plan allocateService(Id<Service> id) {
        Plan.Builder plan = turn.newPlan();
        turn.view().services().find(id).ifPresent(service -> {
            Service.Endpoint endpoint = allocateEndpoint(service, plan);
            if (endpoint.equals(service.endpoint())) {
                return;
            }
            if (endpointUpdateCount++ < turn.limits().batchChanges()) {
                plan.put(service.withEndpoint(endpoint));
            } else {
                plan.recheckAt(turn.now());
            }
        });
        return plan.build();
    }

    /// Returns the service's virtual IPs and published ports, keeping existing allocations. Adds a retry to `plan`
    /// if a network is full.
    private Service.Endpoint allocateEndpoint(Service service, Plan.Builder plan) {
        View view = turn.view();
        ServiceSpec spec = service.spec();
        List<Id<Network>> networks = Attachments.desiredBy(service, view);
        if (networks.isEmpty() && spec.ports().isEmpty()) {
            return Service.Endpoint.NONE;
        }
        List<Service.VirtualIp> vips = new ArrayList<>();
        for (Id<Network> network : Attachments.hasVirtualIps(spec) ? networks : List.<Id<Network>>of()) {
            Optional<Service.VirtualIp> vip = service.endpoint().virtualIps().stream()
                    .filter(held -> held.networkId().equals(network))
                    .findFirst()
                    .or(() -> allocateVirtualIp(network).map(address -> new Service.VirtualIp(network, address)));
            vip.ifPresentOrElse(vips::add, () -> plan.recheckAt(turn.now().plus(RETRY_DELAY)));
        }
        return new Service.Endpoint(spec.endpointSpec(), PublishedPorts.allocate(service, view), vips);
    }

    /// Allocates a virtual IP; empty if the network is full. Returns an empty string for a node-local network,
    /// which neither has nor needs addresses from the swarm.
    private Optional<String> allocateVirtualIp(Id<Network> id) {
        return Attachments.isNodeLocal(id, turn.view()) ? Optional.of("") : addresses.allocate(id);
    }

    /// Allocates IP addresses to the tasks in state `NEW` that are due in this turn.
    public void allocateTasks() {
        // Services and networks stay the same meanwhile; only addresses need the latest view.
        View view = turn.view();
        for (Task task : turn.pendingTasks()) {
            if (!turn.tryWorkOn(task.serviceId())) {
                continue;
            }
            if (task.status().state() == TaskState.NEW && turn.hasRoomFor(task)) {
                Task next = allocateAttachments(task, view);
                if (hasNewAllocationResult(next, task)) {
                    turn.put(next);
                }
            }
        }
    }

    /// Returns true if a task whose address allocation failed would succeed now, or fail for a different reason.
    public boolean wouldRetryDiffer(Task task) {
        return hasNewAllocationResult(allocateAttachments(task, turn.view()), task);
    }

    /// Returns whether a task's IP address allocation has succeeded, or has failed with a different error than
    /// before.
    private static boolean hasNewAllocationResult(Task next, Task previous) {
        return next.status().state() != TaskState.NEW
                || !next.status().err().equals(previous.status().err());
    }

    /// Returns the task with an address in each network, or with a status that explains why the allocation failed.
    private Task allocateAttachments(Task task, View view) {
        Optional<Service> service = view.services().find(task.serviceId());
        if (service.isEmpty()) {
            return task;
        }
        Optional<String> missing = Attachments.findMissing(service.get().spec(), view);
        if (missing.isPresent()) {
            // A failed update may have returned to a spec whose network was removed. Without this check, the task
            // could reach networks that it should not reach.
            return task.withWaitReason(Reason.OTHER, PlacementText.NETWORK_MISSING.format(missing.get()), turn.now());
        }
        boolean disablesIpv6 = view.containerOf(task)
                .filter(spec -> ContainerSpec.disablesIpv6(spec.sysctls()))
                .isPresent();
        List<SlotAddress> reserved = SlotAddresses.findFor(task, view);
        List<Task.Attachment> attachments = new ArrayList<>();
        for (Id<Network> id : Attachments.desiredBy(service.get(), view)) {
            Network network = view.networks().require(id);
            if (network.isNodeLocal()) {
                attachments.add(new Task.Attachment(id, List.of(), List.of()));
                continue;
            }
            Optional<List<String>> leased = reserved.stream()
                    .filter(address -> address.network().equals(id))
                    .findFirst()
                    .map(addresses::withIpv6)
                    .or(() -> addresses.allocateDualStack(id));
            if (leased.isEmpty()) {
                return task.withWaitReason(Reason.OTHER, networkFullMessage(network), turn.now());
            }
            List<String> aliases = Attachments.aliases(service.get().spec(), network);
            boolean forRoutes = network.spec().ingress()
                    && service.get().spec().ingressPorts().isEmpty();
            attachments.add(new Task.Attachment(id, usableAddresses(leased.get(), disablesIpv6), aliases, forRoutes));
        }
        return task.withAllocation(attachments, turn.now());
    }

    /// Returns the allocated addresses that a container actually gets: only the IPv4 address if the container
    /// disables IPv6.
    ///
    /// @param allocated the container's addresses in one network, IPv4 first
    public static List<String> usableAddresses(List<String> allocated, boolean disablesIpv6) {
        return disablesIpv6 ? List.of(allocated.getFirst()) : allocated;
    }

    /// Returns the error message for a network that has no subnet or no free address, with usage figures.
    public String networkFullMessage(Network network) {
        String name = network.spec().name();
        return network.allocation().isEmpty()
                ? PlacementText.NO_SUBNET.format(name)
                : PlacementText.NO_ADDRESS.format(name, addresses.describeUsage(network.id()));
    }

    /// Allocates addresses to a standalone container, which belongs to no service.
    ///
    /// @param requestedAddress the requested IPv4 address; empty for any
    /// @return empty if the requested address, or every address, is in use
    public Optional<List<String>> allocateGuest(Network network, String requestedAddress) {
        return requestedAddress.isEmpty()
                ? addresses.allocateDualStack(network.id())
                : addresses.allocateRequested(network.id(), requestedAddress);
    }

    /// Allocates each node's address in the ingress network, for connections to published ports. Nodes need no
    /// address in other networks.
    ///
    /// Scans the nodes only if a node can get a missing address, or still has an address in a previous ingress
    /// network.
    public void allocateNodes() {
        View view = turn.view();
        Optional<Id<Network>> ingress = Attachments.ingress(view).map(Network::id);
        boolean isPreviousLeft = view.networksOfNodes().anyMatch(id -> !ingress.equals(Optional.of(id)));
        boolean isAnyMissing = ingress.filter(
                        id -> view.nodesIn(id).size() < view.nodes().size())
                .flatMap(addresses::allocate)
                .isPresent();
        if (!isPreviousLeft && !isAnyMissing) {
            return;
        }
        for (Node node : view.nodes().all()) {
            if (!isOnlyIn(ingress, node) && turn.hasRoomFor(node)) {
                attachToIngress(node, ingress);
            }
        }
    }

    /// Returns true if the node is attached to exactly this network, or to no network if `network` is empty.
    private static boolean isOnlyIn(Optional<Id<Network>> network, Node node) {
        return network.isEmpty()
                ? node.attachments().isEmpty()
                : node.attachments().size() == 1
                        && node.attachments().getFirst().network().equals(network.get());
    }

    /// Gives a node an IP address in the ingress network, and removes the node's other network attachments.
    private void attachToIngress(Node node, Optional<Id<Network>> ingress) {
        List<Task.Attachment> attachments = ingress.stream()
                .flatMap(id -> node.attachments().stream()
                        .filter(attachment -> attachment.network().equals(id))
                        .findFirst()
                        .or(() -> addresses
                                .allocate(id)
                                .map(address -> new Task.Attachment(id, List.of(address), List.of())))
                        .stream())
                .toList();
        if (!attachments.equals(node.attachments())) {
            turn.put(node.withAttachments(attachments));
        }
    }
}
