package io.panal.web.server;

import io.panal.client.engine.DaemonAddress;
import io.panal.client.engine.EngineClient;
import io.panal.client.engine.HttpConnection;
import io.panal.client.engine.Response;
import io.panal.client.engine.SessionTransport;
import io.panal.client.json.Json;
import io.panal.client.json.JsonObject;
import io.panal.http.Exchange;
import io.panal.web.http.HostCookie;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/// Sends requests to the daemon's session socket on behalf of browsers.
record SessionSocket(Path path) {
    /// Returns the daemon's address for a browser that has not signed in.
    DaemonAddress anonymous(Exchange exchange) {
        return addressOf(exchange, Optional.empty());
    }

    /// Returns the daemon's address with the token of the request's cookie, which only the daemon can validate;
    /// empty without such a cookie.
    Optional<DaemonAddress> withCookie(Exchange exchange) {
        return HostCookie.SESSION
                .read(exchange)
                .filter(SessionTransport.TOKEN.asMatchPredicate())
                .map(token -> addressOf(exchange, Optional.of(token)));
    }

    private DaemonAddress addressOf(Exchange exchange, Optional<String> token) {
        String client = exchange.header("X-Forwarded-For")
                .filter(SessionTransport.CLIENT.asMatchPredicate())
                .orElse("");
        return new SessionTransport(path, token, client).address();
    }

    /// Sends one request without a body, and returns the daemon's JSON.
    static JsonObject send(DaemonAddress daemon, String method, String target) throws IOException {
        return send(daemon, method, target, new byte[0]);
    }

    /// Sends one request, and returns the daemon's JSON. Negotiates no API version, which would need a session.
    ///
    /// @throws io.panal.client.engine.RefusedException for an error status
    static JsonObject send(DaemonAddress daemon, String method, String target, byte[] json) throws IOException {
        try (var connection = new HttpConnection(daemon)) {
            Response response = connection.send(method, target, "Content-Type: application/json\r\n", json);
            byte[] body = EngineClient.requireSuccess(response).body().readAllBytes();
            return body.length == 0 ? JsonObject.empty() : JsonObject.of(Json.read(body));
        }
    }
}
