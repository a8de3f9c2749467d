package io.panal.compose.stack;

import io.panal.api.model.PortConfig;
import io.panal.api.model.PortConfig.Protocol;
import io.panal.api.model.PortConfig.PublishMode;
import io.panal.api.model.ServiceSpec;
import io.panal.api.reason.PlanText;
import io.panal.api.request.PortAddresses;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Converts a compose service's `ports` to published ports, and detects port conflicts within a stack.
final class StackPorts {
    /// Matches a port such as `80`, or a range such as `80-90`.
    private static final Pattern RANGE = Pattern.compile("([0-9]{1,5})(?:-([0-9]{1,5}))?");
    private static final int PORT_MAX = 65_535;

    /// A range of port numbers, including both ends.
    private record Range(int first, int last) {
        /// Returns the number of ports in this range.
        int length() {
            return last - first + 1;
        }

        /// Parses a port such as `80`, or a range such as `80-90`; empty if invalid.
        static Optional<Range> of(String text) {
            Matcher found = RANGE.matcher(text);
            if (!found.matches()) {
                return Optional.empty();
            }
            int first = Integer.parseInt(found.group(1));
            int last = found.group(2) == null ? first : Integer.parseInt(found.group(2));
            return first <= last && last <= PORT_MAX ? Optional.of(new Range(first, last)) : Optional.empty();
        }
    }

    private StackPorts() {}

    /// Returns the service's published ports with ranges expanded, sorted by published port as in the docker
    /// client.
    static List<PortConfig> plan(ProjectPart service) {
        List<PortConfig> ports = new ArrayList<>();
        service.parts("ports").forEach(part -> ports.addAll(expandPortRange(part)));
        return ports.stream()
                .distinct()
                .sorted(Comparator.comparingInt(PortConfig::publishedPort))
                .toList();
    }

    /// Reports an error for each service that publishes the same ingress port as an earlier service.
    ///
    /// @param planned the planned specs, by service name
    static void reportConflicts(SequencedMap<String, ServiceSpec> planned, ProjectPart services) {
        Map<Integer, List<ServicePort>> byNumber = new TreeMap<>();
        planned.forEach((name, spec) -> {
            for (PortConfig port : spec.ingressPorts()) {
                List<ServicePort> alike = byNumber.computeIfAbsent(port.publishedPort(), _ -> new ArrayList<>());
                alike.stream()
                        .filter(other ->
                                other.port().overlaps(port) && !other.service().equals(name))
                        .findFirst()
                        .ifPresent(other -> services.part(name)
                                .reportError(
                                        "ports",
                                        PlanText.PORT_PUBLISHED_TWICE.format(
                                                other.service(),
                                                port.publishedPort(),
                                                port.protocol().word())));
                alike.add(new ServicePort(name, port));
            }
        });
    }

    /// An ingress port, with the name of the publishing service.
    private record ServicePort(String service, PortConfig port) {}

    /// Converts one item of `ports` to a separate entry for each published port.
    private static List<PortConfig> expandPortRange(ProjectPart part) {
        Range target = range(part, "target").orElse(new Range(0, 0));
        Range published = range(part, "published").orElse(new Range(0, target.length() - 1));
        boolean isDynamic = !part.has("published");
        if (target.length() != published.length() && target.length() != 1) {
            part.reportError(
                    "published", PlanText.RANGE_AND_PUBLISHED_DIFFER.format(target.length(), published.length()));
        }
        String name = nameWithAddress(part);
        List<PortConfig> ports = new ArrayList<>();
        for (int i = 0; i < published.length(); i++) {
            int targetPort = Math.min(target.first() + i, target.last());
            ports.add(new PortConfig(
                    name, protocol(part), targetPort, isDynamic ? 0 : published.first() + i, mode(part)));
        }
        return ports;
    }

    /// Returns the port's name with `host_ip` appended, because [PortConfig] stores the bind address in the name.
    private static String nameWithAddress(ProjectPart part) {
        String name = part.text("name").orElse("");
        if (part.text("host_ip").orElse("").isEmpty()) {
            // Otherwise the end of the name would be read as an address.
            return name.contains("@") ? PortConfig.nameWithAddress(name, PortConfig.ALL_ADDRESSES) : name;
        }
        Optional<String> address = part.read("host_ip", PortAddresses.EXPECTED, PortAddresses::canonical);
        if (address.equals(Optional.of("::1")) && protocol(part) == Protocol.UDP) {
            part.reportError("host_ip", PlanText.UDP_ON_IPV6_LOOPBACK.format());
        }
        return address.map(ip -> PortConfig.nameWithAddress(name, ip)).orElse(name);
    }

    /// Parses the port or port range at `key`; empty if missing or invalid.
    private static Optional<Range> range(ProjectPart part, String key) {
        return part.read(key, PlanText.A_PUBLISHED_PORT.format(), Range::of);
    }

    /// Returns a compose port's protocol; TCP by default.
    private static Protocol protocol(ProjectPart part) {
        return part.read("protocol", "tcp or udp", text -> switch (text.toLowerCase(Locale.ROOT)) {
                    case "tcp", "" -> Optional.of(Protocol.TCP);
                    case "udp" -> Optional.of(Protocol.UDP);
                    default -> Optional.empty();
                })
                .orElse(Protocol.TCP);
    }

    /// Returns a compose port's publish mode: `host`, or by default `ingress`.
    private static PublishMode mode(ProjectPart part) {
        return part.read("mode", "ingress or host", text -> switch (text) {
                    case "ingress", "" -> Optional.of(PublishMode.INGRESS);
                    case "host" -> Optional.of(PublishMode.HOST);
                    default -> Optional.empty();
                })
                .orElse(PublishMode.INGRESS);
    }
}
