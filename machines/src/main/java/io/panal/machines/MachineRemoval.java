package io.panal.machines;

import io.panal.machines.host.LocalHost;
import io.panal.machines.model.Driver;
import io.panal.machines.model.MachineFailure;
import io.panal.machines.model.MachineName;
import io.panal.machines.model.MachineSite;
import io.panal.machines.model.MachineSubnet;
import io.panal.machines.store.ExclusiveFileLock;
import io.panal.machines.store.MachineStorage;
import io.panal.machines.virtual.QemuProcess;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.util.HashSet;

/// Removes machines, and with the last one everything that they shared.
final class MachineRemoval {
    private static final System.Logger log = System.getLogger(MachineRemoval.class.getName());

    private final MachineSite site;
    private final MachineStorage storage;

    MachineRemoval(MachineSite site, MachineStorage storage) {
        this.site = site;
        this.storage = storage;
    }

    /// @param lock the machine's lock, which is removed too
    void remove(MachineName name, ExclusiveFileLock lock) throws IOException {
        deleteVirtual(name);
        new LocalHost(site, name, storage.folder(name)).delete();
        lock.deleteOnClose();
        removeUnusedResources();
    }

    /// A hypervisor also has its own machine for this record.
    private void deleteVirtual(MachineName name) throws IOException {
        try {
            var machine = storage.load(name);
            if (machine.isPresent() && machine.get().plan().driver() instanceof Driver.Virtual virtual) {
                new VirtualHost(site, machine.get(), virtual, storage.folder(name)).delete();
            }
        } catch (MachineFailure unreadable) {
            log.log(
                    Level.WARNING,
                    () -> "machine removed without reading its record reason=" + unreadable.getMessage());
            new QemuProcess(storage.folder(name)).kill();
        }
    }

    /// Removes networks without machines. Without any machine, also removes certificates, run directory and
    /// storage.
    void removeUnusedResources() throws IOException {
        ExclusiveFileLock.runLocked(new StorageLocks(site).ofStorage(), shared -> {
            var names = storage.names();
            var used = new HashSet<MachineSubnet>();
            for (var name : names) {
                try {
                    storage.load(name)
                            .flatMap(machine -> machine.plan().subnet())
                            .ifPresent(used::add);
                } catch (MachineFailure unreadable) {
                    // This machine may use any of the networks, so all stay until it is removed.
                    log.log(Level.WARNING, () -> "networks kept reason=" + unreadable.getMessage());
                    return;
                }
            }
            LocalHost.removeNetworks(site, used);
            if (names.isEmpty()) {
                LocalHost.removeShared(storage);
                LocalHost.removeRunDirectory(site);
                shared.deleteOnClose();
            }
        });
    }
}
