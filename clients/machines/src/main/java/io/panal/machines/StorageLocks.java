package io.panal.machines;

import io.panal.machines.model.MachineName;
import io.panal.machines.model.MachineSite;
import java.nio.file.Path;

/// Names the lock files of a machine storage. A machine's lock must be acquired before the storage-wide lock.
record StorageLocks(MachineSite site) {
    /// Returns the lock file that a command holds while changing one machine.
    Path ofMachine(MachineName name) {
        return site.runDirectory().resolve("locks").resolve(name.text());
    }

    /// Returns the storage-wide lock file, which is held while addresses, networks or certificates are allocated
    /// or released.
    Path ofStorage() {
        return site.runDirectory().resolve("lock");
    }
}
