package io.panal.network.task;

import io.panal.kernel.system.Interrupts;
import io.panal.kernel.system.NetworkNamespace;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/// Runs the command-line tool of something that is not configured through netlink: a firewall, or WireGuard.
public final class NamespaceCommand {
    /// The time limit for a tool such as `iptables` or `wg`, as an argument of timeout(1).
    private static final String TIMEOUT_SECONDS = "60";

    private NamespaceCommand() {}

    /// Runs a command without input; see [#run(NetworkNamespace, List, String)].
    public static String run(NetworkNamespace namespace, List<String> command) throws IOException {
        return run(namespace, command, "");
    }

    /// Runs a command in a network namespace, with a timeout of 60 seconds.
    ///
    /// @param input the standard input, which the command must read before it writes much
    /// @return stdout and stderr combined
    /// @throws IOException if the exit status is not zero
    public static String run(NetworkNamespace namespace, List<String> command, String input) throws IOException {
        List<String> all = new ArrayList<>(List.of("timeout", TIMEOUT_SECONDS, "nsenter", "--net=" + namespace.path()));
        all.addAll(command);
        Process process = new ProcessBuilder(all).redirectErrorStream(true).start();
        try (InputStream out = process.getInputStream()) {
            boolean hasReadInput = write(input, process);
            String output = new String(out.readAllBytes(), StandardCharsets.UTF_8);
            int status = process.waitFor();
            if (status != 0 || !hasReadInput) {
                throw new IOException(
                        "%s ended with status %d: %s".formatted(command.getFirst(), status, output.strip()));
            }
            return output;
        } catch (InterruptedException _) {
            throw Interrupts.failure(command.getFirst() + " was interrupted");
        }
    }

    /// Writes the standard input of a process, and returns false if the process has ended before. Its output says why.
    private static boolean write(String input, Process process) {
        try (OutputStream in = process.getOutputStream()) {
            in.write(input.getBytes(StandardCharsets.UTF_8));
            return true;
        } catch (IOException _) {
            return false;
        }
    }
}
