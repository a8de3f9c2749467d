package io.panal.machines.model;

import java.util.List;
import java.util.Optional;

/// The settings of a new machine.
///
/// @param alternativeNames more names or addresses for its server certificate
public record MachinePlan(MachineName name, Driver driver, EngineOptions engine, List<String> alternativeNames) {
    public MachinePlan {
        alternativeNames = List.copyOf(alternativeNames);
    }

    /// A machine of namespaces.
    public MachinePlan(
            MachineName name,
            MachineSubnet subnet,
            MachineLimits limits,
            EngineOptions engine,
            List<String> alternativeNames) {
        this(name, new Driver.Local(subnet, limits), engine, alternativeNames);
    }

    /// A machine without limits and with the daemon's default settings.
    public static MachinePlan ofDefaults(MachineName name, MachineSubnet subnet) {
        return new MachinePlan(name, subnet, MachineLimits.none(), EngineOptions.none(), List.of());
    }

    /// The network of this host that the machine joins. Existing servers join none, and VirtualBox has its own
    /// networks.
    public Optional<MachineSubnet> subnet() {
        return switch (driver) {
            case Driver.Local local -> Optional.of(local.subnet());
            case Driver.Virtual virtual ->
                virtual.hypervisor() == Hypervisor.QEMU ? Optional.of(virtual.subnet()) : Optional.empty();
            case Driver.Generic _ -> Optional.empty();
        };
    }

    /// What the machine may use of this host.
    public MachineLimits limits() {
        return switch (driver) {
            case Driver.Local local -> local.limits();
            case Driver.Virtual virtual -> virtual.limits();
            case Driver.Generic _ -> MachineLimits.none();
        };
    }
}
