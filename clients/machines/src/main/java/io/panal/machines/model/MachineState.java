package io.panal.machines.model;

import java.util.Locale;

/// The lifecycle state of a machine, with docker-machine's names. docker-machine's states for paused and saved
/// machines are omitted.
public enum MachineState {
    /// The machine is up, whether or not the daemon responds.
    RUNNING,
    STOPPED,
    STOPPING,
    /// Another command is still creating the machine.
    STARTING,
    /// The machine's record is unreadable, or the creation was interrupted.
    ERROR,
    /// The state that docker-machine shows for a machine that did not respond in time.
    TIMEOUT;

    /// Returns the state's name capitalized for display, such as `Running`.
    public String text() {
        return name().charAt(0) + name().substring(1).toLowerCase(Locale.ROOT);
    }
}
