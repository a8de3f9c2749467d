package io.panal.volumes.backup;

import java.io.IOException;

/// Signals a failed restic command, with the classified cause and a message for the user.
final class ResticException extends IOException {
    private static final long serialVersionUID = 1L;

    /// The cause of the failure, such as a wrong password or a locked repository.
    private final ResticFailure kind;

    ResticException(ResticFailure kind, String message) {
        super(message);
        this.kind = kind;
    }

    ResticFailure kind() {
        return kind;
    }
}
