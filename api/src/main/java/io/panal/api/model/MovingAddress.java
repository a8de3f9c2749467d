package io.panal.api.model;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import java.util.stream.Stream;

/// A moving address that only one node holds at a time, with failover by VRRP.
///
/// @param address the address in the shortest form, without a prefix length
/// @param constraints the placement constraints that candidate nodes must satisfy
/// @param hook the name of the secret that describes the request that a new holder sends; empty for none
/// @param routerId the id of the VRRP group
/// @param hookOnWorkers whether an administrator has agreed that workers get the hook's secret. Only the
///     constraints select the candidates, so older releases may ignore this field
public record MovingAddress(
        String address,
        List<String> constraints,
        String hook,
        int routerId,
        @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean hookOnWorkers) {
    /// The placement constraint that keeps a moving address, and thus the secret of the failover webhook, off
    /// workers.
    private static final String MANAGERS_ONLY = "node.role==manager";

    /// Limits the moving addresses of a swarm. Each address costs three small processes on each candidate node.
    public static final int COUNT_MAX = 16;

    public MovingAddress {
        constraints = List.copyOf(constraints);
    }

    /// Returns whether the secret of this moving address's failover webhook could reach a worker without an
    /// administrator's consent. Panal 0.3.0 allowed such a configuration.
    public boolean exposesHook() {
        return !hook.isEmpty()
                && !hookOnWorkers
                && constraints.stream()
                        .noneMatch(constraint -> constraint.replace(" ", "").equals(MANAGERS_ONLY));
    }

    /// Returns this moving address restricted to managers, if workers could otherwise get the failover webhook's
    /// secret without an administrator's consent.
    public MovingAddress withProtectedHook() {
        List<String> limited =
                Stream.concat(constraints.stream(), Stream.of(MANAGERS_ONLY)).toList();
        return exposesHook() ? new MovingAddress(address, limited, hook, routerId, hookOnWorkers) : this;
    }

    /// Returns a copy with another VRRP virtual router id.
    public MovingAddress withRouterId(int next) {
        return new MovingAddress(address, constraints, hook, next, hookOnWorkers);
    }
}
