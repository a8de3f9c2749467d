package io.panal.node.engine.containers;

import io.panal.api.host.HostConfig.PortBinding;
import io.panal.api.text.ExposedPorts;
import io.panal.containers.plan.Container;
import io.panal.node.engine.formats.JsonBodies;
import io.panal.node.host.ContainerDetails;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/// The exposed ports of a running container, from the image or the user, with the host ports that are bound to
/// each.
///
/// @param bindings the bindings by `port/protocol`, with the host addresses and port numbers of the last start; an
///     empty list for a port that is exposed but not published
record ContainerPorts(Map<String, List<PortBinding>> bindings) {
    private static final String ANY_IPV4_ADDRESS = "0.0.0.0";
    /// A file that exists only if the kernel supports IPv6.
    private static final Path IPV6_INTERFACES_FILE = Path.of("/proc/net/if_inet6");

    /// Normalizes the keys to `port/protocol`, because a container started by an earlier Panal release may have a
    /// port without a protocol.
    ContainerPorts {
        Map<String, List<PortBinding>> merged = new TreeMap<>();
        bindings.forEach(
                (port, published) -> merged.computeIfAbsent(ExposedPorts.normalize(port), _ -> new ArrayList<>())
                        .addAll(published));
        bindings = merged;
    }

    /// Collects a container's exposed and published ports. The result is empty for a stopped container, and for
    /// the network modes `host`, `none` and `container:`.
    ///
    /// @param imagePorts the ports that the image exposes, as `port/protocol`
    /// @param publishedOn the default host address of bindings, with an empty string for all addresses; absent if
    ///     no port can be published
    /// @param isRouted whether the IP family of a host address is routed, and therefore uses no host ports
    static ContainerPorts of(
            Container container,
            ContainerDetails details,
            List<String> imagePorts,
            Optional<String> publishedOn,
            Predicate<String> isRouted) {
        Map<String, List<PortBinding>> bindings = new TreeMap<>();
        String mode = details.networkMode();
        boolean hasOwnPorts = container.state().isRunning()
                && !mode.equals("host")
                && !mode.equals("none")
                && !mode.startsWith("container:");
        if (hasOwnPorts) {
            details.config().ports(imagePorts).forEach(port -> bindings.put(port, List.of()));
            details.ports()
                    .forEach((port, published) -> bindings.put(
                            port,
                            published.stream()
                                    .flatMap(binding -> publishedOn.stream()
                                            .flatMap(defaultAddress -> hostAddresses(
                                                    binding,
                                                    port,
                                                    defaultAddress.isEmpty() ? ANY_IPV4_ADDRESS : defaultAddress)
                                                    .stream())
                                            .filter(isRouted.negate())
                                            .map(address -> new PortBinding(address, binding.hostPort())))
                                    .toList()));
        }
        return new ContainerPorts(bindings);
    }

    /// Returns the host addresses on which a port is published: all IPv4 and IPv6 addresses, unless the binding or
    /// the network specifies an address.
    ///
    /// @param port the port as `number/protocol`; UDP and SCTP over IPv6 do not reach a program that listens only
    ///     on IPv4
    /// @param defaultAddress the address for bindings without a host address
    private static List<String> hostAddresses(PortBinding binding, String port, String defaultAddress) {
        if (!binding.hostIp().isEmpty()) {
            return List.of(binding.hostIp());
        }
        boolean isOnBoth = defaultAddress.equals(ANY_IPV4_ADDRESS)
                && !port.matches(".*/(udp|sctp)")
                && Files.exists(IPV6_INTERFACES_FILE);
        return isOnBoth ? List.of(ANY_IPV4_ADDRESS, "::") : List.of(defaultAddress);
    }

    /// Returns the `Ports` array of an entry of `GET /containers/json`.
    ArrayNode toListJson() {
        ArrayNode ports = JsonBodies.object().putArray("Ports");
        bindings.forEach((port, published) -> {
            if (published.isEmpty()) {
                putPrivatePort(ports.addObject(), port);
            }
            for (PortBinding binding : published) {
                ObjectNode node = ports.addObject();
                node.put("IP", binding.hostIp());
                putPrivatePort(node, port);
                node.put("PublicPort", Integer.parseInt(binding.hostPort()));
            }
        });
        return ports;
    }

    /// Writes a container port such as `80/tcp` as the fields `PrivatePort` and `Type`.
    private static void putPrivatePort(ObjectNode node, String port) {
        String[] parts = port.split("/", 2);
        node.put("PrivatePort", Integer.parseInt(parts[0]));
        node.put("Type", parts[1]);
    }

    /// Returns the `NetworkSettings.Ports` object of `GET /containers/X/json`.
    ObjectNode toInspectJson() {
        ObjectNode node = JsonBodies.object();
        bindings.forEach((port, published) -> {
            if (published.isEmpty()) {
                node.putNull(port);
            } else {
                ArrayNode list = node.putArray(port);
                for (PortBinding binding : published) {
                    list.addObject().put("HostIp", binding.hostIp()).put("HostPort", binding.hostPort());
                }
            }
        });
        return node;
    }
}
