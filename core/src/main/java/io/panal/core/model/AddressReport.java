package io.panal.core.model;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.panal.core.codec.Since;
import io.panal.core.text.Printable;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// What a node says about [moving addresses][MovingAddress]. It may be hostile, so its lists and texts are cut.
///
/// @param interfaces the host's other addresses, each with its prefix length
/// @param states one for each address for which the node runs keepalived, or should
@JsonInclude(JsonInclude.Include.NON_EMPTY)
public record AddressReport(List<String> interfaces, List<State> states) {
    public static final AddressReport NONE = new AddressReport(List.of(), List.of());

    /// The first release that reports blocked ports and conflicts.
    public static final String REACHABILITY_RELEASE = "0.3.1";

    private static final int INTERFACES_MAX = 64;
    private static final int ADDRESS_CHARACTERS_MAX = 43;
    private static final int ERROR_CHARACTERS_MAX = 300;

    /// @param heldSince empty unless an interface has the address
    /// @param isReady whether it holds the address and its hook is accepted, or hears a holder and could follow it
    /// @param error why it is not ready; empty if it is only starting
    /// @param conflictingMac the MAC of another host that has the address while this node holds it
    public record State(
            String address,
            Optional<Instant> heldSince,
            boolean isReady,
            String error,

            @JsonInclude(JsonInclude.Include.NON_EMPTY) @Since(REACHABILITY_RELEASE)
            List<BlockedPort> blockedPorts,

            @JsonInclude(JsonInclude.Include.NON_EMPTY) @Since(REACHABILITY_RELEASE)
            Optional<String> conflictingMac) {
        public State(String address, Optional<Instant> heldSince, boolean isReady, String error) {
            this(address, heldSince, isReady, error, List.of(), Optional.empty());
        }

        public State {
            blockedPorts = List.copyOf(blockedPorts).stream().limit(2).toList();
            conflictingMac = conflictingMac.filter(mac -> mac.matches("([0-9a-f]{2}:){5}[0-9a-f]{2}"));
            address = Printable.line(address, ADDRESS_CHARACTERS_MAX);
            error = Printable.line(error, ERROR_CHARACTERS_MAX).replace('`', '"');
        }

        public boolean blocks(int port) {
            return blockedPorts.stream().anyMatch(blocked -> blocked.port() == port);
        }

        public Optional<String> describeConflict() {
            return conflictingMac.map(mac -> "another host, with the MAC %s, has it too".formatted(mac));
        }

        private State withFindingsAsError() {
            Optional<String> finding = blockedPorts.stream()
                    .filter(BlockedPort::isHttps)
                    .map(BlockedPort::describe)
                    .findFirst()
                    .or(this::describeConflict);
            return new State(address, heldSince, isReady, error.isEmpty() ? finding.orElse("") : error);
        }
    }

    /// A port of the proxy that the node's firewall closes to all clients of the address.
    ///
    /// @param chain names the chain and its table for users
    public record BlockedPort(int port, String chain) {
        public static final int HTTP = 80;
        public static final int HTTPS = 443;

        public BlockedPort {
            chain = Printable.line(chain, ERROR_CHARACTERS_MAX).replace('`', '"');
        }

        public boolean isHttps() {
            return port == HTTPS;
        }

        public String describe() {
            return "the firewall's %s blocks port %d".formatted(chain, port);
        }
    }

    public AddressReport {
        interfaces = interfaces.stream()
                .filter(text -> text.length() <= ADDRESS_CHARACTERS_MAX && text.matches("[0-9a-f.:]+/[0-9]+"))
                .limit(INTERFACES_MAX)
                .toList();
        states = List.copyOf(states).stream().limit(MovingAddress.COUNT_MAX).toList();
    }

    /// The addresses of the interfaces, without prefix lengths.
    public Stream<String> hosts() {
        return interfaces.stream().map(text -> text.substring(0, text.indexOf('/')));
    }

    public Optional<State> stateOf(String address) {
        return states.stream().filter(state -> state.address().equals(address)).findFirst();
    }

    /// Returns the report in a form that releases before [#REACHABILITY_RELEASE] can store.
    public AddressReport withFindingsAsErrors() {
        return new AddressReport(
                interfaces, states.stream().map(State::withFindingsAsError).toList());
    }
}
