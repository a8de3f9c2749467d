package io.panal.consensus.identity;

import io.panal.api.request.ApiRefusal;
import io.panal.kernel.crypto.Pem;
import java.io.IOException;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.RSAPublicKey;
import java.util.List;
import java.util.Optional;

/// Parses and validates a root CA that a user supplies for a swarm. Each method throws [ApiRefusal] if nodes could
/// not use the root.
public final class UserRootCas {
    private static final int RSA_BITS_MIN = 2048;
    /// The smallest accepted size of a root CA's ECDSA key.
    private static final int CURVE_BITS_MIN = 256;

    private UserRootCas() {}

    /// Parses and validates a root certificate and private key in PEM.
    ///
    /// @return the CA; empty if `key` is empty, which means that only an external CA has the key
    public static Optional<CertificateAuthority> parseCa(String certificate, String key) {
        if (key.isEmpty()) {
            return Optional.empty();
        }
        try {
            for (X509Certificate root :
                    Pem.certificates(certificate).stream().limit(1).toList()) {
                requireValidCa(root);
                checkStrength(root.getPublicKey());
            }
            return Optional.of(CertificateAuthority.read(certificate, key));
        } catch (IOException unreadable) {
            throw ApiRefusal.invalid("the given CA certificate and key cannot be used: " + unreadable.getMessage());
        }
    }

    /// Parses and validates exactly one root certificate in PEM that is supplied without a private key.
    public static X509Certificate parseCertificate(String certificate) {
        try {
            List<X509Certificate> found = Pem.certificates(certificate);
            if (found.size() != 1) {
                throw ApiRefusal.invalid("give exactly one CA certificate, not " + found.size());
            }
            requireValidCa(found.getFirst());
            return found.getFirst();
        } catch (IOException unreadable) {
            throw ApiRefusal.invalid("the given CA certificate cannot be used: " + unreadable.getMessage());
        }
    }

    /// Rejects a certificate that is not a CA certificate, has expired, or is not valid yet.
    private static void requireValidCa(X509Certificate root) {
        if (root.getBasicConstraints() < 0) {
            throw ApiRefusal.invalid("the given certificate is not a CA certificate");
        }
        try {
            root.checkValidity();
        } catch (CertificateException _) {
            throw ApiRefusal.invalid("the given CA certificate has expired or is not valid yet");
        }
    }

    /// Rejects a key unless RSA with at least 2048 bits, or ECDSA with at least 256 bits. The limits follow
    /// swarmkit.
    private static void checkStrength(PublicKey key) {
        boolean isStrong = switch (key) {
            case RSAPublicKey rsa -> rsa.getModulus().bitLength() >= RSA_BITS_MIN;
            case ECPublicKey curve -> curve.getParams().getOrder().bitLength() >= CURVE_BITS_MIN;
            default -> false;
        };
        if (!isStrong) {
            throw ApiRefusal.invalid(
                    "the given CA has a weak or unsupported key: use RSA with at least 2048 bits, or ECDSA with at least 256");
        }
    }
}
