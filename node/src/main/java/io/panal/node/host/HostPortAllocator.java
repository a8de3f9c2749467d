package io.panal.node.host;

import static io.panal.core.text.ExposedPorts.protocol;

import io.panal.containers.plan.Container;
import io.panal.containers.plan.ContainersException;
import io.panal.core.host.HostConfig.PortBinding;
import io.panal.core.text.ExposedPorts;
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

/// Reads the published ports of a request, and chooses host ports at each start where the user left them open:
/// `-p 80`, `-p 8000-8010:80`, `-P`.
final class HostPortAllocator {
    private static final PortBinding ANY_BINDING = new PortBinding("", "");
    private static final String NUMBER = "[0-9]{1,5}";
    private static final int LAST_PORT = 65535;

    /// The ports of the containers that are starting, by their ids. The kernel still shows them as free.
    private final Map<String, Set<Integer>> reservedPorts = new HashMap<>();

    /// Returns the requested bindings, each with a host port. No other container gets these ports before
    /// [#releaseReservation].
    ///
    /// @param imagePorts exposed ports, `port/protocol`
    synchronized Map<String, List<PortBinding>> allocate(Container container, List<String> imagePorts) throws IOException {
        ContainerDetails details = ContainerDetails.of(container);
        Map<String, List<PortBinding>> requested = new LinkedHashMap<>();
        details.hostConfig()
                .portBindings()
                .forEach((port, bindings) -> requested.computeIfAbsent(ExposedPorts.normalize(port), _ -> new ArrayList<>())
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

    /// The container now holds its ports, or has failed to.
    synchronized void releaseReservation(String id) {
        reservedPorts.remove(id);
    }

    private static List<Integer> fixedHostPorts(List<PortBinding> bindings) {
        return bindings.stream()
                .map(PortBinding::hostPort)
                .filter(HostPortAllocator::isFixed)
                .map(Integer::valueOf)
                .toList();
    }

    private static boolean isFixed(String published) {
        return published.matches(NUMBER) && Integer.parseInt(published) > 0;
    }

    private boolean isReserved(int port) {
        return reservedPorts.values().stream().anyMatch(ports -> ports.contains(port));
    }

    /// @param published empty, 0, a number or a range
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

    /// The binding's address of this host; empty for all.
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

    /// Finds the mistakes in a request's bindings.
    static void check(Map<String, List<PortBinding>> bindings) throws ContainersException {
        for (var entry : bindings.entrySet()) {
            String target = entry.getKey().split("/", 2)[0];
            rejectPortIf(!isFixed(target) || Integer.parseInt(target) > LAST_PORT, target);
            for (PortBinding binding : entry.getValue()) {
                rejectPortIf(!binding.hostPort().isEmpty() && !isRange(binding.hostPort()), binding.hostPort());
                if (hostAddress(binding).equals("::1") && protocol(entry.getKey()).equals("udp")) {
                    throw ContainersException.invalid("UDP ports cannot be published on ::1: use 127.0.0.1");
                }
            }
        }
    }

    /// One number is a range too.
    private static boolean isRange(String text) {
        return !text.contains("/") && ExposedPorts.range(text).isPresent();
    }

    private static void rejectPortIf(boolean wrong, String port) throws ContainersException {
        if (wrong) {
            throw ContainersException.invalid("invalid port specification: \"%s\"".formatted(port));
        }
    }

    /// The ports of a container for which [#allocate] has run.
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
