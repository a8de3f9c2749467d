package io.panal.containers.forwarding;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/// Validates the options of Docker's forwarding log drivers, and creates a driver's [Receiver]. Start at [#of].
///
/// The names and messages match dockerd 28.5, as observed.
public final class Receivers {
    /// The supported log options by driver, excluding the common options for the tag and the attributes.
    private static final Map<String, List<String>> OPTIONS = Map.of(
            "syslog", List.of("syslog-address", "syslog-facility", "syslog-format"),
            "journald", List.of(),
            "gelf", List.of("gelf-address"),
            "fluentd", List.of("fluentd-address", "fluentd-async", "fluentd-async-connect"));

    private Receivers() {}

    /// Returns whether the log driver is supported for forwarding: syslog, journald, gelf or fluentd.
    public static boolean isKnown(String driver) {
        return OPTIONS.containsKey(driver);
    }

    /// Returns the message for the first invalid option of a log driver; empty if all options are valid.
    ///
    /// @param common the options that all drivers accept
    public static Optional<String> findOptionError(String driver, Map<String, String> options, List<String> common) {
        List<String> supported = OPTIONS.getOrDefault(driver, List.of());
        for (String option : new TreeSet<>(options.keySet())) {
            if (!supported.contains(option) && !common.contains(option)) {
                return Optional.of("unknown log opt '%s' for %s log driver".formatted(option, driver));
            }
        }
        try {
            return switch (driver) {
                case "syslog" -> SyslogFormat.findOptionError(options);
                case "gelf" ->
                    options.getOrDefault("gelf-address", "").isEmpty()
                            ? Optional.of("gelf-address is a required parameter")
                            : findAddressError(
                                    ReceiverConnection.Address.parse(options.getOrDefault("gelf-address", ""), 12201));
                case "fluentd" -> findAddressError(fluentdAddress(options));
                default -> Optional.empty();
            };
        } catch (IllegalArgumentException wrong) {
            return Optional.of("%s: %s".formatted(driver, wrong.getMessage()));
        }
    }

    /// Returns an error message if a log receiver's address has no host.
    private static Optional<String> findAddressError(ReceiverConnection.Address address) {
        return address.host().isEmpty() ? Optional.of("%s has no host".formatted(address)) : Optional.empty();
    }

    /// Parses the log option `fluentd-address`; by default `tcp://127.0.0.1:24224`.
    private static ReceiverConnection.Address fluentdAddress(Map<String, String> options) {
        String address = options.getOrDefault("fluentd-address", "127.0.0.1:24224");
        return ReceiverConnection.Address.parse(address.contains("://") ? address : "tcp://" + address, 24224);
    }

    /// Creates the receiver that forwards a container's lines with the given log driver.
    ///
    /// @param options the driver's options, already validated
    /// @throws IllegalArgumentException if the driver does not forward lines
    public static Receiver of(String driver, Map<String, String> options, LogSource sender) throws IOException {
        return switch (driver) {
            case "syslog" ->
                new Syslog(SyslogFormat.of(options, sender), ReceiverConnection.create(SyslogFormat.address(options)));
            case "journald" -> new Journald(sender, ReceiverConnection.create(Journald.ADDRESS));
            case "gelf" ->
                new Gelf(sender, ReceiverConnection.Address.parse(options.getOrDefault("gelf-address", ""), 12201));
            case "fluentd" -> new Fluentd(sender, ReceiverConnection.create(fluentdAddress(options)));
            default -> throw new IllegalArgumentException("not a driver that forwards lines: " + driver);
        };
    }

    /// Detects dead log receivers: returns the local ports of TCP connections that have retransmitted a packet six
    /// times, which takes 13 s or more.
    ///
    /// Write errors would come too late, because writes to a host without power succeed for minutes. Source:
    /// Linux, `networking/proc_net_tcp.rst`.
    public static Set<Integer> findStalledPorts() throws IOException {
        Set<Integer> ports = new HashSet<>();
        Path both = Path.of("/proc/net/tcp6");
        try (Stream<String> lines = Files.lines(Files.exists(both) ? both : Path.of("/proc/net/tcp"))) {
            lines.skip(1)
                    .map(line -> line.strip().split(" ", 8))
                    .filter(fields -> Long.parseLong(fields[6], 16) >= 6)
                    .forEach(fields ->
                            ports.add(Integer.parseInt(fields[1].substring(fields[1].indexOf(':') + 1), 16)));
        }
        return ports;
    }

    /// Parses a log receiver's address as a [URI].
    ///
    /// @throws IllegalArgumentException if the address is malformed, with a message for the user
    static URI parseUri(String text) {
        try {
            return URI.create(text);
        } catch (IllegalArgumentException _) {
            throw new IllegalArgumentException("%s is not an address".formatted(text));
        }
    }
}
