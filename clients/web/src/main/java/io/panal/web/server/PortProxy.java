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

/// Proxies HTTP and WebSockets to one port of a playground machine, for browsers that present the port's access
/// token.
///
/// The access link stores the token in a cookie, so that the application's pages can load further files. Browsers
/// send cookies to all ports of a host, so each connection carries only one request, from which the tokens of all
/// ports are stripped.
///
/// @param port the listening port on this host
/// @param token the secret access token for this port only
record PortProxy(int port, InetSocketAddress target, String token) implements Acceptor.Handler {
    /// The URL prefix of the link that stores a forwarded port's access token in a cookie.
    private static final String ACCESS_PATH_PREFIX = "/.panal-pass/";
    /// The name prefix of the cookie with a forwarded port's access token. The port number follows.
    private static final String COOKIE_PREFIX = "panal-pass-";
    /// The timeout for connecting to the application in a playground machine.
    private static final int CONNECT_TIMEOUT_MILLIS = 5000;
    /// The socket read timeout while a browser sends the request's headers.
    private static final int HEADER_READ_TIMEOUT_MILLIS = 30_000;
    private static final int COPY_BUFFER_BYTES = 16 << 10;
    /// The body of the 403 response to a browser without the port's access token, in English and Spanish.
    private static final String FORBIDDEN_MESSAGE = """
            This port belongs to a session of the playground. To open it, click on the port in your session.
            Este puerto pertenece a una sesión. Para abrirlo, pulsa el puerto en tu sesión.
            """;

    /// Returns the secret URL path that gives a browser access to the forwarded port. Opening the path sets the
    /// access cookie, and redirects to any path appended after the token.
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
        if (path.length() >= accessPath().length()
                && equalsInConstantTime(path.substring(0, accessPath().length()), accessPath())) {
            String location = "Location: /" + path.substring(accessPath().length());
            String cookie = "Set-Cookie: %s; Path=/; HttpOnly; SameSite=Lax".formatted(accessCookie());
            respond(client, "303 See Other", List.of(location, cookie, "Referrer-Policy: no-referrer"), "");
        } else if (cookies(request).noneMatch(candidate -> equalsInConstantTime(candidate, accessCookie()))
                || isCrossOriginWebSocket(request)) {
            respond(client, "403 Forbidden", List.of(), FORBIDDEN_MESSAGE);
        } else {
            try (var server = new Socket()) {
                new ProxiedExchange(client, in, server, share).relay(request, target);
            }
        }
    }

    /// Returns the `NAME=TOKEN` cookie that authorizes a browser to use this forwarded port.
    private String accessCookie() {
        return COOKIE_PREFIX + port + "=" + token;
    }

    /// Returns the request's cookies as `NAME=VALUE` strings.
    private static Stream<String> cookies(MessageHead request) {
        return request.headerValues("Cookie").stream()
                .flatMap(line -> Stream.of(line.split(";", -1)))
                .map(String::strip);
    }

    /// Filters out the proxy's own token cookies, which the application must neither see nor set.
    private static List<String> withoutAccessCookies(Stream<String> cookies) {
        return cookies.filter(cookie -> !cookie.startsWith(COOKIE_PREFIX)).toList();
    }

    /// Returns whether the request asks for a WebSocket upgrade.
    private static boolean isUpgrade(MessageHead request) {
        return request.headerValues("Upgrade").stream().anyMatch("websocket"::equalsIgnoreCase);
    }

    /// Returns whether the request is a WebSocket upgrade from another origin. Browsers let a page from another
    /// port read a WebSocket, and attach this port's cookie.
    private static boolean isCrossOriginWebSocket(MessageHead request) {
        String ownOrigin = "http://" + String.join("", request.headerValues("Host"));
        return isUpgrade(request) && !request.headerValues("Origin").stream().allMatch(ownOrigin::equals);
    }

    private static boolean equalsInConstantTime(String actual, String expected) {
        return MessageDigest.isEqual(
                actual.getBytes(StandardCharsets.UTF_8), expected.getBytes(StandardCharsets.UTF_8));
    }

    /// Sends the proxy's own plain-text HTTP response to the browser.
    ///
    /// @param status the status code and reason, such as `403 Forbidden`
    private static void respond(Socket client, String status, List<String> headers, String text) throws IOException {
        byte[] body = text.getBytes(StandardCharsets.UTF_8);
        rewriteResponse(new MessageHead("HTTP/1.1 " + status, headers))
                .withHeader("Content-Type", "text/plain; charset=utf-8")
                .withHeader("Content-Length", Integer.toString(body.length))
                .write(client.getOutputStream());
        client.getOutputStream().write(body);
    }

    /// Prevents the browser from caching a response or reusing the connection, because this host port will later
    /// lead to another application.
    private static MessageHead rewriteResponse(MessageHead response) {
        return response.withHeader("Connection", "close").withHeader("Cache-Control", "no-store");
    }

    /// Strips the access cookies from a request, and disables keep-alive.
    private static MessageHead rewriteRequest(MessageHead request) {
        List<String> kept = withoutAccessCookies(cookies(request));
        return request.withHeader("Cookie", kept.isEmpty() ? kept : List.of(String.join("; ", kept)))
                .withHeader("Connection", isUpgrade(request) ? "Upgrade" : "close");
    }

    /// Relays one HTTP request and the response between a browser's socket and the application's socket.
    private record ProxiedExchange(Socket client, InputStream fromClient, Socket server, Budget.Share share) {
        /// Forwards one HTTP request or WebSocket to the application, and streams the response back. Responds
        /// with 502 if the application is unreachable.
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
            response = response.withHeader(
                    "Set-Cookie", withoutAccessCookies(response.headerValues("Set-Cookie").stream()));
            if (isUpgrade(request) && response.targetOrStatus().equals("101")) {
                response.write(client.getOutputStream());
                startForwardingClientBytes(Long.MAX_VALUE);
            } else {
                rewriteResponse(response).write(client.getOutputStream());
            }
            copy(fromServer, client.getOutputStream(), Long.MAX_VALUE);
        }

        /// Reads the head of the final response, and forwards interim responses such as `100 Continue` to the
        /// browser.
        private MessageHead readFinalResponseHead(InputStream fromServer) throws IOException {
            MessageHead head = MessageHead.read(fromServer);
            while (head.targetOrStatus().matches("10[02-9]")) {
                head.write(client.getOutputStream());
                head = MessageHead.read(fromServer);
            }
            return head;
        }

        /// Returns the number of request body bytes to forward. A chunked body is forwarded until the
        /// connection ends; browsers send no chunked bodies.
        private static long bodyBytes(MessageHead request) {
            if (!request.headerValues("Transfer-Encoding").isEmpty()) {
                return Long.MAX_VALUE;
            }
            String length = String.join(",", request.headerValues("Content-Length"));
            return length.matches("\\d{1,18}") ? Long.parseLong(length) : 0;
        }

        /// Starts a thread that forwards the browser's request body or WebSocket data to the machine's port.
        /// Input beyond `bytes` is discarded, because that input would be another request.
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

        /// Copies up to `maxBytes` between the streams, and marks the connection as active after each chunk.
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
