package io.panal.kernel.system;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/// The command lines of this host's processes.
public final class CommandLines {
    private CommandLines() {}

    /// The words, each followed by a zero character; empty if the process has ended.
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
