package io.panal.volumes.transfer;

import java.io.IOException;

/// Another attempt is pointless until somebody does what the message says. Both sides of a copy throw it.
public final class CopyRefusedException extends IOException {
    private static final long serialVersionUID = 1L;

    public CopyRefusedException(String message) {
        super(message);
    }
}
