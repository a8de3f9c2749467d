package io.panal.web.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.http.ClientLimits;
import io.panal.http.HttpServer;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests the web server's token, `Host` and `Origin` checks, over real loopback connections from the server
/// process's own user.
class RequestAuthenticatorTest {
    /// Sends a GET request with the headers to a guarded server, and returns the raw response. On success, the
    /// body is the caller's role.
    private static String sendRequest(RequestAuthenticator guard, String target, String headers) throws IOException {
        try (var server = new HttpServer(
                exchange -> {
                    guard.checkOrigin(exchange);
                    exchange.respond(
                            200, "text/plain", guard.role(exchange).name().getBytes(StandardCharsets.UTF_8));
                },
                ClientLimits.standard(),
                Map.of())) {
            InetAddress loopback = InetAddress.getLoopbackAddress();
            int port = server.listenTcp(new InetSocketAddress(loopback, 0)).getPort();
            try (var socket = new Socket(loopback, port)) {
                OutputStream out = socket.getOutputStream();
                out.write("GET %s HTTP/1.1\r\nConnection: close\r\n%s\r\n"
                        .formatted(target, headers.replace("PORT", Integer.toString(port)))
                        .getBytes(StandardCharsets.UTF_8));
                InputStream in = socket.getInputStream();
                return new String(in.readAllBytes(), StandardCharsets.UTF_8);
            }
        }
    }

    private static final RequestAuthenticator.Tokens TOKENS =
            new RequestAuthenticator.Tokens("for-the-teacher", "for-the-class");

    @Test
    void aRequestWithAForeignOriginOrHostIsRejected() throws IOException {
        var guard = new RequestAuthenticator(TOKENS, false);

        assertThat(sendRequest(guard, "/", "Host: 127.0.0.1:PORT\r\nOrigin: http://example.org\r\n"))
                .contains(" 403 ");
        assertThat(sendRequest(guard, "/", "Host: example.org:PORT\r\n")).contains(" 403 ");
        assertThat(sendRequest(guard, "/", "Host: 127.0.0.1:PORT\r\nOrigin: http://127.0.0.1:PORT\r\n"))
                .contains(" 200 ");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            /                       | Accept: */*                           | NONE
            /?token=guessed         | Accept: */*                           | NONE
            /                       | Cookie: panal=for-the-teacher         | NONE
            /                       | Authorization: Bearer for-the-teacher | TEACHER
            /                       | Authorization: Bearer for-the-class   | STUDENT
            /?token=for-the-teacher | Accept: */*                           | TEACHER
            """)
    void onlyATokenGivesRightsAlsoOnTheLoopback(String target, String header, String role) throws IOException {
        assertThat(sendRequest(
                        new RequestAuthenticator(TOKENS, false), target, "Host: 127.0.0.1:PORT\r\n" + header + "\r\n"))
                .endsWith(role);
    }
}
