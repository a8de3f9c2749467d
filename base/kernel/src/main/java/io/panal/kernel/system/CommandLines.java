package io.panal.kernel.system;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/// Reads the command lines of this host's processes from `/proc`.
public final class CommandLines {
    private CommandLines() {}

    /// Returns a process's command line, with a NUL character after each argument; an empty string if the process
    /// has exited.
    public static String of(ProcessHandle process) {
        try {
            return new String(
                    Files.readAllBytes(Path.of("/proc", Long.toString(process.pid()), "cmdline")),
                    StandardCharsets.UTF_8);
        } catch (IOException _) {
            return "";
        }
    }
}
