package io.panal.machines;

import io.panal.machines.model.MachineName;
import io.panal.machines.model.MachineSite;
import java.nio.file.Path;

/// The lock files of a storage. Take a machine's own lock before the shared one.
record StorageLocks(MachineSite site) {
    /// Held while a command changes one machine.
    Path ofMachine(MachineName name) {
        return site.runDirectory().resolve("locks").resolve(name.text());
    }

    /// Held while addresses, networks or certificates are assigned or released.
    Path ofStorage() {
        return site.runDirectory().resolve("lock");
    }
}
