package io.panal.core.model;

import com.fasterxml.jackson.annotation.JsonInclude;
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

    private static final int INTERFACES_MAX = 64;
    private static final int ADDRESS_CHARACTERS_MAX = 43;
    private static final int ERROR_CHARACTERS_MAX = 300;

    /// @param heldSince empty unless an interface has the address
    /// @param isReady whether it holds the address and its hook is accepted, or hears a holder and could follow it
    /// @param error why it is not ready; empty if it is only starting
    public record State(String address, Optional<Instant> heldSince, boolean isReady, String error) {
        public State {
            address = Printable.line(address, ADDRESS_CHARACTERS_MAX);
            error = Printable.line(error, ERROR_CHARACTERS_MAX).replace('`', '"');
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
}
