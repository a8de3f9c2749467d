package io.panal.containers.plan;

import java.util.Optional;

/// The host-related settings of a container: names, network, privileges, limits and logging.
///
/// @param names the host name and DNS settings
/// @param init whether an init process runs the command, reaps orphans and forwards signals (`docker run --init`)
/// @param health the user's changes to the image's health check; after the creation, the complete health check
/// @param isolation the changes to Docker's default isolation
public record HostPlan(
        NamesPlan names,
        NetworkPlan network,
        SecurityPlan security,
        ContainerLimits limits,
        LogPlan log,
        boolean init,
        Optional<HealthPlan> health,
        IsolationPlan isolation) {
    /// Returns host settings with default privileges, no limits, and no network except loopback.
    ///
    /// @param id the container ID, whose first 12 digits become the host name, as in Docker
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

    /// Returns a copy with another host name and DNS configuration.
    public HostPlan withNames(NamesPlan other) {
        return new HostPlan(other, network, security, limits, log, init, health, isolation);
    }

    /// Returns a copy with another network namespace.
    public HostPlan withNetwork(NetworkPlan other) {
        return new HostPlan(names, other, security, limits, log, init, health, isolation);
    }

    /// Returns a copy with other privileges and capabilities.
    public HostPlan withSecurity(SecurityPlan other) {
        return new HostPlan(names, network, other, limits, log, init, health, isolation);
    }

    /// Returns a copy with other resource limits.
    public HostPlan withLimits(ContainerLimits other) {
        return new HostPlan(names, network, security, other, log, init, health, isolation);
    }

    /// Returns a copy with another health check definition.
    public HostPlan withHealthCheck(Optional<HealthPlan> other) {
        return new HostPlan(names, network, security, limits, log, init, other, isolation);
    }

    /// Returns a copy with other isolation settings, such as seccomp, namespaces and devices.
    public HostPlan withIsolation(IsolationPlan other) {
        return new HostPlan(names, network, security, limits, log, init, health, other);
    }
}
