package io.panal.images.reference;

import io.panal.api.Hashes;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Locale;
import java.util.regex.Pattern;

/// An OCI content digest, such as `sha256:` followed by 64 hexadecimal digits.
///
/// Supports SHA-256, SHA-384 and SHA-512, as the OCI image specification does.
///
/// @param algorithm the hash algorithm: `sha256`, `sha384` or `sha512`
/// @param hex the hash in lower-case hexadecimal digits, with the algorithm's length
public record Digest(String algorithm, String hex) {
    /// Matches the general form `algorithm:hex`, without checking the algorithm or length.
    private static final Pattern DIGEST_SYNTAX =
            Pattern.compile("[A-Za-z][A-Za-z0-9]*(?:[-_+.][A-Za-z][A-Za-z0-9]*)*:[0-9a-fA-F]+");
    /// Matches the lower-case hexadecimal digits that a valid digest requires.
    private static final Pattern LOWER_HEX = Pattern.compile("[0-9a-f]+");

    /// Parses a digest of the form `algorithm:hex`.
    ///
    /// @throws InvalidReferenceException with docker's message if the digest is invalid
    public static Digest parse(String text) throws InvalidReferenceException {
        if (!DIGEST_SYNTAX.matcher(text).matches()) {
            throw new InvalidReferenceException("invalid checksum digest format");
        }
        int colon = text.indexOf(':');
        Digest digest = new Digest(text.substring(0, colon), text.substring(colon + 1));
        int expected = switch (digest.algorithm) {
            case "sha256" -> 64;
            case "sha384" -> 96;
            case "sha512" -> 128;
            default -> throw new InvalidReferenceException("unsupported digest algorithm");
        };
        if (digest.hex.length() != expected) {
            throw new InvalidReferenceException("invalid checksum digest length");
        }
        if (!LOWER_HEX.matcher(digest.hex).matches()) {
            throw new InvalidReferenceException("invalid checksum digest format");
        }
        return digest;
    }

    /// Returns whether the string is a valid digest, which [#parse] accepts.
    public static boolean isDigest(String text) {
        try {
            parse(text);
            return true;
        } catch (InvalidReferenceException notOne) {
            return false;
        }
    }

    /// Computes the SHA-256 digest of `bytes`.
    public static Digest of(byte[] bytes) {
        return fromSha256Hash(Hashes.sha256().digest(bytes));
    }

    /// Computes the SHA-256 digest of a string's UTF-8 bytes.
    public static Digest of(String text) {
        return of(text.getBytes(StandardCharsets.UTF_8));
    }

    /// Wraps an already computed SHA-256 hash as a digest.
    public static Digest fromSha256Hash(byte[] hash) {
        return new Digest("sha256", HexFormat.of().formatHex(hash));
    }

    /// Returns a new `MessageDigest` for this digest's algorithm.
    public MessageDigest hasher() {
        return hasher("SHA-" + algorithm.substring("sha".length()));
    }

    /// Returns whether a computed hash equals this digest's value.
    public boolean matches(byte[] hash) {
        return HexFormat.of().formatHex(hash).equals(hex);
    }

    /// Returns the first twelve hexadecimal digits, the short id with which docker displays layers and images.
    public String brief() {
        return hex.substring(0, 12);
    }

    @Override
    public String toString() {
        return algorithm + ":" + hex;
    }

    /// Returns a new `MessageDigest` for an algorithm name such as `SHA-256`.
    private static MessageDigest hasher(String name) {
        try {
            return MessageDigest.getInstance(name.toUpperCase(Locale.ROOT));
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException("every Java has " + name, impossible);
        }
    }
}
