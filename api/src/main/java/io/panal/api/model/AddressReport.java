package io.panal.api.model;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.panal.api.reason.AddressText;
import io.panal.api.text.Printable;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// A node's status report on the moving addresses that keepalived manages; see [MovingAddress]. The node is
/// untrusted, so lists and strings are truncated.
///
/// @param interfaces the host's other addresses, in CIDR notation
/// @param states the state of each address for which the node runs or should run keepalived
@JsonInclude(JsonInclude.Include.NON_EMPTY)
public record AddressReport(List<String> interfaces, List<State> states) {
    /// The report of a node with no interface addresses and no moving addresses.
    public static final AddressReport NONE = new AddressReport(List.of(), List.of());

    /// Limits the interface addresses stored from an untrusted node's report.
    private static final int INTERFACES_MAX = 64;
    /// The maximum length of a reported address: a full IPv6 address with a prefix length.
    private static final int ADDRESS_CHARACTERS_MAX = 43;
    /// The length to which error texts and firewall chain names from a node are truncated.
    private static final int ERROR_CHARACTERS_MAX = 300;

    /// The status of a moving address on the reporting node.
    ///
    /// @param heldSince the time since which an interface has had the address; empty if no interface has the
    ///     address
    /// @param isReady whether the node holds the address and the failover webhook was accepted, or the node
    ///     receives the holder's VRRP advertisements and could take over
    /// @param error the reason why the node is not ready; empty if the node is only starting
    /// @param conflictingMac the MAC of another host that uses the address while this node is the holder
    public record State(
            String address,
            Optional<Instant> heldSince,
            boolean isReady,
            String error,

            @JsonInclude(JsonInclude.Include.NON_EMPTY) List<BlockedPort> blockedPorts,

            @JsonInclude(JsonInclude.Include.NON_EMPTY) Optional<String> conflictingMac) {
        /// Creates a status without blocked ports or an address conflict.
        public State(String address, Optional<Instant> heldSince, boolean isReady, String error) {
            this(address, heldSince, isReady, error, List.of(), Optional.empty());
        }

        public State {
            blockedPorts = List.copyOf(blockedPorts).stream().limit(2).toList();
            conflictingMac = conflictingMac.filter(mac -> mac.matches("([0-9a-f]{2}:){5}[0-9a-f]{2}"));
            address = Printable.line(address, ADDRESS_CHARACTERS_MAX);
            error = Printable.line(error, ERROR_CHARACTERS_MAX).replace('`', '"');
        }

        /// Returns whether the node's firewall blocks `port` for clients of the address.
        public boolean blocks(int port) {
            return blockedPorts.stream().anyMatch(blocked -> blocked.port() == port);
        }

        /// Returns a message that names the MAC of another host with the same address; empty if there is no
        /// conflict.
        public Optional<String> describeConflict() {
            return conflictingMac.map(mac -> AddressText.ADDRESS_CONFLICT.format(mac));
        }
    }

    /// A proxy port that the node's firewall blocks for all clients of a moving address.
    ///
    /// @param chain the blocking firewall chain and table, as text for users
    public record BlockedPort(int port, String chain) {
        /// The reverse proxy's plain HTTP port.
        public static final int HTTP = 80;
        /// The reverse proxy's TLS port.
        public static final int HTTPS = 443;

        public BlockedPort {
            chain = Printable.line(chain, ERROR_CHARACTERS_MAX).replace('`', '"');
        }

        /// Returns whether the blocked port is 443.
        public boolean isHttps() {
            return port == HTTPS;
        }

        /// Returns a message for users that names the firewall chain and the blocked port.
        public String describe() {
            return AddressText.PORT_BLOCKED.format(chain, port);
        }
    }

    public AddressReport {
        interfaces = interfaces.stream()
                .filter(text -> text.length() <= ADDRESS_CHARACTERS_MAX && text.matches("[0-9a-f.:]+/[0-9]+"))
                .limit(INTERFACES_MAX)
                .toList();
        states = List.copyOf(states).stream().limit(MovingAddress.COUNT_MAX).toList();
    }

    /// Returns the IP addresses of the host's interfaces, without prefix lengths.
    public Stream<String> hosts() {
        return interfaces.stream().map(text -> text.substring(0, text.indexOf('/')));
    }

    /// Returns the node's status for a moving address; empty if the report lacks the address.
    public Optional<State> stateOf(String address) {
        return states.stream().filter(state -> state.address().equals(address)).findFirst();
    }
}
