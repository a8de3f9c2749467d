package io.panal.images.outside;

import io.panal.kernel.crypto.TlsContexts;
import java.io.IOException;
import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509CertSelector;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

/// Verifies a TLS server's certificate against a list of trusted root CAs.
///
/// Like Docker, and unlike the JDK alone, this trust manager enforces a root's own validity period and name
/// constraints.
final class ServerTrust extends X509ExtendedTrustManager {
    /// The OID of the X.509 extension that limits the names for which a CA may sign.
    private static final String NAME_CONSTRAINTS_OID = "2.5.29.30";

    /// The trusted root CA certificates.
    private final List<X509Certificate> roots;

    ServerTrust(List<X509Certificate> roots) {
        this.roots = List.copyOf(roots);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
        List<X509Certificate> usable = roots.stream()
                .filter(root -> rejectionReason(root, chain[0]).isEmpty())
                .toList();
        try {
            ((X509ExtendedTrustManager) TlsContexts.trusting(usable)).checkServerTrusted(chain, type, engine);
        } catch (CertificateException | RuntimeException refused) {
            // Without any root, the JDK throws an unchecked exception.
            Optional<String> reason = roots.stream()
                    .filter(root -> TlsFailures.isUnknownCa(refused) && hasIssued(root, chain))
                    .flatMap(root -> rejectionReason(root, chain[0]).stream())
                    .findFirst();
            if (reason.isPresent()) {
                throw new CertificateException(reason.get());
            }
            throw refused;
        }
    }

    /// Returns whether any certificate in the chain names `root` as the issuer. Verifies no signature.
    private static boolean hasIssued(X509Certificate root, X509Certificate[] chain) {
        return Stream.of(chain)
                .anyMatch(certificate -> certificate.getIssuerX500Principal().equals(root.getSubjectX500Principal()));
    }

    /// Returns why a root CA cannot vouch for the server: the validity period or the name constraints. Empty if
    /// the root is usable.
    private static Optional<String> rejectionReason(X509Certificate root, X509Certificate server) {
        Instant now = Instant.now();
        Instant first = root.getNotBefore().toInstant();
        Instant last = root.getNotAfter().toInstant();
        if (now.isBefore(first) || now.isAfter(last)) {
            return Optional.of("its CA \"%s\" is valid only from %s to %s; check this node's clock, or replace it"
                    .formatted(root.getSubjectX500Principal(), first, last));
        }
        return satisfiesNameConstraints(root, server)
                ? Optional.empty()
                : Optional.of("its CA \"%s\" may not sign for its names".formatted(root.getSubjectX500Principal()));
    }

    /// Returns whether the root CA's X.509 name constraints, if any, permit the server certificate's names.
    private static boolean satisfiesNameConstraints(X509Certificate root, X509Certificate server) {
        byte[] wrapped = root.getExtensionValue(NAME_CONSTRAINTS_OID);
        if (wrapped == null) {
            return true;
        }
        // The value is inside a DER octet string, whose length has one byte or says how many follow.
        int start = wrapped[1] >= 0 ? 2 : 2 + (wrapped[1] & 0x7f);
        try {
            var names = new X509CertSelector();
            names.setNameConstraints(Arrays.copyOfRange(wrapped, start, wrapped.length));
            return names.match(server);
        } catch (IOException | UnsupportedOperationException _) {
            return false;
        }
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket) throws CertificateException {
        throw unsupportedCheck();
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
        throw unsupportedCheck();
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
        throw unsupportedCheck();
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket) throws CertificateException {
        throw unsupportedCheck();
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
        throw unsupportedCheck();
    }

    /// Creates the exception for the trust checks that the JDK's HTTP client never calls.
    private static CertificateException unsupportedCheck() {
        return new CertificateException("only the JDK's HTTP client may use these CAs");
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return new X509Certificate[0];
    }
}
