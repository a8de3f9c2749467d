package io.panal.web.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.panal.api.model.Credential;
import io.panal.client.engine.DaemonAddress;
import io.panal.client.engine.RefusedException;
import io.panal.client.json.Json;
import io.panal.client.json.JsonObject;
import io.panal.http.Call;
import io.panal.http.Exchange;
import io.panal.http.HttpRefusal;
import io.panal.http.Router;
import io.panal.web.http.HostCookie;
import io.panal.web.http.JsonRecords;
import java.io.IOException;
import java.net.URLEncoder;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/// The HTTP endpoints by which a browser signs in and out. The daemon decides; these endpoints only move the
/// session's token into a cookie, so that no script sees the token.
record SignInRoutes(SessionSocket socket) implements RouteGroup {
    /// Limits the body from a client that has not signed in. A passkey's response has about 1 KiB.
    private static final int BODY_BYTES_MAX = 8 << 10;
    /// The cookie that binds a sign-in at the OIDC provider to the browser that has begun it.
    private static final HostCookie OIDC_ATTEMPT = new HostCookie("panal-oidc", "Lax");

    @Override
    public void register(Router router) {
        router.on("GET", "/api/sign-in", this::relay)
                .on("POST", "/api/sign-in/passkey/options", this::relay)
                .on("POST", "/api/sign-in/passkey", this::signIn)
                .on("POST", "/api/sign-in/link", this::signIn)
                .on("POST", "/api/sign-in/oidc/begin", this::beginOidc)
                .on("POST", "/api/sign-in/oidc", this::finishOidc)
                .on("GET", "/api/sign-in/key", this::reportEnrolment)
                .on("DELETE", "/api/sign-in", this::signOut);
    }

    /// Responds with the daemon's response to the same request.
    private void relay(Call call) throws IOException {
        JsonRecords.respond(call.exchange(), 200, forward(call).map());
    }

    /// Sends the request to the daemon's route of the same name, without a token.
    private JsonObject forward(Call call) throws IOException {
        Exchange exchange = call.exchange();
        String target = "/panal" + call.path().substring("/api".length());
        return SessionSocket.send(socket.anonymous(exchange), exchange.method(), target, readBody(exchange));
    }

    private static byte[] readBody(Exchange exchange) throws IOException {
        byte[] body = exchange.body().readNBytes(BODY_BYTES_MAX + 1);
        if (body.length > BODY_BYTES_MAX) {
            throw new HttpRefusal(413, "a request to sign in has at most %d bytes".formatted(BODY_BYTES_MAX));
        }
        return body;
    }

    /// Responds with the provider's URL, and keeps the attempt's secret in a cookie.
    private void beginOidc(Call call) throws IOException {
        JsonObject attempt = forward(call);
        OIDC_ATTEMPT.write(call.exchange(), attempt.text("Secret"), Duration.ofSeconds(attempt.number("Seconds")));
        JsonRecords.respond(call.exchange(), 200, Map.of("Url", attempt.text("Url")));
    }

    /// Sends the provider's response to the daemon, with the secret of the browser's cookie.
    private void finishOidc(Call call) throws IOException {
        Exchange exchange = call.exchange();
        byte[] body = readBody(exchange);
        JsonObject response;
        try {
            response = JsonObject.of(Json.read(body))
                    .put("Secret", OIDC_ATTEMPT.read(exchange).orElse(""));
        } catch (IOException _) {
            throw new HttpRefusal(400, "the body is not valid JSON");
        }
        adoptSession(
                call,
                SessionSocket.send(
                        socket.anonymous(exchange),
                        "POST",
                        "/panal/sign-in/oidc",
                        Json.compact(response.map()).getBytes(UTF_8)));
    }

    /// Tells `panal login` whether its key is enrolled.
    private void reportEnrolment(Call call) throws IOException {
        String target = "/panal/sign-in/key?fingerprint="
                + URLEncoder.encode(call.query().text("fingerprint"), UTF_8);
        JsonRecords.respond(
                call.exchange(),
                200,
                SessionSocket.send(socket.anonymous(call.exchange()), "GET", target)
                        .map());
    }

    private void signIn(Call call) throws IOException {
        adoptSession(call, forward(call));
    }

    /// Gives the browser its new session, and ends its previous session, which nobody could sign out any more.
    private void adoptSession(Call call, JsonObject session) throws IOException {
        writeCookie(call.exchange(), session);
        call.exchange().setDisconnectListener(() -> {});
        JsonRecords.respond(call.exchange(), 200, Map.of("User", session.text("User")));
        // The browser must have the new cookie before its streams end and reconnect.
        endSession(call.exchange());
    }

    /// Puts the token of a session that the daemon has just started into the response's cookie.
    static void writeCookie(Exchange exchange, JsonObject session) {
        // The daemon decides when a session ends, and prolongs those of an OIDC provider.
        HostCookie.SESSION.write(exchange, session.text("Token"), Credential.BrowserSession.LIFETIME);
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
