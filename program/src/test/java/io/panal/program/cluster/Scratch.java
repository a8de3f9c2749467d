package io.panal.program.cluster;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

/// Allocates temporary directories and subnets for tests that create machines.
final class Scratch {
    /// The lock file for subnet allocation. A test process locks a byte for each allocated subnet until the
    /// process exits.
    private static final Path NETWORK_LOCK_FILE = Path.of("/run/panal-test-networks");

    private static final int LAST_NETWORK = 209;

    private static @Nullable FileChannel locks;
    private static int next = 160;

    private Scratch() {}

    /// Allocates a /24 subnet that neither this host nor another test uses.
    ///
    /// @return the address prefix, such as `192.168.160.`
    /// @throws IOException if all test subnets are in use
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

    /// Creates a temporary directory that `setup/clean-run` finds by the run's name.
    ///
    /// The directory is not in /tmp, because a machine's private /tmp would mask a storage directory that is
    /// wrongly visible.
    ///
    /// @param purpose a part of the directory's name
    static Path createDirectory(String purpose) throws IOException {
        String run = System.getenv().getOrDefault("PANAL_TEST_RUN", "");
        return Files.createTempDirectory(Path.of("/var/tmp"), "panal-it-" + run + purpose);
    }
}
