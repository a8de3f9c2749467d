package io.panal.node.host;

import io.panal.containers.plan.Container;
import io.panal.containers.plan.ContainersException;
import io.panal.core.host.HostConfig.PortBinding;
import io.panal.network.dataplane.FreePort;
import io.panal.network.plan.TaskNetwork;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/// Reads the published ports of a request, and chooses host ports where the user left them open: `-p 80`, `-P`.
final class HostPortChoice {
    private static final PortBinding ANY = new PortBinding("", "");

    private HostPortChoice() {}

    /// Returns the requested bindings, each with a host port.
    ///
    /// @param ofImage exposed ports, `port/protocol`
    /// @param others containers whose ports are reserved even before they run: compose creates all before it
    ///   starts one
    static Map<String, List<PortBinding>> chosen(
            ContainerDetails details, List<String> ofImage, Supplier<List<Container>> others) throws IOException {
        Set<Integer> taken = new HashSet<>();
        // Only a range needs them, and reading thousands of containers would slow each creation down.
        boolean hasRange = details.hostConfig().portBindings().values().stream()
                .flatMap(List::stream)
                .anyMatch(binding -> binding.hostPort().contains("-"));
        List<Container> rivals = hasRange ? others.get() : List.of();
        rivals.forEach(other -> ContainerDetails.of(other).hostConfig().portBindings().values().stream()
                .flatMap(List::stream)
                .map(PortBinding::hostPort)
                .filter(port -> port.matches("[0-9]{1,5}"))
                .forEach(port -> taken.add(Integer.valueOf(port))));
        Map<String, List<PortBinding>> asked =
                new LinkedHashMap<>(details.hostConfig().portBindings());
        if (details.hostConfig().publishAllPorts()) {
            details.config().exposedPorts().keySet().forEach(port -> asked.putIfAbsent(port, List.of()));
            ofImage.forEach(port -> asked.putIfAbsent(port, List.of()));
        }
        Map<String, List<PortBinding>> chosen = new LinkedHashMap<>();
        for (var entry : asked.entrySet()) {
            List<PortBinding> bindings = new ArrayList<>();
            for (PortBinding binding : entry.getValue().isEmpty() ? List.of(ANY) : entry.getValue()) {
                bindings.add(new PortBinding(binding.hostIp(), port(binding.hostPort(), entry.getKey(), taken)));
            }
            chosen.put(entry.getKey(), bindings);
        }
        return chosen;
    }

    /// @param published empty, 0, a number or a range
    /// @param port `number/protocol`
    private static String port(String published, String port, Set<Integer> taken) throws IOException {
        if (published.isEmpty() || published.equals("0")) {
            return String.valueOf(freePort(port));
        }
        if (!published.matches("[0-9]{1,5}-[0-9]{1,5}")) {
            return published;
        }
        int chosen = among(published, port, taken);
        taken.add(chosen);
        return String.valueOf(chosen);
    }

    /// The binding's IPv4 address of this host; empty for all.
    ///
    /// @throws ContainersException if ports cannot be published on this address
    private static String address(PortBinding binding) throws ContainersException {
        String text = binding.hostIp();
        try {
            InetAddress address = InetAddress.ofLiteral(text.isEmpty() ? "0.0.0.0" : text);
            if (address instanceof Inet4Address) {
                return address.isAnyLocalAddress() ? "" : address.getHostAddress();
            }
        } catch (IllegalArgumentException _) {
            throw ContainersException.invalid("invalid IP address: " + text);
        }
        throw ContainersException.invalid(
                "cannot publish on %s alone: name an IPv4 address, or none for all addresses".formatted(text));
    }

    /// Returns the first free port of a range such as `8000-8010`.
    ///
    /// @param port `number/protocol`
    private static int among(String range, String port, Set<Integer> taken) throws ContainersException {
        String[] ends = range.split("-", 2);
        String protocol = port.substring(port.indexOf('/') + 1);
        List<Integer> free = IntStream.rangeClosed(Integer.parseInt(ends[0]), Integer.parseInt(ends[1]))
                .filter(each -> FreePort.isFree(each, protocol))
                .boxed()
                .toList();
        return free.stream()
                .filter(each -> !taken.contains(each))
                .findFirst()
                // This port is reserved only by a container that does not run, and perhaps never will again.
                .or(() -> free.stream().findFirst())
                .orElseThrow(() -> ContainersException.failed("no port of %s is free on this host".formatted(range)));
    }

    /// @param port `number/protocol`
    private static int freePort(String port) throws IOException {
        try {
            return FreePort.of(port.substring(port.indexOf('/') + 1));
        } catch (IOException none) {
            throw ContainersException.failed("no port of the host is free: " + none.getMessage());
        }
    }

    /// Parses the ports only to find mistakes.
    static void refuseUnreadablePorts(ContainerDetails details) throws ContainersException {
        for (TaskNetwork.HostPort port : ports(details)) {
            if (port.publishedPort() > 65535 || port.targetPort() > 65535 || port.targetPort() < 1) {
                throw ContainersException.invalid(
                        "invalid port specification: %d:%d".formatted(port.publishedPort(), port.targetPort()));
            }
        }
    }

    /// The ports whose binding names a host port.
    static List<TaskNetwork.HostPort> ports(ContainerDetails details) throws ContainersException {
        List<TaskNetwork.HostPort> ports = new ArrayList<>();
        for (var entry : details.hostConfig().portBindings().entrySet()) {
            String[] parts = entry.getKey().split("/", 2);
            for (PortBinding binding : entry.getValue()) {
                String published = binding.hostPort();
                if (!published.matches("[0-9]{1,5}") || !parts[0].matches("[0-9]{1,5}")) {
                    throw ContainersException.invalid(
                            "publish a port of the host with -p HOST:CONTAINER; %s has none".formatted(entry.getKey()));
                }
                ports.add(new TaskNetwork.HostPort(
                        parts.length > 1 ? parts[1] : "tcp",
                        Integer.parseInt(published),
                        Integer.parseInt(parts[0]),
                        address(binding)));
            }
        }
        return ports;
    }
}
