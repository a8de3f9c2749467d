package io.panal.consensus.identity;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.X509ExtendedTrustManager;

/// The TLS trust manager of a joining node, which has no certificate yet and relies on the root digest in the join
/// token.
public final class PinnedTrust extends ChainTrust {
    /// The root CA that the join token identifies; empty to accept any server.
    private final Optional<TrustedRoots> roots;

    private PinnedTrust(Optional<TrustedRoots> roots) {
        this.roots = roots;
    }

    /// Returns a trust manager that accepts any server. Use only to fetch the root certificate, which is then
    /// verified against the join token.
    public static X509ExtendedTrustManager trustAnyServer() {
        return new PinnedTrust(Optional.empty());
    }

    /// Returns a trust manager that accepts only managers whose certificate chains to the given root.
    public static X509ExtendedTrustManager managersSignedBy(X509Certificate root) {
        return new PinnedTrust(Optional.of(new TrustedRoots(List.of(root))));
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
        if (roots.isPresent()) {
            roots.get().checkServer(chain, type);
            if (NodeName.of(chain[0])
                    .filter(name -> name.role() == NodeRole.MANAGER)
                    .isEmpty()) {
                throw new CertificateException("the peer is not a manager");
            }
        }
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
        throw new CertificateException("this end is never a server");
    }
}
