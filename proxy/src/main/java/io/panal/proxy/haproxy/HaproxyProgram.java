package io.panal.proxy.haproxy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.stream.Stream;

/// Finds the distribution's HAProxy.
///
/// @param directories paths with colons between them
record HaproxyProgram(String directories) {
    static final HaproxyProgram OF_HOST =
            new HaproxyProgram(Objects.requireNonNullElse(System.getenv("PATH"), "") + ":/usr/sbin");

    /// @throws IOException if there is none, with a message for the user
    Path find() throws IOException {
        return Stream.of(directories.split(":"))
                .filter(directory -> directory.startsWith("/"))
                .map(directory -> Path.of(directory, "haproxy"))
                .filter(Files::isExecutable)
                .findFirst()
                .orElseThrow(
                        () -> new IOException(
                                "HAProxy is missing: install version 2.6 or later with Lua, on Debian with apt-get install haproxy"));
    }
}
