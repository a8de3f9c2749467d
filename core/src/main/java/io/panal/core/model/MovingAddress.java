package io.panal.core.model;

import java.util.List;

/// An IP address that one node holds at a time.
///
/// @param address in its shortest form, without a prefix length
/// @param constraints placement constraints that its candidates meet
/// @param hook the name of the secret that describes a new holder's request; empty for none
/// @param routerId the number of its VRRP group
public record MovingAddress(String address, List<String> constraints, String hook, int routerId) {
    /// The limit for a swarm. Each address costs three small processes on each candidate.
    public static final int COUNT_MAX = 16;

    public MovingAddress {
        constraints = List.copyOf(constraints);
    }
}
