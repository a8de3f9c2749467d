package io.panal.client.engine;

import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A daemon's address.
///
/// @param name the name as users write it, such as `unix:///run/panal/docker.sock`
/// @param place the socket's address
/// @param tls present if the connection is encrypted
public record DaemonAddress(String name, Transport place, Optional<Tls> tls) {
    /// A socket's address.
    public sealed interface Transport {
        record Unix(Path path) implements Transport {}

        record Tcp(String host, int port) implements Transport {}

        /// @param command speaks the Engine API on its standard streams
        record Program(List<String> command) implements Transport {}

        /// A socket that no path leads to safely.
        non-sealed interface Indirect extends Transport {
            SocketChannel connect() throws IOException;
        }
    }

    /// TLS files for trust and authentication; missing files are ignored.
    ///
    /// @param verify whether to check the daemon's certificate
    public record Tls(boolean verify, Path ca, Path certificate, Path key) {}

    /// Reads an address in the format of `-H` and `DOCKER_HOST`.
    ///
    /// @throws UnreachableException if it is invalid
    public static DaemonAddress parse(String text, Optional<Tls> tls) throws UnreachableException {
        int scheme = text.indexOf("://");
        String kind = scheme < 0 ? "tcp" : text.substring(0, scheme);
        String rest = scheme < 0 ? text : text.substring(scheme + 3);
        return switch (kind) {
            case "unix" -> new DaemonAddress(text, new Transport.Unix(Path.of(rest)), Optional.empty());
            case "tcp", "http", "https" ->
                new DaemonAddress(scheme < 0 ? "tcp://" + text : text, parseTcp(text, rest, tls), tls);
            case "ssh" -> new DaemonAddress(text, parseSsh(text, rest), Optional.empty());
            default -> throw invalid(text);
        };
    }

    /// The docker client's command (28.5), so that a key with a forced command serves both.
    private static Transport parseSsh(String text, String rest) throws UnreachableException {
        Matcher parts = Pattern.compile(
                        "(?:(\\w[\\w.@-]*)@)?(?:(\\w[\\w.-]*)|\\[([0-9a-fA-F:.]+)])(?::([0-9]+))?(?:/|(/[\\w./-]+))?")
                .matcher(rest);
        if (!parts.matches()) {
            throw new UnreachableException("Failed to initialize: %s is no address such as ssh://USER@HOST:PORT"
                    .formatted(text.replaceFirst(":[^/@]*@", ":***@")));
        }
        List<String> command = new ArrayList<>(List.of("ssh"));
        Optional.ofNullable(parts.group(1)).ifPresent(user -> command.addAll(List.of("-l", user)));
        Optional.ofNullable(parts.group(4)).ifPresent(port -> command.addAll(List.of("-p", port)));
        command.addAll(List.of(
                "-o",
                "ConnectTimeout=30",
                "-T",
                "--",
                Objects.requireNonNullElse(parts.group(2), parts.group(3)),
                "docker " + (parts.group(5) == null ? "" : "--host=unix://" + parts.group(5) + " ")
                        + "system dial-stdio"));
        return new Transport.Program(command);
    }

    private static UnreachableException invalid(String text) {
        return new UnreachableException(
                "Failed to initialize: unable to resolve docker endpoint: invalid bind address format: " + text);
    }

    private static Transport parseTcp(String text, String rest, Optional<Tls> tls) throws UnreachableException {
        int slash = rest.indexOf('/');
        String address = slash < 0 ? rest : rest.substring(0, slash);
        int colon = address.lastIndexOf(':');
        boolean hasPort = colon > address.lastIndexOf(']');
        String host = hasPort ? address.substring(0, colon) : address;
        host = host.startsWith("[") ? host.substring(1, host.length() - 1) : host;
        if (!hasPort) {
            return new Transport.Tcp(host, tls.isPresent() ? 2376 : 2375);
        }
        try {
            int port = Integer.parseInt(address.substring(colon + 1));
            return new Transport.Tcp(host.isEmpty() ? "localhost" : host, port);
        } catch (NumberFormatException _) {
            throw invalid(text);
        }
    }
}
