package io.panal.proxy.certificates;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.panal.api.codec.Codec;
import io.panal.api.model.Certificate;
import io.panal.images.outside.OutboundSettings;
import io.panal.images.outside.WebClient;
import io.panal.kernel.time.Deadline;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.xbill.DNS.Name;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/// Adds and removes the TXT records of DNS-01 challenges through Cloudflare's API, version 4: `/zones` and
/// `/zones/ID/dns_records`.
final class Cloudflare implements DnsProvider {
    /// The name of the API token's entry in the DNS provider's secret.
    static final String TOKEN_KEY = "CF_DNS_API_TOKEN";

    /// Another name of [#TOKEN_KEY], which lego and thus Traefik accept too.
    private static final String TOKEN_ALIAS = "CLOUDFLARE_DNS_API_TOKEN";
    /// The name of the optional entry with a separate token for listing zones, as in lego.
    private static final String ZONE_TOKEN_KEY = "CF_ZONE_API_TOKEN";
    /// The name of the secret's optional entry that overrides Cloudflare's API URL.
    private static final String BASE_URL_KEY = "CLOUDFLARE_BASE_URL";
    /// The name of the secret's optional entry for a preferred name server.
    private static final String RESOLVER_KEY = "DNS_RESOLVER";
    /// The time limit for a whole request to Cloudflare's API.
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final int RESPONSE_BYTES_MAX = 256 << 10;
    /// The size of a page, which is the largest that the list of zones allows.
    private static final int PAGE_SIZE = 50;

    private static final int PAGES_MAX = 20;
    /// The codes of the errors for a record that exists already.
    private static final List<Integer> DUPLICATE_CODES = List.of(81057, 81058);

    /// The bearer token for Cloudflare's API.
    private final String token;
    /// The bearer token for listing zones.
    private final String zoneToken;
    /// The configured wait before the validation.
    private final Optional<Duration> propagationDelay;
    /// The base URL of Cloudflare's API.
    private final URI base;
    /// The name server to query before the host's resolvers, if configured.
    private final Optional<InetSocketAddress> server;

    /// A response of the API.
    ///
    /// @param body the JSON; a missing node if there is none, as in the error page of a gateway
    private record Response(int status, JsonNode body, Optional<Instant> retryAt) {
        /// Returns the body of a successful response. That to `DELETE` need not have the member `success`.
        JsonNode requireSuccess() throws IOException {
            if (status / 100 == 2 && body.isObject() && body.path("success").asBoolean(true)) {
                return body;
            }
            JsonNode error = body.path("errors").path(0);
            String reasons = Stream.concat(
                            Stream.of(error), error.path("error_chain").valueStream())
                    .map(link -> link.path("message").asString("status " + status))
                    .collect(Collectors.joining(": "));
            throw new RefusedException("Cloudflare refuses: " + reasons, retryAt);
        }
    }

    Cloudflare(ProviderCredentials credentials) throws IOException {
        token = requireToken(credentials, credentials.find(TOKEN_KEY).isPresent() ? TOKEN_KEY : TOKEN_ALIAS);
        zoneToken = credentials.find(ZONE_TOKEN_KEY).isEmpty() ? token : requireToken(credentials, ZONE_TOKEN_KEY);
        propagationDelay = credentials.findPropagationDelay();
        base = URI.create(
                credentials.find(BASE_URL_KEY).isEmpty()
                        ? "https://api.cloudflare.com/client/v4"
                        : credentials.require(BASE_URL_KEY, "https?://\\S*[^/]", "a URL without a slash at its end"));
        server = credentials.find(RESOLVER_KEY).isEmpty()
                ? Optional.empty()
                : Optional.of(credentials.requireNameServer(RESOLVER_KEY));
    }

    /// Returns whether a secret is meant for Cloudflare.
    static boolean hasToken(ProviderCredentials credentials) {
        return credentials
                .find(TOKEN_KEY)
                .or(() -> credentials.find(TOKEN_ALIAS))
                .isPresent();
    }

    private static String requireToken(ProviderCredentials credentials, String key) throws IOException {
        return credentials.require(key, "[\\w-]+", "a token, without quotes");
    }

    @Override
    public Optional<InetSocketAddress> server() {
        return server;
    }

    @Override
    public Optional<Duration> propagationDelay() {
        return propagationDelay;
    }

    @Override
    public void add(Name zone, Certificate.TxtRecord record) throws IOException, InterruptedException {
        Map<String, ?> body =
                Map.of("type", "TXT", "name", name(record), "content", '"' + record.value() + '"', "ttl", TTL_SECONDS);
        Response response = call("POST", recordsPath(zone), body, token);
        if (!DUPLICATE_CODES.contains(
                response.body().path("errors").path(0).path("code").asInt(0))) {
            var _ = response.requireSuccess();
        }
    }

    @Override
    public void remove(Name zone, Certificate.TxtRecord record) throws IOException, InterruptedException {
        String records = recordsPath(zone);
        for (String id : findRecordIds(records, record)) {
            var _ = call("DELETE", records + "/" + id, Map.of(), token).requireSuccess();
        }
    }

    /// Returns a TXT record's name without the trailing dot.
    private static String name(Certificate.TxtRecord record) {
        return record.name().substring(0, record.name().length() - 1);
    }

    /// Looks up a zone's ID at Cloudflare, and returns the API path of the zone's DNS records.
    private String recordsPath(Name zone) throws IOException, InterruptedException {
        // Another account of the user may have a zone of this name that is pending or has moved away.
        String id = list("/zones?name=" + URLEncoder.encode(zone.toString(true), UTF_8), zoneToken).stream()
                .min(Comparator.comparing(
                        found -> !found.path("status").asString("").equals("active")))
                .map(Cloudflare::id)
                .orElse("");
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
        return list(records + "?type=TXT&name.exact=" + URLEncoder.encode(name(record), UTF_8), token).stream()
                .filter(found ->
                        found.path("content").asString("").replace("\"", "").equals(record.value()))
                .map(Cloudflare::id)
                .toList();
    }

    /// Returns the URL-encoded `id` of a Cloudflare zone or record.
    private static String id(JsonNode object) {
        return URLEncoder.encode(object.path("id").asString(""), UTF_8);
    }

    /// Returns the objects on all pages of a list.
    ///
    /// @param query the path with at least one parameter
    private List<JsonNode> list(String query, String bearer) throws IOException, InterruptedException {
        List<JsonNode> all = new ArrayList<>();
        int pages = 1;
        for (int page = 1; page <= Math.min(pages, PAGES_MAX); page++) {
            JsonNode body = call("GET", query + "&per_page=" + PAGE_SIZE + "&page=" + page, Map.of(), bearer)
                    .requireSuccess();
            body.path("result").forEach(all::add);
            pages = body.path("result_info").path("total_pages").asInt(1);
        }
        return all;
    }

    /// Sends a request to Cloudflare's API.
    private Response call(String method, String path, Map<String, ?> body, String bearer)
            throws IOException, InterruptedException {
        try (var web = new WebClient(OutboundSettings.ofProcess(), TIMEOUT)) {
            HttpRequest request = HttpRequest.newBuilder(URI.create(base + path))
                    .header("Authorization", "Bearer " + bearer)
                    .header("Content-Type", "application/json")
                    .method(
                            method,
                            body.isEmpty()
                                    ? HttpRequest.BodyPublishers.noBody()
                                    : HttpRequest.BodyPublishers.ofByteArray(Codec.JSON.write(body)))
                    .build();
            HttpResponse<InputStream> response = web.sendBuffered(request, RESPONSE_BYTES_MAX, Deadline.after(TIMEOUT));
            Optional<Instant> retryAt = response.headers()
                    .firstValue("Retry-After")
                    .filter(seconds -> seconds.matches("[0-9]{1,4}"))
                    .map(seconds -> Instant.now().plusSeconds(Long.parseLong(seconds)));
            return new Response(response.statusCode(), parse(response.body().readAllBytes()), retryAt);
        } catch (IOException | IllegalArgumentException failed) {
            throw new IOException(
                    "Cloudflare's API does not respond: "
                            + Objects.requireNonNullElse(failed.getMessage(), "no connection"),
                    failed);
        }
    }

    private static JsonNode parse(byte[] body) {
        try {
            return Codec.JSON.parse(body);
        } catch (Codec.Malformed _) {
            return MissingNode.getInstance();
        }
    }
}
