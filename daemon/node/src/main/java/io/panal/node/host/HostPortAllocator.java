package io.panal.node.host;

import static io.panal.api.text.ExposedPorts.protocol;

import io.panal.api.host.HostConfig.PortBinding;
import io.panal.api.model.SpecLimits;
import io.panal.api.text.ExposedPorts;
import io.panal.containers.plan.Container;
import io.panal.containers.plan.ContainersException;
import io.panal.network.dataplane.FreePort;
import io.panal.network.plan.Cidr;
import io.panal.network.plan.TaskNetwork;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/// Validates the published ports of a request, and allocates host ports at each start where the user left the port
/// open: `-p 80`, `-p 8000-8010:80`, `-P`.
final class HostPortAllocator {
    /// A binding that leaves both the host address and the host port unspecified.
    private static final PortBinding ANY_BINDING = new PortBinding("", "");
    /// The regular expression for a port number.
    private static final String NUMBER = "[0-9]{1,5}";
    /// The highest valid TCP or UDP port number.
    private static final int LAST_PORT = 65535;

    /// The ports reserved for containers that are starting, by container ID. The kernel still reports these ports
    /// as free.
    private final Map<String, Set<Integer>> reservedPorts = new HashMap<>();

    /// Returns the requested bindings, each with a host port. No other container gets these ports before
    /// [#releaseReservation].
    ///
    /// @param imagePorts the ports that the image exposes, as `port/protocol`
    synchronized Map<String, List<PortBinding>> allocate(Container container, List<String> imagePorts)
            throws IOException {
        ContainerDetails details = ContainerDetails.of(container);
        Map<String, List<PortBinding>> requested = new LinkedHashMap<>();
        details.hostConfig()
                .portBindings()
                .forEach((port, bindings) -> requested
                        .computeIfAbsent(ExposedPorts.normalize(port), _ -> new ArrayList<>())
                        .addAll(bindings));
        if (details.hostConfig().publishAllPorts()) {
            details.config().ports(imagePorts).forEach(port -> requested.putIfAbsent(port, List.of()));
        }
        Set<Integer> reserved = new HashSet<>();
        reservedPorts.put(container.id(), reserved);
        requested.values().forEach(bindings -> reserved.addAll(fixedHostPorts(bindings)));
        Map<String, List<PortBinding>> chosen = new LinkedHashMap<>();
        for (var entry : requested.entrySet()) {
            List<Integer> previous = fixedHostPorts(details.ports().getOrDefault(entry.getKey(), List.of()));
            List<PortBinding> bindings = new ArrayList<>();
            for (PortBinding binding : entry.getValue().isEmpty() ? List.of(ANY_BINDING) : entry.getValue()) {
                int port = selectPort(binding.hostPort(), protocol(entry.getKey()), previous);
                reserved.add(port);
                bindings.add(new PortBinding(binding.hostIp(), String.valueOf(port)));
            }
            chosen.put(entry.getKey(), bindings);
        }
        return chosen;
    }

    /// Drops a container's port reservations, after the container has bound the ports or has failed to.
    synchronized void releaseReservation(String id) {
        reservedPorts.remove(id);
    }

    /// Returns the host ports of the bindings that specify a single nonzero port.
    private static List<Integer> fixedHostPorts(List<PortBinding> bindings) {
        return bindings.stream()
                .map(PortBinding::hostPort)
                .filter(HostPortAllocator::isFixed)
                .map(Integer::valueOf)
                .toList();
    }

    /// Returns whether a port string is a single nonzero number, rather than empty or a range.
    private static boolean isFixed(String published) {
        return published.matches(NUMBER) && Integer.parseInt(published) > 0;
    }

    /// Returns whether a starting container has been allocated this host port.
    private boolean isReserved(int port) {
        return reservedPorts.values().stream().anyMatch(ports -> ports.contains(port));
    }

    /// Returns the host port for one binding, preferring a port of the last start.
    ///
    /// @param published the requested host port: empty, 0, a number or a range
    /// @param previous the ports of the last start, which clients may have noted
    private int selectPort(String published, String protocol, List<Integer> previous) throws IOException {
        if (isFixed(published)) {
            return Integer.parseInt(published);
        }
        IntPredicate isFree = port -> !isReserved(port) && FreePort.isFree(port, protocol);
        if (!published.contains("-")) {
            Optional<Integer> again = previous.stream().filter(isFree::test).findFirst();
            return again.isPresent() ? again.get() : anyPort(protocol);
        }
        String[] ends = published.split("-", 2);
        int first = Integer.parseInt(ends[0]);
        int last = Integer.parseInt(ends[1]);
        IntStream again = previous.stream().mapToInt(port -> port).filter(port -> first <= port && port <= last);
        return IntStream.concat(again, IntStream.rangeClosed(first, last))
                .filter(isFree)
                .findFirst()
                .orElseThrow(() -> ContainersException.failure(
                        "failed to bind host port range %s: all ports are allocated".formatted(published)));
    }

    /// Returns a free host port that no starting container has reserved.
    private int anyPort(String protocol) throws IOException {
        try {
            for (int attempt = 0; attempt < LAST_PORT; attempt++) {
                int port = FreePort.of(protocol);
                if (!isReserved(port)) {
                    return port;
                }
            }
        } catch (IOException none) {
            throw ContainersException.failure("no port of the host is free: " + none.getMessage());
        }
        throw ContainersException.failure("no port of the host is free: other containers are taking the last ones");
    }

    /// Returns the binding's normalized host address; an empty string for all addresses.
    ///
    /// @throws ContainersException if ports cannot be published on this address
    private static String hostAddress(PortBinding binding) throws ContainersException {
        String text = binding.hostIp();
        try {
            InetAddress address = InetAddress.ofLiteral(text.isEmpty() ? "0.0.0.0" : text);
            if (address instanceof Inet4Address) {
                return address.isAnyLocalAddress() ? "" : address.getHostAddress();
            }
            if (!address.isAnyLocalAddress() && !address.isLinkLocalAddress()) {
                return Cidr.formatAddress(address);
            }
        } catch (IllegalArgumentException _) {
            throw ContainersException.invalid("invalid IP address: " + text);
        }
        throw ContainersException.invalid(
                "cannot publish on %s alone: name an address that is not link-local, or none for all addresses"
                        .formatted(text));
    }

    /// Validates the port numbers and host addresses in a request's port bindings.
    static void check(Map<String, List<PortBinding>> bindings) throws ContainersException {
        int count = bindings.values().stream()
                .mapToInt(ofPort -> Math.max(1, ofPort.size()))
                .sum();
        if (count > SpecLimits.PORTS_MAX) {
            throw ContainersException.invalid(
                    "%d published ports are more than the limit of %d for a container: publish a smaller range, or use `--network host`"
                            .formatted(count, SpecLimits.PORTS_MAX));
        }
        for (var entry : bindings.entrySet()) {
            String target = entry.getKey().split("/", 2)[0];
            rejectPortIf(!isFixed(target) || Integer.parseInt(target) > LAST_PORT, target);
            for (PortBinding binding : entry.getValue()) {
                rejectPortIf(!binding.hostPort().isEmpty() && !isRange(binding.hostPort()), binding.hostPort());
                if (hostAddress(binding).equals("::1")
                        && protocol(entry.getKey()).equals("udp")) {
                    throw ContainersException.invalid("UDP ports cannot be published on ::1: use 127.0.0.1");
                }
            }
        }
    }

    /// Returns whether a string is a valid port range or a single port number.
    private static boolean isRange(String text) {
        return !text.contains("/") && ExposedPorts.range(text).isPresent();
    }

    /// Throws Docker's "invalid port specification" error if `wrong` is true.
    private static void rejectPortIf(boolean wrong, String port) throws ContainersException {
        if (wrong) {
            throw ContainersException.invalid("invalid port specification: \"%s\"".formatted(port));
        }
    }

    /// Converts a container's port bindings to the data plane's format. [#allocate] must have run for the
    /// container.
    static List<TaskNetwork.HostPort> ports(ContainerDetails details) throws ContainersException {
        List<TaskNetwork.HostPort> ports = new ArrayList<>();
        for (var entry : details.ports().entrySet()) {
            int target = Integer.parseInt(entry.getKey().split("/", 2)[0]);
            for (PortBinding binding : entry.getValue()) {
                ports.add(new TaskNetwork.HostPort(
                        protocol(entry.getKey()), Integer.parseInt(binding.hostPort()), target, hostAddress(binding)));
            }
        }
        return ports;
    }
}
