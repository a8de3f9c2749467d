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

/// The address and TLS settings of a daemon.
///
/// @param name the address as written by users, such as `unix:///run/panal/docker.sock`
/// @param place the socket or program to connect to
/// @param tls the TLS files, if the connection is encrypted
public record DaemonAddress(String name, Transport place, Optional<Tls> tls) {
    /// The means of reaching a daemon: a socket or a helper program.
    public sealed interface Transport {
        /// Returns the header lines that every request carries, each ending with CRLF.
        default String headers() {
            return "";
        }

        /// A daemon that listens on a Unix socket.
        record Unix(Path path) implements Transport {}

        /// A daemon that listens on a TCP port.
        record Tcp(String host, int port) implements Transport {}

        /// A daemon that is reached through a helper process, such as `ssh`.
        ///
        /// @param command the command that relays the Engine API over stdin and stdout
        record Program(List<String> command) implements Transport {
            /// Returns the `ssh` command that runs a shell command on the daemon's host, in place of the relay.
            public List<String> commandFor(String remoteCommand) {
                List<String> words = new ArrayList<>(command);
                words.set(words.size() - 1, remoteCommand);
                return words;
            }
        }

        /// A socket that cannot be opened safely by path, and so supplies custom connect logic.
        non-sealed interface Indirect extends Transport {
            /// Opens a new connection to the daemon, which the caller must close.
            SocketChannel connect() throws IOException;
        }
    }

    /// The PEM files for trust and client authentication. A missing certificate or key is ignored; the CA is
    /// needed only for verification.
    ///
    /// @param verify whether to verify the daemon's certificate
    public record Tls(boolean verify, Path ca, Path certificate, Path key) {}

    /// Parses an address in the format of `-H` and `DOCKER_HOST`: `unix://`, `tcp://` or `ssh://`.
    ///
    /// @throws UnreachableException if the address is invalid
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

    /// Converts an `ssh://` address to the same command that the docker client (28.5) runs, so that a key with a
    /// forced command works for both clients.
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

    /// Returns docker's error for a malformed daemon address.
    private static UnreachableException invalid(String text) {
        return new UnreachableException(
                "Failed to initialize: unable to resolve docker endpoint: invalid bind address format: " + text);
    }

    /// Parses the host and port in `rest`, defaulting to port 2375, or 2376 with TLS.
    ///
    /// @param text the whole address, for the error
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
