package io.panal.consensus.identity;

import io.panal.kernel.crypto.TlsContexts;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.X509TrustManager;

/// Validates certificate chains against the trusted root CAs, with the JDK's path validation.
final class TrustedRoots {
    /// The JDK's certificate path validator, loaded with the trusted root CAs.
    private final X509TrustManager validator;

    TrustedRoots(List<X509Certificate> roots) {
        validator = TlsContexts.trusting(roots);
    }

    /// Throws unless the chain leads to a trusted root and is valid for a TLS server.
    void checkServer(X509Certificate[] chain, String type) throws CertificateException {
        validator.checkServerTrusted(chain, type);
    }

    /// Throws unless the chain leads to a trusted root and is valid for a TLS client.
    void checkClient(X509Certificate[] chain, String type) throws CertificateException {
        validator.checkClientTrusted(chain, type);
    }

    /// Returns whether the certificate chain is valid and leads to a trusted root.
    boolean isTrusted(List<X509Certificate> chain) {
        try {
            validator.checkClientTrusted(chain.toArray(X509Certificate[]::new), "UNKNOWN");
            return true;
        } catch (CertificateException | IllegalArgumentException _) {
            return false;
        }
    }
}
