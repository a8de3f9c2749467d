package io.panal.containers.store;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Checks that an installed containerd can take the place of the running one.
final class ContainerdUpgrade {
    /// Matches the output of `containerd --version`; group 1 is the major version.
    private static final Pattern VERSION = Pattern.compile("^containerd \\S+ v?([0-9]{1,4})\\.");

    private ContainerdUpgrade() {}

    /// Fails unless the installed program runs, and can adopt the shims of the running process.
    ///
    /// containerd 1 does not speak the protocol of the shims of containerd 2, and kills their containers when it
    /// starts. containerd 2 works with both kinds of shim, and so stays until the host restarts.
    static void requirePossible(ProcessHandle running, Path installed) throws IOException, InterruptedException {
        int next = readMajorVersion(installed);
        int current = readMajorVersion(Path.of("/proc", Long.toString(running.pid()), "exe"));
        if (next < current) {
            throw new IOException("containerd %d would end the containers of containerd %d; restart the host to use it"
                    .formatted(next, current));
        }
    }

    private static int readMajorVersion(Path program) throws IOException, InterruptedException {
        Process process = new ProcessBuilder("timeout", "-s", "KILL", "60", program.toString(), "--version")
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        Matcher version = VERSION.matcher(output);
        if (process.waitFor() != 0) {
            throw new IOException("%s --version fails: %s".formatted(program, output.strip()));
        }
        // A build from source may have a commit in the version's place.
        return version.find() ? Integer.parseInt(version.group(1)) : output.contains("/v2 ") ? 2 : 1;
    }
}
