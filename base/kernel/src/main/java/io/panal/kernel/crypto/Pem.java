package io.panal.kernel.crypto;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.bouncycastle.openssl.PEMKeyPair;
import org.bouncycastle.openssl.PEMParser;

/// Parses and writes PEM, the text form of certificates, keys and certificate requests (RFC 7468).
public final class Pem {
    /// Matches one PEM block, and captures the label and the Base64 content. Possessive quantifiers (`++`) prevent
    /// backtracking, so that no input takes long.
    private static final Pattern BLOCK =
            Pattern.compile("-----BEGIN ([A-Z0-9 ]++)-----\\s++([A-Za-z0-9+/=\\s]++)-----END \\1-----");
    /// Encodes Base64 in lines of 64 characters, as PEM requires.
    private static final Base64.Encoder ENCODER = Base64.getMimeEncoder(64, new byte[] {'\n'});

    private Pem() {}

    /// Parses all certificates in a PEM string, in order.
    ///
    /// @throws IOException if a certificate block is invalid
    public static List<X509Certificate> certificates(String text) throws IOException {
        var found = new ArrayList<X509Certificate>();
        try {
            var factory = CertificateFactory.getInstance("X.509");
            for (byte[] block : blocks(text, "CERTIFICATE")) {
                found.add((X509Certificate) factory.generateCertificate(new ByteArrayInputStream(block)));
            }
        } catch (GeneralSecurityException e) {
            throw new IOException("the text contains an invalid certificate: " + e.getMessage(), e);
        }
        return List.copyOf(found);
    }

    /// Reads all certificates of a PEM file.
    ///
    /// @throws IOException if the file contains an invalid certificate, or none
    public static List<X509Certificate> certificates(Path file) throws IOException {
        List<X509Certificate> found = certificates(Files.readString(file, StandardCharsets.ISO_8859_1));
        if (found.isEmpty()) {
            throw new IOException("no CERTIFICATE block in " + file);
        }
        return found;
    }

    /// Encodes certificates as concatenated PEM blocks, in the list's order.
    public static String text(List<X509Certificate> certificates) {
        try {
            var text = new StringBuilder();
            for (X509Certificate certificate : certificates) {
                text.append(text("CERTIFICATE", certificate.getEncoded()));
            }
            return text.toString();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("could not encode a parsed certificate", e);
        }
    }

    /// Encodes a private key as an unencrypted PKCS#8 block in PEM.
    public static String text(PrivateKey key) {
        return text("PRIVATE KEY", key.getEncoded());
    }

    /// Encodes DER bytes as one PEM block with a label such as `CERTIFICATE`.
    public static String text(String label, byte[] content) {
        return "-----BEGIN " + label + "-----\n" + ENCODER.encodeToString(content) + "\n-----END " + label + "-----\n";
    }

    /// Parses an unencrypted private key in any PEM form that `openssl` writes: PKCS#8, SEC 1 or PKCS#1.
    ///
    /// @throws IOException if the string contains no such key
    public static PrivateKey key(String text) throws IOException {
        List<byte[]> blocks = blocks(text, "PRIVATE KEY");
        var specification =
                new PKCS8EncodedKeySpec(blocks.isEmpty() ? LegacyKeyFormats.toPkcs8(text) : blocks.getFirst());
        var unknown = new IOException("the private key is not an EC, RSA or EdDSA key");
        for (String algorithm : List.of("EC", "RSA", "EdDSA")) {
            try {
                return KeyFactory.getInstance(algorithm).generatePrivate(specification);
            } catch (GeneralSecurityException other) {
                unknown.addSuppressed(other);
            }
        }
        throw unknown;
    }

    /// Converts SEC 1 and PKCS#1 keys to PKCS#8. The class is separate, so that Bouncy Castle is loaded only for
    /// such a key.
    private static final class LegacyKeyFormats {
        /// Converts the first unencrypted SEC 1 or PKCS#1 key in a PEM string to PKCS#8 DER.
        static byte[] toPkcs8(String text) throws IOException {
            try (var parser = new PEMParser(new StringReader(text))) {
                for (Object found = parser.readObject(); found != null; found = parser.readObject()) {
                    if (found instanceof PEMKeyPair pair) {
                        return pair.getPrivateKeyInfo().getEncoded();
                    }
                }
            } catch (IllegalStateException notBase64) {
                throw new IOException("the private key is damaged: " + notBase64.getMessage(), notBase64);
            }
            throw new IOException("the text contains no unencrypted private key");
        }
    }

    /// Returns the decoded content of all PEM blocks with a label, in order.
    ///
    /// @throws IOException if a block is not valid Base64
    public static List<byte[]> blocks(String text, String label) throws IOException {
        var blocks = new ArrayList<byte[]>();
        Matcher matcher = BLOCK.matcher(text);
        while (matcher.find()) {
            if (matcher.group(1).equals(label)) {
                try {
                    blocks.add(Base64.getMimeDecoder()
                            .decode(matcher.group(2).strip().getBytes(StandardCharsets.US_ASCII)));
                } catch (IllegalArgumentException e) {
                    throw new IOException("a %s block is not valid base64: %s".formatted(label, e.getMessage()), e);
                }
            }
        }
        return blocks;
    }
}
