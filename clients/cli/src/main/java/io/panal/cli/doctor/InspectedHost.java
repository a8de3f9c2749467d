package io.panal.cli.doctor;

import io.panal.kernel.system.SocketFailure;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// Gives the checks of `panal doctor` access to a host.
///
/// @param root the root of the file system
/// @param programs the runner for external programs
/// @param reach the probe for TCP ports of other hosts
record InspectedHost(Path root, ProgramRunner programs, PortProbe reach) {
    /// The connect timeout of a TCP port probe.
    private static final int TIMEOUT_MILLIS = 2000;

    /// A program's exit code and combined output.
    ///
    /// @param code the exit code; 127 if the program does not exist, as in a shell
    record Outcome(int code, String out) {
        /// The result for a program that cannot be started: exit code 127, as in a shell.
        static final Outcome MISSING = new Outcome(127, "");

        boolean isSuccess() {
            return code == 0;
        }

        /// Returns whether the program was not found (exit code 127).
        boolean isMissing() {
            return code == MISSING.code;
        }
    }

    /// Runs external programs on the inspected host.
    @FunctionalInterface
    interface ProgramRunner {
        /// Runs a command line to completion, and returns the exit code and output.
        Outcome run(List<String> words);
    }

    /// Tests whether TCP ports of other hosts are reachable.
    @FunctionalInterface
    interface PortProbe {
        /// Returns whether a TCP connection attempt reaches the host. A refused connection counts as
        /// reachable.
        boolean isReachable(String address, int port);
    }

    /// Returns the host on which this process runs.
    static InspectedHost local() {
        return new InspectedHost(Path.of("/"), InspectedHost::runProgram, InspectedHost::probePort);
    }

    /// Runs a local command line to completion, and returns the exit code with the combined stdout and stderr.
    private static Outcome runProgram(List<String> words) {
        try {
            Process process = new ProcessBuilder(words)
                    .redirectErrorStream(true)
                    .redirectInput(Path.of("/dev/null").toFile())
                    .start();
            try (InputStream out = process.getInputStream()) {
                String text = new String(out.readAllBytes(), StandardCharsets.UTF_8);
                return new Outcome(process.waitFor(), text);
            }
        } catch (IOException missing) {
            return Outcome.MISSING;
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return Outcome.MISSING;
        }
    }

    /// Returns whether a TCP connection attempt reaches the host. A refused connection counts as reachable.
    private static boolean probePort(String address, int port) {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(address, port), TIMEOUT_MILLIS);
            return true;
        } catch (IOException failed) {
            // A daemon that restarts refuses too, and that is no firewall's fault.
            return SocketFailure.of(failed) == SocketFailure.REFUSED;
        }
    }

    /// Runs a command line on the inspected host, and returns the exit code and output.
    Outcome run(String... words) {
        return programs.run(List.of(words));
    }

    /// Resolves an absolute path under the inspected host's root directory.
    Path resolve(String path) {
        return root.resolve(path.substring(1));
    }

    /// Returns the lines of a file, or an empty list if the file is unreadable.
    List<String> lines(String path) {
        try {
            return Files.readAllLines(resolve(path), StandardCharsets.ISO_8859_1);
        } catch (IOException _) {
            return List.of();
        }
    }

    /// Returns whether an absolute path exists on the inspected host.
    boolean has(String path) {
        return Files.exists(resolve(path));
    }
}
