package io.panal.api.model;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.panal.api.Hashes;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;

/// A means by which a [User] is authenticated, in addition to the key that an administrator has made. No credential
/// contains a secret: a token is stored as a hash.
@JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, include = JsonTypeInfo.As.WRAPPER_OBJECT)
public sealed interface Credential {
    /// The number of hexadecimal digits in the id of a credential.
    int ID_LENGTH = 12;

    /// Returns the value by which a request finds this credential. The value is unique in the swarm.
    String lookupKey();

    /// Returns when this credential was made; for a session, when the user was authenticated.
    Instant createdAt();

    /// Returns when this credential ends; [User.Key#NEVER] if only the end of the user ends it.
    Instant expiresAt();

    /// Returns the short id for lists and audit lines, which does not reveal the hash of a token.
    default String id() {
        return Hashes.hex(lookupKey()).substring(0, ID_LENGTH);
    }

    /// Returns the id of the passkey or enrolled key whose revocation also ends this credential; empty for none.
    default String parentId() {
        return "";
    }

    /// The way in which a user has signed in.
    enum Method {
        LINK,
        PASSKEY,
        OIDC;

        /// Returns the name in the API and in the audit log, such as `passkey`.
        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /// A sign-in link that has not been used yet.
    ///
    /// @param lookupKey the SHA-256 of the link's token, in hex
    /// @param parentId the id of the user's enrolled key that requested the link; otherwise empty
    record Link(String lookupKey, Instant createdAt, Instant expiresAt, String parentId) implements Credential {
        /// The default lifetime of a link.
        public static final Duration LIFETIME = Duration.ofMinutes(10);
        /// The longest lifetime of a link.
        public static final Duration LIFETIME_MAX = Duration.ofDays(1);
    }

    /// The session of a browser that has signed in.
    ///
    /// @param lookupKey the SHA-256 of the session's token, in hex
    /// @param parentId the id of the passkey that signed in, or the parent of the link; otherwise empty
    record BrowserSession(String lookupKey, Method method, Instant createdAt, Instant expiresAt, String parentId)
            implements Credential {
        /// The lifetime of a session. Use does not extend it.
        public static final Duration LIFETIME = Duration.ofHours(12);
        /// How long an OIDC session lasts after the provider has last confirmed its account.
        public static final Duration PROVIDER_LEASE = Duration.ofHours(1);
        /// The time after the sign-in in which a session may change users or discard data.
        public static final Duration RECENT = Duration.ofMinutes(10);

        /// Returns a copy that ends at another time.
        public BrowserSession withExpiry(Instant end) {
            return new BrowserSession(lookupKey, method, createdAt, end, parentId);
        }

        /// Returns whether the sign-in is recent enough to change users or discard data.
        public boolean isRecent(Instant now) {
            return createdAt.plus(RECENT).isAfter(now);
        }

        /// Returns whether this session may add passkeys and keys. A session that stems from an enrolled key may
        /// not, because that key could then outlive its expiry and its revocation.
        public boolean mayEnrol() {
            return method != Method.LINK || parentId.isEmpty();
        }
    }

    /// The public half of a WebAuthn credential.
    ///
    /// @param lookupKey the authenticator's credential id, in Base64url
    /// @param attestedData the attested credential data with the public key (WebAuthn, section 6.5.1), in Base64url
    /// @param signCount the authenticator's last signature counter; 0 if the authenticator does not count
    record Passkey(String lookupKey, String name, Instant createdAt, String attestedData, long signCount)
            implements Credential {
        @Override
        public Instant expiresAt() {
            return User.Key.NEVER;
        }

        /// Returns a copy with another signature counter.
        public Passkey withSignCount(long count) {
            return new Passkey(lookupKey, name, createdAt, attestedData, count);
        }
    }

    /// A laptop's client key, which the user has enrolled through the browser.
    ///
    /// @param lookupKey the SHA-256 of the certificate's public key, in hex
    record EnrolledKey(String lookupKey, String name, Instant createdAt, Instant expiresAt) implements Credential {
        @Override
        public String id() {
            return lookupKey.substring(0, ID_LENGTH);
        }

        /// Returns a copy that ends at another time.
        public EnrolledKey withExpiry(Instant end) {
            return new EnrolledKey(lookupKey, name, createdAt, end);
        }
    }
}
