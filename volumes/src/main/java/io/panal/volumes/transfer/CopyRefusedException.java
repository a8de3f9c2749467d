package io.panal.volumes.transfer;

import java.io.IOException;

/// Another attempt is pointless until somebody does what the message says. Both sides of a copy throw it.
public final class CopyRefusedException extends IOException {
    private static final long serialVersionUID = 1L;

    private final boolean isFull;

    public CopyRefusedException(String message) {
        this(message, false);
    }

    CopyRefusedException(String message, boolean isFull) {
        super(message);
        this.isFull = isFull;
    }

    /// Whether a disk of this node lacks room.
    public boolean isDiskFull() {
        return isFull;
    }
}
