package io.panal.machines.model;

import java.io.IOException;

/// A failure that the user or the host caused. Its message is for the user.
public final class MachineFailure extends IOException {
    private static final long serialVersionUID = 1L;

    public MachineFailure(String message) {
        super(message);
    }

    public MachineFailure(String message, Throwable cause) {
        super(message, cause);
    }

    @Override
    public String getMessage() {
        return String.valueOf(super.getMessage());
    }

    /// docker-machine's message for an unknown machine.
    public static MachineFailure notFound(String name) {
        return new MachineFailure(("Docker machine \"%s\" does not exist. Use \"panal machine ls\" to list machines."
                        + " Use \"panal machine create\" to add a new one.")
                .formatted(name));
    }

    /// docker-machine's message for a name that is in use.
    public static MachineFailure alreadyExists(String name) {
        return new MachineFailure("Docker machine \"%s\" already exists".formatted(name));
    }
}
