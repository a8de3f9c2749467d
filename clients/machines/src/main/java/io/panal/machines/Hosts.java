package io.panal.machines;

import io.panal.machines.model.Driver;
import io.panal.machines.model.Machine;
import io.panal.machines.model.MachineSite;
import io.panal.machines.store.MachineStorage;

/// Creates the [MachineHost] that controls a stored machine, according to the machine's driver.
record Hosts(MachineSite site, MachineStorage storage) {
    /// Returns the driver-specific controller that starts and stops a machine.
    MachineHost of(Machine machine) {
        var folder = storage.folder(machine.name());
        return switch (machine.plan().driver()) {
            case Driver.Local _ -> new NamespaceHost(site, machine, folder);
            case Driver.Virtual virtual -> new VirtualHost(site, machine, virtual, folder);
            case Driver.Generic generic -> new GenericHost(site, machine, generic, folder);
        };
    }
}
