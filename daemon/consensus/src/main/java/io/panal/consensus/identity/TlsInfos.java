package io.panal.consensus.identity;

import io.panal.api.model.Node;
import io.panal.kernel.crypto.Pem;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.List;
import javax.security.auth.x500.X500Principal;

/// Converts the swarm's certificates to the `TLSInfo` objects of the Engine API.
public final class TlsInfos {
    /// The empty `TLSInfo` of a node without a certificate.
    public static final Node.TlsInfo NONE = new Node.TlsInfo("", "", "");

    private TlsInfos() {}

    /// Returns the `TLSInfo` of a root CA certificate, which is both the trust root and the issuer.
    public static Node.TlsInfo of(X509Certificate root) {
        return toTlsInfo(Pem.text(List.of(root)), root.getSubjectX500Principal(), root);
    }

    /// Returns a node's `TLSInfo`: the trusted roots, and the subject and public key of the certificate's issuer.
    public static Node.TlsInfo of(Credentials credentials) {
        X509Certificate issuer = credentials.chain().size() > 1
                ? credentials.chain().get(1)
                : credentials.roots().stream()
                        .filter(root -> credentials
                                .certificate()
                                .getIssuerX500Principal()
                                .equals(root.getSubjectX500Principal()))
                        .findFirst()
                        .orElse(credentials.roots().getFirst());
        // An external CA may have encoded the name differently when it signed the next root.
        return toTlsInfo(credentials.rootsText(), credentials.certificate().getIssuerX500Principal(), issuer);
    }

    /// Builds the Engine API's `TLSInfo` from the roots in PEM, and the issuer's name and public key.
    private static Node.TlsInfo toTlsInfo(String roots, X500Principal name, X509Certificate issuer) {
        Base64.Encoder base64 = Base64.getEncoder();
        return new Node.TlsInfo(
                roots,
                base64.encodeToString(name.getEncoded()),
                base64.encodeToString(issuer.getPublicKey().getEncoded()));
    }
}
