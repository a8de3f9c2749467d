package io.panal.manager.signin;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.panal.api.codec.Codec;
import io.panal.api.model.Credential;
import io.panal.api.model.Credential.BrowserSession;
import io.panal.api.model.Credential.Passkey;
import io.panal.api.model.Dashboard;
import io.panal.api.model.User;
import io.panal.api.model.UserCredentials;
import io.panal.api.model.UserCredentials.Challenge;
import io.panal.api.text.Printable;
import io.panal.core.manager.control.CredentialChange;
import io.panal.core.manager.control.CredentialControl;
import io.panal.core.store.View;
import io.panal.gate.AnonymousBudget;
import io.panal.gate.Caller;
import io.panal.http.Call;
import io.panal.http.HttpRefusal;
import io.panal.http.Router;
import java.io.IOException;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import tools.jackson.databind.JsonNode;

/// Handles the endpoints that add and remove passkeys, and that sign in with one. Options and responses have the
/// JSON forms of WebAuthn Level 3.
record PasskeyCalls(Sessions sessions, AnonymousBudget anonymous) {
    /// The accepted COSE algorithms, in order of preference: ES256, EdDSA and RS256.
    static final List<Long> ALGORITHMS = List.of(-7L, -8L, -257L);

    /// The purpose of a challenge for signing in.
    private static final String SIGN_IN_PURPOSE = "use a passkey";
    /// Limits the length of a passkey's name.
    private static final int NAME_CHARACTERS_MAX = 64;

    void routes(Router router) {
        router.on("POST", "/panal/sign-in/passkey/options", this::beginSignIn)
                .on("POST", "/panal/sign-in/passkey", this::signIn)
                .on("POST", "/panal/passkeys/options", this::beginRegistration)
                .on("POST", "/panal/passkeys", this::register)
                .on("DELETE", "/panal/passkeys/{name}", this::remove);
    }

    private void beginSignIn(Call call) throws IOException {
        View view = anonymous.fetchView();
        Sessions.respond(
                call,
                Map.of(
                        "rpId", Sessions.requireDashboard(view).name(),
                        "challenge", encode(Challenges.issue(SIGN_IN_PURPOSE, view, Instant.now())),
                        "timeout", Challenges.LIFETIME.toMillis(),
                        "allowCredentials", List.of(),
                        "userVerification", "required"));
    }

    /// Verifies an assertion and opens a session. Only a known passkey with a valid challenge reaches the library.
    private void signIn(Call call) throws IOException {
        Caller.current().recordSignInAttempt(Credential.Method.PASSKEY);
        JsonNode response = Sessions.readBody(call);
        String challengeText = readChallenge(response);
        View view = anonymous.fetchView();
        Dashboard dashboard = Sessions.requireDashboard(view);
        Challenge challenge = Challenges.verify(challengeText, SIGN_IN_PURPOSE, view, Instant.now());
        String id = response.path("id").stringValueOpt().orElse("");
        Optional<String> handle = response.path("response").path("userHandle").stringValueOpt();
        Optional<User> user = view.signIns()
                .userWithCredential(id)
                .filter(owner -> handle.equals(Optional.of(encode(owner.id().value()))));
        Passkey passkey = user.flatMap(
                        owner -> view.signIns().credentialsOf(owner.id()).find(Passkey.class, id))
                .orElseThrow(() -> new HttpRefusal(401, CredentialControl.UNKNOWN_PASSKEY));
        long signCount = new PasskeyVerifier(dashboard, challengeText).verifyAssertion(response, passkey);
        Optional<String> refusal = user.orElseThrow().refusal(Instant.now());
        if (refusal.isPresent()) {
            throw new HttpRefusal(401, refusal.get());
        }
        sessions.open(call, user.orElseThrow(), new CredentialChange.Proof.OfPasskey(id, signCount, challenge), view);
    }

    private void beginRegistration(Call call) throws IOException {
        BrowserSession session = Sessions.requireSession();
        User user = Caller.current().user().orElseThrow();
        View view = sessions.fetchView();
        UserCredentials credentials = view.signIns().credentialsOf(user.id());
        // A later refusal would leave a useless passkey on the user's device.
        Optional<String> refusal = CredentialControl.refusalToEnrol(user, session, credentials, Passkey.class);
        if (refusal.isPresent()) {
            throw new HttpRefusal(403, refusal.get());
        }
        Sessions.respond(
                call,
                Map.of(
                        "rp", Map.of("id", Sessions.requireDashboard(view).name(), "name", "Panal"),
                        "user",
                                Map.of(
                                        "id",
                                        encode(user.id().value()),
                                        "name",
                                        user.name(),
                                        "displayName",
                                        user.name()),
                        "challenge", encode(Challenges.issue(registrationPurpose(user), view, Instant.now())),
                        "pubKeyCredParams",
                                ALGORITHMS.stream()
                                        .map(algorithm -> Map.of("type", "public-key", "alg", algorithm))
                                        .toList(),
                        "timeout", Challenges.LIFETIME.toMillis(),
                        "excludeCredentials",
                                credentials.ofType(Passkey.class).stream()
                                        .map(known -> Map.of("type", "public-key", "id", known.lookupKey()))
                                        .toList(),
                        "authenticatorSelection",
                                Map.of(
                                        "residentKey",
                                        "required",
                                        "requireResidentKey",
                                        true,
                                        "userVerification",
                                        "required"),
                        "attestation", "none"));
    }

    private void register(Call call) throws IOException {
        BrowserSession session = Sessions.requireSession();
        User user = Caller.current().user().orElseThrow();
        JsonNode response = Sessions.readBody(call);
        String challengeText = readChallenge(response);
        View view = sessions.fetchView();
        Challenge challenge;
        try {
            challenge = Challenges.verify(challengeText, registrationPurpose(user), view, Instant.now());
        } catch (HttpRefusal invalid) {
            // The page takes 401 for the end of the session.
            throw new HttpRefusal(400, invalid.message());
        }
        String name = Printable.line(call.query().text("name").strip(), NAME_CHARACTERS_MAX);
        Passkey passkey = new PasskeyVerifier(Sessions.requireDashboard(view), challengeText)
                .verifyRegistration(response, name.isEmpty() ? "passkey" : name);
        View _ = sessions.change(
                user, new CredentialChange.AddPasskey(session.lookupKey(), passkey, challenge), List.of(passkey.id()));
        Sessions.respond(call, Map.of("Id", passkey.id()));
    }

    /// Removes one of the caller's passkeys, and ends the other sessions that it has opened.
    private void remove(Call call) throws IOException {
        BrowserSession session = Sessions.requireSession();
        User user = Caller.current().user().orElseThrow();
        String id = call.name("name");
        if (sessions.fetchView().signIns().credentialsOf(user.id()).ofType(Passkey.class).stream()
                .noneMatch(passkey -> passkey.id().equals(id))) {
            throw new HttpRefusal(404, "passkey %.64s not found".formatted(id));
        }
        View _ =
                sessions.change(user, new CredentialChange.Revoke(List.of(id), Optional.of(session.id())), List.of(id));
        call.exchange().respondEmpty(204);
    }

    private static String registrationPurpose(User user) {
        return "add a passkey for " + user.id().value();
    }

    /// Returns the challenge that an authenticator's response claims to answer.
    private static String readChallenge(JsonNode response) throws HttpRefusal {
        try {
            JsonNode clientData =
                    Codec.JSON.parse(decode(response.path("response").path("clientDataJSON")));
            return new String(decode(clientData.path("challenge")), UTF_8);
        } catch (IllegalArgumentException | Codec.Malformed _) {
            throw new HttpRefusal(400, "the body is not the response of a passkey");
        }
    }

    /// Decodes a field in Base64url; a missing field has no bytes.
    static byte[] decode(JsonNode field) {
        return Base64.getUrlDecoder().decode(field.stringValueOpt().orElse(""));
    }

    private static String encode(String text) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(text.getBytes(UTF_8));
    }
}
