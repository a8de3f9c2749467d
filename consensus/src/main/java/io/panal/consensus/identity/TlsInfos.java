package io.panal.consensus.identity;

import io.panal.core.model.Node;
import io.panal.kernel.crypto.Pem;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.List;
import javax.security.auth.x500.X500Principal;

/// The swarm's certificates as the API shows them.
public final class TlsInfos {
    /// For a node without a certificate.
    public static final Node.TlsInfo NONE = new Node.TlsInfo("", "", "");

    private TlsInfos() {}

    /// For a root that signs certificates.
    public static Node.TlsInfo of(X509Certificate root) {
        return toTlsInfo(Pem.text(List.of(root)), root.getSubjectX500Principal(), root);
    }

    /// For a node: its trusted roots and the issuer of its certificate.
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

    private static Node.TlsInfo toTlsInfo(String roots, X500Principal name, X509Certificate issuer) {
        Base64.Encoder base64 = Base64.getEncoder();
        return new Node.TlsInfo(
                roots,
                base64.encodeToString(name.getEncoded()),
                base64.encodeToString(issuer.getPublicKey().getEncoded()));
    }
}
