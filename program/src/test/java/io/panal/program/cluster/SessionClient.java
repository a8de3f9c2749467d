package io.panal.program.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.codec.Codec;
import io.panal.http.ParsedResponse;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import tools.jackson.databind.JsonNode;

/// Sends a browser's requests to a daemon's session socket, as the page's process does.
///
/// @param token the session's token; empty for a browser that has not signed in
record SessionClient(Path socket, String address, String token) {
    /// A complete response.
    record Reply(int status, String text) {
        JsonNode requireJson() {
            assertThat(status).as(text).isBetween(200, 204);
            return Codec.JSON.parse(text.getBytes(UTF_8));
        }
    }

    /// A response whose body is still arriving.
    record OpenStream(SocketChannel channel, ParsedResponse response) {
        void write(String text) throws IOException {
            Channels.newOutputStream(channel).write(text.getBytes(UTF_8));
        }

        /// Waits until the daemon has closed the connection.
        void awaitEnd() throws IOException {
            try (channel) {
                assertThat(CompletableFuture.runAsync(() -> {
                            try {
                                byte[] _ = Channels.newInputStream(channel).readAllBytes();
                            } catch (IOException failed) {
                                throw new UncheckedIOException(failed);
                            }
                        }))
                        .succeedsWithin(Duration.ofMinutes(1));
            }
        }
    }

    SessionClient(Path socket) {
        this(socket, "192.0.2.7", "");
    }

    SessionClient withSocket(Path other) {
        return new SessionClient(other, address, token);
    }

    SessionClient withAddress(String other) {
        return new SessionClient(socket, other, token);
    }

    SessionClient withSession(Reply signIn) {
        return new SessionClient(
                socket, address, signIn.requireJson().path("Token").asString());
    }

    Reply redeem(String link) {
        return send("POST /panal/sign-in/link", "{\"Token\":\"%s\"}".formatted(link.replaceFirst(".*#link=", "")));
    }

    SessionClient signIn(String link) {
        return withSession(redeem(link));
    }

    Reply send(String request) {
        return send(request, "");
    }

    Reply send(String request, String body) {
        try {
            OpenStream stream = open(request, "Connection: close", body);
            try (var _ = stream.channel();
                    var response = stream.response()) {
                return new Reply(response.status(), new String(response.readAllBytes(), UTF_8));
            }
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /// Sends a request such as `GET /events` with further header lines, and reads the head of the response.
    OpenStream open(String request, String headers, String body) throws IOException {
        var channel = SocketChannel.open(UnixDomainSocketAddress.of(socket));
        String head = String.join(
                "\r\n",
                request + " HTTP/1.1",
                "Host: panal",
                "X-Forwarded-For: " + address,
                "Content-Type: application/json",
                "Content-Length: " + body.getBytes(UTF_8).length,
                headers,
                token.isEmpty() ? "" : "Authorization: Bearer %s\r\n".formatted(token));
        Channels.newOutputStream(channel).write((head + "\r\n" + body).getBytes(UTF_8));
        return new OpenStream(
                channel,
                new ParsedResponse(
                        () -> {
                            var buffer = ByteBuffer.allocate(8192);
                            return channel.read(buffer) < 0
                                    ? Optional.empty()
                                    : Optional.of(Arrays.copyOf(buffer.array(), buffer.position()));
                        },
                        request.substring(0, request.indexOf(' '))));
    }
}
