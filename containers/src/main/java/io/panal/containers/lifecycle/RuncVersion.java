package io.panal.containers.lifecycle;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;

/// The version of runc, as shown by `docker info`.
public final class RuncVersion {
    private RuncVersion() {}

    /// @throws IOException if runc is missing, with what to install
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
