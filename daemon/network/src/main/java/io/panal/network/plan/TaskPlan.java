package io.panal.network.plan;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/// A task's desired network settings, together with the interface names and addresses that this node has assigned.
/// [TaskPlanFile] stores the plan for the next daemon.
///
/// @param endpoints the endpoints in interface order; the ingress network is first, or last if used
///     [only for routes][TaskEndpoint#isForRoutes]
/// @param gatewayAddress the task's address on the gateway bridge; empty if not connected
public record TaskPlan(TaskNetwork task, List<TaskEndpoint> endpoints, Optional<Cidr> gatewayAddress) {
    /// The name prefix of the bridge ends of tasks' veth pairs in overlays.
    public static final String PORT_PREFIX = "t-";

    /// The start of automatic interface names in a container, as in `eth0`.
    private static final String DEVICE_PREFIX = "eth";
    /// The name of the gateway bridge interface in a standalone container. The next `ethN` cannot be used, because
    /// such a container joins and leaves networks.
    private static final String STANDALONE_GATEWAY_DEVICE = "gateway";
    private static final int INTERFACE_NAME_LENGTH_MAX = 15;

    public TaskPlan {
        endpoints = List.copyOf(endpoints);
    }

    /// Creates a task's plan, numbering the interfaces in attachment order with the ingress network first.
    ///
    /// @param networks the lookup of host-local networks by ID
    public static TaskPlan of(
            TaskNetwork task,
            Optional<String> ingressId,
            Function<String, Optional<HostNetwork>> networks,
            Optional<Cidr> gatewayAddress) {
        Stream<TaskNetwork.Attachment> ingress =
                task.attachments().stream().filter(candidate -> ingressId.equals(Optional.of(candidate.networkId())));
        Stream<TaskNetwork.Attachment> others =
                task.attachments().stream().filter(candidate -> !ingressId.equals(Optional.of(candidate.networkId())));
        List<TaskEndpoint> endpoints = new ArrayList<>();
        Set<String> devices = new HashSet<>();
        for (TaskNetwork.Attachment attachment : Stream.concat(ingress, others).toList()) {
            endpoints.add(TaskEndpoint.of(
                    attachment, allocateDeviceName(attachment, devices), networks.apply(attachment.networkId())));
        }
        endpoints.sort(Comparator.comparing(TaskEndpoint::isForRoutes));
        return new TaskPlan(task, endpoints, gatewayAddress);
    }

    /// Returns the user-specified interface name, or else the first free `ethN`.
    ///
    /// @param taken the names in use, to which the result is added
    private static String allocateDeviceName(TaskNetwork.Attachment attachment, Set<String> taken) {
        if (!attachment.device().isEmpty()) {
            taken.add(attachment.device());
            return attachment.device();
        }
        int number = 0;
        while (!taken.add(DEVICE_PREFIX + number)) {
            number++;
        }
        return DEVICE_PREFIX + number;
    }

    /// Returns whether none of the task's endpoints has an IPv6 address.
    public boolean isIpv4Only() {
        return endpoints.stream()
                .flatMap(endpoint -> endpoint.addresses().stream())
                .map(Cidr::address)
                .allMatch(Inet4Address.class::isInstance);
    }

    /// Returns whether the task has any external connectivity. Published ports give connectivity even to tasks of
    /// internal networks.
    public boolean hasOutsideAccess() {
        boolean isRoutedByHost = endpoints.stream()
                .flatMap(endpoint -> endpoint.onLinkSubnets().stream())
                .anyMatch(subnet -> subnet.prefix() == 0);
        return task.gateway() || gatewayAddress.isPresent() || !nextHops().isEmpty() || isRoutedByHost;
    }

    /// Returns whether the desired networks can be applied to the running task without breaking other connections.
    /// Only standalone containers can join and leave networks.
    public boolean canChangeTo(TaskNetwork desired) {
        return task.isStandalone() && task.taskId().equals(desired.taskId());
    }

    /// Returns the task's network configuration after networks were connected or disconnected. Unchanged endpoints
    /// keep the interface names, and new endpoints get the first free names.
    public TaskPlan withNetworks(
            TaskNetwork desired, Function<String, Optional<HostNetwork>> networks, Optional<Cidr> newGatewayAddress) {
        List<TaskEndpoint> next = new ArrayList<>();
        List<TaskNetwork.Attachment> added = new ArrayList<>();
        for (TaskNetwork.Attachment attachment : desired.attachments()) {
            Optional<HostNetwork> network = networks.apply(attachment.networkId());
            endpointOn(attachment.networkId())
                    .map(existing -> TaskEndpoint.of(attachment, existing.device(), network))
                    .filter(endpoints::contains)
                    .ifPresentOrElse(next::add, () -> added.add(attachment));
        }
        Set<String> devices = new HashSet<>();
        endpoints.forEach(endpoint -> devices.add(endpoint.device()));
        for (TaskNetwork.Attachment attachment : added) {
            next.add(TaskEndpoint.of(
                    attachment, allocateDeviceName(attachment, devices), networks.apply(attachment.networkId())));
        }
        return new TaskPlan(desired, next, newGatewayAddress);
    }

    /// Returns a copy without the given endpoints and the corresponding attachments.
    public TaskPlan withoutEndpoints(List<TaskEndpoint> removed) {
        Set<String> ids = new HashSet<>();
        removed.forEach(endpoint -> ids.add(endpoint.networkId()));
        return new TaskPlan(
                task.withoutNetworks(ids),
                endpoints.stream()
                        .filter(endpoint -> !removed.contains(endpoint))
                        .toList(),
                gatewayAddress);
    }

    /// Returns the name of the bridge end of the task's veth pair, which is the same in every overlay's namespace.
    private String overlayPort() {
        String name = PORT_PREFIX + task.taskId();
        return name.substring(0, Math.min(INTERFACE_NAME_LENGTH_MAX, name.length()));
    }

    /// Returns the name of the host end of the task's veth pair to the gateway bridge.
    public String gatewayPort() {
        return InterfaceNames.port(task.taskId(), STANDALONE_GATEWAY_DEVICE);
    }

    /// Returns the interface name of the bridge-side end of an endpoint's veth pair. On host bridges each endpoint
    /// gets a different name, because those bridges share one network namespace.
    public String port(TaskEndpoint endpoint) {
        return endpoint.local().isEmpty() ? overlayPort() : InterfaceNames.port(task.taskId(), endpoint.device());
    }

    /// Returns the names of the bridge ends of all veth pairs that this task may have.
    public Set<String> ports() {
        Set<String> ports = new HashSet<>(Set.of(overlayPort(), gatewayPort()));
        endpoints.forEach(endpoint -> ports.add(port(endpoint)));
        return ports;
    }

    /// Returns the text `task ID`, which names this task in a report of network configuration drift ([Deviation]).
    public String owner() {
        return "task " + task.taskId();
    }

    /// Returns the name of the interface inside the task that connects to the gateway bridge.
    public String gatewayDevice() {
        return task.isStandalone()
                ? STANDALONE_GATEWAY_DEVICE
                : DEVICE_PREFIX + endpoints(false).size();
    }

    /// Returns the endpoint that serves [only the HTTP proxy's routes][TaskEndpoint#isForRoutes] if the argument
    /// is true, and otherwise all other endpoints.
    public List<TaskEndpoint> endpoints(boolean forRoutes) {
        return endpoints.stream()
                .filter(endpoint -> endpoint.isForRoutes() == forRoutes)
                .toList();
    }

    /// Returns the addresses to which the task's host name resolves: the addresses in the task's networks, or else
    /// the gateway bridge address.
    public List<Cidr> hostnameAddresses() {
        List<Cidr> inNetworks = endpoints(false).stream()
                .flatMap(endpoint -> endpoint.addresses().stream())
                .toList();
        return inNetworks.isEmpty() ? gatewayAddress.stream().toList() : inNetworks;
    }

    /// The gateway and outgoing interface of a default route.
    public record NextHop(InetAddress gateway, String device) {}

    /// Returns the task's default gateways on host-local networks, at most 1 per address family.
    public List<NextHop> nextHops() {
        return Stream.of(false, true)
                .flatMap(ipv6 -> defaultRouteEndpoint(ipv6, endpoints.stream())
                        .flatMap(endpoint ->
                                endpoint.gateway(ipv6).map(gateway -> new NextHop(gateway, endpoint.device())))
                        .stream())
                .toList();
    }

    /// Selects the endpoint for the IPv6 or IPv4 default route, by priority and then by network name.
    private static Optional<TaskEndpoint> defaultRouteEndpoint(boolean ipv6, Stream<TaskEndpoint> endpoints) {
        return endpoints
                .filter(endpoint -> endpoint.gateway(ipv6).isPresent())
                .min(Comparator.comparing(
                        endpoint -> endpoint.local().orElseThrow(), TaskEndpoint.Local.DEFAULT_ROUTE_FIRST));
    }

    /// Returns the task's endpoint in a network, or empty if the task is not attached to the network.
    public Optional<TaskEndpoint> endpointOn(String networkId) {
        return endpoints.stream()
                .filter(endpoint -> endpoint.networkId().equals(networkId))
                .findFirst();
    }

    /// Returns the address to which the task's host ports are redirected, on the interface through which replies
    /// leave. The result is IPv6 only if the task has no IPv4 address.
    public Optional<InetAddress> hostPortAddress() {
        return gatewayAddress
                .map(Cidr::address)
                .or(() -> outboundBridgeEndpoint(false)
                        .map(endpoint -> endpoint.address().address()))
                .or(() -> outboundBridgeEndpoint(true).flatMap(endpoint -> endpoint.routableAddress(true)))
                .or(() -> endpoints.stream()
                        .filter(endpoint -> endpoint.local().isEmpty())
                        .map(endpoint -> endpoint.address().address())
                        .findFirst());
    }

    /// Returns the endpoint on a host bridge through which the task's published ports are reached over IPv6 or
    /// IPv4.
    public Optional<TaskEndpoint> outboundBridgeEndpoint(boolean ipv6) {
        return defaultRouteEndpoint(ipv6, endpoints.stream().filter(endpoint -> !endpoint.isOnParent()));
    }

    /// Returns the host ports that must be reserved for this task, without routed ports and unsupported protocols.
    public List<HostPortKey> hostPortKeys() {
        return task.hostPorts().stream()
                .flatMap(port -> HostPortKey.of(port).stream())
                .toList();
    }
}
