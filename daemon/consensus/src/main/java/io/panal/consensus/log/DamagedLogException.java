package io.panal.consensus.log;

import java.io.IOException;
import java.nio.file.Path;

/// Signals that a file of a member's Raft log is corrupt or missing. The member must never run with these files
/// again, because the member could vote twice or deny acknowledged entries.
public final class DamagedLogException extends IOException {
    private static final long serialVersionUID = 1L;

    /// Creates an exception that names the damaged file.
    ///
    /// @param damage the description of the damage, such as "entry 7 has a wrong checksum"
    DamagedLogException(Path file, String damage) {
        super("%s is damaged: %s".formatted(file, damage));
    }

    /// Wraps a read failure whose message already names the damaged file.
    DamagedLogException(IOException cause) {
        super(cause.getMessage(), cause);
    }
}
