package io.panal.api.model;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonValue;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// A published port of a service.
///
/// @param name the port's name, which ends with `@ADDRESS` if the port is bound to a single host address. The name
///     holds the address because Docker's clients drop unknown fields, and a label could be removed without the
///     port
/// @param publishedPort the port number, 1 to 65535; 0 lets the allocator choose (from 30000)
@JsonInclude(JsonInclude.Include.NON_EMPTY)
public record PortConfig(
        String name,
        Protocol protocol,

        @Unsigned @JsonInclude(JsonInclude.Include.NON_DEFAULT)
        int targetPort,

        @Unsigned @JsonInclude(JsonInclude.Include.NON_DEFAULT)
        int publishedPort,

        PublishMode publishMode) {
    /// The wildcard address `0.0.0.0`. A user specifies this address to undo a published port's restriction to a
    /// single host address.
    public static final String ALL_ADDRESSES = "0.0.0.0";

    public PortConfig {
        name = name == null ? "" : name;
        protocol = protocol == null ? Protocol.TCP : protocol;
        publishMode = publishMode == null ? PublishMode.INGRESS : publishMode;
    }

    /// Returns a copy with another published port number.
    public PortConfig withPublishedPort(int port) {
        return new PortConfig(name, protocol, targetPort, port, publishMode);
    }

    /// Returns ports by their published number, so that two large ranges can be compared in linear time.
    public static Map<Integer, List<PortConfig>> groupByNumber(List<PortConfig> ports) {
        return ports.stream()
                .collect(Collectors.groupingBy(PortConfig::publishedPort, TreeMap::new, Collectors.toList()));
    }

    /// Returns the port name `NAME@ADDRESS`, which binds the published port to that host address.
    public static String nameWithAddress(String name, String address) {
        return name + "@" + address;
    }

    /// Returns the bind address encoded in a port name; an empty string means all addresses.
    public static String addressIn(String name) {
        return parseAddressSuffix(name)
                .filter(address -> !address.equals(ALL_ADDRESSES))
                .orElse("");
    }

    /// Returns the bind address in a port name of the form `NAME@ADDRESS`; empty without `@`.
    private static Optional<String> parseAddressSuffix(String name) {
        int at = name.lastIndexOf('@');
        return at < 0 ? Optional.empty() : Optional.of(name.substring(at + 1));
    }

    /// Returns the host address to which the port is bound; an empty string means all addresses.
    public String address() {
        return addressIn(name);
    }

    /// Returns the bind address written in the port's name, even if that is [#ALL_ADDRESSES].
    public Optional<String> explicitAddress() {
        return parseAddressSuffix(name);
    }

    /// Returns whether the two ports conflict on the same node. A port without a number gets a free number later,
    /// and so never conflicts.
    public boolean overlaps(PortConfig other) {
        return publishedPort != 0
                && publishedPort == other.publishedPort
                && protocol == other.protocol
                && (address().isEmpty()
                        || other.address().isEmpty()
                        || address().equals(other.address()));
    }

    /// Returns whether this port and `other` conflict if different services publish them. Two ports in host mode
    /// do not conflict, because the tasks can run on different nodes.
    public boolean conflictsAcrossServices(PortConfig other) {
        return overlaps(other) && (publishMode != PublishMode.HOST || other.publishMode != PublishMode.HOST);
    }

    /// The transport protocol of a published port.
    public enum Protocol {
        TCP,
        UDP,
        SCTP;

        /// Returns the protocol's lower-case name, as in the Engine API.
        @JsonValue
        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }

        /// Parses a protocol name, ignoring case; an empty string means TCP.
        ///
        /// @throws IllegalArgumentException if the name is unknown
        @JsonCreator
        public static Protocol of(String word) {
            return word.isEmpty() ? TCP : valueOf(word.toUpperCase(Locale.ROOT));
        }
    }

    /// Selects where a published port accepts connections: on every node (the ingress routing mesh), or only on
    /// the task's node.
    public enum PublishMode {
        /// Publishes the port on every node, through the routing mesh.
        INGRESS,
        /// Publishes the port only on the node that runs the task.
        HOST;

        /// Returns the mode's lower-case name, as in the Engine API.
        @JsonValue
        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }

        /// Parses a publish mode, ignoring case; an empty string means ingress.
        ///
        /// @throws IllegalArgumentException if the name is unknown
        @JsonCreator
        public static PublishMode of(String word) {
            return word.isEmpty() ? INGRESS : valueOf(word.toUpperCase(Locale.ROOT));
        }
    }
}
