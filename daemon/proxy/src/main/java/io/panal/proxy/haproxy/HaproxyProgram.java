package io.panal.proxy.haproxy;

import io.panal.kernel.system.UpgradeWatch;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;

/// Locates the `haproxy` executable that the Linux distribution has installed.
///
/// @param directories the colon-separated search path
record HaproxyProgram(String directories) {
    /// Searches the daemon's `PATH`, and then `/usr/sbin`.
    static final HaproxyProgram OF_HOST =
            new HaproxyProgram(Objects.requireNonNullElse(System.getenv("PATH"), "") + ":/usr/sbin");

    /// Returns the first `haproxy` executable in the search path, if any. Ignores relative directories.
    Optional<Path> findInstalled() {
        return UpgradeWatch.findProgram("haproxy", directories);
    }

    /// Returns the executable of [#findInstalled].
    ///
    /// @throws IOException if HAProxy is not installed, with a message for the user
    Path find() throws IOException {
        return findInstalled()
                .orElseThrow(
                        () -> new IOException(
                                "HAProxy is missing: install version 2.6 or later with Lua, on Debian with apt-get install haproxy"));
    }
}
