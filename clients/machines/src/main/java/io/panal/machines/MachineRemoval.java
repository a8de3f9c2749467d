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

/// Removes machines, and cleans up the shared networks and certificates with the last machine.
final class MachineRemoval {
    private static final System.Logger log = System.getLogger(MachineRemoval.class.getName());

    /// The directories and settings that all machines share.
    private final MachineSite site;
    /// The directory that holds the machines' records and disks.
    private final MachineStorage storage;

    MachineRemoval(MachineSite site, MachineStorage storage) {
        this.site = site;
        this.storage = storage;
    }

    /// Deletes a machine with all files, and then the shared resources that no machine uses any more.
    ///
    /// @param lock the machine's lock, whose file is removed too
    void remove(MachineName name, ExclusiveFileLock lock) throws IOException {
        deleteVirtual(name);
        new LocalHost(site, name, storage.folder(name)).delete();
        lock.deleteOnClose();
        removeUnusedResources();
    }

    /// Deletes the machine from the hypervisor, if the record describes a virtual machine. With an unreadable
    /// record, only kills a QEMU process of the machine.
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

    /// Removes the networks that have no machines. If no machine is left, also removes the certificates, the run
    /// directory and the storage directory.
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
