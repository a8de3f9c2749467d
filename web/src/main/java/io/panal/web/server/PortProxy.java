package io.panal.web.server;

import io.panal.kernel.listener.Acceptor;
import io.panal.kernel.listener.Budget;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.List;
import java.util.stream.Stream;

/// Passes HTTP and websockets on to a port of a machine, for browsers that have its pass.
///
/// The link turns the pass into a cookie, so that an application can load its own files. Browsers send cookies to
/// all ports of a host, so each connection carries one request, from which the passes of all ports are removed.
///
/// @param port a port of this host
/// @param token a secret that opens only this port
record PortProxy(int port, InetSocketAddress target, String token) implements Acceptor.Handler {
    private static final String ACCESS_PATH_PREFIX = "/.panal-pass/";
    private static final String COOKIE_PREFIX = "panal-pass-";
    private static final int CONNECT_TIMEOUT_MILLIS = 5000;
    private static final int HEADER_READ_TIMEOUT_MILLIS = 30_000;
    private static final int COPY_BUFFER_BYTES = 16 << 10;
    private static final String FORBIDDEN_MESSAGE = """
            This port belongs to a session of the playground. To open it, click on the port in your session.
            Este puerto pertenece a una sesión. Para abrirlo, pulsa el puerto en tu sesión.
            """;

    /// The path that admits a browser, and leads it to the path that follows.
    String accessPath() {
        return ACCESS_PATH_PREFIX + token + "/";
    }

    @Override
    public void serve(SocketChannel channel, Budget.Share share) throws IOException {
        Socket client = channel.socket();
        var in = new BufferedInputStream(client.getInputStream());
        client.setTcpNoDelay(true);
        client.setSoTimeout(HEADER_READ_TIMEOUT_MILLIS);
        MessageHead request = MessageHead.read(in);
        client.setSoTimeout(0);
        String path = request.targetOrStatus();
        if (path.length() >= accessPath().length() && equalsInConstantTime(path.substring(0, accessPath().length()), accessPath())) {
            String location = "Location: /" + path.substring(accessPath().length());
            String cookie = "Set-Cookie: %s; Path=/; HttpOnly; SameSite=Lax".formatted(accessCookie());
            respond(client, "303 See Other", List.of(location, cookie, "Referrer-Policy: no-referrer"), "");
        } else if (cookies(request).noneMatch(candidate -> equalsInConstantTime(candidate, accessCookie())) || isCrossOriginWebSocket(request)) {
            respond(client, "403 Forbidden", List.of(), FORBIDDEN_MESSAGE);
        } else {
            try (var server = new Socket()) {
                new ProxiedExchange(client, in, server, share).relay(request, target);
            }
        }
    }

    private String accessCookie() {
        return COOKIE_PREFIX + port + "=" + token;
    }

    private static Stream<String> cookies(MessageHead request) {
        return request.headerValues("Cookie").stream()
                .flatMap(line -> Stream.of(line.split(";", -1)))
                .map(String::strip);
    }

    private static List<String> withoutAccessCookies(Stream<String> cookies) {
        return cookies.filter(cookie -> !cookie.startsWith(COOKIE_PREFIX)).toList();
    }

    private static boolean isUpgrade(MessageHead request) {
        return request.headerValues("Upgrade").stream().anyMatch("websocket"::equalsIgnoreCase);
    }

    /// Browsers let the page of another port read from a websocket, and send this port's cookie with it.
    private static boolean isCrossOriginWebSocket(MessageHead request) {
        String ownOrigin = "http://" + String.join("", request.headerValues("Host"));
        return isUpgrade(request) && !request.headerValues("Origin").stream().allMatch(ownOrigin::equals);
    }

    private static boolean equalsInConstantTime(String actual, String expected) {
        return MessageDigest.isEqual(actual.getBytes(StandardCharsets.UTF_8), expected.getBytes(StandardCharsets.UTF_8));
    }

    private static void respond(Socket client, String status, List<String> headers, String text) throws IOException {
        byte[] body = text.getBytes(StandardCharsets.UTF_8);
        rewriteResponse(new MessageHead("HTTP/1.1 " + status, headers))
                .withHeader("Content-Type", "text/plain; charset=utf-8")
                .withHeader("Content-Length", Integer.toString(body.length))
                .write(client.getOutputStream());
        client.getOutputStream().write(body);
    }

    /// Nothing may be cached, because this port of the host will lead to another application later.
    private static MessageHead rewriteResponse(MessageHead response) {
        return response.withHeader("Connection", "close").withHeader("Cache-Control", "no-store");
    }

    private static MessageHead rewriteRequest(MessageHead request) {
        List<String> kept = withoutAccessCookies(cookies(request));
        return request.withHeader("Cookie", kept.isEmpty() ? kept : List.of(String.join("; ", kept)))
                .withHeader("Connection", isUpgrade(request) ? "Upgrade" : "close");
    }

    /// One request and its response.
    private record ProxiedExchange(Socket client, InputStream fromClient, Socket server, Budget.Share share) {
        void relay(MessageHead request, InetSocketAddress target) throws IOException {
            InputStream fromServer;
            MessageHead response;
            try {
                server.connect(target, CONNECT_TIMEOUT_MILLIS);
                server.setTcpNoDelay(true);
                rewriteRequest(request).write(server.getOutputStream());
                if (!isUpgrade(request)) {
                    startForwardingClientBytes(bodyBytes(request));
                }
                fromServer = new BufferedInputStream(server.getInputStream());
                response = readFinalResponseHead(fromServer);
            } catch (IOException unreachable) {
                respond(client, "502 Bad Gateway", List.of(), """
                        No web server responds at port %1$d. If its service is still starting, reload this page.
                        Ningún servidor web responde en el puerto %1$d. Si su servicio está arrancando, recarga la página.
                        """.formatted(target.getPort()));
                return;
            }
            response = response.withHeader("Set-Cookie", withoutAccessCookies(response.headerValues("Set-Cookie").stream()));
            if (isUpgrade(request) && response.targetOrStatus().equals("101")) {
                response.write(client.getOutputStream());
                startForwardingClientBytes(Long.MAX_VALUE);
            } else {
                rewriteResponse(response).write(client.getOutputStream());
            }
            copy(fromServer, client.getOutputStream(), Long.MAX_VALUE);
        }

        /// Passes on interim responses, such as `100 Continue`.
        private MessageHead readFinalResponseHead(InputStream fromServer) throws IOException {
            MessageHead head = MessageHead.read(fromServer);
            while (head.targetOrStatus().matches("10[02-9]")) {
                head.write(client.getOutputStream());
                head = MessageHead.read(fromServer);
            }
            return head;
        }

        /// A body in chunks lasts until the connection ends; browsers send none.
        private static long bodyBytes(MessageHead request) {
            if (!request.headerValues("Transfer-Encoding").isEmpty()) {
                return Long.MAX_VALUE;
            }
            String length = String.join(",", request.headerValues("Content-Length"));
            return length.matches("\\d{1,18}") ? Long.parseLong(length) : 0;
        }

        /// Sends this many of the client's bytes in another thread, and drops the rest: it would be another
        /// request.
        private void startForwardingClientBytes(long bytes) {
            Thread.ofVirtual().name("port").start(() -> {
                try {
                    copy(fromClient, server.getOutputStream(), bytes);
                    fromClient.transferTo(OutputStream.nullOutputStream());
                    server.shutdownOutput();
                } catch (IOException broken) {
                    Acceptor.closeQuietly(server);
                }
            });
        }

        private void copy(InputStream from, OutputStream to, long maxBytes) throws IOException {
            byte[] piece = new byte[COPY_BUFFER_BYTES];
            for (long left = maxBytes; left > 0; share.touch()) {
                int count = from.read(piece, 0, (int) Math.min(piece.length, left));
                if (count < 0) {
                    return;
                }
                to.write(piece, 0, count);
                left -= count;
            }
        }
    }
}
