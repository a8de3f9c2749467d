package io.panal.manager.signin;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.panal.api.Hashes;
import io.panal.api.model.Cluster;
import io.panal.api.model.UserCredentials.Challenge;
import io.panal.core.manager.control.CredentialControl;
import io.panal.core.store.View;
import io.panal.http.HttpRefusal;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Issues and verifies challenges without storing them, so any manager accepts one, and no flood evicts one.
///
/// A challenge has a nonce, an expiry time and an HMAC. The leader stores the nonce once a user has answered.
public final class Challenges {
    /// The time in which a challenge must be answered.
    public static final Duration LIFETIME = Duration.ofMinutes(5);

    /// Matches a challenge: the nonce, the expiry time in seconds, and the HMAC of both.
    private static final Pattern FORMAT = Pattern.compile("(([\\w-]{43})\\.([0-9]{1,12}))\\.([0-9a-f]{64})");

    private Challenges() {}

    /// Returns a new challenge, as text that is safe in a URL.
    ///
    /// @param purpose what the challenge is for, and for whom; the challenge is valid for no other purpose
    public static String issue(String purpose, View view, Instant now) {
        String content = Sessions.createToken() + "." + now.plus(LIFETIME).getEpochSecond();
        return content + "." + sign(purpose, content, view);
    }

    /// Verifies that a manager has issued a challenge, and that it has neither expired nor been answered.
    ///
    /// @throws HttpRefusal 401 otherwise
    public static Challenge verify(String text, String purpose, View view, Instant now) throws HttpRefusal {
        Matcher parts = FORMAT.matcher(text);
        if (parts.matches()
                && MessageDigest.isEqual(
                        sign(purpose, parts.group(1), view).getBytes(US_ASCII),
                        parts.group(4).getBytes(US_ASCII))) {
            var challenge = new Challenge(parts.group(2), Instant.ofEpochSecond(Long.parseLong(parts.group(3))));
            if (challenge.expiresAt().isAfter(now) && !view.signIns().isSpent(challenge)) {
                return challenge;
            }
        }
        throw new HttpRefusal(401, CredentialControl.INVALID_CHALLENGE);
    }

    /// Returns an HMAC in hex that only managers can compute, and that changes with the dashboard's epoch.
    public static String sign(String purpose, String content, View view) {
        Cluster.RootCa ca = view.cluster().orElseThrow().authority();
        // A swarm with an external CA has no CA key.
        String key = Hashes.hmacHex(
                ca.caKey() + " " + ca.joinTokens().manager(),
                "sign-in " + view.signIns().signInEpoch() + " " + purpose);
        return Hashes.hmacHex(key, content);
    }
}
