package io.panal.containers.plan;

import java.util.Optional;

/// How a container is connected to its host: names, network, privileges, limits and log.
///
/// @param names its own name, and how it resolves others
/// @param init whether an init process runs the command, reaps orphans and forwards signals (`docker run --init`)
/// @param isolation changes to Docker's default isolation
/// @param health the user's changes to the image's health check; after the container was created, the complete
///     health check
public record HostPlan(
        NamesPlan names,
        NetworkPlan network,
        SecurityPlan security,
        ContainerLimits limits,
        LogPlan log,
        boolean init,
        Optional<HealthPlan> health,
        IsolationPlan isolation) {
    /// Default privileges, no limits, and no network except loopback.
    ///
    /// @param id the id of the container; its first 12 digits are the host name, as in Docker
    public static HostPlan standard(String id) {
        return new HostPlan(
                NamesPlan.of(id.substring(0, 12)),
                new NetworkPlan.Isolated(),
                SecurityPlan.standard(),
                ContainerLimits.none(),
                LogPlan.standard(),
                false,
                Optional.empty(),
                IsolationPlan.standard());
    }

    public HostPlan withNames(NamesPlan other) {
        return new HostPlan(other, network, security, limits, log, init, health, isolation);
    }

    public HostPlan withNetwork(NetworkPlan other) {
        return new HostPlan(names, other, security, limits, log, init, health, isolation);
    }

    public HostPlan withSecurity(SecurityPlan other) {
        return new HostPlan(names, network, other, limits, log, init, health, isolation);
    }

    public HostPlan withLimits(ContainerLimits other) {
        return new HostPlan(names, network, security, other, log, init, health, isolation);
    }

    public HostPlan withHealthCheck(Optional<HealthPlan> other) {
        return new HostPlan(names, network, security, limits, log, init, other, isolation);
    }

    public HostPlan withIsolation(IsolationPlan other) {
        return new HostPlan(names, network, security, limits, log, init, health, other);
    }
}
