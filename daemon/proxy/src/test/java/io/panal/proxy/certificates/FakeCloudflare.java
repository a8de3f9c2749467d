package io.panal.proxy.certificates;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.panal.api.codec.Codec;
import io.panal.api.model.Certificate;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.locks.LockSupport;
import org.xbill.DNS.Name;
import tools.jackson.databind.JsonNode;

/// Cloudflare's API for the zone `example.net`, which writes to a real name server. "The SDK" is
/// cloudflare/cloudflare-go, which is generated from the API's schema.
final class FakeCloudflare implements AutoCloseable {
    /// The size of a page of zones in a logged response (github.com/acmesh-official/acme.sh/issues/2789). It is
    /// also the largest page here, which is stricter than the API.
    private static final int PAGE_SIZE = 20;

    private static final Duration LATENCY = Duration.ofMillis(30);
    private static final Name ZONE = Name.fromConstantString("example.net.");

    /// The TXT records by their ids, with names as the API writes them.
    final Map<String, Certificate.TxtRecord> records = new ConcurrentSkipListMap<>();
    /// The status with which all requests are refused: 429 or 502; 0 for none.
    volatile int outage;

    private final Rfc2136 nameServer;
    private final HttpServer server;
    private int created;

    FakeCloudflare(Rfc2136 nameServer) throws IOException {
        this.nameServer = nameServer;
        server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0, "/", this::handle);
        server.start();
    }

    String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    private void handle(HttpExchange exchange) throws IOException {
        LockSupport.parkNanos(LATENCY.toNanos());
        String call =
                exchange.getRequestMethod() + " " + exchange.getRequestURI().getPath();
        String token = exchange.getRequestHeaders().getFirst("Authorization").replace("Bearer ", "");
        Map<String, String> query = new TreeMap<>();
        for (String pair :
                String.valueOf(exchange.getRequestURI().getRawQuery()).split("&")) {
            query.put(pair.split("=")[0], URLDecoder.decode(pair.replaceFirst("^[^=]*=?", ""), UTF_8));
        }
        if (outage == 429) {
            // developers.cloudflare.com/fundamentals/api/reference/limits: five minutes without any call.
            exchange.getResponseHeaders().add("Retry-After", "300");
            refuse(exchange, 429, Map.of("message", "too many requests"));
        } else if (outage != 0) {
            respond(exchange, outage, "<html>Bad gateway</html>".getBytes(UTF_8));
        } else if (!List.of("right", "zones", "records").contains(token)) {
            // go-acme/lego, `providers/dns/cloudflare/internal/fixtures/error.json`: the reason is in the chain.
            refuse(
                    exchange,
                    400,
                    Map.of(
                            "code",
                            6003,
                            "message",
                            "Invalid request headers",
                            "error_chain",
                            List.of(Map.of("message", "bad token"))));
        } else if (call.equals("GET /zones")) {
            // lego's `cloudflare.toml`: Zone:Read and DNS:Edit may be in two tokens. The SDK's `zones/zone.go`: a
            // zone may be pending or moved.
            boolean isVisible = !token.equals("records") && query.get("name").equals("example.net");
            respondWithPage(
                    exchange,
                    query,
                    isVisible
                            ? List.of(Map.of("id", "old", "status", "moved"), Map.of("id", "z", "status", "active"))
                            : List.of());
        } else if (token.equals("zones") || !call.contains(" /zones/z/dns_records")) {
            refuse(exchange, 403, Map.of("message", "no access"));
        } else if (call.startsWith("GET ")) {
            // The SDK's `RecordListParams` has `name.exact`.
            respondWithPage(
                    exchange,
                    query,
                    records.entrySet().stream()
                            .filter(record -> record.getValue().name().equals(query.get("name.exact")))
                            .map(record -> Map.of(
                                    "id",
                                    record.getKey(),
                                    "content",
                                    '"' + record.getValue().value() + '"'))
                            .toList());
        } else if (call.startsWith("POST ")) {
            create(exchange, Codec.JSON.parse(exchange.getRequestBody().readAllBytes()));
        } else {
            String id = call.replaceAll(".*/", "");
            nameServer.remove(ZONE, withFinalDot(records.remove(id)));
            // The SDK's `RecordDeleteResponseEnvelope` and lego's `delete_record.json` have no `success`.
            respond(exchange, 200, Codec.JSON.write(Map.of("result", Map.of("id", id))));
        }
    }

    private void create(HttpExchange exchange, JsonNode request) throws IOException {
        String content = request.path("content").asString();
        var record = new Certificate.TxtRecord(request.path("name").asString(), content.replace("\"", ""), "");
        // The SDK's `TXTRecordParam`: quoted strings, and a TTL of at least 60.
        if (!content.matches("\".*\"") || request.path("ttl").asInt() < 60) {
            refuse(exchange, 400, Map.of("message", "invalid record"));
        } else if (records.containsValue(record)) {
            // github.com/certbot/certbot/pull/10725
            refuse(exchange, 400, Map.of("code", 81058, "message", "An identical record already exists."));
        } else {
            records.put("r" + ++created, record);
            nameServer.add(ZONE, withFinalDot(record));
            respond(exchange, 200, Codec.JSON.write(Map.of("success", true, "result", Map.of("id", "r" + created))));
        }
    }

    private static Certificate.TxtRecord withFinalDot(Certificate.TxtRecord record) {
        return new Certificate.TxtRecord(record.name() + ".", record.value(), "");
    }

    private static void respondWithPage(HttpExchange exchange, Map<String, String> query, List<?> all)
            throws IOException {
        long skipped = PAGE_SIZE * (Long.parseLong(query.getOrDefault("page", "1")) - 1);
        respond(
                exchange,
                200,
                Codec.JSON.write(Map.of(
                        "success", true,
                        "result", all.stream().skip(skipped).limit(PAGE_SIZE).toList(),
                        "result_info", Map.of("total_pages", Math.ceilDiv(all.size(), PAGE_SIZE)))));
    }

    private static void refuse(HttpExchange exchange, int status, Map<String, ?> error) throws IOException {
        respond(exchange, status, Codec.JSON.write(Map.of("success", false, "errors", List.of(error))));
    }

    private static void respond(HttpExchange exchange, int status, byte[] body) throws IOException {
        exchange.sendResponseHeaders(status, body.length);
        exchange.getResponseBody().write(body);
        exchange.close();
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
