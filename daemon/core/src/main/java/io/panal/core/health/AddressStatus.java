package io.panal.core.health;

import io.panal.core.store.View;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// The status of a moving address, as listed by `GET /panal/addresses`.
///
/// @param holder the hostname of the node that has the address; the most recent node if several report the address
/// @param candidates the hostnames of the eligible nodes that are not down
/// @param isSettled whether a single node has the address, and each other eligible node is a VRRP backup or has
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
