package io.panal.web.play;

import io.panal.http.HttpRefusal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// Checks whether this host has memory for more machines.
final class HostMemory {
    /// An idle manager with its share of containerd (see `docs/internals/measurements.md`), and one or two containers.
    private static final long MACHINE_BYTES = 256L << 20;
    /// Memory that must stay free for the host itself.
    private static final long RESERVE_BYTES = 512L << 20;

    /// Machines that are being created. They do not use their memory yet.
    private static int pendingMachines;

    private HostMemory() {}

    static synchronized boolean hasRoomFor(int machines) throws IOException {
        return parseAvailableBytes(Files.readAllLines(Path.of("/proc/meminfo")))
                >= RESERVE_BYTES + (pendingMachines + machines) * MACHINE_BYTES;
    }

    /// Reserves memory for machines until they are created.
    ///
    /// @throws HttpRefusal 507 if there is not enough
    static synchronized void reserve(int machines) throws IOException {
        if (!hasRoomFor(machines)) {
            throw new HttpRefusal(507, "this host is full: it has no memory for %d more machines".formatted(machines));
        }
        pendingMachines += machines;
    }

    /// The machines exist now, or were not created.
    static synchronized void release(int machines) {
        pendingMachines -= machines;
    }

    private static long parseAvailableBytes(List<String> lines) {
        return lines.stream()
                .filter(line -> line.startsWith("MemAvailable:"))
                .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")) << 10)
                .findFirst()
                .orElse(Long.MAX_VALUE);
    }
}
