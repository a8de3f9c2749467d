package io.panal.proxy.certificates;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.panal.core.codec.Codec;
import io.panal.core.model.Certificate;
import io.panal.images.outside.OutboundSettings;
import io.panal.images.outside.WebClient;
import io.panal.kernel.time.Deadline;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.xbill.DNS.Name;
import tools.jackson.databind.JsonNode;

/// Adds and removes the TXT records of DNS-01 challenges through Cloudflare's API, version 4: `/zones` and
/// `/zones/ID/dns_records`.
final class Cloudflare implements DnsProvider {
    /// The name of the API token's entry in the DNS provider's secret.
    static final String TOKEN_KEY = "CF_DNS_API_TOKEN";

    /// The name of the secret's optional entry that overrides Cloudflare's API URL.
    private static final String BASE_URL_KEY = "CLOUDFLARE_BASE_URL";
    /// The name of the secret's optional entry for a preferred name server.
    private static final String RESOLVER_KEY = "DNS_RESOLVER";
    /// The time limit for a whole request to Cloudflare's API.
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final int RESPONSE_BYTES_MAX = 256 << 10;

    /// The bearer token for Cloudflare's API.
    private final String token;
    /// The base URL of Cloudflare's API.
    private final URI base;
    /// The name server to query before the host's resolvers, if configured.
    private final Optional<InetSocketAddress> server;

    Cloudflare(ProviderCredentials credentials) throws IOException {
        token = credentials.require(TOKEN_KEY, "[\\w-]+", "a token, without quotes");
        base = URI.create(
                credentials.find(BASE_URL_KEY).isEmpty()
                        ? "https://api.cloudflare.com/client/v4"
                        : credentials.require(BASE_URL_KEY, "https?://\\S*[^/]", "a URL without a slash at its end"));
        server = credentials.find(RESOLVER_KEY).isEmpty()
                ? Optional.empty()
                : Optional.of(credentials.requireNameServer(RESOLVER_KEY));
    }

    @Override
    public Optional<InetSocketAddress> server() {
        return server;
    }

    @Override
    public void add(Name zone, Certificate.TxtRecord record) throws IOException, InterruptedException {
        String records = recordsPath(zone);
        if (findRecordIds(records, record).isEmpty()) {
            var _ = call(
                    "POST",
                    records,
                    Map.of(
                            "type",
                            "TXT",
                            "name",
                            name(record),
                            "content",
                            "\"" + record.value() + "\"",
                            "ttl",
                            TTL_SECONDS));
        }
    }

    @Override
    public void remove(Name zone, Certificate.TxtRecord record) throws IOException, InterruptedException {
        String records = recordsPath(zone);
        for (String id : findRecordIds(records, record)) {
            var _ = call("DELETE", records + "/" + id, Map.of());
        }
    }

    /// Returns a TXT record's name without the trailing dot.
    private static String name(Certificate.TxtRecord record) {
        return record.name().substring(0, record.name().length() - 1);
    }

    /// Looks up a zone's ID at Cloudflare, and returns the API path of the zone's DNS records.
    private String recordsPath(Name zone) throws IOException, InterruptedException {
        String id = id(call("GET", "/zones?name=" + URLEncoder.encode(zone.toString(true), UTF_8), Map.of())
                .path(0));
        if (id.isEmpty()) {
            throw new IOException("Cloudflare shows this token no zone %s: give it the rights Zone:Read and DNS:Edit"
                    .formatted(zone.toString(true)));
        }
        return "/zones/%s/dns_records".formatted(id);
    }

    /// Returns Cloudflare's IDs of the TXT records with this name and value.
    ///
    /// @param records the API path of the zone's records
    private List<String> findRecordIds(String records, Certificate.TxtRecord record)
            throws IOException, InterruptedException {
        return call("GET", records + "?type=TXT&name=" + URLEncoder.encode(name(record), UTF_8), Map.of())
                .valueStream()
                .filter(found ->
                        found.path("content").asString("").replace("\"", "").equals(record.value()))
                .map(Cloudflare::id)
                .toList();
    }

    /// Returns the URL-encoded `id` of a Cloudflare zone or record.
    private static String id(JsonNode object) {
        return URLEncoder.encode(object.path("id").asString(""), UTF_8);
    }

    /// Sends a request to Cloudflare's API, and returns the response's `result` field.
    private JsonNode call(String method, String path, Map<String, ?> body) throws IOException, InterruptedException {
        Deadline end = Deadline.after(TIMEOUT);
        // The whole body arrives within the time limit.
        HttpResponse.BodyHandler<InputStream> whole = HttpResponse.BodyHandlers.limiting(
                _ -> HttpResponse.BodySubscribers.mapping(
                        HttpResponse.BodySubscribers.ofByteArray(), ByteArrayInputStream::new),
                RESPONSE_BYTES_MAX);
        JsonNode response;
        try (var web = new WebClient(OutboundSettings.ofProcess(), TIMEOUT)) {
            HttpRequest request = HttpRequest.newBuilder(URI.create(base + path))
                    .header("Authorization", "Bearer " + token)
                    .header("Content-Type", "application/json")
                    .method(
                            method,
                            body.isEmpty()
                                    ? HttpRequest.BodyPublishers.noBody()
                                    : HttpRequest.BodyPublishers.ofByteArray(Codec.JSON.write(body)))
                    .build();
            response = Codec.JSON.parse(web.send(request, WebClient.Trust.SYSTEM, whole, end::isOver)
                    .body()
                    .readAllBytes());
        } catch (IOException | Codec.Malformed | IllegalArgumentException failed) {
            throw new IOException(
                    "Cloudflare's API does not respond: "
                            + Objects.requireNonNullElse(failed.getMessage(), "no connection"),
                    failed);
        }
        if (!response.path("success").asBoolean(false)) {
            throw new IOException("Cloudflare refuses: "
                    + response.path("errors").path(0).path("message").asString("it gives no reason"));
        }
        return response.path("result");
    }
}
