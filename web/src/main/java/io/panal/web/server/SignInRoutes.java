package io.panal.web.server;

import io.panal.client.engine.DaemonAddress;
import io.panal.client.engine.RefusedException;
import io.panal.client.json.JsonObject;
import io.panal.http.Call;
import io.panal.http.Exchange;
import io.panal.http.HttpRefusal;
import io.panal.http.Router;
import io.panal.web.http.HostCookie;
import io.panal.web.http.JsonRecords;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/// The HTTP endpoints by which a browser signs in and out. The daemon decides; these endpoints only move the
/// session's token into a cookie, so that no script sees the token.
record SignInRoutes(SessionSocket socket) implements RouteGroup {
    /// Limits the body from a client that has not signed in. A passkey's response has about 1 KiB.
    private static final int BODY_BYTES_MAX = 8 << 10;

    @Override
    public void register(Router router) {
        router.on("GET", "/api/sign-in", this::relay)
                .on("POST", "/api/sign-in/passkey/options", this::relay)
                .on("POST", "/api/sign-in/passkey", this::signIn)
                .on("POST", "/api/sign-in/link", this::signIn)
                .on("DELETE", "/api/sign-in", this::signOut);
    }

    /// Responds with the daemon's response to the same request.
    private void relay(Call call) throws IOException {
        JsonRecords.respond(call.exchange(), 200, forward(call).map());
    }

    /// Sends the request to the daemon's route of the same name, without a token.
    private JsonObject forward(Call call) throws IOException {
        Exchange exchange = call.exchange();
        byte[] body = exchange.body().readNBytes(BODY_BYTES_MAX + 1);
        if (body.length > BODY_BYTES_MAX) {
            throw new HttpRefusal(413, "a request to sign in has at most %d bytes".formatted(BODY_BYTES_MAX));
        }
        String target = "/panal" + call.path().substring("/api".length());
        return SessionSocket.send(socket.anonymous(exchange), exchange.method(), target, body);
    }

    /// Starts a session, and ends the browser's previous session, which nobody could sign out any more.
    private void signIn(Call call) throws IOException {
        JsonObject session = forward(call);
        writeCookie(call.exchange(), session);
        call.exchange().setDisconnectListener(() -> {});
        JsonRecords.respond(call.exchange(), 200, Map.of("User", session.text("User")));
        // The browser must have the new cookie before its streams end and reconnect.
        endSession(call.exchange());
    }

    /// Puts the token of a session that the daemon has just started into the response's cookie.
    static void writeCookie(Exchange exchange, JsonObject session) {
        Duration lifetime = Duration.between(Instant.now(), Instant.parse(session.text("ExpiresAt")));
        HostCookie.SESSION.write(exchange, session.text("Token"), lifetime);
    }

    /// Ends the session and deletes the cookie. Without a leader the cookie stays, so the user can try again.
    private void signOut(Call call) throws IOException {
        endSession(call.exchange());
        HostCookie.SESSION.write(call.exchange(), "", Duration.ZERO);
        call.exchange().respondEmpty(204);
    }

    /// Ends the session of the request's cookie, if there is one.
    void endSession(Exchange exchange) throws IOException {
        Optional<DaemonAddress> daemon = socket.withCookie(exchange);
        if (daemon.isEmpty()) {
            return;
        }
        try {
            var _ = SessionSocket.send(daemon.get(), "DELETE", "/panal/session");
        } catch (RefusedException refused) {
            if (refused.status() != 401) {
                throw refused;
            }
        }
    }
}
