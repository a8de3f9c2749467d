package io.panal.manager.oidc;

import io.panal.api.model.Credential;
import io.panal.api.model.IdentityProvider;
import io.panal.api.model.User;
import io.panal.api.text.Printable;
import io.panal.core.engine.ChangedFields;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.CredentialChange;
import io.panal.core.store.View;
import io.panal.gate.AnonymousBudget;
import io.panal.gate.Caller;
import io.panal.http.Call;
import io.panal.http.HttpRefusal;
import io.panal.http.Router;
import io.panal.images.outside.OutboundSettings;
import io.panal.images.outside.WebClient;
import io.panal.kernel.time.Deadline;
import io.panal.manager.signin.Challenges;
import io.panal.manager.signin.Sessions;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import tools.jackson.databind.JsonNode;

/// Handles the endpoints with which a browser begins and finishes a sign-in at the provider. Thread-safe.
public final class OidcCalls implements AutoCloseable {
    /// The `max_age` of an ordinary sign-in. Any value obliges the provider to send `auth_time`.
    private static final Duration PROVIDER_SESSION_AGE_MAX = Duration.ofDays(30);
    /// How long the provider's metadata is used before it is fetched again.
    private static final Duration METADATA_LIFETIME = Duration.ofMinutes(1);

    private final Sessions sessions;
    private final AnonymousBudget anonymous;
    private final WebClient web = new WebClient(OutboundSettings.ofProcess(), ProviderConnection.TIMEOUT);
    private final ProviderQueue queue = new ProviderQueue(ProviderConnection.TIMEOUT);

    private final ExecutorService watches = Executors.newThreadPerTaskExecutor(
            Thread.ofVirtual().name("account-watch").factory());
    private volatile Optional<CachedMetadata> cache = Optional.empty();

    /// The provider's metadata, with the time until which it is used.
    private record CachedMetadata(ProviderMetadata metadata, Deadline expiry) {}

    /// A step of the code flow.
    private interface FlowStep<T> {
        T run(OidcClient client) throws HttpRefusal, InterruptedException;
    }

    /// Creates the endpoints. Nothing connects to the provider before the first sign-in.
    public OidcCalls(Sessions sessions, AnonymousBudget anonymous) {
        this.sessions = sessions;
        this.anonymous = anonymous;
    }

    /// Registers the endpoints.
    public void routes(Router router) {
        router.on("POST", "/panal/sign-in/oidc/begin", this::begin).on("POST", "/panal/sign-in/oidc", this::finish);
    }

    /// Responds with the provider's URL, and with the secret for the browser's cookie.
    private void begin(Call call) throws IOException, InterruptedException {
        // Half of the time remains for the action that needs the recent sign-in.
        Duration maxAge = mustBeRecent(Sessions.readBody(call))
                ? Credential.BrowserSession.RECENT.dividedBy(2)
                : PROVIDER_SESSION_AGE_MAX;
        View view = anonymous.fetchView();
        IdentityProvider provider = requireProvider(view);
        OidcAttempt attempt = createAttempt(Challenges.issue(purposeOf(provider), view, Instant.now()), view);
        String url = runStep(provider, client -> client.authorizationUrl(attempt, maxAge));
        Sessions.respond(
                call, Map.of("Url", url, "Secret", attempt.secret(), "Seconds", Challenges.LIFETIME.toSeconds()));
    }

    /// Exchanges the provider's code for a session.
    private void finish(Call call) throws IOException, InterruptedException {
        Caller.current().recordSignInAttempt(Credential.Method.OIDC);
        JsonNode body = Sessions.readBody(call);
        View view = anonymous.fetchView();
        IdentityProvider provider = requireProvider(view);
        OidcAttempt attempt = createAttempt(body.path("Secret").stringValue(""), view);
        var challenge = Challenges.verify(attempt.secret(), purposeOf(provider), view, Instant.now());
        if (!attempt.hasState(body.path("State").stringValue(""))) {
            throw new HttpRefusal(401, "this sign-in began in another browser or tab: begin again");
        }
        String error = body.path("Error").stringValue("");
        if (!error.isEmpty()) {
            throw new HttpRefusal(
                    401,
                    "the OIDC provider has not signed you in (%s): %s"
                            .formatted(Printable.line(error, 200), findRemedy(error)));
        }
        OidcClient.SignIn signIn = runStep(
                provider, client -> client.redeem(attempt, body.path("Code").stringValue("")));
        OidcClient.Identity person = signIn.person();
        User user = syncUser(person, provider, view);
        Instant authenticatedAt = findAuthenticationTime(person, provider, mustBeRecent(body));
        Credential.BrowserSession session =
                sessions.open(call, user, new CredentialChange.Proof.OfProvider(challenge, authenticatedAt), view);
        signIn.renewal()
                .ifPresent(renewal -> watches.execute(new AccountWatch(
                        sessions, this::connect, new AccountWatch.SignIn(provider, user, session), renewal)));
    }

    /// Returns the remedy for an error of the authorization endpoint (RFC 6749, 4.1.2.1).
    private static String findRemedy(String error) {
        return switch (error.replaceFirst("(?s):.*", "")) {
            case "invalid_scope" -> "an administrator can allow the client these scopes there, or change --oidc-scopes";
            case "access_denied" -> "try again, or have an administrator allow your account this application there";
            case "unauthorized_client", "unsupported_response_type" ->
                "an administrator must allow the client the authorization code flow there";
            default -> "try again, or have an administrator read the provider's log";
        };
    }

    /// Returns the time from which the session counts as recent. Without `auth_time` it is not recent, because
    /// the browser can have removed `max_age` from the URL.
    private static Instant findAuthenticationTime(
            OidcClient.Identity person, IdentityProvider provider, boolean mustBeRecent) throws HttpRefusal {
        Instant now = Instant.now();
        Instant stale = now.minus(Credential.BrowserSession.RECENT);
        Instant time =
                provider.ignoresAuthTime() ? now : person.authenticatedAt().orElse(stale);
        if (mustBeRecent && !time.isAfter(stale)) {
            throw new HttpRefusal(
                    401,
                    "the OIDC provider has not confirmed a recent sign-in: if it ignores max_age, an administrator can add --oidc-ignore-auth-time");
        }
        return time;
    }

    /// Has the leader apply the account's present groups, and returns its user.
    ///
    /// @throws HttpRefusal 403 if the account has no role, or its user was removed
    private User syncUser(OidcClient.Identity person, IdentityProvider provider, View view) throws IOException {
        var identity =
                new User.Identity(provider.issuer(), person.subject(), provider.findMappedGroups(person.groups()));
        String name = Printable.line(person.name(), 100);
        Optional<User> user = view.signIns().userWithIdentity(identity);
        Caller.current()
                .recordSubmission(
                        new ChangedFields(user.map(User::name).orElse("oidc:" + person.subject()), "", List.of()));
        List<String> storedGroups =
                user.flatMap(User::identity).map(User.Identity::groups).orElse(List.of());
        if (!storedGroups.equals(identity.groups())) {
            user = sessions.submit(new Command.SyncAccount(identity, name))
                    .signIns()
                    .userWithIdentity(identity);
        }
        return user.orElseThrow(
                () -> new HttpRefusal(403, "your account has no role here, because " + person.missingRole()));
    }

    /// Runs a step within the limits of time and concurrency.
    private <T> T runStep(IdentityProvider provider, FlowStep<T> step) throws HttpRefusal, InterruptedException {
        try (var _ = queue.acquire(Caller.current().source())) {
            return step.run(connect(provider));
        }
    }

    private OidcClient connect(IdentityProvider provider) throws HttpRefusal, InterruptedException {
        var connection = new ProviderConnection(web, ProviderConnection.TIMEOUT);
        return new OidcClient(provider, fetchMetadata(provider.issuer(), connection), connection);
    }

    private ProviderMetadata fetchMetadata(String issuer, ProviderConnection connection)
            throws HttpRefusal, InterruptedException {
        Optional<CachedMetadata> current = cache.filter(cached ->
                cached.metadata().issuer().equals(issuer) && !cached.expiry().isOver());
        if (current.isPresent()) {
            return current.get().metadata();
        }
        ProviderMetadata metadata = ProviderMetadata.discover(issuer, connection);
        cache = Optional.of(new CachedMetadata(metadata, Deadline.after(METADATA_LIFETIME)));
        return metadata;
    }

    private static boolean mustBeRecent(JsonNode body) {
        return body.path("MustBeRecent").booleanValue(false);
    }

    /// Returns the purpose of an attempt's challenge, so that one provider's code never goes to its successor.
    private static String purposeOf(IdentityProvider provider) {
        return "oidc " + provider.issuer();
    }

    private static OidcAttempt createAttempt(String secret, View view) throws HttpRefusal {
        return new OidcAttempt(secret, Sessions.requireDashboard(view).origin() + IdentityProvider.REDIRECT_PATH);
    }

    private static IdentityProvider requireProvider(View view) throws HttpRefusal {
        return view.identityProvider()
                .orElseThrow(() ->
                        new HttpRefusal(409, "this swarm has no OIDC provider: sign in with a passkey or a link"));
    }

    /// Ends the watches of accounts, whose sessions then run out.
    @Override
    public void close() {
        var _ = watches.shutdownNow();
    }
}
