package io.panal.http;

import io.panal.core.api.Query;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Finds the endpoint of a request: `/v1.52/containers/json` and `/containers/json` are the same.
public final class Router implements Handler {
    private final List<Route> routes = new ArrayList<>();
    private final Endpoint fallback;

    /// @param fallback answers requests that match no route
    public Router(Endpoint fallback) {
        this.fallback = fallback;
    }

    /// Answers like dockerd if the path does not exist, or not for this method.
    public static void notFound(Call call) throws IOException {
        call.exchange().refuse(404, "page not found");
    }

    /// Adds a route; the first match is used.
    ///
    /// @param pattern segments of text, `{name}` for one segment, `{name...}` for one or more
    public Router on(String method, String pattern, Endpoint endpoint) {
        routes.add(Route.of(method, pattern, endpoint));
        return this;
    }

    /// Stands between a route and its endpoint.
    public interface Interceptor {
        /// @param route the route, as in [#routes]; empty if none matches
        void intercept(String route, Call call, Endpoint endpoint) throws IOException;
    }

    /// Each is a method, a space, and a pattern.
    public List<String> routes() {
        return routes.stream().map(Route::toString).toList();
    }

    @Override
    public void handle(Exchange exchange) throws IOException {
        handle(exchange, (_, call, endpoint) -> endpoint.respond(call));
    }

    public void handle(Exchange exchange, Interceptor interceptor) throws IOException {
        if (exchange.method().equals("OPTIONS")) {
            exchange.respondEmpty(200);
            return;
        }
        List<String> segments = Route.segments(exchange.path());
        Optional<ApiVersion> requestedVersion = ApiVersion.ofSegment(segments.getFirst());
        ApiVersion version = requestedVersion.orElse(ApiVersion.NEWEST);
        requireSupportedVersion(version);
        List<String> path = requestedVersion.isPresent() ? segments.subList(1, segments.size()) : segments;
        String decoded = "/" + String.join("/", path.stream().map(Query::decode).toList());
        for (Route route : routes) {
            Optional<Map<String, String>> names =
                    route.method().equals(exchange.method()) ? route.match(path) : Optional.empty();
            if (names.isPresent()) {
                interceptor.intercept(
                        route.toString(), new Call(exchange, version, decoded, names.orElseThrow()), route.endpoint());
                return;
            }
        }
        interceptor.intercept("", new Call(exchange, version, decoded, Map.of()), fallback);
    }

    private static void requireSupportedVersion(ApiVersion version) throws HttpRefusal {
        if (version.compareTo(ApiVersion.NEWEST) > 0) {
            throw new HttpRefusal(
                    400,
                    "client version %s is too new. Maximum supported API version is %s"
                            .formatted(version, ApiVersion.NEWEST));
        }
        if (version.compareTo(ApiVersion.OLDEST) < 0) {
            throw new HttpRefusal(
                    400,
                    "client version %s is too old. Minimum supported API version is %s, please upgrade your client to a newer version"
                            .formatted(version, ApiVersion.OLDEST));
        }
    }
}
