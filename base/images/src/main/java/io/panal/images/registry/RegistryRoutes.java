package io.panal.images.registry;

import io.panal.http.ClientGoneException;
import io.panal.http.Exchange;
import io.panal.http.Handler;
import io.panal.http.HttpRefusal;
import io.panal.images.client.OwnRegistry;
import io.panal.images.manifest.Manifest;
import io.panal.images.manifest.MediaType;
import io.panal.images.reference.Digest;
import io.panal.images.reference.Reference;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.lang.System.Logger.Level;
import java.nio.channels.ClosedByInterruptException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.databind.json.JsonMapper;

/// Routes and handles the requests of the OCI distribution specification (1.1, section "Endpoints").
final class RegistryRoutes implements Handler {
    private static final System.Logger LOG = System.getLogger(RegistryRoutes.class.getName());
    /// The `Content-Type` of the registry's lists and error responses.
    private static final String JSON = "application/json";

    /// Matches the `Host` headers that a restricted registry accepts: `localhost` and IP addresses. With any other
    /// name, a web page could read the registry through DNS rebinding.
    private static final Pattern ALLOWED_HOST_HEADER =
            Pattern.compile("(localhost|[0-9.]+|\\[[0-9a-fA-F:.]+])(:[0-9]+)?");

    /// The registry's repositories, tags and uploads on disk.
    private final RegistryStorage storage;
    /// Handles the requests that upload and download blobs.
    private final BlobEndpoints blobs;
    /// Fetches a requested tag from the upstream first, if this registry is a mirror.
    private final MirrorFetcher mirrorFetcher;
    /// The registry API's path patterns with handlers; the first match wins.
    private final List<Route> routes;
    /// The push tokens that write requests need; empty if everybody may write.
    private final Optional<PushPermits> permits;

    /// Creates the request handler of a registry.
    ///
    /// @param permits the permits that write requests need; empty if everybody may write
    RegistryRoutes(RegistryStorage storage, MirrorFetcher mirrorFetcher, Optional<PushPermits> permits) {
        this.permits = permits;
        this.storage = storage;
        this.mirrorFetcher = mirrorFetcher;
        this.blobs = new BlobEndpoints(storage);
        // The first match counts. Repository names may contain any of these words, so longer endings come first.
        this.routes = List.of(
                new Route("/v2/?()()", this::serveVersionCheck),
                new Route("/v2/_catalog()()", this::serveCatalog),
                new Route("/v2/(.+)/manifests/([^/]+)", this::serveManifest),
                new Route("/v2/(.+)/blobs/uploads/?()", this::serveUploadStart),
                new Route("/v2/(.+)/blobs/uploads/([^/]+)", this::serveUpload),
                new Route("/v2/(.+)/blobs/([^/]+)", this::serveBlob),
                new Route("/v2/(.+)/tags/list()", this::serveTagList),
                new Route("/v2/(.+)/referrers/([^/]+)", this::serveReferrers));
    }

    /// Maps a path pattern of the registry API to a handler.
    ///
    /// @param path a pattern with one group for the repository's name and one for the last segment
    private record Route(Pattern path, Action action) {
        Route(String path, Action action) {
            this(Pattern.compile(path), action);
        }
    }

    /// Handles the requests for one path pattern of the registry API.
    private interface Action {
        /// Responds to a request whose path has matched.
        ///
        /// @param name the repository's name; may be empty
        /// @param last the last path segment: a tag, a digest or an upload's id; may be empty
        void run(RegistryExchange exchange, String name, String last) throws IOException, RegistryFailure;
    }

    /// Responds to one registry request, and converts invalid requests and internal errors to the specification's
    /// JSON error format.
    @Override
    public void handle(Exchange http) throws IOException {
        http.allowHalfClose();
        var exchange = new RegistryExchange(http);
        try {
            route(exchange);
        } catch (RegistryFailure failure) {
            respond(
                    exchange,
                    failure.code().status,
                    failure.code().name(),
                    // Clients show the message, but not the detail.
                    failure.code() == RegistryFailure.Code.UNAVAILABLE ? failure.detail() : failure.code().description,
                    failure.detail());
        } catch (ClientGoneException | HttpRefusal | InterruptedIOException ofTheServer) {
            throw ofTheServer;
        } catch (ClosedByInterruptException _) {
            throw new InterruptedIOException("the request was interrupted");
        } catch (IOException failure) {
            if (http.hasResponded()) {
                throw failure;
            }
            LOG.log(
                    Level.WARNING,
                    () -> "request failed method=%s path=%s reason=%s"
                            .formatted(exchange.method(), exchange.path(), failure));
            // Clients show the message, but not the detail.
            respond(exchange, 500, "UNKNOWN", "the registry failed: " + failure.getMessage(), exchange.path());
        }
    }

    /// Validates a request's `Host`, repository name and push permission, and dispatches to the matching handler.
    private void route(RegistryExchange exchange) throws IOException, RegistryFailure {
        if (permits.isPresent()
                && !ALLOWED_HOST_HEADER.matcher(exchange.header("Host")).matches()) {
            throw new HttpRefusal(403, "call this registry by its address, or as localhost");
        }
        for (Route route : routes) {
            Matcher match = route.path.matcher(exchange.path());
            if (match.matches()) {
                String name = match.group(1);
                if (!name.isEmpty() && !Reference.isPath(name)) {
                    throw new RegistryFailure(RegistryFailure.Code.NAME_INVALID, name);
                }
                if (permits.isPresent() && !List.of("GET", "HEAD").contains(exchange.method())) {
                    OwnRegistry.Push _ = permits.get().require(exchange, name);
                }
                route.action.run(exchange, name, match.group(2));
                return;
            }
        }
        throw new RegistryFailure(RegistryFailure.Code.NOT_FOUND, exchange.path());
    }

    /// Responds to `GET /v2/` with an empty JSON object. `name` and `last` are unused.
    private void serveVersionCheck(RegistryExchange exchange, String name, String last)
            throws IOException, RegistryFailure {
        requireMethod(exchange, "GET", "HEAD");
        exchange.respond(200, Map.of("Content-Type", JSON), "{}".getBytes(StandardCharsets.UTF_8));
    }

    /// Responds to `GET /v2/_catalog` with a page of repository names. `name` and `last` are unused.
    private void serveCatalog(RegistryExchange exchange, String name, String last) throws IOException, RegistryFailure {
        requireMethod(exchange, "GET");
        respondWithPage(exchange, Map.of(), "repositories", storage.listRepositories());
    }

    /// Responds with a page of the tags of the repository `name`. `last` is unused.
    private void serveTagList(RegistryExchange exchange, String name, String last) throws IOException, RegistryFailure {
        requireMethod(exchange, "GET");
        respondWithPage(exchange, Map.of("name", name), "tags", storage.listTags(name));
    }

    /// Handles the `POST` that starts a blob upload to the repository `name`. `last` is unused.
    private void serveUploadStart(RegistryExchange exchange, String name, String last)
            throws IOException, RegistryFailure {
        requireMethod(exchange, "POST");
        blobs.begin(exchange, name);
    }

    /// Reads, stores or deletes a manifest of the repository `name`, depending on the HTTP method. `selector` is a
    /// tag or digest.
    private void serveManifest(RegistryExchange exchange, String name, String selector)
            throws IOException, RegistryFailure {
        switch (exchange.method()) {
            case "GET", "HEAD" -> {
                if (Reference.isTag(selector)) {
                    mirrorFetcher.await(name, selector, exchange.header("Prefer"));
                }
                Manifest manifest = storage.manifest(name, selector);
                String digest = selector.contains(":")
                        ? selector
                        : manifest.descriptor().digest().toString();
                exchange.respond(
                        200,
                        Map.of(
                                "Content-Type",
                                manifest.descriptor().mediaType(),
                                "Docker-Content-Digest",
                                digest,
                                "ETag",
                                "\"" + digest + "\""),
                        manifest.bytes().toArray());
            }
            case "PUT" -> putManifest(exchange, name, selector);
            case "DELETE" -> {
                storage.deleteManifest(name, selector);
                exchange.respond(202, Map.of());
            }
            default -> throw new RegistryFailure(RegistryFailure.Code.UNSUPPORTED, exchange.method());
        }
    }

    /// Validates, authorizes and stores a manifest pushed to the repository `name`. `selector` is a tag or digest.
    private void putManifest(RegistryExchange exchange, String name, String selector)
            throws IOException, RegistryFailure {
        byte[] bytes = exchange.body().readNBytes(Manifest.LARGEST_BYTES + 1);
        if (bytes.length > Manifest.LARGEST_BYTES) {
            throw new RegistryFailure(RegistryFailure.Code.SIZE_INVALID, "a manifest may have at most 4 MiB");
        }
        boolean isTag = !selector.contains(":");
        if (isTag && !Reference.isTag(selector)) {
            throw new RegistryFailure(RegistryFailure.Code.TAG_INVALID, selector);
        }
        Digest digest = isTag ? Digest.of(bytes) : BlobEndpoints.parseDigest(selector);
        if (!digest.matches(digest.hasher().digest(bytes))) {
            throw new RegistryFailure(RegistryFailure.Code.DIGEST_INVALID, selector);
        }
        Manifest manifest = parse(bytes, exchange.header("Content-Type"));
        if (permits.isPresent()) {
            permits.get().authorizeManifest(exchange, name, selector, digest);
        }
        storage.put(name, selector, manifest, digest);
        Map<String, String> headers = new HashMap<>(
                Map.of("Location", "/v2/" + name + "/manifests/" + digest, "Docker-Content-Digest", digest.toString()));
        manifest.subject()
                .ifPresent(
                        subject -> headers.put("OCI-Subject", subject.digest().toString()));
        exchange.respond(201, headers);
    }

    /// Parses a pushed manifest; throws `MANIFEST_INVALID` if malformed.
    private static Manifest parse(byte[] bytes, String contentType) throws RegistryFailure {
        try {
            return Manifest.parse(bytes, contentType);
        } catch (IOException unreadable) {
            throw new RegistryFailure(RegistryFailure.Code.MANIFEST_INVALID, String.valueOf(unreadable.getMessage()));
        }
    }

    /// Reports on, appends to, completes or cancels the blob upload `id`, depending on the HTTP method.
    private void serveUpload(RegistryExchange exchange, String name, String id) throws IOException, RegistryFailure {
        switch (exchange.method()) {
            case "GET" -> blobs.reportUploadProgress(exchange, name, id);
            case "PATCH" -> blobs.append(exchange, name, id);
            case "PUT" -> blobs.commit(exchange, name, id, BlobEndpoints.parseDigest(exchange.parameter("digest")));
            case "DELETE" -> {
                storage.uploads().cancel(id);
                exchange.respond(204, Map.of());
            }
            default -> throw new RegistryFailure(RegistryFailure.Code.UNSUPPORTED, exchange.method());
        }
    }

    /// Sends or deletes a blob of the repository `name`, depending on the HTTP method. `text` is the digest.
    private void serveBlob(RegistryExchange exchange, String name, String text) throws IOException, RegistryFailure {
        Digest digest = BlobEndpoints.parseDigest(text);
        switch (exchange.method()) {
            case "GET", "HEAD" -> blobs.read(exchange, name, digest);
            case "DELETE" -> {
                storage.deleteBlob(name, digest);
                exchange.respond(202, Map.of());
            }
            default -> throw new RegistryFailure(RegistryFailure.Code.UNSUPPORTED, exchange.method());
        }
    }

    /// Responds with an index of the manifests attached to the digest `text` (OCI referrers API).
    private void serveReferrers(RegistryExchange exchange, String name, String text)
            throws IOException, RegistryFailure {
        requireMethod(exchange, "GET");
        Digest subject = BlobEndpoints.parseDigest(text);
        String requested = exchange.parameter("artifactType");
        List<Map<String, Object>> descriptors = storage.listReferrers(name, subject).stream()
                .filter(one -> requested.isEmpty() || one.artifactType().equals(requested))
                .map(RegistryRoutes::descriptor)
                .toList();
        Map<String, String> headers = new HashMap<>(Map.of("Content-Type", MediaType.OCI_INDEX));
        if (!requested.isEmpty()) {
            headers.put("OCI-Filters-Applied", "artifactType");
        }
        Map<String, Object> index =
                Map.of("schemaVersion", 2, "mediaType", MediaType.OCI_INDEX, "manifests", descriptors);
        exchange.respond(200, headers, JsonMapper.shared().writeValueAsBytes(index));
    }

    /// Returns the JSON fields of a manifest's entry in an OCI referrers response.
    private static Map<String, Object> descriptor(Manifest manifest) {
        return Map.of(
                "mediaType", manifest.descriptor().mediaType(),
                "digest", manifest.descriptor().digest().toString(),
                "size", manifest.descriptor().size(),
                "artifactType", manifest.artifactType(),
                "annotations", manifest.descriptor().annotations());
    }

    /// Responds with the page of a sorted list that the parameters `last` and `n` select, and with a `Link` header
    /// if more follows.
    private static void respondWithPage(
            RegistryExchange exchange, Map<String, Object> otherFields, String field, List<String> all)
            throws IOException, RegistryFailure {
        String last = exchange.parameter("last");
        List<String> after =
                all.stream().filter(name -> name.compareTo(last) > 0).toList();
        int size = pageSize(exchange, after.size());
        List<String> pageNames = after.subList(0, size);
        Map<String, String> headers = new HashMap<>(Map.of("Content-Type", JSON));
        if (size < after.size() && size > 0) {
            headers.put(
                    "Link", "<%s?last=%s&n=%d>; rel=\"next\"".formatted(exchange.path(), pageNames.getLast(), size));
        }
        Map<String, Object> body = new HashMap<>(otherFields);
        body.put(field, pageNames);
        exchange.respond(200, headers, JsonMapper.shared().writeValueAsBytes(body));
    }

    /// Returns the page size from the query parameter `n`, at most and by default `available`.
    private static int pageSize(RegistryExchange exchange, int available) throws RegistryFailure {
        String requestedSize = exchange.parameter("n");
        if (requestedSize.isEmpty()) {
            return available;
        }
        if (!requestedSize.matches("[0-9]{1,9}")) {
            throw new RegistryFailure(RegistryFailure.Code.PAGINATION_NUMBER_INVALID, requestedSize);
        }
        return Math.min(available, Integer.parseInt(requestedSize));
    }

    /// Rejects the request with 405 unless the HTTP method is listed.
    private static void requireMethod(RegistryExchange exchange, String... methods) throws RegistryFailure {
        if (!List.of(methods).contains(exchange.method())) {
            throw new RegistryFailure(RegistryFailure.Code.UNSUPPORTED, exchange.method());
        }
    }

    /// Sends an error response in the JSON format of the OCI distribution specification.
    private static void respond(RegistryExchange exchange, int status, String code, String message, String detail)
            throws IOException {
        Map<String, Object> error =
                Map.of("errors", List.of(Map.of("code", code, "message", message, "detail", detail)));
        exchange.respond(
                status, Map.of("Content-Type", JSON), JsonMapper.shared().writeValueAsBytes(error));
    }
}
