package io.panal.containers.lifecycle;

import io.panal.kernel.system.UpgradeWatch;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;

/// Reads the installed version of runc, for `docker info`.
public final class RuncVersion {
    /// The identity of the executable whose version is known.
    private String executable;

    private String version;

    /// Reads the version for the first time.
    ///
    /// @throws IOException if runc is missing; the message names the package to install
    public RuncVersion() throws IOException {
        executable = identifyExecutable();
        version = read();
    }

    /// Returns the version of the installed runc, or the last known version while runc is missing.
    public synchronized String current() throws IOException {
        String installed = identifyExecutable();
        if (!installed.isEmpty() && !installed.equals(executable)) {
            version = read();
            executable = installed;
        }
        return version;
    }

    private static String identifyExecutable() {
        return UpgradeWatch.findProgram("runc", System.getenv().getOrDefault("PATH", ""))
                .map(UpgradeWatch::identify)
                .orElse("");
    }

    /// Runs `runc --version`, and returns the version number.
    ///
    /// @throws IOException if runc is missing; the message names the package to install
    private static String read() throws IOException {
        Process process;
        try {
            process = new ProcessBuilder("runc", "--version")
                    .redirectErrorStream(true)
                    .start();
        } catch (IOException missing) {
            throw new IOException("runc is missing: on Debian, apt-get install runc", missing);
        }
        try (InputStream out = process.getInputStream()) {
            String first = new String(out.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .findFirst()
                    .orElse("");
            return first.replace("runc version", "").strip();
        }
    }
}
