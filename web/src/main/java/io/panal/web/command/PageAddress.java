package io.panal.web.command;

import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandFailure;
import io.panal.cli.command.Session;
import io.panal.http.Tls;
import io.panal.machines.store.MachineStorage;
import io.panal.machines.tls.MachineAuthority;
import io.panal.web.http.Guard;
import io.panal.web.http.JsonRecords;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// The address of a page, and who may use it: on the loopback the user of this program, elsewhere everybody who has
/// a link with a token, over TLS.
///
/// @param tls present if other hosts can reach the address
record PageAddress(InetSocketAddress address, Guard guard, Optional<Tls> tls) {
    private static final int TOKEN_BYTES = 16;

    /// @param arguments with the option `listen`, and optionally `tlscert` and `tlskey` for the server
    /// @param usual the default address
    /// @param directory for tokens and a certificate
    static PageAddress of(Arguments arguments, Session session, String usual, Path directory)
            throws CommandFailure, IOException {
        if (arguments.has("tlscert") != arguments.has("tlskey")) {
            throw CommandFailure.because("--tlscert and --tlskey must be given together");
        }
        Optional<Tls> own = arguments.has("tlscert")
                ? Optional.of(new Tls(
                        Optional.empty(), Path.of(arguments.text("tlscert")), Path.of(arguments.text("tlskey"))))
                : Optional.empty();
        return of(address(arguments, usual), session, directory, own);
    }

    /// @param own the user's server certificate, instead of a self-signed one
    static PageAddress of(InetSocketAddress address, Session session, Path directory, Optional<Tls> own)
            throws IOException {
        if (address.getAddress().isLoopbackAddress()) {
            return new PageAddress(address, new Guard(users(session), Optional.empty(), false), Optional.empty());
        }
        Tls tls = own.isPresent() ? own.orElseThrow() : certified(directory.resolve("tls"), address);
        return new PageAddress(
                address, new Guard(users(session), Optional.of(tokens(directory)), true), Optional.of(tls));
    }

    /// The URL for a browser.
    ///
    /// @param port on which the server listens, because the address may leave the choice to it
    String url(int port) throws UnknownHostException {
        String host = address.getAddress().isAnyLocalAddress()
                ? InetAddress.getLocalHost().getHostName()
                : address.getHostString();
        return "%s://%s:%d/".formatted(guard.isTls() ? "https" : "http", host, port);
    }

    static InetSocketAddress address(Arguments arguments, String usual) throws CommandFailure {
        String text = arguments.text("listen", usual);
        int colon = text.lastIndexOf(':');
        String port = text.substring(colon + 1);
        if (!port.matches("\\d{1,5}") || Integer.parseInt(port) > 65535) {
            throw arguments.invalid("listen", text, "ADDRESS:PORT, such as " + usual);
        }
        try {
            return new InetSocketAddress(
                    InetAddress.getByName(colon <= 0 ? "127.0.0.1" : text.substring(0, colon)), Integer.parseInt(port));
        } catch (UnknownHostException unknown) {
            throw arguments.invalid("listen", text, "no host has this name");
        }
    }

    /// Root, who runs this program, and the user who called sudo.
    private static Set<Integer> users(Session session) throws IOException {
        var users = new HashSet<Integer>(List.of(0));
        users.add((Integer) Files.getAttribute(Path.of("/proc/self"), "unix:uid"));
        for (String variable : List.of("SUDO_UID", "PKEXEC_UID")) {
            String id = session.variable(variable);
            if (id.matches("\\d{1,9}")) {
                users.add(Integer.valueOf(id));
            }
        }
        return users;
    }

    private static Tls certified(Path directory, InetSocketAddress address) throws IOException {
        Files.createDirectories(directory);
        MachineAuthority.in(directory)
                .certify(
                        Files.createDirectories(directory.resolve("server")),
                        "Panal play",
                        List.of(
                                address.getAddress().getHostAddress(),
                                InetAddress.getLocalHost().getHostName(),
                                "localhost",
                                "127.0.0.1"));
        return new Tls(
                Optional.empty(), directory.resolve("server/server.pem"), directory.resolve("server/server-key.pem"));
    }

    /// Uses the previous tokens, so that links stay valid after a restart.
    private static Guard.Tokens tokens(Path directory) throws IOException {
        Path file = directory.resolve("tokens.json");
        if (!Files.exists(file)) {
            MachineStorage.writeWhole(
                    file, JsonRecords.JSON.writeValueAsString(new Guard.Tokens(token(), token())) + "\n");
        }
        return JsonRecords.JSON.readValue(Files.readAllBytes(file), Guard.Tokens.class);
    }

    private static String token() {
        var bytes = new byte[TOKEN_BYTES];
        new SecureRandom().nextBytes(bytes);
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }
}
