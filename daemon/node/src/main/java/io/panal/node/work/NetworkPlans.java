package io.panal.node.work;

import io.panal.api.model.ContainerSpec;
import io.panal.api.model.Id;
import io.panal.api.model.Network;
import io.panal.api.model.PortConfig;
import io.panal.api.model.Task;
import io.panal.containers.plan.NamesPlan;
import io.panal.core.access.Stacks;
import io.panal.core.agent.Assignment;
import io.panal.core.agent.NetworkOrders;
import io.panal.network.dataplane.Sandbox;
import io.panal.network.plan.Cidr;
import io.panal.network.plan.HostPortKey;
import io.panal.network.plan.NetworkState;
import io.panal.network.plan.OverlayNetwork;
import io.panal.network.plan.TaskNetwork;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Translates the network configuration that the leader sends to this node into the desired state of the kernel
/// data plane.
final class NetworkPlans {
    private NetworkPlans() {}

    /// Translates the leader's network configuration for this node into the data plane's desired state.
    static NetworkState state(NetworkOrders orders) {
        return state(orders, new TranslatedServiceCache());
    }

    /// Translates the leader's network configuration for this node into the data plane's desired state.
    ///
    /// @param cache the cache that returns the same objects for unchanged services
    static NetworkState state(NetworkOrders orders, TranslatedServiceCache cache) {
        cache.begin();
        List<OverlayNetwork> overlays = orders.overlays().stream()
                .map(overlay -> overlay(overlay, orders.nodeAddress(), cache))
                .toList();
        return new NetworkState(
                orders.nodeAddress(),
                orders.dataPathPort(),
                overlays,
                orders.nodes(),
                ingressTargetPorts(orders),
                orders.wireGuard());
    }

    /// Returns the container ports that the routing mesh or the HTTP proxy connects to, by service ID.
    private static Map<String, Set<HostPortKey>> ingressTargetPorts(NetworkOrders orders) {
        return orders.overlays().stream()
                .filter(NetworkOrders.Overlay::ingress)
                .flatMap(overlay -> overlay.services().stream())
                .collect(Collectors.groupingBy(
                        service -> service.id().value(),
                        Collectors.flatMapping(NetworkPlans::ingressTargetPorts, Collectors.toSet())));
    }

    /// Returns a service's container ports that the routing mesh or the HTTP proxy connects to.
    private static Stream<HostPortKey> ingressTargetPorts(NetworkOrders.BalancedService service) {
        return Stream.concat(
                        service.ports().stream()
                                .map(port -> HostPortKey.of(port.protocol().word(), port.targetPort(), "")),
                        service.proxyPorts().stream().map(port -> HostPortKey.of("tcp", port, "")))
                .flatMap(Optional::stream);
    }

    /// Converts the leader's description of an overlay network, with services and peers, to the data plane's
    /// format.
    private static OverlayNetwork overlay(
            NetworkOrders.Overlay overlay, String nodeAddress, TranslatedServiceCache known) {
        List<Cidr> ipv6 = ipv6Subnets(overlay);
        List<OverlayNetwork.Published> published = new ArrayList<>();
        List<OverlayNetwork.Service> services =
                new ArrayList<>(overlay.services().size());
        for (NetworkOrders.BalancedService service : overlay.services()) {
            services.add(known.translate(service, () -> service(service, ipv6)));
            for (PortConfig port : service.ports()) {
                published.add(new OverlayNetwork.Published(
                        port.protocol().word(),
                        port.publishedPort(),
                        port.targetPort(),
                        rotateForNode(
                                service.backends().stream()
                                        .filter(backend -> !backend.lacksPorts())
                                        .map(NetworkOrders.Backend::ip)
                                        .toList(),
                                nodeAddress),
                        port.address()));
            }
        }
        // Another node has written these names, and may have written none.
        overlay.named().stream()
                .filter(container -> !container.names().isEmpty())
                .forEach(container -> services.add(standaloneContainer(container, ipv6)));
        return new OverlayNetwork(
                overlay.id().value(),
                overlay.name(),
                overlay.vxlanId(),
                overlay.subnets().stream()
                        .map(subnet -> new OverlayNetwork.Subnet(subnet.subnet(), subnet.gateway()))
                        .toList(),
                overlay.mtu(),
                overlay.ingress(),
                overlay.internal(),
                overlay.nodeCidr().isEmpty() ? Optional.empty() : Optional.of(overlay.nodeCidr()),
                overlay.encrypted(),
                overlay.peers().stream()
                        .filter(peer -> isIpv6(peer.host()) == isIpv6(nodeAddress))
                        .flatMap(peer -> withIpv6(peer.ip(), ipv6)
                                .map(ip -> new OverlayNetwork.Peer(ip, peer.host(), peer.task())))
                        .toList(),
                services,
                published);
    }

    /// Returns whether an address is an IPv6 literal. Used to skip overlay peers whose self-reported address has a
    /// different IP version than this node's address. A single such peer would make the whole network fail on this
    /// node.
    private static boolean isIpv6(String address) {
        return address.contains(":") && InetAddress.ofLiteral(address) instanceof Inet6Address;
    }

    /// Rotates the list of backends by a node-specific offset. Otherwise every node's load balancer would send the
    /// first request to the same task.
    private static List<String> rotateForNode(List<String> backends, String nodeAddress) {
        List<String> rotated = new ArrayList<>(backends);
        Collections.rotate(rotated, nodeAddress.hashCode());
        return rotated;
    }

    /// Converts a service's DNS names, virtual IP and backends to the data plane's format, adding addresses in the
    /// `ipv6` subnets.
    private static OverlayNetwork.Service service(NetworkOrders.BalancedService service, List<Cidr> ipv6) {
        return new OverlayNetwork.Service(
                service.name(),
                service.aliases(),
                service.vip().isEmpty()
                        ? List.of()
                        : withIpv6(service.vip(), lacksIpv6(service) ? List.of() : ipv6)
                                .toList(),
                service.backends().stream()
                        .flatMap(backend -> withIpv6(backend.ip(), backend.lacksIpv6() ? List.of() : ipv6)
                                .map(ip -> new OverlayNetwork.Backend(ip, names(backend))))
                        .toList(),
                service.scope(),
                service.slotNames());
    }

    /// Returns whether a service has tasks but no task with IPv6, so that a virtual IPv6 address would have no
    /// backend.
    private static boolean lacksIpv6(NetworkOrders.BalancedService service) {
        return !service.backends().isEmpty() && service.backends().stream().allMatch(NetworkOrders.Backend::lacksIpv6);
    }

    /// Represents a standalone container's DNS names as a service with one task and no virtual IP.
    private static OverlayNetwork.Service standaloneContainer(NetworkOrders.NamedAddress container, List<Cidr> ipv6) {
        List<String> names = container.names();
        return new OverlayNetwork.Service(
                names.getFirst(),
                names.subList(1, names.size()),
                List.of(),
                withIpv6(container.ip(), container.lacksIpv6() ? List.of() : ipv6)
                        .map(ip -> new OverlayNetwork.Backend(ip, List.of(names.getFirst())))
                        .toList(),
                container.scope(),
                List.of());
    }

    /// Returns a task's DNS names. The task's own name comes first, because reverse lookups return the first name.
    private static List<String> names(NetworkOrders.Backend backend) {
        List<String> names = new ArrayList<>(List.of(backend.name()));
        names.addAll(backend.others());
        return names;
    }

    private static List<Cidr> ipv6Subnets(NetworkOrders.Overlay overlay) {
        return subnets(overlay).filter(Cidr::isIpv6).toList();
    }

    private static Stream<Cidr> subnets(NetworkOrders.Overlay overlay) {
        return overlay.subnets().stream().map(subnet -> Cidr.of(subnet.subnet()));
    }

    /// Returns an endpoint's IPv4 address, followed by an address in each IPv6 subnet that ends with the same four
    /// bytes.
    private static Stream<String> withIpv6(String ipv4, List<Cidr> ipv6) {
        return Stream.concat(
                Stream.of(ipv4),
                ipv6.stream().map(subnet -> Cidr.formatAddress(subnet.endingWith(InetAddress.ofLiteral(ipv4)))));
    }

    /// Returns the IPv4 subnets of a network that do not contain the given address.
    private static List<String> otherSubnets(String addressCidr, Id<Network> network, NetworkOrders orders) {
        Cidr ofAddress = Cidr.of(addressCidr).network();
        return orders.overlays().stream()
                .filter(overlay -> overlay.id().equals(network))
                .flatMap(NetworkPlans::subnets)
                .filter(subnet -> !subnet.isIpv6() && !subnet.equals(ofAddress))
                .map(Cidr::toString)
                .toList();
    }

    /// Returns whether a task may reach external addresses; false if all of the task's networks are internal.
    static boolean reachesOutside(Assignment order, NetworkOrders orders) {
        return order.attachments().stream().allMatch(Task.Attachment::forRoutes)
                || order.attachments().stream()
                        .filter(attachment -> !attachment.forRoutes())
                        .anyMatch(attachment -> orders.overlays().stream()
                                .noneMatch(overlay ->
                                        overlay.internal() && overlay.id().equals(attachment.network())));
    }

    /// Describes a task's network namespace for the data plane: endpoints, host ports and DNS settings.
    static TaskNetwork taskNetwork(Assignment order, String hostname, NetworkOrders orders) {
        ContainerSpec spec = order.spec().containerSpec().orElseThrow();
        TaskNetwork.Names names = spec.dnsConfig()
                .map(dns -> new TaskNetwork.Names(dns.nameservers(), dns.search(), dns.options(), spec.hosts()))
                .orElse(new TaskNetwork.Names(List.of(), List.of(), List.of(), spec.hosts()));
        return new TaskNetwork(
                order.task().value(),
                hostname,
                order.attachments().stream()
                        .filter(attachment -> !attachment.addresses().isEmpty())
                        .map(attachment -> new TaskNetwork.Attachment(
                                        attachment.network().value(),
                                        attachment.addresses().getFirst(),
                                        List.of(),
                                        attachment
                                                .addresses()
                                                .subList(
                                                        1,
                                                        attachment.addresses().size()),
                                        otherSubnets(attachment.addresses().getFirst(), attachment.network(), orders))
                                .withDevice(attachment.forRoutes() ? TaskNetwork.Attachment.ROUTES_DEVICE : ""))
                        .toList(),
                order.hostPorts().stream().map(NetworkPlans::hostPort).toList(),
                reachesOutside(order, orders),
                names.withOwnNames(ownNames(order, orders))
                        .withStack(Stacks.of(order.service().labels())));
    }

    /// Returns the DNS names that a task's health check must be able to resolve before the task is ready: the
    /// service's name and aliases.
    ///
    /// If the check's command uses such a name as a host, the name always resolves to the task itself. Otherwise
    /// the check could succeed by reaching another task.
    static List<TaskNetwork.OwnName> ownNames(Assignment order, NetworkOrders orders) {
        Optional<String> check = order.spec()
                .containerSpec()
                .flatMap(ContainerSpec::healthcheck)
                .map(health -> String.join(" ", health.test()))
                .filter(test -> !test.equals("NONE"));
        if (check.isEmpty()) {
            return List.of();
        }
        List<TaskNetwork.OwnName> ownNames = new ArrayList<>();
        for (Task.Attachment attachment : order.attachments()) {
            if (orders.overlays().stream()
                    .anyMatch(overlay -> !overlay.ingress() && overlay.id().equals(attachment.network()))) {
                Stream.concat(Stream.of(order.service().name()), attachment.aliases().stream())
                        .forEach(name -> ownNames.add(new TaskNetwork.OwnName(
                                attachment.network().value(), name, isUsedAsHost(name, check.get()))));
            }
        }
        return ownNames;
    }

    /// Returns whether a command uses a name as a hostname, in the form `//NAME` or `NAME:PORT`. A bare name such
    /// as `postgres` does not count, because that name may be a program or a user.
    private static boolean isUsedAsHost(String name, String command) {
        String host = "//%1$s(?![\\w.@-]|:\\w+@)|(?<![\\w./-])%1$s:[0-9$]".formatted(Pattern.quote(name));
        return Pattern.compile(host, Pattern.CASE_INSENSITIVE).matcher(command).find();
    }

    /// Converts a port published in host mode to the data plane's format.
    private static TaskNetwork.HostPort hostPort(PortConfig port) {
        return new TaskNetwork.HostPort(
                port.protocol().word(), port.publishedPort(), port.targetPort(), port.address());
    }

    /// Extracts the name resolution settings from a network sandbox's `resolv.conf` and `hosts`, for the
    /// container's own files.
    static NamesPlan names(String hostname, Sandbox sandbox) {
        List<String> searches = new ArrayList<>(sandbox.resolvConfValues("search"));
        searches.addAll(sandbox.resolvConfValues("domain"));
        return new NamesPlan(
                hostname,
                "",
                sandbox.hosts(),
                sandbox.resolvConfValues("nameserver"),
                searches,
                sandbox.resolvConfValues("options"));
    }
}
