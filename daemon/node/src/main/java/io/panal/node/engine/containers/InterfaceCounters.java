package io.panal.node.engine.containers;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import tools.jackson.databind.node.ObjectNode;

/// The traffic counters of one interface in a network namespace, since the interface was created.
///
/// @param received the incoming bytes, packets, errors and dropped packets, in this order
/// @param sent the same four counters for outgoing traffic
record InterfaceCounters(List<Long> received, List<Long> sent) {
    /// The suffixes of the `rx_` and `tx_` stats fields, in the column order of `/proc/net/dev`.
    private static final List<String> COUNTER_NAMES = List.of("bytes", "packets", "errors", "dropped");
    /// The index of the first transmit counter in `/proc/PID/net/dev`, which has eight columns for each direction.
    private static final int FIRST_TRANSMIT_COLUMN = 8;

    InterfaceCounters {
        received = List.copyOf(received);
        sent = List.copyOf(sent);
    }

    /// Reads the counters of a process's network namespace by interface name, without `lo`. Returns an empty map
    /// if the process uses the host's namespace.
    static SortedMap<String, InterfaceCounters> of(int pid) throws IOException {
        Path process = Path.of("/proc", String.valueOf(pid));
        boolean isHosts = Files.readSymbolicLink(process.resolve("ns/net"))
                .equals(Files.readSymbolicLink(Path.of("/proc/self/ns/net")));
        return isHosts ? new TreeMap<>() : parse(Files.readAllLines(process.resolve("net/dev")));
    }

    /// Parses the kernel's table of interface counters, and skips `lo`.
    ///
    /// @param lines the lines of `/proc/PID/net/dev`: two header lines, then `NAME: NUMBER...`
    static SortedMap<String, InterfaceCounters> parse(List<String> lines) {
        SortedMap<String, InterfaceCounters> found = new TreeMap<>();
        for (String line : lines.subList(Math.min(2, lines.size()), lines.size())) {
            int colon = line.lastIndexOf(':');
            String device = line.substring(0, colon).strip();
            List<Long> numbers = new ArrayList<>();
            Arrays.stream(line.substring(colon + 1).strip().split("\\s+"))
                    .map(Long::parseLong)
                    .forEach(numbers::add);
            if (!device.equals("lo")) {
                found.put(
                        device,
                        new InterfaceCounters(
                                numbers.subList(0, COUNTER_NAMES.size()),
                                numbers.subList(FIRST_TRANSMIT_COLUMN, FIRST_TRANSMIT_COLUMN + COUNTER_NAMES.size())));
            }
        }
        return found;
    }

    /// Adds the counters to a stats response, as `rx_bytes`, `tx_bytes` and so on.
    void writeTo(ObjectNode node) {
        for (int i = 0; i < COUNTER_NAMES.size(); i++) {
            node.put("rx_" + COUNTER_NAMES.get(i), received.get(i));
            node.put("tx_" + COUNTER_NAMES.get(i), sent.get(i));
        }
    }
}
