package io.panal.core.model;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import java.util.stream.Stream;

/// An IP address that one node holds at a time.
///
/// @param address in its shortest form, without a prefix length
/// @param constraints placement constraints that its candidates meet
/// @param hook the name of the secret that describes a new holder's request; empty for none
/// @param routerId the number of its VRRP group
/// @param hookOnWorkers whether an administrator has agreed that workers get the hook's secret. Only the
///     constraints choose the candidates, so older releases may ignore this
public record MovingAddress(
        String address,
        List<String> constraints,
        String hook,
        int routerId,
        @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean hookOnWorkers) {
    private static final String MANAGERS_ONLY = "node.role==manager";

    /// The limit for a swarm. Each address costs three small processes on each candidate.
    public static final int COUNT_MAX = 16;

    public MovingAddress {
        constraints = List.copyOf(constraints);
    }

    /// Returns whether a worker could get the hook's secret without consent, as release 0.3.0 allowed.
    public boolean exposesHook() {
        return !hook.isEmpty()
                && !hookOnWorkers
                && constraints.stream()
                        .noneMatch(constraint -> constraint.replace(" ", "").equals(MANAGERS_ONLY));
    }

    /// Returns the address with a constraint that keeps its hook from workers, unless they may have it.
    public MovingAddress withProtectedHook() {
        List<String> limited =
                Stream.concat(constraints.stream(), Stream.of(MANAGERS_ONLY)).toList();
        return exposesHook() ? new MovingAddress(address, limited, hook, routerId, hookOnWorkers) : this;
    }

    public MovingAddress withRouterId(int next) {
        return new MovingAddress(address, constraints, hook, next, hookOnWorkers);
    }
}
