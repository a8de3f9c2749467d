package io.panal.containers.lifecycle;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;

/// Reads the installed version of runc, for `docker info`.
public final class RuncVersion {
    private RuncVersion() {}

    /// Runs `runc --version`, and returns the version number.
    ///
    /// @throws IOException if runc is missing; the message names the package to install
    public static String read() throws IOException {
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
