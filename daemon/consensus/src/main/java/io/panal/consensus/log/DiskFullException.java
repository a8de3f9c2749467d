package io.panal.consensus.log;

import java.io.IOException;

/// Signals that the disk is too full, or otherwise unwritable, to open the Raft log. The message is for the user.
public final class DiskFullException extends IOException {
    private static final long serialVersionUID = 1L;

    DiskFullException(String message) {
        super(message);
    }
}
