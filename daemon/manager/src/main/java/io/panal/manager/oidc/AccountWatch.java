package io.panal.manager.oidc;

import static java.lang.System.Logger.Level.INFO;

import io.panal.api.model.Credential;
import io.panal.api.model.Credential.BrowserSession;
import io.panal.api.model.Credential.EnrolledKey;
import io.panal.api.model.IdentityProvider;
import io.panal.api.model.User;
import io.panal.api.model.UserCredentials;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.CredentialChange;
import io.panal.core.manager.control.MixedReleases;
import io.panal.core.store.View;
import io.panal.manager.signin.Sessions;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Asks the provider every few minutes whether the account of one sign-in is still there, and in which groups.
///
/// The refresh token is only in this manager's memory. Without a watch, the session's lease runs out.
final class AccountWatch implements Runnable {
    private static final System.Logger LOG = System.getLogger(AccountWatch.class.getName());
    private static final Duration INTERVAL_MAX = Duration.ofMinutes(5);
    private static final Duration INTERVAL_MIN = Duration.ofSeconds(2);

    private final Sessions sessions;
    private final Clients clients;
    private final SignIn signIn;
    private final Instant latestEnd = Instant.now().plus(BrowserSession.LIFETIME);
    private OidcClient.Renewal renewal;

    /// Makes the client for one exchange with the provider.
    interface Clients {
        OidcClient connect(IdentityProvider provider) throws IOException, InterruptedException;
    }

    /// The session that a provider's account has opened.
    record SignIn(IdentityProvider provider, User user, BrowserSession session) {}

    AccountWatch(Sessions sessions, Clients clients, SignIn signIn, OidcClient.Renewal renewal) {
        this.sessions = sessions;
        this.clients = clients;
        this.signIn = signIn;
        this.renewal = renewal;
    }

    @Override
    public void run() {
        try {
            do {
                Duration lifetime = renewal.accessLifetime().isPositive() ? renewal.accessLifetime() : INTERVAL_MAX;
                Thread.sleep(Math.clamp(lifetime.toMillis(), INTERVAL_MIN.toMillis(), INTERVAL_MAX.toMillis()));
            } while (Instant.now().isBefore(latestEnd) && tryCheck());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private boolean tryCheck() throws InterruptedException {
        try {
            return check();
        } catch (IOException failed) {
            LOG.log(
                    INFO,
                    () -> "could not confirm an account, will try again user=%s reason=%s"
                            .formatted(signIn.user().name(), failed.getMessage()));
            return true;
        }
    }

    /// Prolongs or ends the session, and returns whether anything is left to watch.
    private boolean check() throws IOException, InterruptedException {
        View view = sessions.fetchViewWithoutCaller();
        UserCredentials valid = view.signIns().credentialsOf(signIn.user().id()).withoutExpired(Instant.now());
        boolean hasSession =
                valid.find(BrowserSession.class, signIn.session().lookupKey()).isPresent();
        // A key outlasts a browser that signs out, and a later session takes over its watch.
        boolean hasOnlyKeys = valid.ofType(BrowserSession.class).isEmpty()
                && !valid.ofType(EnrolledKey.class).isEmpty();
        Optional<IdentityProvider> provider = view.identityProvider().filter(signIn.provider()::hasSameGroups);
        if (provider.isEmpty() || !(hasSession || hasOnlyKeys)) {
            return false;
        }
        OidcClient client = clients.connect(provider.get());
        Optional<OidcClient.Refreshed> refreshed = client.refresh(renewal);
        if (refreshed.isEmpty()) {
            revoke();
            return false;
        }
        renewal = refreshed.get().renewal();
        Optional<OidcClient.Identity> person = client.identify(refreshed.get());
        if (person.isPresent()) {
            syncGroups(provider.get(), person.get(), view);
        }
        var prolong = new CredentialChange.Prolong(signIn.session().lookupKey(), latestEnd);
        if (MixedReleases.checkSupported(prolong, view).isEmpty()) {
            View _ = sessions.submit(new Command.ChangeCredentials(signIn.user().id(), prolong));
        }
        return true;
    }

    private void syncGroups(IdentityProvider provider, OidcClient.Identity person, View view) throws IOException {
        var identity =
                new User.Identity(provider.issuer(), person.subject(), provider.findMappedGroups(person.groups()));
        Optional<User.Identity> stored = view.users().find(signIn.user().id()).flatMap(User::identity);
        if (stored.filter(identity::isSameAccount).isEmpty()) {
            throw new IOException("the provider has described another account");
        }
        if (!stored.get().equals(identity)) {
            View _ = sessions.submit(
                    new Command.SyncAccount(identity, signIn.user().name()));
        }
    }

    /// Ends the session, and with the last session the keys. Some providers withdraw a token at the next sign-in.
    private void revoke() throws IOException {
        UserCredentials valid = sessions.fetchViewWithoutCaller()
                .signIns()
                .credentialsOf(signIn.user().id())
                .withoutExpired(Instant.now());
        List<String> ids = new ArrayList<>(List.of(signIn.session().id()));
        if (valid.ofType(BrowserSession.class).stream().map(Credential::id).allMatch(ids::contains)) {
            valid.ofType(EnrolledKey.class).forEach(key -> ids.add(key.id()));
        }
        View _ = sessions.submit(
                new Command.ChangeCredentials(signIn.user().id(), new CredentialChange.Revoke(ids, Optional.empty())));
        LOG.log(
                INFO,
                () -> "session ended, because the OIDC provider no longer confirms it user="
                        + signIn.user().name());
    }
}
