package io.panal.core.manager.control;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.panal.api.codec.Since;
import io.panal.api.model.Credential;
import io.panal.api.model.UserCredentials.Challenge;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// A change of one user's credentials. The sender has verified all signatures, and passes only hashes of tokens.
@JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, include = JsonTypeInfo.As.WRAPPER_OBJECT)
public sealed interface CredentialChange {
    /// Stores a sign-in link.
    ///
    /// @param requestingKey the fingerprint of the user's key, if the user requests the link with that key
    record AddLink(String hash, Duration lifetime, Optional<String> requestingKey) implements CredentialChange {}

    /// Opens a session, and uses up the proof.
    ///
    /// @param epoch the dashboard's epoch in which the proof was verified
    record OpenSession(String hash, String epoch, Proof proof) implements CredentialChange {}

    /// Stores a passkey, if the requesting session still exists and may enrol.
    record AddPasskey(String sessionHash, Credential.Passkey passkey, Challenge challenge)
            implements CredentialChange {}

    /// Stores a laptop's key, if the requesting session still exists and may enrol.
    record AddKey(String sessionHash, Credential.EnrolledKey key) implements CredentialChange {}

    /// Deletes the credentials with these ids, and the links and sessions that stem from them.
    ///
    /// @param keptSessionId the id of the requesting session, if it stays although its passkey goes
    record Revoke(List<String> ids, Optional<String> keptSessionId) implements CredentialChange {
        public Revoke {
            ids = List.copyOf(ids);
        }
    }

    /// Deletes all links, sessions, passkeys and enrolled keys, and the user's own key.
    record RevokeAll() implements CredentialChange {}

    /// Renews the lease of an OIDC session and of the user's enrolled keys. What has ended does not return.
    @Since("0.5.0")
    record Prolong(String sessionHash, Instant latestEnd) implements CredentialChange {}

    /// The evidence with which a user signs in.
    @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, include = JsonTypeInfo.As.WRAPPER_OBJECT)
    sealed interface Proof {
        /// The browser has presented the token of a link.
        record OfLink(String hash) implements Proof {}

        /// A passkey has signed a challenge.
        record OfPasskey(String credentialId, long signCount, Challenge challenge) implements Proof {}

        /// The OIDC provider has issued an ID token for a challenge.
        ///
        /// @param authenticatedAt when the provider authenticated the user
        record OfProvider(Challenge challenge, Instant authenticatedAt) implements Proof {}
    }
}
