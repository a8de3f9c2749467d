package io.panal.http;

import io.panal.kernel.system.OpenFileLimit;
import java.io.IOException;
import java.time.Duration;

/// Limits for clients.
///
/// @param lineBytes longest request line
/// @param headerBytes longest headers together
/// @param bodyBytes longest body in memory ([Exchange#bodyBytes]); a body that is read as a stream has no limit
/// @param connections number of connections for each listener
/// @param timeouts time limits
public record ClientLimits(int lineBytes, int headerBytes, int bodyBytes, Connections connections, Timeouts timeouts) {
    private static final int KIB = 1024;

    /// For a server whose clients may be strangers.
    public static ClientLimits standard() {
        return of(false);
    }

    /// For the Engine API: whoever can send it a request is root.
    public static ClientLimits ofRoot() {
        return of(true);
    }

    /// The largest JSON bodies are secrets and configs, with less than 1 MB.
    private static ClientLimits of(boolean areTrusted) {
        return new ClientLimits(
                // The request line contains build arguments.
                KIB * KIB,
                // dockerode sends a service's whole spec as its login, and Docker takes that much.
                areTrusted ? KIB * KIB : 64 * KIB,
                8 * KIB * KIB,
                new Connections(1024, 4096, areTrusted),
                new Timeouts(
                        Duration.ofSeconds(10),
                        Duration.ofSeconds(30),
                        Duration.ofSeconds(60),
                        Duration.ofMinutes(10)));
    }

    /// Limits a listener's fresh connections to a sixteenth and its used ones to an eighth of the files that this
    /// process may open, so that enough stay free for other listeners and for containers.
    ClientLimits withinOpenFileLimit() throws IOException {
        long files = OpenFileLimit.read();
        int fresh = (int) Math.min(connections.fresh(), files / 16);
        int used = (int) Math.min(connections.used(), files / 8);
        return new ClientLimits(
                lineBytes, headerBytes, bodyBytes, new Connections(fresh, used, connections.areTrusted()), timeouts);
    }

    /// Number of connections for each listener, see [ConnectionLimits].
    ///
    /// @param fresh connections without a request so far
    /// @param used connections that have sent a request
    /// @param areTrusted whether a client that can send a request may use any amount of memory
    public record Connections(int fresh, int used, boolean areTrusted) {}

    /// Time limits for a client.
    ///
    /// @param firstByte the time from the connection to a request's first byte, including TLS; on the unix socket
    ///     `idle` applies instead
    /// @param head the time from the first byte of a request to the end of its head
    /// @param body longest pause while a request's body is sent
    /// @param idle longest pause between two requests
    public record Timeouts(Duration firstByte, Duration head, Duration body, Duration idle) {}
}
