package io.panal.http;

import io.panal.kernel.system.OpenFileLimit;
import java.io.IOException;
import java.time.Duration;

/// The size, connection and time limits that the HTTP server imposes on clients.
///
/// @param lineBytes the maximum length of the request line
/// @param headerBytes the maximum total size of the headers
/// @param bodyBytes the maximum size of a body that is read into memory ([Exchange#bodyBytes]); a body that is
///     read as a stream has no limit
/// @param connections the maximum numbers of connections for each listener
public record ClientLimits(int lineBytes, int headerBytes, int bodyBytes, Connections connections, Timeouts timeouts) {
    /// The bytes in a kibibyte.
    private static final int KIB = 1024;

    /// Returns the default limits, for a server whose clients may be untrusted.
    public static ClientLimits standard() {
        return of(false);
    }

    /// Returns the more generous limits for the Engine API, whose clients are trusted because anyone who can send
    /// a request has root's rights.
    public static ClientLimits ofRoot() {
        return of(true);
    }

    /// Builds the limits for trusted or untrusted clients.
    ///
    /// The body limit of 8 MiB is ample: the largest JSON bodies are secrets and configs, with less than 1 MB.
    private static ClientLimits of(boolean areTrusted) {
        return new ClientLimits(
                // The request line contains build arguments.
                KIB * KIB,
                // dockerode 5.0.1 sends a service's whole spec as the login header, and Docker accepts headers
                // of that size.
                areTrusted ? KIB * KIB : 64 * KIB,
                8 * KIB * KIB,
                new Connections(1024, 4096, areTrusted),
                new Timeouts(
                        Duration.ofSeconds(10),
                        Duration.ofSeconds(30),
                        Duration.ofSeconds(60),
                        Duration.ofMinutes(10)));
    }

    /// Returns a copy whose connection limits fit this process's limit of open files, leaving descriptors for
    /// other listeners and for containers.
    ///
    /// A listener's connections without a request so far get at most a sixteenth of the descriptors, and the other
    /// connections an eighth.
    ClientLimits withinOpenFileLimit() throws IOException {
        long files = OpenFileLimit.read();
        int fresh = (int) Math.min(connections.fresh(), files / 16);
        int used = (int) Math.min(connections.used(), files / 8);
        return new ClientLimits(
                lineBytes, headerBytes, bodyBytes, new Connections(fresh, used, connections.areTrusted()), timeouts);
    }

    /// The maximum numbers of connections for each listener, which [ConnectionLimits] enforces.
    ///
    /// @param fresh the limit for connections that have not sent a request yet
    /// @param used the limit for connections that have sent a request
    /// @param areTrusted whether a client that can send a request may use any amount of memory
    public record Connections(int fresh, int used, boolean areTrusted) {}

    /// The timeouts after which the server drops a slow or idle client.
    ///
    /// @param firstByte the time from connecting to the first byte of a request, including the TLS handshake; on
    ///     the unix socket `idle` applies instead
    /// @param head the time from the first byte of a request to the end of the headers
    /// @param body the longest pause within a request body
    /// @param idle the longest pause between two requests
    public record Timeouts(Duration firstByte, Duration head, Duration body, Duration idle) {}
}
