package io.panal.manager.signin;

import io.panal.api.model.Credential;
import io.panal.api.model.Credential.EnrolledKey;
import io.panal.api.model.User;
import io.panal.api.model.UserAuthority;
import io.panal.api.request.LoginCodes;
import io.panal.api.text.Printable;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.CredentialChange;
import io.panal.core.store.View;
import io.panal.gate.AnonymousBudget;
import io.panal.gate.Caller;
import io.panal.gate.UserPort;
import io.panal.http.Call;
import io.panal.http.HttpRefusal;
import io.panal.http.Router;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import tools.jackson.databind.JsonNode;

/// Handles the endpoints of `panal login`: a browser enrols a laptop's key, for which the laptop polls.
public record KeyCalls(Sessions sessions, AnonymousBudget anonymous) {
    /// The lifetime of a local user's key.
    private static final Duration LIFETIME = Duration.ofDays(90);

    private static final int NAME_CHARACTERS_MAX = 64;

    /// Registers the endpoints.
    public void routes(Router router) {
        router.on("GET", "/panal/sign-in/key", this::reportEnrolment)
                .on("POST", "/panal/keys", this::enrol)
                .on("DELETE", "/panal/keys/{name}", this::remove);
    }

    /// Tells a laptop whether its key is enrolled, and then how to reach the port for users.
    private void reportEnrolment(Call call) throws IOException {
        View view = anonymous.fetchView();
        Optional<UserAuthority> ca = view.signIns()
                .findValidCredential(EnrolledKey.class, call.query().text("fingerprint"), Instant.now())
                .flatMap(_ -> view.userCa());
        Sessions.respond(
                call,
                ca.isEmpty()
                        ? Map.of("IsEnrolled", false)
                        : Map.of("IsEnrolled", true, "Certificate", ca.get().certificate(), "Port", User.PORT));
    }

    private void enrol(Call call) throws IOException {
        Credential.BrowserSession session = Sessions.requireSession();
        User user = Caller.current().user().orElseThrow();
        JsonNode body = Sessions.readBody(call);
        String fingerprint = body.path("Fingerprint").stringValue("");
        if (!fingerprint.matches("[0-9a-f]{64}")
                || !LoginCodes.isValid(body.path("Code").stringValue(""), fingerprint)) {
            throw new HttpRefusal(
                    400, "this code does not belong to this link: use both as `panal login` has printed them");
        }
        Instant now = Instant.now();
        // The key of a provider's account shares the lease of its sessions.
        Instant end = user.identity().isPresent()
                ? session.expiresAt()
                : Collections.min(List.of(now.plus(LIFETIME), user.key().expiresAt()));
        String name = Printable.line(body.path("Name").stringValue("").strip(), NAME_CHARACTERS_MAX);
        var key = new EnrolledKey(fingerprint, name, now, end.truncatedTo(ChronoUnit.SECONDS));
        openUserPort(sessions.fetchView());
        View _ = sessions.change(user, new CredentialChange.AddKey(session.lookupKey(), key), List.of(key.id()));
        Sessions.respond(call, Map.of("Id", key.id(), "ExpiresAt", key.expiresAt()));
    }

    /// Has the managers serve the port for users with a certificate for the dashboard's name.
    private void openUserPort(View view) throws IOException {
        String host = Sessions.requireDashboard(view).name();
        if (view.userCa().filter(ca -> ca.hosts().contains(host)).isEmpty()) {
            View _ = sessions.submit(new Command.PutUserAuthority(UserPort.createCa(List.of(host)), Optional.empty()));
        }
    }

    /// Revokes one of the caller's keys, by its id or its whole fingerprint.
    private void remove(Call call) throws IOException {
        User user = Caller.current()
                .user()
                .orElseThrow(() -> new HttpRefusal(400, "only a user has keys: see `panal user revoke`"));
        List<String> ids = sessions.fetchView().signIns().credentialsOf(user.id()).ofType(EnrolledKey.class).stream()
                .filter(key -> List.of(key.id(), key.lookupKey()).contains(call.name("name")))
                .map(EnrolledKey::id)
                .toList();
        if (ids.isEmpty()) {
            throw new HttpRefusal(404, "user %s has no such key".formatted(user.name()));
        }
        View _ = sessions.change(user, new CredentialChange.Revoke(ids, Optional.empty()), ids);
        call.exchange().respondEmpty(204);
    }
}
