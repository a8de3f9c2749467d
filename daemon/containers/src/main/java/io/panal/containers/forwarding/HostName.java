package io.panal.containers.forwarding;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// Reads this host's name from the kernel, by which log receivers distinguish hosts.
final class HostName {
    private HostName() {}

    /// Returns the kernel's current hostname.
    static String read() {
        try {
            return Files.readString(Path.of("/proc/sys/kernel/hostname")).strip();
        } catch (IOException unreadable) {
            throw new IllegalStateException("the kernel has no host name", unreadable);
        }
    }
}
