package io.panal.consensus.log;

import java.io.IOException;
import java.nio.file.Path;

/// A file of a member's log is damaged or missing. The member must never run with these files again, because it could
/// vote twice, or deny entries that it has acknowledged.
public final class DamagedLogException extends IOException {
    private static final long serialVersionUID = 1L;

    /// @param damage is wrong with the file, such as "entry 7 has a wrong checksum"
    DamagedLogException(Path file, String damage) {
        super("%s is damaged: %s".formatted(file, damage));
    }

    /// @param cause its message names the file
    DamagedLogException(IOException cause) {
        super(cause.getMessage(), cause);
    }
}
