package io.panal.client.engine;

import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.Optional;

/// A daemon's address.
///
/// @param name as users write it, such as `unix:///run/panal/docker.sock`
/// @param place the socket's address
/// @param tls present if the connection is encrypted
public record DaemonAddress(String name, Place place, Optional<Tls> tls) {
    /// A socket's address.
    public sealed interface Place {
        record Unix(Path path) implements Place {}

        record Tcp(String host, int port) implements Place {}

        /// A socket that no path leads to safely.
        non-sealed interface Indirect extends Place {
            SocketChannel connect() throws IOException;
        }
    }

    /// TLS files for trust and authentication; missing files are ignored.
    ///
    /// @param verify whether to check the daemon's certificate
    public record Tls(boolean verify, Path authority, Path certificate, Path key) {}

    /// Reads an address in the format of `-H` and `DOCKER_HOST`.
    ///
    /// @throws UnreachableException if it is invalid
    public static DaemonAddress parse(String text, Optional<Tls> tls) throws UnreachableException {
        int scheme = text.indexOf("://");
        String kind = scheme < 0 ? "tcp" : text.substring(0, scheme);
        String rest = scheme < 0 ? text : text.substring(scheme + 3);
        return switch (kind) {
            case "unix" -> new DaemonAddress(text, new Place.Unix(Path.of(rest)), Optional.empty());
            case "tcp", "http", "https" ->
                new DaemonAddress(scheme < 0 ? "tcp://" + text : text, tcp(text, rest, tls), tls);
            case "ssh" ->
                throw new UnreachableException("Failed to initialize: unable to resolve docker endpoint: ssh is not "
                        + "supported; forward the socket (ssh -L /tmp/panal.sock:/run/panal/docker.sock HOST) "
                        + "and use -H unix:///tmp/panal.sock");
            default -> throw invalid(text);
        };
    }

    private static UnreachableException invalid(String text) {
        return new UnreachableException(
                "Failed to initialize: unable to resolve docker endpoint: invalid bind address format: " + text);
    }

    private static Place tcp(String text, String rest, Optional<Tls> tls) throws UnreachableException {
        int slash = rest.indexOf('/');
        String address = slash < 0 ? rest : rest.substring(0, slash);
        int colon = address.lastIndexOf(':');
        boolean hasPort = colon > address.lastIndexOf(']');
        String host = hasPort ? address.substring(0, colon) : address;
        host = host.startsWith("[") ? host.substring(1, host.length() - 1) : host;
        if (!hasPort) {
            return new Place.Tcp(host, tls.isPresent() ? 2376 : 2375);
        }
        try {
            int port = Integer.parseInt(address.substring(colon + 1));
            return new Place.Tcp(host.isEmpty() ? "localhost" : host, port);
        } catch (NumberFormatException _) {
            throw invalid(text);
        }
    }
}
