package io.panal.http;

import io.panal.api.request.Query;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Dispatches each request to the endpoint of the first matching route. The API version prefix is optional:
/// `/v1.52/containers/json` and `/containers/json` match the same route.
public final class Router implements Handler {
    /// The HTTP routes in order of registration; the first match wins.
    private final List<Route> routes = new ArrayList<>();
    /// The endpoint for requests that match no route.
    private final Endpoint fallback;

    /// Creates a router without routes.
    ///
    /// @param fallback the endpoint for requests that match no route
    public Router(Endpoint fallback) {
        this.fallback = fallback;
    }

    /// Responds with 404 "page not found", as dockerd does for an unknown path or an unsupported method.
    public static void notFound(Call call) throws IOException {
        call.exchange().refuse(404, "page not found");
    }

    /// Adds a route, and returns this router. The first matching route wins.
    ///
    /// @param pattern the path pattern: literal segments, `{name}` for one segment, `{name...}` for one or more
    public Router on(String method, String pattern, Endpoint endpoint) {
        routes.add(Route.of(method, pattern, endpoint));
        return this;
    }

    /// Intercepts each routed request before the endpoint runs, for example for authorization.
    public interface Interceptor {
        /// Handles a routed request, and decides whether to call the endpoint.
        ///
        /// @param route the matched route, formatted as in [#routes]; empty if no route matches
        void intercept(String route, Call call, Endpoint endpoint) throws IOException;
    }

    /// Returns all registered routes, each formatted as the method, a space and the path pattern.
    public List<String> routes() {
        return routes.stream().map(Route::toString).toList();
    }

    @Override
    public void handle(Exchange exchange) throws IOException {
        handle(exchange, (_, call, endpoint) -> endpoint.respond(call));
    }

    /// Finds the request's route, and passes the call and the endpoint to `interceptor`. Responds to any `OPTIONS`
    /// request directly with 200.
    ///
    /// @throws HttpRefusal 400 if the client's API version is not supported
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

    /// Rejects an Engine API version that is too old or too new, with status 400.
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
