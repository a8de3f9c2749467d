package io.panal.program.selftest;

import io.panal.client.session.CommandFailure;
import io.panal.kernel.system.CgroupShares;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// Rejects a self-test that cannot start, or that would take memory or disk space from running services.
final class ServerRequirements {
    /// The free memory that the self-test needs per temporary node.
    private static final long NODE_MEMORY_MEBIBYTES = 300;
    /// The free disk space that the self-test needs.
    private static final long DISK_MEBIBYTES = 256;

    private ServerRequirements() {}

    static void requireRoot() throws CommandFailure, IOException {
        if (!Files.getAttribute(Path.of("/proc/self"), "unix:uid").equals(0)) {
            throw CommandFailure.because(
                    "the self-test creates namespaces, which only root may do: sudo panal selftest");
        }
    }

    /// Returns the path of a required program.
    ///
    /// @throws IOException if the program is missing, with the advice to install the Debian package of the same
    ///     name
    static Path requireProgram(String name) throws IOException {
        return TestCluster.findProgram(name)
                .orElseThrow(() -> new IOException("the self-test needs %1$s: apt-get install %1$s".formatted(name)));
    }

    /// Fails unless the host has enough free memory for the self-test's temporary nodes.
    static void requireMemory(int nodeCount) throws CommandFailure, IOException {
        long needed = nodeCount * NODE_MEMORY_MEBIBYTES;
        long available = new CgroupShares().memoryOfHost().remaining() >> 20;
        if (available < needed) {
            throw CommandFailure.because(
                    "the self-test needs %d MiB of memory, and only %d are available: drain this node, or stop some containers"
                            .formatted(needed, available));
        }
    }

    /// Verifies that a directory can hold the data of the self-test's temporary nodes, and returns the path with
    /// symlinks resolved.
    static Path requireDirectory(Path directory) throws CommandFailure, IOException {
        if (!Files.isDirectory(directory)) {
            throw unusableDirectoryError(directory, "there is no such directory");
        }
        Path real = directory.toRealPath();
        if (real.startsWith("/run") || real.startsWith("/etc/panal")) {
            throw unusableDirectoryError(real, "the test's nodes cannot see it");
        }
        if (real.toString().matches("(?s).*[,:\n].*")) {
            throw unusableDirectoryError(real, "overlayfs takes no path with a comma, a colon or a line break");
        }
        if (!Files.isWritable(real)) {
            throw unusableDirectoryError(real, "it is read-only");
        }
        long free = real.toFile().getUsableSpace() >> 20;
        if (free < DISK_MEBIBYTES) {
            throw unusableDirectoryError(
                    real, "it has %d MiB of free space, and needs %d".formatted(free, DISK_MEBIBYTES));
        }
        return real;
    }

    private static CommandFailure unusableDirectoryError(Path directory, String reason) {
        return CommandFailure.because("the self-test cannot use %s: %s. Fix that, or choose another --directory"
                .formatted(directory, reason));
    }
}
