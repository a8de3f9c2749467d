package io.panal.core.health;

import io.panal.core.store.View;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// The status of a moving (floating) IP address, as listed by `GET /panal/addresses`.
///
/// @param holder the holder's hostname; if several nodes report the address, the most recent holder
/// @param candidates the hostnames of the candidates that are not down
/// @param isSettled whether a single node holds the address, and each other candidate is standing by or has
///     reported an error
/// @param status the summary: `ok`, `starting`, or a description of the faults
public record AddressStatus(
        String address,
        String holder,
        Optional<Instant> since,
        List<String> candidates,
        List<String> constraints,
        String hook,
        boolean isSettled,
        String status) {
    /// Returns the status of each moving address in the swarm.
    public static List<AddressStatus> all(View view) {
        return view.movingAddresses().stream()
                .map(address -> new AddressProblems(address, view).status())
                .toList();
    }
}
