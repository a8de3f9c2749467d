package io.panal.machines.host;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;

/// Reads the effective Linux capabilities of this process, which are the upper limit for a machine's root user.
final class OwnCapabilities {
    /// The capabilities' names, in the order of the kernel's numbers (include/uapi/linux/capability.h).
    private static final List<String> NAMES = List.of(
            "CHOWN",
            "DAC_OVERRIDE",
            "DAC_READ_SEARCH",
            "FOWNER",
            "FSETID",
            "KILL",
            "SETGID",
            "SETUID",
            "SETPCAP",
            "LINUX_IMMUTABLE",
            "NET_BIND_SERVICE",
            "NET_BROADCAST",
            "NET_ADMIN",
            "NET_RAW",
            "IPC_LOCK",
            "IPC_OWNER",
            "SYS_MODULE",
            "SYS_RAWIO",
            "SYS_CHROOT",
            "SYS_PTRACE",
            "SYS_PACCT",
            "SYS_ADMIN",
            "SYS_BOOT",
            "SYS_NICE",
            "SYS_RESOURCE",
            "SYS_TIME",
            "SYS_TTY_CONFIG",
            "MKNOD",
            "LEASE",
            "AUDIT_WRITE",
            "AUDIT_CONTROL",
            "SETFCAP",
            "MAC_OVERRIDE",
            "MAC_ADMIN",
            "SYSLOG",
            "WAKE_ALARM",
            "BLOCK_SUSPEND",
            "AUDIT_READ",
            "PERFMON",
            "BPF",
            "CHECKPOINT_RESTORE");

    private OwnCapabilities() {}

    /// Returns the names of this process's effective Linux capabilities, such as `CAP_CHOWN`.
    static List<String> ofProcess() throws IOException {
        for (var line : Files.readAllLines(Path.of("/proc/self/status"))) {
            if (line.startsWith("CapEff:")) {
                return namesOf(Long.parseUnsignedLong(
                        line.substring("CapEff:".length()).strip(), 16));
            }
        }
        throw new IOException("/proc/self/status names no capabilities");
    }

    /// Returns the names of the capabilities in a bit mask, such as `CAP_CHOWN`.
    static List<String> namesOf(long mask) {
        return IntStream.range(0, NAMES.size())
                .filter(number -> ((mask >> number) & 1) == 1)
                .mapToObj(number -> "CAP_" + NAMES.get(number))
                .toList();
    }
}
