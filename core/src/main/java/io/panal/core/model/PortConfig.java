package io.panal.core.model;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Locale;
import java.util.Optional;

/// A published port of a service.
///
/// @param name ends with `@ADDRESS` if only this address of the nodes has the port. Docker's clients drop fields that
///     they do not know, and a label could be removed without the port
/// @param publishedPort 1 to 65535; 0 lets the allocator choose one (from 30000)
@JsonInclude(JsonInclude.Include.NON_EMPTY)
public record PortConfig(
        String name,
        Protocol protocol,

        @Unsigned @JsonInclude(JsonInclude.Include.NON_DEFAULT)
        int targetPort,

        @Unsigned @JsonInclude(JsonInclude.Include.NON_DEFAULT)
        int publishedPort,

        PublishMode publishMode) {
    /// A user writes this address to open a port that had another one.
    public static final String ALL_ADDRESSES = "0.0.0.0";

    public PortConfig {
        name = name == null ? "" : name;
        protocol = protocol == null ? Protocol.TCP : protocol;
        publishMode = publishMode == null ? PublishMode.INGRESS : publishMode;
    }

    public PortConfig withPublishedPort(int port) {
        return new PortConfig(name, protocol, targetPort, port, publishMode);
    }

    /// The name of a port that is published on an address.
    public static String nameWithAddress(String name, String address) {
        return name + "@" + address;
    }

    /// The only address on which a port with this name is published; empty text for all addresses.
    public static String addressIn(String name) {
        return parseAddressSuffix(name).filter(address -> !address.equals(ALL_ADDRESSES)).orElse("");
    }

    private static Optional<String> parseAddressSuffix(String name) {
        int at = name.lastIndexOf('@');
        return at < 0 ? Optional.empty() : Optional.of(name.substring(at + 1));
    }

    /// The only address on which it is published; empty text for all addresses.
    public String address() {
        return addressIn(name);
    }

    /// The address in its name, even if that is [#ALL_ADDRESSES].
    public Optional<String> explicitAddress() {
        return parseAddressSuffix(name);
    }

    /// Whether one node cannot have both ports. A port without a number will get a free one.
    public boolean overlaps(PortConfig other) {
        return publishedPort != 0
                && publishedPort == other.publishedPort
                && protocol == other.protocol
                && (address().isEmpty()
                        || other.address().isEmpty()
                        || address().equals(other.address()));
    }

    /// Whether two services cannot have both ports. In host mode they can, on different nodes.
    public boolean conflictsAcrossServices(PortConfig other) {
        return overlaps(other) && (publishMode != PublishMode.HOST || other.publishMode != PublishMode.HOST);
    }

    /// The transport protocol.
    public enum Protocol {
        TCP,
        UDP,
        SCTP;

        @JsonValue
        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }

        @JsonCreator
        public static Protocol of(String word) {
            return word.isEmpty() ? TCP : valueOf(word.toUpperCase(Locale.ROOT));
        }
    }

    /// Whether every node accepts connections for the port, or only the task's own node.
    public enum PublishMode {
        INGRESS,
        HOST;

        @JsonValue
        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }

        @JsonCreator
        public static PublishMode of(String word) {
            return word.isEmpty() ? INGRESS : valueOf(word.toUpperCase(Locale.ROOT));
        }
    }
}
