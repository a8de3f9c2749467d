package io.panal.machines.model;

import java.util.Locale;

/// The lifecycle state of a machine, with docker-machine's names. docker-machine's states for paused and saved
/// machines are omitted.
public enum MachineState {
    RUNNING,
    STOPPED,
    STOPPING,
    STARTING,
    ERROR,
    TIMEOUT;

    /// Returns the state's name capitalized for display, such as `Running`.
    public String text() {
        return name().charAt(0) + name().substring(1).toLowerCase(Locale.ROOT);
    }
}
