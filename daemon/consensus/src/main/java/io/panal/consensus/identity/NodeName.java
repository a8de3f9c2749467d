package io.panal.consensus.identity;

import java.security.cert.X509Certificate;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/// The subject of a node's certificate: `CN=node, OU=swarm-manager|swarm-worker, O=cluster`, as in swarmkit.
///
/// @param nodeId the node ID (CN), 25 characters of base 36
/// @param role the node's role (OU)
/// @param clusterId the cluster ID (O), 25 characters of base 36
public record NodeName(String nodeId, NodeRole role, String clusterId) {

    /// Parses a certificate's subject. Returns empty if the subject does not name a swarm node.
    public static Optional<NodeName> of(X509Certificate certificate) {
        Map<String, String> parts = new HashMap<>();
        try {
            for (Rdn part : new LdapName(certificate.getSubjectX500Principal().getName()).getRdns()) {
                parts.put(part.getType(), String.valueOf(part.getValue()));
            }
        } catch (InvalidNameException _) {
            return Optional.empty();
        }
        String nodeId = parts.getOrDefault("CN", "");
        String clusterId = parts.getOrDefault("O", "");
        if (nodeId.isEmpty() || clusterId.isEmpty()) {
            return Optional.empty();
        }
        return NodeRole.ofUnit(parts.getOrDefault("OU", "")).map(role -> new NodeName(nodeId, role, clusterId));
    }

    /// Returns the name in the certificate of a TLS session's peer. Returns empty if the session is null or the
    /// peer sent no node certificate.
    public static Optional<NodeName> of(@Nullable SSLSession session) {
        if (session == null) {
            return Optional.empty();
        }
        try {
            return of((X509Certificate) session.getPeerCertificates()[0]);
        } catch (SSLPeerUnverifiedException _) {
            return Optional.empty();
        }
    }

    @Override
    public String toString() {
        return nodeId + " (" + role.unit() + " of " + clusterId + ")";
    }
}
