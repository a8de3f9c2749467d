package io.panal.node.engine.networks;

import io.panal.api.address.Subnet;
import io.panal.api.model.Id;
import io.panal.api.model.Network;
import io.panal.api.model.Node;
import io.panal.api.model.Service;
import io.panal.api.model.Task;
import io.panal.core.engine.ApiJson;
import io.panal.core.store.View;
import io.panal.network.local.SubnetUsage;
import io.panal.node.engine.formats.JsonBodies;
import io.panal.node.host.ContainerNetworks;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/// Converts a swarm network to the JSON that `docker network inspect` shows.
final class OverlayJson {
    private OverlayJson() {}

    /// Returns the inspect response for a swarm network, including the peer nodes.
    ///
    /// @param containers this host's containers on the network
    /// @param verbose whether to add the network's services, with the tasks on all nodes
    static ObjectNode toJson(View view, Network network, ObjectNode containers, boolean verbose) {
        ObjectNode node = ApiJson.network(network);
        if (network.isPredefined()) {
            return node;
        }
        node.set("Containers", containers);
        ArrayNode peers = JsonBodies.object().putArray("Peers");
        for (Id<Node> id : peerNodes(view, network)) {
            view.nodes()
                    .find(id)
                    .ifPresent(member -> peers.addObject()
                            .put("Name", member.hostname())
                            .put("IP", member.status().addr()));
        }
        if (!peers.isEmpty()) {
            node.set("Peers", peers);
        }
        if (verbose) {
            node.set("Services", services(view, network));
        }
        return node;
    }

    /// Returns, for each IPv4 subnet of a network, how many addresses are in use across all nodes.
    static List<SubnetUsage> subnetUsage(View view, Network network) {
        return network.allocation().map(Network.Allocation::subnets).orElse(List.of()).stream()
                .flatMap(subnet ->
                        Subnet.parse(subnet.subnet()).map(whole -> usage(view, network, subnet, whole)).stream())
                .toList();
    }

    /// Counts the used and free addresses of an overlay subnet, treating reserved addresses as used.
    private static SubnetUsage usage(View view, Network network, Network.Subnet config, Subnet subnet) {
        Subnet ipRange = Subnet.parse(config.ipRange()).orElse(subnet);
        Set<Long> reserved = new HashSet<>(List.of(subnet.base(), subnet.base() + subnet.size() - 1));
        Subnet.parseAddress(config.gateway()).ifPresent(reserved::add);
        config.auxiliaryAddresses()
                .values()
                .forEach(text -> Subnet.parseAddress(text).ifPresent(reserved::add));
        return SubnetUsage.of(
                config.subnet(),
                reserved.size() + countAllocatedAddresses(view, network, subnet),
                Integer.SIZE - ipRange.bits(),
                reserved.stream().filter(ipRange::contains).count() + countAllocatedAddresses(view, network, ipRange));
    }

    private static long countAllocatedAddresses(View view, Network network, Subnet subnet) {
        return view.leases().count(network.id(), subnet.base(), subnet.base() + subnet.size() - 1);
    }

    /// Returns the nodes that have an endpoint in the network.
    private static NavigableSet<Id<Node>> peerNodes(View view, Network network) {
        NavigableSet<Id<Node>> members = new TreeSet<>();
        for (Node node : view.nodes().all()) {
            if (node.attachments().stream()
                    .anyMatch(attachment -> attachment.network().equals(network.id()))) {
                members.add(node.id());
            }
        }
        view.guestsIn(network.id()).forEach(guest -> members.add(guest.node()));
        for (Task task : view.tasksIn(network.id())) {
            if (task.isAssigned()) {
                task.nodeId().ifPresent(members::add);
            }
        }
        return members;
    }

    /// Builds the `Services` object of `docker network inspect --verbose`.
    private static ObjectNode services(View view, Network network) {
        NavigableMap<String, Service> named = new TreeMap<>();
        for (Service service : view.services().all()) {
            boolean hasAddress = service.endpoint().virtualIps().stream()
                    .anyMatch(vip -> vip.networkId().equals(network.id()));
            if (hasAddress) {
                named.put(service.spec().name(), service);
            }
        }
        for (Task task : view.tasksIn(network.id())) {
            view.services()
                    .find(task.serviceId())
                    .ifPresent(service -> named.put(service.spec().name(), service));
        }
        ObjectNode services = JsonBodies.object();
        named.forEach((name, service) -> putService(services.putObject(name), service, view, network));
        return services;
    }

    /// Writes a service's virtual IP, ports and tasks, for `docker network inspect --verbose`.
    private static void putService(ObjectNode node, Service service, View view, Network network) {
        node.put(
                "VIP",
                service.endpoint().virtualIps().stream()
                        .filter(vip -> vip.networkId().equals(network.id()))
                        .map(vip -> stripPrefixLength(vip.addr()))
                        .findFirst()
                        .orElse("<nil>"));
        ArrayNode ports = node.putArray("Ports");
        if (network.spec().ingress()) {
            service.endpoint()
                    .ports()
                    .forEach(port ->
                            ports.add("Target: %d, Publish: %d".formatted(port.targetPort(), port.publishedPort())));
        }
        node.put("LocalLBIndex", 0);
        ArrayNode tasks = node.putArray("Tasks");
        for (Task task : view.tasksIn(network.id())) {
            if (task.serviceId().equals(service.id()) && task.isAssigned()) {
                putTask(tasks.addObject(), task, view, network);
            }
        }
    }

    /// Writes a task's name, endpoint and host address, for `docker network inspect --verbose`.
    private static void putTask(ObjectNode node, Task task, View view, Network network) {
        String container = task.status().containerId().orElse("");
        node.put("Name", ApiJson.taskName(view, task));
        String endpointId = container.isEmpty()
                ? ""
                : ContainerNetworks.endpointId(container, network.spec().name());
        node.put("EndpointID", endpointId);
        node.put(
                "EndpointIP",
                task.networksAttachments().stream()
                        .filter(attachment -> attachment.network().equals(network.id()))
                        .flatMap(attachment -> attachment.addresses().stream())
                        .map(OverlayJson::stripPrefixLength)
                        .findFirst()
                        .orElse(""));
        String hostAddress = task.nodeId()
                .flatMap(view.nodes()::find)
                .map(host -> host.status().addr())
                .orElse("");
        node.putObject("Info").put("Host IP", hostAddress);
    }

    private static String stripPrefixLength(String cidr) {
        int slash = cidr.indexOf('/');
        return slash < 0 ? cidr : cidr.substring(0, slash);
    }
}
