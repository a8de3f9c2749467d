package io.panal.proxy.certificates;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.panal.api.codec.Codec;
import io.panal.kernel.crypto.Pem;
import io.panal.kernel.crypto.TlsContexts;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import javax.net.ssl.SSLContext;
import tools.jackson.databind.JsonNode;

/// A proxy before Pebble that adds the rules of real CAs, which Pebble lacks. All names count as one registered
/// domain.
final class StrictCa implements AutoCloseable {
    /// letsencrypt/website, `content/en/docs/rate-limits.md`: "New Certificates per Registered Domain".
    static final int CERTIFICATES_PER_DOMAIN = 50;
    /// The same page: that limit refills by one certificate in this time.
    static final Duration REFILL = Duration.ofMinutes(202);
    /// The same page: "New Certificates per Exact Set of Identifiers".
    private static final int DUPLICATES_MAX = 5;

    /// A round trip to another continent.
    private static final Duration LATENCY = Duration.ofMillis(30);

    /// The name of each order that was created.
    final List<String> orders = new CopyOnWriteArrayList<>();
    /// The domain's new certificates of this week, over all accounts.
    final AtomicInteger certificates = new AtomicInteger();
    /// The number of authorizations that clients have deactivated.
    final AtomicInteger deactivations = new AtomicInteger();
    /// The step that does not finish, `validation` or `issuance`. ZeroSSL can take a day, and sends `Retry-After`
    /// (shred/acme4j, `src/doc/docs/ca/zerossl.md`).
    volatile String stalledStep = "";
    /// A problem with which orders are refused at finalization, where Boulder checks CAA again (`ra/ra.go`).
    volatile Optional<Map<String, String>> finalizationProblem = Optional.empty();

    private final List<String> issued = new CopyOnWriteArrayList<>();
    /// The name of each order, by the last segment of its URL.
    private final Map<String, String> names = new ConcurrentHashMap<>();

    private final int pebblePort;
    private final SSLContext tls;
    private final HttpsServer server;

    StrictCa(int pebblePort, String pem) throws IOException {
        this.pebblePort = pebblePort;
        tls = TlsContexts.of(
                Optional.of(TlsContexts.keys(Pem.certificates(pem), Pem.key(pem))), TlsContexts.trustingAnyone());
        server = HttpsServer.create(new InetSocketAddress("localhost", 0), 0);
        server.setHttpsConfigurator(new HttpsConfigurator(tls));
        server.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
        server.createContext("/", this::handle);
        server.start();
    }

    String directory() {
        return "https://localhost:%d/dir".formatted(server.getAddress().getPort());
    }

    private void handle(HttpExchange exchange) throws IOException {
        LockSupport.parkNanos(LATENCY.toNanos());
        String path = exchange.getRequestURI().getPath();
        byte[] request = exchange.getRequestBody().readAllBytes();
        JsonNode payload = decode(Codec.JSON.parse(request.length == 0 ? "{}".getBytes(UTF_8) : request), "payload");
        String name = payload.path("identifiers").path(0).path("value").asString("");
        // Google takes only HS256 (shred/acme4j, `src/doc/docs/ca/google.md`).
        String mac = decode(payload.path("externalAccountBinding"), "protected")
                .path("alg")
                .asString("HS256");
        if (!mac.equals("HS256")) {
            refuse(exchange, 400, "malformed", "the binding is signed with " + mac);
        } else if (!name.isEmpty() && !issued.contains(name) && certificates.get() >= CERTIFICATES_PER_DOMAIN) {
            // The texts are those of Boulder's `ratelimits/limiter.go`.
            refuse(
                    exchange,
                    429,
                    "rateLimited",
                    "too many certificates (50) already issued for \"example.net\" in the last 168h0m0s");
        } else if (issued.stream().filter(name::equals).count() >= DUPLICATES_MAX) {
            refuse(
                    exchange,
                    429,
                    "rateLimited",
                    "too many certificates (5) already issued for this exact set of identifiers");
        } else if (path.startsWith("/finalize-order/") && finalizationProblem.isPresent()) {
            refuse(
                    exchange,
                    403,
                    finalizationProblem.get().get("type"),
                    finalizationProblem.get().get("detail"));
        } else if (path.startsWith("/chalZ/") && stalledStep.equals("validation")) {
            String url = directory().replace("/dir", path);
            respond(
                    exchange,
                    200,
                    "application/json",
                    Codec.JSON.write(Map.of("type", "dns-01", "url", url, "status", "processing")));
        } else {
            deactivations.addAndGet(payload.path("status").asString("").equals("deactivated") ? 1 : 0);
            forward(exchange, request, name);
        }
    }

    private static JsonNode decode(JsonNode signed, String member) {
        String text = signed.path(member).asString("");
        return Codec.JSON.parse(
                text.isEmpty() ? "{}".getBytes(UTF_8) : Base64.getUrlDecoder().decode(text));
    }

    /// Passes a request on with its `Host`, from which Pebble builds its URLs, and counts orders and certificates.
    private void forward(HttpExchange exchange, byte[] request, String orderedName) throws IOException {
        String path = exchange.getRequestURI().getPath();
        String[] response;
        try (Socket pebble = tls.getSocketFactory().createSocket("localhost", pebblePort)) {
            pebble.getOutputStream()
                    .write(
                            "%s %s HTTP/1.0\r\nHost: %s\r\nUser-Agent: test\r\nContent-Type: application/jose+json\r\nContent-Length: %d\r\n\r\n%s"
                                    .formatted(
                                            exchange.getRequestMethod(),
                                            path,
                                            exchange.getRequestHeaders().getFirst("Host"),
                                            request.length,
                                            new String(request, ISO_8859_1))
                                    .getBytes(ISO_8859_1));
            response = new String(pebble.getInputStream().readAllBytes(), ISO_8859_1).split("\r\n\r\n", 2);
        }
        int status = Integer.parseInt(response[0].substring(9, 12));
        response[0]
                .lines()
                .skip(1)
                .map(line -> line.split(": ", 2))
                .filter(header -> !Set.of("Content-Length", "Connection").contains(header[0]))
                .forEach(header -> exchange.getResponseHeaders().add(header[0], header[1]));
        if (!orderedName.isEmpty() && status == 201) {
            orders.add(orderedName);
            names.put(exchange.getResponseHeaders().getFirst("Location").replaceAll(".*/", ""), orderedName);
        } else if (path.startsWith("/finalize-order/") && status == 200) {
            String name = names.get(path.replaceAll(".*/", ""));
            certificates.addAndGet(issued.contains(name) ? 0 : 1);
            issued.add(name);
        }
        String body = response[1];
        boolean isWithheld =
                stalledStep.equals("issuance") && path.startsWith("/my-order/") && body.contains("\"certificate\"");
        if (isWithheld || (stalledStep.equals("validation") && path.startsWith("/authZ/"))) {
            exchange.getResponseHeaders().set("Retry-After", "60");
            body = body.replace("\"valid\"", "\"processing\"");
        }
        respond(exchange, status, exchange.getResponseHeaders().getFirst("Content-Type"), body.getBytes(ISO_8859_1));
    }

    private static void refuse(HttpExchange exchange, int status, String type, String detail) throws IOException {
        if (status == 429) {
            exchange.getResponseHeaders().add("Retry-After", Long.toString(REFILL.toSeconds()));
        }
        respond(
                exchange,
                status,
                "application/problem+json",
                Codec.JSON.write(Map.of("type", "urn:ietf:params:acme:error:" + type, "detail", detail)));
    }

    private static void respond(HttpExchange exchange, int status, String type, byte[] body) throws IOException {
        if (type != null) {
            exchange.getResponseHeaders().set("Content-Type", type);
        }
        exchange.sendResponseHeaders(status, body.length == 0 ? -1 : body.length);
        exchange.getResponseBody().write(body);
        exchange.close();
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
