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

/// A task's network as this node implements it: the wanted network, with the names and addresses that this node has
/// chosen. [TaskPlanFile] stores it for the next daemon.
///
/// @param endpoints the endpoints, in the order of the task's interfaces; the ingress network is first, or last if
///     it is [only for routes][TaskEndpoint#isForRoutes]
/// @param gatewayAddress the task's address on the gateway bridge, if it is connected to it
public record TaskPlan(TaskNetwork task, List<TaskEndpoint> endpoints, Optional<Cidr> gatewayAddress) {
    /// Begins the names of tasks' bridge ports in overlays.
    public static final String PORT_PREFIX = "t-";

    private static final String DEVICE_PREFIX = "eth";
    /// Standalone containers join and leave networks, so the gateway bridge's interface cannot have the next
    /// number.
    private static final String STANDALONE_GATEWAY_DEVICE = "gateway";
    private static final int INTERFACE_NAME_LENGTH_MAX = 15;

    public TaskPlan {
        endpoints = List.copyOf(endpoints);
    }

    /// Numbers the interfaces in the order of the attachments, after that of the ingress network.
    ///
    /// @param networks finds networks of this host by id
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
            endpoints.add(
                    TaskEndpoint.of(attachment, allocateDeviceName(attachment, devices), networks.apply(attachment.networkId())));
        }
        endpoints.sort(Comparator.comparing(TaskEndpoint::isForRoutes));
        return new TaskPlan(task, endpoints, gatewayAddress);
    }

    /// The user's name for an interface, or the first free one.
    ///
    /// @param taken receives the name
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

    public boolean isIpv4Only() {
        return endpoints.stream()
                .flatMap(endpoint -> endpoint.addresses().stream())
                .map(Cidr::address)
                .allMatch(Inet4Address.class::isInstance);
    }

    /// Whether the task has any access to the outside. Published ports give it to tasks of internal networks, too.
    public boolean hasOutsideAccess() {
        boolean isRoutedByHost = endpoints.stream()
                .flatMap(endpoint -> endpoint.onLinkSubnets().stream())
                .anyMatch(subnet -> subnet.prefix() == 0);
        return task.gateway() || gatewayAddress.isPresent() || !nextHops().isEmpty() || isRoutedByHost;
    }

    /// Whether a running task can change to another network without losing its other connections. Only standalone
    /// containers join and leave networks.
    public boolean canChangeTo(TaskNetwork desired) {
        return task.isStandalone() && task.taskId().equals(desired.taskId());
    }

    /// The plan for other networks. Unchanged endpoints keep their interfaces, and new ones get the first free
    /// names.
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
            next.add(TaskEndpoint.of(attachment, allocateDeviceName(attachment, devices), networks.apply(attachment.networkId())));
        }
        return new TaskPlan(desired, next, newGatewayAddress);
    }

    /// The plan without some of its endpoints.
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

    /// The name of the task's bridge port in the namespace of each overlay.
    private String overlayPort() {
        String name = PORT_PREFIX + task.taskId();
        return name.substring(0, Math.min(INTERFACE_NAME_LENGTH_MAX, name.length()));
    }

    /// The name of the task's port of the gateway bridge.
    public String gatewayPort() {
        return InterfaceNames.port(task.taskId(), STANDALONE_GATEWAY_DEVICE);
    }

    /// The name of an endpoint's bridge port. All bridges of this host are in one namespace, so their ports need
    /// different names.
    public String port(TaskEndpoint endpoint) {
        return endpoint.local().isEmpty() ? overlayPort() : InterfaceNames.port(task.taskId(), endpoint.device());
    }

    /// The names of all bridge ports of the task.
    public Set<String> ports() {
        Set<String> ports = new HashSet<>(Set.of(overlayPort(), gatewayPort()));
        endpoints.forEach(endpoint -> ports.add(port(endpoint)));
        return ports;
    }

    /// The task in a [Deviation].
    public String owner() {
        return "task " + task.taskId();
    }

    /// The name of the task's interface on the gateway bridge.
    public String gatewayDevice() {
        return task.isStandalone()
                ? STANDALONE_GATEWAY_DEVICE
                : DEVICE_PREFIX + endpoints(false).size();
    }

    /// The endpoint that is [only for routes][TaskEndpoint#isForRoutes], or all others.
    public List<TaskEndpoint> endpoints(boolean forRoutes) {
        return endpoints.stream()
                .filter(endpoint -> endpoint.isForRoutes() == forRoutes)
                .toList();
    }

    /// The addresses of the task's host name: those in its networks, or else that on the gateway bridge.
    public List<Cidr> hostnameAddresses() {
        List<Cidr> inNetworks = endpoints(false).stream()
                .flatMap(endpoint -> endpoint.addresses().stream())
                .toList();
        return inNetworks.isEmpty() ? gatewayAddress.stream().toList() : inNetworks;
    }

    /// The next hop of a default route, and the interface that leads to it.
    public record NextHop(InetAddress gateway, String device) {}

    /// The next hops on networks of this host, at most one of each family.
    public List<NextHop> nextHops() {
        return Stream.of(false, true)
                .flatMap(ipv6 -> defaultRouteEndpoint(ipv6, endpoints.stream())
                        .flatMap(endpoint ->
                                endpoint.gateway(ipv6).map(gateway -> new NextHop(gateway, endpoint.device())))
                        .stream())
                .toList();
    }

    /// The endpoint that gets the default route of a family.
    private static Optional<TaskEndpoint> defaultRouteEndpoint(boolean ipv6, Stream<TaskEndpoint> endpoints) {
        return endpoints
                .filter(endpoint -> endpoint.gateway(ipv6).isPresent())
                .min(Comparator.comparing(
                        endpoint -> endpoint.local().orElseThrow(), TaskEndpoint.Local.DEFAULT_ROUTE_FIRST));
    }

    public Optional<TaskEndpoint> endpointOn(String networkId) {
        return endpoints.stream()
                .filter(endpoint -> endpoint.networkId().equals(networkId))
                .findFirst();
    }

    /// The address to which the task's host ports are redirected: that of the interface by which replies leave. It
    /// is an IPv6 address only if the task has no IPv4 address.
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

    /// The endpoint on a bridge of this host by which published ports of a family are reached.
    public Optional<TaskEndpoint> outboundBridgeEndpoint(boolean ipv6) {
        return defaultRouteEndpoint(ipv6, endpoints.stream().filter(endpoint -> !endpoint.isOnParent()));
    }

    public List<HostPortKey> hostPortKeys() {
        return task.hostPorts().stream()
                .flatMap(port -> HostPortKey.of(port).stream())
                .toList();
    }
}
