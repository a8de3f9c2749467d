package io.panal.program.cluster;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

/// Directories and networks for tests that make machines.
final class Scratch {
    /// A process locks one byte of this file for each of its networks, until it ends.
    private static final Path NETWORK_LOCK_FILE = Path.of("/run/panal-test-networks");

    private static final int LAST_NETWORK = 209;

    private static @Nullable FileChannel locks;
    private static int next = 160;

    private Scratch() {}

    /// The beginning of the addresses of a /24 that neither this host nor another test has, such as `192.168.160.`.
    static synchronized String allocateNetwork() throws IOException {
        if (locks == null) {
            locks = FileChannel.open(NETWORK_LOCK_FILE, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        }
        String routes = Commands.run("ip", "route").requireSuccess();
        while (next <= LAST_NETWORK) {
            String network = "192.168.%d.".formatted(next);
            if (locks.tryLock(next++, 1, false) != null && !routes.contains(network)) {
                return network;
            }
        }
        throw new IOException("all networks for tests are in use: wait for other runs of ./test");
    }

    /// A new directory, which `setup/clean-run` finds by the run's name. It is not in /tmp, because a machine's own
    /// /tmp would hide a storage that should not be visible.
    ///
    /// @param purpose a part of its name
    static Path createDirectory(String purpose) throws IOException {
        String run = System.getenv().getOrDefault("PANAL_TEST_RUN", "");
        return Files.createTempDirectory(Path.of("/var/tmp"), "panal-it-" + run + purpose);
    }
}
