package io.panal.machines.model;

import java.io.IOException;

/// Signals that a machine operation failed because of user input or the host's state. The message is written for
/// the user.
public final class MachineFailure extends IOException {
    private static final long serialVersionUID = 1L;

    /// Creates a failure with a message for the user.
    public MachineFailure(String message) {
        super(message);
    }

    /// Creates a failure with a message for the user and the underlying exception.
    public MachineFailure(String message, Throwable cause) {
        super(message, cause);
    }

    @Override
    public String getMessage() {
        return String.valueOf(super.getMessage());
    }

    /// Returns the failure for an unknown machine name, in docker-machine's wording.
    public static MachineFailure notFound(String name) {
        return new MachineFailure(("Docker machine \"%s\" does not exist. Use \"panal machine ls\" to list machines."
                        + " Use \"panal machine create\" to add a new one.")
                .formatted(name));
    }

    /// Returns the failure for a machine name that is already in use, in docker-machine's wording.
    public static MachineFailure alreadyExists(String name) {
        return new MachineFailure("Docker machine \"%s\" already exists".formatted(name));
    }
}
