package io.panal.web.play;

import io.panal.api.reason.RefusalText;
import io.panal.http.HttpRefusal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// Admits new playground machines only if this host has enough available memory.
final class HostMemory {
    /// The estimated memory of one machine: an idle manager with a share of containerd (see
    /// `docs/performance.md`), and one or two containers.
    private static final long MACHINE_BYTES = 256L << 20;
    /// The memory that must stay available for the host's own processes.
    private static final long RESERVE_BYTES = 512L << 20;

    /// The number of machines that are being created, and do not use the reserved memory yet.
    private static int pendingMachines;

    private HostMemory() {}

    /// Returns whether the host has memory for this many more playground machines, besides the machines being
    /// created.
    static synchronized boolean hasRoomFor(int machines) throws IOException {
        return parseAvailableBytes(Files.readAllLines(Path.of("/proc/meminfo")))
                >= RESERVE_BYTES + (pendingMachines + machines) * MACHINE_BYTES;
    }

    /// Reserves memory for machines that are about to be created, until [#release].
    ///
    /// @throws HttpRefusal 507 if too little memory is available
    static synchronized void reserve(int machines) throws IOException {
        if (!hasRoomFor(machines)) {
            throw new HttpRefusal(507, RefusalText.HOST_LACKS_MEMORY.format(machines));
        }
        pendingMachines += machines;
    }

    /// Releases the memory reservation of machines whose creation has finished or failed.
    static synchronized void release(int machines) {
        pendingMachines -= machines;
    }

    /// Returns `MemAvailable` from the lines of `/proc/meminfo` in bytes, or `Long.MAX_VALUE` if missing.
    private static long parseAvailableBytes(List<String> lines) {
        return lines.stream()
                .filter(line -> line.startsWith("MemAvailable:"))
                .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")) << 10)
                .findFirst()
                .orElse(Long.MAX_VALUE);
    }
}
