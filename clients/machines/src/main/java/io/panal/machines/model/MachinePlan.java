package io.panal.machines.model;

import java.util.List;
import java.util.Optional;

/// The settings with which a machine is created.
///
/// @param alternativeNames the additional host names or addresses (SANs) for the machine's server certificate
public record MachinePlan(MachineName name, Driver driver, EngineOptions engine, List<String> alternativeNames) {
    public MachinePlan {
        alternativeNames = List.copyOf(alternativeNames);
    }

    /// Creates the settings for a machine with the local driver, which uses namespaces on this host.
    public MachinePlan(
            MachineName name,
            MachineSubnet subnet,
            MachineLimits limits,
            EngineOptions engine,
            List<String> alternativeNames) {
        this(name, new Driver.Local(subnet, limits), engine, alternativeNames);
    }

    /// Returns the settings for a local machine with no resource limits and default daemon options.
    public static MachinePlan ofDefaults(MachineName name, MachineSubnet subnet) {
        return new MachinePlan(name, subnet, MachineLimits.none(), EngineOptions.none(), List.of());
    }

    /// Returns the subnet of the host bridge to which the machine is attached. Returns empty for an existing
    /// server, and for VirtualBox, which manages separate networks.
    public Optional<MachineSubnet> subnet() {
        return switch (driver) {
            case Driver.Local local -> Optional.of(local.subnet());
            case Driver.Virtual virtual ->
                virtual.hypervisor() == Hypervisor.QEMU ? Optional.of(virtual.subnet()) : Optional.empty();
            case Driver.Generic _ -> Optional.empty();
        };
    }

    /// Returns the limits on the machine's use of this host's CPU, memory and disk. An existing server has no
    /// limits.
    public MachineLimits limits() {
        return switch (driver) {
            case Driver.Local local -> local.limits();
            case Driver.Virtual virtual -> virtual.limits();
            case Driver.Generic _ -> MachineLimits.none();
        };
    }
}
