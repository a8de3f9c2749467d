package io.panal.api.text;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Parses a container's exposed ports, as written in images and by clients: `80`, `80/TCP`, `8000-8010/udp`.
public final class ExposedPorts {
    /// The transport protocols that an exposed port may have.
    public static final List<String> PROTOCOLS = List.of("tcp", "udp", "sctp");

    /// Matches a port or a port range, such as `8000-8010`.
    private static final Pattern NUMBERS = Pattern.compile("([0-9]{1,5})(?:-([0-9]{1,5}))?");
    /// The highest valid port number.
    private static final int LAST_PORT = 65_535;

    private ExposedPorts() {}

    /// A range of port numbers, including both ends.
    public record Range(int first, int last) {}

    /// Returns the lower-case protocol of a port string, without validation; `tcp` if the string names none.
    public static String protocol(String port) {
        String[] parts = port.split("/", 2);
        return parts.length < 2 || parts[1].isEmpty() ? "tcp" : parts[1].toLowerCase(Locale.ROOT);
    }

    /// Returns the port string with an explicit, lower-case [#protocol], such as `80/tcp` for `80`.
    public static String normalize(String port) {
        return port.split("/", 2)[0] + "/" + protocol(port);
    }

    /// Parses the port or port range before the protocol; empty if the numbers are invalid.
    public static Optional<Range> range(String port) {
        Matcher numbers = NUMBERS.matcher(port.split("/", 2)[0]);
        if (!numbers.matches()) {
            return Optional.empty();
        }
        int first = Integer.parseInt(numbers.group(1));
        int last = numbers.group(2) == null ? first : Integer.parseInt(numbers.group(2));
        return first <= last && last <= LAST_PORT ? Optional.of(new Range(first, last)) : Optional.empty();
    }

    /// Returns the distinct ports that an image or the container exposes, as `number/protocol`, with ranges
    /// expanded.
    ///
    /// Invalid entries are ignored, because Docker starts such a container too.
    public static List<String> expandAll(Collection<String> imagePorts, Collection<String> containerPorts) {
        Map<String, BitSet> exposed = new TreeMap<>();
        Stream.concat(imagePorts.stream(), containerPorts.stream())
                .filter(port -> PROTOCOLS.contains(protocol(port)))
                .forEach(port -> range(port)
                        .ifPresent(range -> exposed.computeIfAbsent(protocol(port), _ -> new BitSet())
                                .set(Math.max(1, range.first()), range.last() + 1)));
        List<String> ports = new ArrayList<>();
        exposed.forEach((protocol, numbers) -> numbers.stream().forEach(number -> ports.add(number + "/" + protocol)));
        return ports;
    }
}
