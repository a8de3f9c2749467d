package io.panal.consensus.identity;

import io.panal.kernel.crypto.Pem;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PublicKey;
import java.security.Signature;
import java.security.spec.ECGenParameterSpec;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.pkcs.RSAPublicKey;
import org.bouncycastle.asn1.sec.SECObjectIdentifiers;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.asn1.x9.X9ObjectIdentifiers;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentVerifierProviderBuilder;
import org.bouncycastle.pkcs.PKCSException;
import org.bouncycastle.pkcs.jcajce.JcaPKCS10CertificationRequest;

/// A certificate signing request (CSR, PKCS#10) with a valid signature. The requested subject is ignored, because
/// the swarm assigns all names.
///
/// @param publicKey a key on P-256 or P-384, or an RSA key of 2048 to 4096 bits; other keys would take too long to
///     verify for an unauthenticated caller
public record SigningRequest(PublicKey publicKey) {
    /// Limits the PEM text of a CSR, in characters: more than twice the length for an RSA key of 4096 bits.
    private static final int PEM_LENGTH_MAX = 4096;

    private static final int RSA_BITS_MIN = 2048;
    private static final int RSA_BITS_MAX = 4096;
    /// Limits the public exponent of an RSA key. The standard exponent 65537 has 17 bits; a long exponent makes
    /// each verification as slow as signing.
    private static final int RSA_EXPONENT_BITS_MAX = 32;

    /// The elliptic curves that a node's key may use: P-256 and P-384.
    private static final Set<ASN1ObjectIdentifier> ACCEPTED_CURVES =
            Set.of(SECObjectIdentifiers.secp256r1, SECObjectIdentifiers.secp384r1);
    private static final Set<ASN1ObjectIdentifier> ACCEPTED_SIGNATURE_ALGORITHMS = Set.of(
            X9ObjectIdentifiers.ecdsa_with_SHA256,
            X9ObjectIdentifiers.ecdsa_with_SHA384,
            PKCSObjectIdentifiers.sha256WithRSAEncryption,
            PKCSObjectIdentifiers.sha384WithRSAEncryption,
            PKCSObjectIdentifiers.sha512WithRSAEncryption);

    /// The DER encoding of a CSR's version. RFC 2986 writes version 1 as 0.
    private static final byte[] VERSION = {0x02, 0x01, 0x00};

    /// The DER encoding of an empty attribute set. In RFC 2986 the attributes may be empty but not missing.
    private static final byte[] NO_ATTRIBUTES = {(byte) 0xa0, 0x00};
    /// The DER encoding of the OID 2.5.4.3, the common name (CN) attribute.
    private static final byte[] COMMON_NAME = {0x06, 0x03, 0x55, 0x04, 0x03};
    /// The DER encoding of the OID 1.2.840.10045.4.3.2, the CSR's signature algorithm.
    private static final byte[] ECDSA_WITH_SHA256 = {
        0x06, 0x08, 0x2a, (byte) 0x86, 0x48, (byte) 0xce, 0x3d, 0x04, 0x03, 0x02
    };

    /// Generates an elliptic curve key pair on P-256.
    public static KeyPair newKey() {
        try {
            var generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec("secp256r1"));
            return generator.generateKeyPair();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has P-256", e);
        }
    }

    /// Creates a signed CSR in PEM format for a P-256 key pair.
    ///
    /// Does not use Bouncy Castle, because only managers should have to load that library.
    public static String createPem(KeyPair key) {
        byte[] name = Der.sequence(Der.set(Der.sequence(COMMON_NAME, Der.utf8String("swarm-node"))));
        byte[] requestInfo = Der.sequence(VERSION, name, key.getPublic().getEncoded(), NO_ATTRIBUTES);
        try {
            Signature signature = Signature.getInstance("SHA256withECDSA");
            signature.initSign(key.getPrivate());
            signature.update(requestInfo);
            return Pem.text(
                    "CERTIFICATE REQUEST",
                    Der.sequence(requestInfo, Der.sequence(ECDSA_WITH_SHA256), Der.bitString(signature.sign())));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("a fresh key cannot sign", e);
        }
    }

    /// Parses and verifies a CSR in PEM format. Returns empty if the CSR is malformed or too long, the key is not
    /// accepted, or the signature is wrong.
    ///
    /// Checks the key's type and size before any computation with the key.
    public static Optional<SigningRequest> parse(String text) {
        if (text.length() > PEM_LENGTH_MAX) {
            return Optional.empty();
        }
        try {
            List<byte[]> blocks = Pem.blocks(text, "CERTIFICATE REQUEST");
            if (blocks.size() != 1) {
                return Optional.empty();
            }
            var request = new JcaPKCS10CertificationRequest(blocks.getFirst());
            if (!ACCEPTED_SIGNATURE_ALGORITHMS.contains(
                            request.getSignatureAlgorithm().getAlgorithm())
                    || !isAcceptedKey(request.getSubjectPublicKeyInfo())) {
                return Optional.empty();
            }
            PublicKey key = request.getPublicKey();
            var verifier = new JcaContentVerifierProviderBuilder().build(key);
            return request.isSignatureValid(verifier) ? Optional.of(new SigningRequest(key)) : Optional.empty();
        } catch (IOException
                | GeneralSecurityException
                | OperatorCreationException
                | PKCSException
                | IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    /// Returns whether a CSR's key is on P-256 or P-384, or is RSA of 2048 to 4096 bits with a small exponent.
    private static boolean isAcceptedKey(SubjectPublicKeyInfo key) throws IOException {
        ASN1ObjectIdentifier kind = key.getAlgorithm().getAlgorithm();
        if (kind.equals(X9ObjectIdentifiers.id_ecPublicKey)) {
            return key.getAlgorithm().getParameters() instanceof ASN1ObjectIdentifier curve
                    && ACCEPTED_CURVES.contains(curve);
        }
        if (!kind.equals(PKCSObjectIdentifiers.rsaEncryption)) {
            return false;
        }
        RSAPublicKey parts = RSAPublicKey.getInstance(key.parsePublicKey());
        int bits = parts.getModulus().bitLength();
        return bits >= RSA_BITS_MIN
                && bits <= RSA_BITS_MAX
                && parts.getPublicExponent().bitLength() <= RSA_EXPONENT_BITS_MAX;
    }
}
