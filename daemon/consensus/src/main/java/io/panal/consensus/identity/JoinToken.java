package io.panal.consensus.identity;

import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.cert.X509Certificate;
import java.util.Optional;
import java.util.random.RandomGenerator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The token with which a node joins a swarm: `SWMTKN-1-<digest>-<secret>` (swarmkit, `ca/config.go`). The digest
/// pins the swarm's root CA certificate.
///
/// @param digest the SHA-256 of the root certificate (DER) in base 36, 50 characters
/// @param secret a secret of 128 random bits in base 36, 25 characters
public record JoinToken(String digest, String secret) {
    /// Matches a join token, and captures the root CA's digest and the secret.
    private static final Pattern TOKEN_PATTERN = Pattern.compile("SWMTKN-1-([0-9a-z]{50})-([0-9a-z]{25})");
    /// The length of the root CA's digest in a token, in base-36 digits.
    private static final int DIGEST_LENGTH = 50;
    /// The length of a token's secret, in base-36 digits.
    private static final int SECRET_LENGTH = 25;
    /// The number of random bytes in a token's secret.
    private static final int SECRET_BYTES = 16;
    /// The radix in which a token's digest and secret are written.
    private static final int BASE = 36;

    /// Creates a join token with a new random secret and the digest of the given root CA certificate.
    public static JoinToken create(X509Certificate root, RandomGenerator random) {
        var secret = new byte[SECRET_BYTES];
        random.nextBytes(secret);
        return new JoinToken(digest(root), base36(secret, SECRET_LENGTH));
    }

    /// Parses a join token, ignoring surrounding whitespace. Returns empty if the string is malformed.
    public static Optional<JoinToken> parse(String text) {
        Matcher matcher = TOKEN_PATTERN.matcher(text.strip());
        return matcher.matches() ? Optional.of(new JoinToken(matcher.group(1), matcher.group(2))) : Optional.empty();
    }

    /// Returns whether the token's digest is the SHA-256 of the given root certificate.
    public boolean pins(X509Certificate root) {
        return digest.equals(digest(root));
    }

    /// Returns the root certificate's digest in Docker's format: 64 hexadecimal digits.
    public String fingerprint() {
        String digits = new BigInteger(digest, BASE).toString(16);
        return "0".repeat(Math.max(0, 64 - digits.length())) + digits;
    }

    /// Returns whether two tokens are equal, comparing in constant time.
    public boolean sameAs(JoinToken other) {
        return MessageDigest.isEqual(
                toString().getBytes(StandardCharsets.US_ASCII), other.toString().getBytes(StandardCharsets.US_ASCII));
    }

    @Override
    public String toString() {
        return "SWMTKN-1-" + digest + "-" + secret;
    }

    /// Returns the SHA-256 of a root certificate, as 50 digits in base 36.
    private static String digest(X509Certificate root) {
        try {
            return base36(MessageDigest.getInstance("SHA-256").digest(root.getEncoded()), DIGEST_LENGTH);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }

    /// Formats bytes as an unsigned base-36 number, padded with zeros to `length` digits.
    private static String base36(byte[] content, int length) {
        String digits = new BigInteger(1, content).toString(BASE);
        return "0".repeat(length - digits.length()) + digits;
    }
}
