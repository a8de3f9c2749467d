package io.panal.core.manager.allocator;

import io.panal.core.manager.turn.Plan;
import io.panal.core.manager.turn.Turn;
import io.panal.core.model.ContainerSpec;
import io.panal.core.model.Id;
import io.panal.core.model.Network;
import io.panal.core.model.Node;
import io.panal.core.model.Service;
import io.panal.core.model.ServiceSpec;
import io.panal.core.model.SlotAddress;
import io.panal.core.model.Task;
import io.panal.core.model.TaskState;
import io.panal.core.model.TaskStatus.Reason;
import io.panal.core.store.Kind;
import io.panal.core.store.View;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Allocates subnets to networks, ports and virtual addresses to services, and addresses to tasks and nodes.
///
/// Each turn creates a new instance.
public final class Allocator {
    private static final Duration RETRY_DELAY = Duration.ofSeconds(5);

    private final Turn turn;
    private final AddressAllocator addresses;
    private int endpointUpdateCount;

    public Allocator(Turn turn) {
        this.turn = turn;
        this.addresses = new AddressAllocator(turn);
    }

    /// Deletes removed networks whose last task is gone.
    public void deleteRemovedNetworks() {
        View view = turn.view();
        for (Network network : view.networks().all()) {
            if (network.departing() && view.tasksIn(network.id()).isEmpty()) {
                turn.delete(Kind.NETWORK, network.id());
            }
        }
    }

    /// Allocates a subnet to every network that has none.
    public void allocateNetworks() {
        for (Network network : turn.view().networks().all()) {
            if (network.allocation().isEmpty() && !network.isNodeLocal()) {
                SubnetPools.allocate(network, turn.view()).map(network::withAllocation).ifPresent(turn::put);
            }
        }
    }

    /// Has room for a batch of its own, so that a service gets its address even if its tasks fill every turn.
    ///
    /// @return when to try again, if that room is used up or a network has no free address for the service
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

    /// A node's own networks have no addresses for the swarm to allocate, and need none.
    private Optional<String> allocateVirtualIp(Id<Network> id) {
        return Attachments.isNodeLocal(id, turn.view()) ? Optional.of("") : addresses.allocate(id);
    }

    /// Allocates addresses to every task that waits for them.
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

    /// Whether a task that has found no address would find one now, or be refused for another reason.
    public boolean wouldRetryDiffer(Task task) {
        return hasNewAllocationResult(allocateAttachments(task, turn.view()), task);
    }

    private static boolean hasNewAllocationResult(Task next, Task previous) {
        return next.status().state() != TaskState.NEW
                || !next.status().err().equals(previous.status().err());
    }

    /// The task with its addresses, or with the reason why it gets none.
    private Task allocateAttachments(Task task, View view) {
        Optional<Service> service = view.services().find(task.serviceId());
        if (service.isEmpty()) {
            return task;
        }
        Optional<String> missing = Attachments.findMissing(service.get().spec(), view);
        if (missing.isPresent()) {
            // A failed update may have returned to a spec whose network was removed. Without this check, the task
            // could reach networks that it should not reach.
            return task.withWaitReason(Reason.OTHER, "network %s not found".formatted(missing.get()), turn.now());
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

    /// The addresses that a container gets of those that are its own.
    ///
    /// @param allocated IPv4 first
    public static List<String> usableAddresses(List<String> allocated, boolean disablesIpv6) {
        return disablesIpv6 ? List.of(allocated.getFirst()) : allocated;
    }

    /// The message that a network has no free address, with numbers.
    public String networkFullMessage(Network network) {
        String name = network.spec().name();
        return network.allocation().isEmpty()
                ? "network %s has no subnet: the address pool is used up".formatted(name)
                : "network %s has no free address: %s".formatted(name, addresses.describeUsage(network.id()));
    }

    /// Allocates addresses to a container that belongs to no service.
    ///
    /// @param requestedAddress the requested address; empty for any
    /// @return empty if the requested address, or every address, is in use
    public Optional<List<String>> allocateGuest(Network network, String requestedAddress) {
        return requestedAddress.isEmpty() ? addresses.allocateDualStack(network.id()) : addresses.allocateRequested(network.id(), requestedAddress);
    }

    /// Allocates the nodes' own addresses. Nodes only need one in the ingress network, for connections to published
    /// ports. Reads the nodes only if one can get an address, or has one of a former network.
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

    private static boolean isOnlyIn(Optional<Id<Network>> network, Node node) {
        return network.isEmpty()
                ? node.attachments().isEmpty()
                : node.attachments().size() == 1
                        && node.attachments().getFirst().network().equals(network.get());
    }

    private void attachToIngress(Node node, Optional<Id<Network>> ingress) {
        List<Task.Attachment> attachments = ingress.stream()
                .flatMap(id -> node.attachments().stream()
                        .filter(attachment -> attachment.network().equals(id))
                        .findFirst()
                        .or(() ->
                                addresses.allocate(id).map(address -> new Task.Attachment(id, List.of(address), List.of())))
                        .stream())
                .toList();
        if (!attachments.equals(node.attachments())) {
            turn.put(node.withAttachments(attachments));
        }
    }
}
