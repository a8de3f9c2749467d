package io.panal.machines.virtual;

import io.panal.machines.model.Driver;
import io.panal.machines.model.EngineOptions;
import io.panal.machines.model.Hypervisor;
import io.panal.machines.model.Machine;
import io.panal.machines.model.MachineLimits;
import io.panal.machines.model.MachineName;
import io.panal.machines.model.MachinePlan;
import io.panal.machines.model.MachineSite;
import io.panal.machines.model.MachineSubnet;
import io.panal.machines.store.MachineStorage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// The settings and the SSH key of a test's virtual machine `vm-1` at 10.231.30.100.
record VirtualMachineFixture(MachineSite site, Driver.Virtual driver, MachineIdentity identity) {
    static VirtualMachineFixture create(Path storage, Hypervisor hypervisor, String image) throws IOException {
        var subnet = MachineSubnet.parse("10.231.30.1/24");
        var driver = new Driver.Virtual(hypervisor, subnet, MachineLimits.parse("1.5", "1g", "8g"), image, "");
        var plan = new MachinePlan(new MachineName("vm-1"), driver, EngineOptions.none(), List.of());
        var machine = new Machine(plan, subnet.firstFreeAddress(Set.of()).orElseThrow(), Instant.EPOCH, true);
        var folder = new MachineStorage(storage).folder(plan.name());
        Files.createDirectories(folder.path());
        var identity = new MachineIdentity(machine, folder, subnet);
        identity.ensureSshKey();
        return new VirtualMachineFixture(
                new MachineSite(storage, List.of("panal"), List.of(), Map.of()), driver, identity);
    }
}
