package io.panal.core.health;

import io.panal.core.store.View;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// A moving address as users see it; the response to `GET /panal/addresses` is a list of these.
///
/// @param holder a host name; if several nodes report the address, that of the last one to take it
/// @param candidates the host names of the candidates that are not down
/// @param isSettled whether one node holds it, and each other candidate stands by or has said why it does not
/// @param status `ok`, `starting`, or what is wrong
public record AddressStatus(
        String address,
        String holder,
        Optional<Instant> since,
        List<String> candidates,
        List<String> constraints,
        String hook,
        boolean isSettled,
        String status) {
    public static List<AddressStatus> all(View view) {
        return view.movingAddresses().stream()
                .map(address -> new AddressProblems(address, view).status())
                .toList();
    }
}
