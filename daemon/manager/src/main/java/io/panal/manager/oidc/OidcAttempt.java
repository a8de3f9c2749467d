package io.panal.manager.oidc;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.panal.api.Hashes;
import java.security.MessageDigest;
import java.util.Base64;

/// One browser's attempt to sign in. Its state, nonce and PKCE verifier derive from a secret in the browser's
/// cookie, so no manager remembers anything.
///
/// @param secret a manager's challenge, which appears in no URL
record OidcAttempt(String secret, String redirectUri) {
    /// Returns whether the state that the provider has sent back belongs to this attempt.
    boolean hasState(String state) {
        return MessageDigest.isEqual(state().getBytes(UTF_8), state.getBytes(UTF_8));
    }

    String state() {
        return Hashes.hmacHex(secret, "state");
    }

    String nonce() {
        return Hashes.hmacHex(secret, "nonce");
    }

    String codeVerifier() {
        return Hashes.hmacHex(secret, "verifier");
    }

    /// Returns the PKCE challenge of the method S256 (RFC 7636, 4.2).
    String codeChallenge() {
        return Base64.getUrlEncoder()
                .withoutPadding()
                .encodeToString(Hashes.sha256().digest(codeVerifier().getBytes(UTF_8)));
    }

    @Override
    public String toString() {
        return "a sign-in at " + redirectUri;
    }
}
