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
/// @param nodeId 25 characters of base 36
/// @param role the node's role
/// @param clusterId 25 characters of base 36
public record NodeName(String nodeId, NodeRole role, String clusterId) {

    /// Reads a certificate's subject; empty if it does not name a node.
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

    /// Returns the name of a connection's peer; empty if it sent no certificate.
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
