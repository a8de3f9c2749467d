package io.panal.network.dataplane;

import io.panal.kernel.system.Interrupts;
import io.panal.kernel.system.NetworkNamespace;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/// Runs the command-line tool of a firewall that cannot be configured through netlink.
final class FirewallCommand {
    /// The time limit for a tool such as `iptables` or `firewall-cmd`, as an argument of timeout(1).
    private static final String TIMEOUT_SECONDS = "60";

    private FirewallCommand() {}

    /// Runs a command in the host's network namespace, with a timeout of 60 seconds.
    ///
    /// @return stdout and stderr combined
    /// @throws IOException if the exit status is not zero
    static String run(NetworkNamespace host, List<String> command) throws IOException {
        List<String> all = new ArrayList<>(List.of("timeout", TIMEOUT_SECONDS, "nsenter", "--net=" + host.path()));
        all.addAll(command);
        Process process = new ProcessBuilder(all)
                .redirectErrorStream(true)
                .redirectInput(new File("/dev/null"))
                .start();
        try (InputStream out = process.getInputStream()) {
            String output = new String(out.readAllBytes(), StandardCharsets.UTF_8);
            int status = process.waitFor();
            if (status != 0) {
                throw new IOException(
                        "%s ended with status %d: %s".formatted(command.getFirst(), status, output.strip()));
            }
            return output;
        } catch (InterruptedException _) {
            throw Interrupts.failure(command.getFirst() + " was interrupted");
        }
    }
}
