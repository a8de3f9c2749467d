package io.panal.program.web;

import io.panal.cli.command.Arguments;
import io.panal.client.session.CommandFailure;
import io.panal.http.Tls;
import io.panal.machines.store.MachineStorage;
import io.panal.machines.tls.MachineCa;
import io.panal.web.http.JsonRecords;
import io.panal.web.http.RequestAuthenticator;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.List;
import java.util.Optional;

/// The listen address and access control of the dashboard or the playground. Anybody who has a link with a token
/// has access.
///
/// @param tls the TLS settings; present if browsers reach the address over a network
record PageAddress(InetSocketAddress address, RequestAuthenticator guard, Optional<Tls> tls) {
    /// The number of random bytes in a web page's access token.
    private static final int TOKEN_BYTES = 16;

    /// Builds the listen address, tokens and TLS settings from the command line.
    ///
    /// @param arguments the arguments with the option `listen`, and optionally `forwarded`, or `tlscert` and
    ///     `tlskey`
    /// @param defaultAddress the default of `listen`
    /// @param directory the directory for the tokens and a generated certificate
    static PageAddress of(Arguments arguments, String defaultAddress, Path directory)
            throws CommandFailure, IOException {
        if (arguments.has("tlscert") != arguments.has("tlskey")) {
            throw CommandFailure.because("--tlscert and --tlskey must be given together");
        }
        if (arguments.isOn("forwarded")) {
            if (arguments.has("tlscert")) {
                throw CommandFailure.because("--forwarded uses no TLS: leave it out, or --tlscert and --tlskey");
            }
            return withoutTls(parseListenAddress(arguments, defaultAddress));
        }
        Optional<Tls> userTls = arguments.has("tlscert")
                ? Optional.of(new Tls(
                        Optional.empty(), Path.of(arguments.text("tlscert")), Path.of(arguments.text("tlskey"))))
                : Optional.empty();
        return of(parseListenAddress(arguments, defaultAddress), directory, userTls);
    }

    /// Chooses the security settings for serving a web UI at an address. A loopback address gets plain HTTP; any
    /// other address gets TLS and persistent access tokens.
    ///
    /// @param userTls the user's server certificate; empty for a self-signed certificate
    static PageAddress of(InetSocketAddress address, Path directory, Optional<Tls> userTls) throws IOException {
        if (address.getAddress().isLoopbackAddress()) {
            return withoutTls(address);
        }
        Tls tls = userTls.isPresent() ? userTls.orElseThrow() : createSelfSignedTls(directory.resolve("tls"), address);
        return new PageAddress(
                address, new RequestAuthenticator(loadOrCreateTokens(directory), true), Optional.of(tls));
    }

    /// Returns plain HTTP settings with new access tokens. Only browsers that connect through loopback are
    /// accepted.
    private static PageAddress withoutTls(InetSocketAddress address) {
        // Tokens are not reused: any user can bind this port after the server exits, and then receives the token
        // from open pages.
        return new PageAddress(
                address,
                new RequestAuthenticator(new RequestAuthenticator.Tokens(newToken(), newToken()), false),
                Optional.empty());
    }

    /// Returns the URL that opens the page with a token.
    ///
    /// @param port the actual port of the server, because the listen address may have port 0
    String link(int port, String token) throws UnknownHostException {
        return "%s://%s:%d/?token=%s".formatted(guard.isTls() ? "https" : "http", host(), port, token);
    }

    /// Returns the host name or IP address to print in links to the web page.
    private String host() throws UnknownHostException {
        if (!guard.isTls() && !address.getAddress().isLoopbackAddress()) {
            return "127.0.0.1";
        }
        return address.getAddress().isAnyLocalAddress()
                ? InetAddress.getLocalHost().getHostName()
                : address.getHostString();
    }

    static InetSocketAddress parseListenAddress(Arguments arguments, String defaultAddress) throws CommandFailure {
        String text = arguments.text("listen", defaultAddress);
        int colon = text.lastIndexOf(':');
        String port = text.substring(colon + 1);
        if (!port.matches("\\d{1,5}") || Integer.parseInt(port) > 65535) {
            throw arguments.invalid("listen", text, "ADDRESS:PORT, such as " + defaultAddress);
        }
        try {
            return new InetSocketAddress(
                    InetAddress.getByName(colon <= 0 ? "127.0.0.1" : text.substring(0, colon)), Integer.parseInt(port));
        } catch (UnknownHostException unknown) {
            throw arguments.invalid("listen", text, "no host has this name");
        }
    }

    private static Tls createSelfSignedTls(Path directory, InetSocketAddress address) throws IOException {
        Files.createDirectories(directory);
        MachineCa.openOrCreate(directory)
                .issueServerCertificate(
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

    /// Returns the stored access tokens, which are created on first use, so that links stay valid after a restart.
    private static RequestAuthenticator.Tokens loadOrCreateTokens(Path directory) throws IOException {
        Path file = directory.resolve("tokens.json");
        if (!Files.exists(file)) {
            MachineStorage.writeAtomically(
                    file,
                    JsonRecords.JSON.writeValueAsString(new RequestAuthenticator.Tokens(newToken(), newToken()))
                            + "\n");
        }
        return JsonRecords.JSON.readValue(Files.readAllBytes(file), RequestAuthenticator.Tokens.class);
    }

    /// Generates a random, URL-safe access token for the web page.
    private static String newToken() {
        var bytes = new byte[TOKEN_BYTES];
        new SecureRandom().nextBytes(bytes);
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }
}
