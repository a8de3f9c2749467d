package io.panal.web.cluster;

import io.panal.api.reason.RequestText;
import io.panal.client.engine.DaemonAddress;
import io.panal.client.engine.HttpConnection;
import io.panal.client.engine.Response;
import io.panal.http.Exchange;
import io.panal.http.HttpRefusal;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;

/// Forwards the dashboard's HTTP requests to an Engine API: method, path, parameters and both bodies.
///
/// Connection upgrades are not supported; terminals have a separate interface.
public final class EngineProxy {
    /// The HTTP methods that the Engine API uses, and that the proxy forwards.
    public static final List<String> METHODS = List.of("GET", "HEAD", "POST", "PUT", "DELETE");

    /// Matches the only requests that a read-only user may send to the engine: the logs of services and tasks.
    ///
    /// The dashboard shows all other data field by field, because the engine's objects expose environment
    /// variables in specs, previous specs, tasks and labels. The parameter `details` is excluded, because such
    /// logs contain the variables that the log option `env` names.
    private static final Pattern READER_LOG_REQUEST = Pattern.compile("(/v[0-9.]+)?/(services|tasks)/\\w[\\w.-]*/logs"
            + "(\\?((stdout|stderr|since|until|tail|follow|timestamps)=[\\w.:%+-]*+&?+)*+)?");

    /// The browser's request headers that are forwarded to the Engine API.
    private static final List<String> REQUEST_HEADERS =
            List.of("Accept", "Content-Type", "X-Registry-Auth", "X-Registry-Config");
    /// The Engine API's response headers that are forwarded to the browser.
    private static final List<String> RESPONSE_HEADERS =
            List.of("Api-Version", "Docker-Experimental", "X-Docker-Container-Path-Stat");
    /// The chunk size for streaming an Engine API response to the browser.
    private static final int BUFFER_BYTES = 16_384;

    private EngineProxy() {}

    /// Removes the first path segments from a request target: `/a/b/info?x` without two segments is `/info?x`.
    public static String stripSegments(String target, int segments) {
        int at = 0;
        for (int i = 0; i < segments; i++) {
            at = target.indexOf('/', at + 1);
        }
        return target.substring(at);
    }

    /// Forwards a request to an engine, and streams the response back. Ignores an I/O error once the client has
    /// disconnected.
    ///
    /// @param target the engine's path and parameters, still escaped, such as `/services/web/logs?stdout=1`
    public static void forward(Exchange exchange, String target, DaemonAddress to) throws IOException {
        try (var engine = new HttpConnection(to)) {
            Response response = send(engine, exchange, target);
            for (String name : RESPONSE_HEADERS) {
                String value = response.headers().get(name.toLowerCase(Locale.ROOT));
                if (value != null) {
                    exchange.responseHeader(name, value);
                }
            }
            reply(exchange, response);
        } catch (IOException broken) {
            if (!exchange.isClientGone()) {
                throw broken;
            }
        }
    }

    /// Checks that a request of a read-only user only fetches the logs of a service or a task.
    ///
    /// @throws HttpRefusal 403 for any other request
    public static void requireLogs(String method, String target) throws HttpRefusal {
        if (!method.equals("GET") || !READER_LOG_REQUEST.matcher(target).matches()) {
            throw new HttpRefusal(403, RequestText.MAY_ONLY_VIEW_PICTURE.format());
        }
    }

    /// Forwards a browser's request to the Engine API path `target`, with the body and the allowed headers.
    private static Response send(HttpConnection engine, Exchange exchange, String target) throws IOException {
        var headers = new StringBuilder("Connection: close\r\n");
        for (String name : REQUEST_HEADERS) {
            exchange.header(name)
                    .ifPresent(value ->
                            headers.append(name).append(": ").append(value).append("\r\n"));
        }
        String length = exchange.header("Content-Length").orElse("");
        boolean isChunked = exchange.header("Transfer-Encoding").isPresent();
        long bytes = isChunked ? -1 : length.isEmpty() ? 0 : Long.parseLong(length);
        return engine.send(exchange.method(), target, headers.toString(), exchange.body(), bytes);
    }

    /// Streams an Engine API response's status, content type and body to the browser.
    private static void reply(Exchange exchange, Response response) throws IOException {
        Map<String, String> headers = response.headers();
        String type = headers.getOrDefault("content-type", "application/octet-stream");
        if (response.status() == 204
                || response.status() == 304
                || exchange.method().equals("HEAD")) {
            exchange.respondEmpty(response.status());
            return;
        }
        byte[] buffer = new byte[BUFFER_BYTES];
        InputStream in = response.body();
        // The stream is not closed here: the server completes the response when this method returns, and after a
        // failure the response must not look complete.
        OutputStream out = exchange.stream(response.status(), type);
        for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
            out.write(buffer, 0, count);
            out.flush();
        }
    }
}
