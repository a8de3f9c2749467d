package io.panal.kernel.memory;

import java.io.IOException;

/// Signals that the [MemoryAccount] has no room for an operation. The message includes the remedy.
public final class MemoryExhaustedException extends IOException {
    /// The advice appended to each error about exhausted daemon memory.
    public static final String REMEDY =
            "use fewer files, shorter names or fewer requests at once, or give the daemon more memory with PANAL_DAEMON_HEAP";

    private static final long serialVersionUID = 1L;

    MemoryExhaustedException(String cause) {
        super(cause + "; " + REMEDY);
    }
}
