package io.panal.core.store;

import io.panal.api.model.Credential;
import io.panal.api.model.Dashboard;
import io.panal.api.model.Id;
import io.panal.api.model.User;
import io.panal.api.model.UserCredentials;
import java.time.Instant;
import java.util.Optional;

/// Finds the user of a key, a credential or an account in the cluster's state.
public record SignIns(View view) {

    /// Returns the user whose client key or enrolled key has this fingerprint, even if the user was removed or
    /// the key has expired.
    public Optional<User> userWithKey(String fingerprint) {
        return view.users().lookUp(Indexes.BY_KEY, fingerprint).stream()
                .findFirst()
                .or(() -> userWithCredential(fingerprint)
                        .filter(user -> credentialsOf(user.id())
                                .find(Credential.EnrolledKey.class, fingerprint)
                                .isPresent()));
    }

    /// Returns the user who has a stored credential with this [Credential#lookupKey], valid or not.
    public Optional<User> userWithCredential(String lookupKey) {
        return view.table(Kind.USER_CREDENTIALS).lookUp(Indexes.BY_KEY, lookupKey).stream()
                .findFirst()
                .flatMap(credentials -> view.users().find(credentials.user()));
    }

    /// Returns the user who stands for this account at an OIDC provider; empty if unknown or removed.
    public Optional<User> userWithIdentity(User.Identity identity) {
        return view.users().lookUp(Indexes.BY_IDENTITY, Indexes.identityKey(identity)).stream()
                .findFirst();
    }

    /// Returns a user's credentials, without the links and sessions of an earlier epoch. Some may have expired.
    public UserCredentials credentialsOf(Id<User> user) {
        UserCredentials none = UserCredentials.none(user);
        return view.table(Kind.USER_CREDENTIALS).find(none.id()).orElse(none).inEpoch(signInEpoch());
    }

    /// Returns the credential with this type and lookup key, if both the credential and its user are valid.
    public <T extends Credential> Optional<T> findValidCredential(Class<T> type, String lookupKey, Instant now) {
        return userWithCredential(lookupKey)
                .filter(user -> user.refusal(now).isEmpty())
                .flatMap(user -> credentialsOf(user.id()).find(type, lookupKey))
                .filter(credential -> credential.expiresAt().isAfter(now));
    }

    /// Returns whether any user has answered this challenge.
    public boolean isSpent(UserCredentials.Challenge challenge) {
        return !view.table(Kind.USER_CREDENTIALS)
                .lookUp(Indexes.BY_CHALLENGE, challenge.nonce())
                .isEmpty();
    }

    /// Returns the dashboard's epoch, with which all links and sessions end; empty if no dashboard is served.
    public String signInEpoch() {
        return view.dashboard().map(Dashboard::epoch).orElse("");
    }
}
