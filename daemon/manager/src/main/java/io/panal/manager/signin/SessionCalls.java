package io.panal.manager.signin;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.panal.api.Hashes;
import io.panal.api.model.Credential;
import io.panal.api.model.Credential.BrowserSession;
import io.panal.api.model.Credential.Link;
import io.panal.api.model.Credential.Passkey;
import io.panal.api.model.Dashboard;
import io.panal.api.model.IdentityProvider;
import io.panal.api.model.User;
import io.panal.api.model.UserCredentials;
import io.panal.api.reason.AccessText;
import io.panal.api.reason.RightsText;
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
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/// Handles the endpoints for sign-in links and sessions, and those with which administrators revoke credentials.
public record SessionCalls(Sessions sessions, AnonymousBudget anonymous) {
    /// The part of a credential that the API reveals.
    ///
    /// @param name the name of a passkey or key, or the method of a session
    private record Summary(
            @JsonProperty("Id") String id, String type, String name, Instant createdAt, Optional<Instant> expiresAt) {
        Summary(Credential credential, String type, String name) {
            this(
                    credential.id(),
                    type,
                    name,
                    credential.createdAt(),
                    Optional.of(credential.expiresAt()).filter(User.Key.NEVER::isAfter));
        }

        static Summary of(Credential credential) {
            return switch (credential) {
                case Link link -> new Summary(link, "link", "");
                case BrowserSession session ->
                    new Summary(session, "session", session.method().word());
                case Passkey passkey -> new Summary(passkey, "passkey", passkey.name());
                case Credential.EnrolledKey key -> new Summary(key, "key", key.name());
            };
        }
    }

    /// Registers the endpoints of this package.
    public void routes(Router router) {
        router.on("GET", "/panal/sign-in", this::listWays)
                .on("POST", "/panal/sign-in/link", this::redeemLink)
                .on("GET", "/panal/session", this::inspectSession)
                .on("DELETE", "/panal/session", this::signOut)
                .on("POST", "/panal/users/{name}/link", this::createLink)
                .on("GET", "/panal/users/{name}/credentials", this::listCredentials)
                .on("POST", "/panal/users/{name}/revoke", this::revoke);
        new PasskeyCalls(sessions, anonymous).routes(router);
        new KeyCalls(sessions, anonymous).routes(router);
    }

    private void listWays(Call call) throws IOException {
        View view = anonymous.fetchView();
        Dashboard _ = Sessions.requireDashboard(view);
        Sessions.respond(
                call,
                Map.of(
                        "Provider",
                        view.identityProvider()
                                .map(IdentityProvider::displayName)
                                .orElse("")));
    }

    /// Opens a session for a link's token. With `UserId`, another user's link is refused, and stays unused.
    private void redeemLink(Call call) throws IOException {
        Caller.current().recordSignInAttempt(Credential.Method.LINK);
        JsonNode body = Sessions.readBody(call);
        String hash = Hashes.hex(body.path("Token").stringValueOpt().orElse(""));
        View view = anonymous.fetchViewFor(Link.class, hash);
        if (view.signIns().findValidCredential(Link.class, hash, Instant.now()).isEmpty()) {
            throw new HttpRefusal(401, CredentialControl.INVALID_LINK);
        }
        User user = view.signIns().userWithCredential(hash).orElseThrow();
        if (!body.path("UserId").stringValue(user.id().value()).equals(user.id().value())) {
            throw new HttpRefusal(403, AccessText.LINK_OF_OTHER_USER.format());
        }
        sessions.open(call, user, new CredentialChange.Proof.OfLink(hash), view);
    }

    private void inspectSession(Call call) throws IOException {
        BrowserSession session = Sessions.requireSession();
        User user = Caller.current().user().orElseThrow();
        UserCredentials credentials = sessions.fetchView().signIns().credentialsOf(user.id());
        Sessions.respond(
                call,
                Map.of(
                        "User",
                        user.name(),
                        "UserId",
                        user.id().value(),
                        "Method",
                        session.method().word(),
                        "SignedInAt",
                        session.createdAt(),
                        "ExpiresAt",
                        session.expiresAt(),
                        "IsRecent",
                        session.isRecent(Instant.now()),
                        "MayAddPasskey",
                        CredentialControl.refusalToEnrol(user, session, credentials, Passkey.class)
                                .isEmpty(),
                        "Keys",
                        credentials.withoutExpired(Instant.now()).ofType(Credential.EnrolledKey.class).stream()
                                .map(Summary::of)
                                .toList(),
                        "Passkeys",
                        credentials.ofType(Passkey.class).stream()
                                .map(Summary::of)
                                .toList()));
    }

    private void signOut(Call call) throws IOException {
        var revoke =
                new CredentialChange.Revoke(List.of(Sessions.requireSession().id()), Optional.empty());
        View _ = sessions.change(Caller.current().user().orElseThrow(), revoke, List.of());
        call.exchange().respondEmpty(204);
    }

    private void createLink(Call call) throws IOException {
        Caller caller = Caller.current();
        boolean isForCaller = caller.user().map(User::name).equals(Optional.of(call.name("name")));
        Optional<String> requestingKey = isForCaller ? caller.keyFingerprint() : Optional.empty();
        // A session that could make links would never have to end.
        if (Caller.isLimited() && requestingKey.isEmpty()) {
            throw new HttpRefusal(403, RightsText.LINK_NEEDS_ADMINISTRATOR.format(caller.name()));
        }
        Duration lifetime = parseLifetime(call);
        View view = sessions.fetchView();
        User user = requireUser(call, view);
        Dashboard _ = Sessions.requireDashboard(view);
        String token = Sessions.createToken();
        String hash = Hashes.hex(token);
        View changed = sessions.change(user, new CredentialChange.AddLink(hash, lifetime, requestingKey), List.of());
        Link link = changed.signIns()
                .credentialsOf(user.id())
                .find(Link.class, hash)
                .orElseThrow(() -> new HttpRefusal(409, RightsText.LINK_REVOKED_AT_ONCE.format()));
        Sessions.respond(
                call,
                Map.of(
                        "Url",
                        Sessions.requireDashboard(changed).origin() + "/sign-in#link=" + token,
                        "ExpiresAt",
                        link.expiresAt()));
    }

    private static Duration parseLifetime(Call call) throws HttpRefusal {
        String seconds = call.query().text("expires");
        if (seconds.isEmpty()) {
            return Link.LIFETIME;
        }
        if (!seconds.matches("[1-9][0-9]{0,8}") || Long.parseLong(seconds) > Link.LIFETIME_MAX.toSeconds()) {
            throw new HttpRefusal(400, RightsText.LINK_VALIDITY.format());
        }
        return Duration.ofSeconds(Long.parseLong(seconds));
    }

    private void listCredentials(Call call) throws IOException {
        View view = sessions.fetchView();
        Sessions.respond(call, summarize(requireUser(call, view), view));
    }

    /// Revokes the credentials that the query names, and responds with all that have ended.
    private void revoke(Call call) throws IOException {
        View view = sessions.fetchView();
        User user = requireUser(call, view);
        List<String> ids = call.query().all("id").stream()
                .flatMap(list -> Stream.of(list.split(",", -1)))
                .filter(id -> !id.isEmpty())
                .distinct()
                .toList();
        if (call.query().isSet("all") != ids.isEmpty()) {
            throw new HttpRefusal(
                    400, "name either the IDs that `panal user credentials %s` lists, or --all".formatted(user.name()));
        }
        List<Summary> before = summarize(user, view);
        for (String id : ids) {
            if (before.stream().noneMatch(credential -> credential.id().equals(id))) {
                throw new HttpRefusal(404, AccessText.NO_CREDENTIAL.format(user.name(), Printable.line(id, 64)));
            }
        }
        CredentialChange change =
                ids.isEmpty() ? new CredentialChange.RevokeAll() : new CredentialChange.Revoke(ids, Optional.empty());
        View changed = sessions.change(user, change, ids);
        List<Summary> revoked = new ArrayList<>(before);
        revoked.removeAll(summarize(user, changed));
        if (ids.isEmpty() && user.hasKey()) {
            if (changed.users().find(user.id()).filter(User::hasKey).isPresent()) {
                throw new HttpRefusal(409, RightsText.KEY_FILE_STILL_WORKS.format(user.name()));
            }
            String id = user.key().fingerprint().substring(0, Credential.ID_LENGTH);
            revoked.add(new Summary(id, "key-file", "", user.meta().createdAt(), Optional.empty()));
        }
        Sessions.respond(call, Map.of("Revoked", revoked));
    }

    private static List<Summary> summarize(User user, View view) {
        return view.signIns().credentialsOf(user.id()).withoutExpired(Instant.now()).all().stream()
                .map(Summary::of)
                .toList();
    }

    private static User requireUser(Call call, View view) throws HttpRefusal {
        return view.userNamed(call.name("name"))
                .orElseThrow(() -> new HttpRefusal(404, AccessText.USER_NOT_FOUND.format(call.name("name"))));
    }
}
