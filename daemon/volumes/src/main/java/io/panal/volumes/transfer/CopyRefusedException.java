package io.panal.volumes.transfer;

import java.io.IOException;

/// Signals that a volume copy cannot succeed on a retry until a user applies the remedy in the message. The
/// exception is thrown on both sides of the copy.
public final class CopyRefusedException extends IOException {
    private static final long serialVersionUID = 1L;

    /// Records whether the cause is a lack of disk space on this node.
    private final boolean isFull;

    /// Creates the exception for a cause other than a full local disk, with a message that names the remedy.
    public CopyRefusedException(String message) {
        this(message, false);
    }

    CopyRefusedException(String message, boolean isFull) {
        super(message);
        this.isFull = isFull;
    }

    /// Returns whether the cause is a lack of disk space on this node.
    public boolean isDiskFull() {
        return isFull;
    }
}
