package io.panal.machines.virtual;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/// Reads the serial console logs of virtual machines.
final class Consoles {
    /// The number of lines of a virtual machine's console log that appear in an error message.
    private static final int TAIL_LINES = 10;
    /// Limits how much is read from the end of a virtual machine's console log.
    private static final int TAIL_BYTES_MAX = 64 << 10;

    private Consoles() {}

    /// Returns the last ten non-blank lines of a console log, indented, or `(nothing)` if the log is missing.
    static String tail(Path log) throws IOException {
        if (!Files.exists(log)) {
            return "  (nothing)";
        }
        try (var in = Files.newInputStream(log)) {
            // The guest controls the size of the log, so read only the end.
            in.skipNBytes(Math.max(0, Files.size(log) - TAIL_BYTES_MAX));
            var lines = new String(in.readNBytes(TAIL_BYTES_MAX), StandardCharsets.ISO_8859_1)
                    .lines()
                    .filter(line -> !line.isBlank())
                    .toList();
            return "  " + String.join("\n  ", lines.subList(Math.max(0, lines.size() - TAIL_LINES), lines.size()));
        }
    }
}
