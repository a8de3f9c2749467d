package io.panal.proxy.keepalived;

import io.panal.kernel.system.UpgradeWatch;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/// Runs external programs of the Linux distribution, such as `keepalived` and `nft`.
final class Programs {
    /// The search path for executables: the daemon's `PATH` plus the `sbin` directories.
    private static final String PATH = Objects.requireNonNullElse(System.getenv("PATH"), "") + ":/usr/sbin:/sbin";

    private Programs() {}

    /// Returns the executable of this name on the search path, if any.
    static Optional<Path> find(String name) {
        return UpgradeWatch.findProgram(name, PATH);
    }

    /// Checks that an executable is on the search path.
    ///
    /// @throws IOException if the program is missing, with a message for the user
    static void require(String name) throws IOException {
        if (find(name).isEmpty()) {
            throw new IOException("%1$s is missing: install it, on Debian with apt-get install %1$s".formatted(name));
        }
    }

    /// Returns a process builder with stderr merged into stdout, and with only `PATH` and the proxy settings as
    /// environment variables. With systemd's variables, keepalived would notify systemd in the daemon's name.
    static ProcessBuilder builder(List<String> command) {
        var builder = new ProcessBuilder(command)
                .redirectInput(Path.of("/dev/null").toFile())
                .redirectErrorStream(true);
        builder.environment().keySet().removeIf(name -> !name.matches("(?i)(https?|no)_proxy"));
        builder.environment().put("PATH", PATH);
        return builder;
    }

    /// Runs a command to completion, and kills the process after 10 s.
    ///
    /// @throws IOException with the command's output, if the exit status is not zero
    static void run(String... command) throws IOException, InterruptedException {
        Process process = builder(Stream.concat(Stream.of("timeout", "-s", "KILL", "10"), Stream.of(command))
                        .toList())
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.waitFor() != 0) {
            throw new IOException("%s fails: %s".formatted(command[0], output.strip()));
        }
    }
}
