package io.panal.volumes.backup;

import java.io.IOException;

/// Signals that a backup's check could not try the snapshot, and so says nothing about the data.
public final class InconclusiveCheckException extends IOException {
    private static final long serialVersionUID = 1;

    InconclusiveCheckException(String message) {
        super(message);
    }

    InconclusiveCheckException(IOException cause) {
        super(cause.getMessage(), cause);
    }
}
