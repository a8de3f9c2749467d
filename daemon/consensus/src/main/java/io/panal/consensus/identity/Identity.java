package io.panal.consensus.identity;

import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/// Holds this node's TLS credentials, which can be replaced while connections are open.
///
/// New connections use the new credentials at once. Open connections keep the previous credentials, so their
/// owners register with [#watch] and reconnect.
public final class Identity {
    /// The current credentials and the validator for their root certificates, replaced together atomically.
    private record State(Credentials credentials, TrustedRoots roots) {}

    /// The callbacks to run after the node's credentials are replaced.
    private final List<Runnable> watchers = new CopyOnWriteArrayList<>();
    /// The node's current TLS credentials, with the validator for the trusted roots.
    private volatile State state;

    /// Creates an identity with the node's initial key, certificate chain and trusted roots.
    public Identity(Credentials credentials) {
        state = new State(credentials, new TrustedRoots(credentials.roots()));
    }

    /// Returns the node's current private key, certificate chain and trusted roots.
    public Credentials credentials() {
        return state.credentials;
    }

    /// Returns the node ID, role and cluster ID in the node's current certificate.
    public NodeName name() {
        return state.credentials.name();
    }

    /// Replaces the node's credentials, and runs the callbacks of [#watch] on the calling thread.
    public void replace(Credentials credentials) {
        state = new State(credentials, new TrustedRoots(credentials.roots()));
        watchers.forEach(Runnable::run);
    }

    /// Registers a callback that runs after each change of the credentials by [#replace]. The callback must not
    /// block.
    public void watch(Runnable watcher) {
        watchers.add(watcher);
    }

    /// Removes a credential change callback that was registered with [#watch].
    public void unwatch(Runnable watcher) {
        watchers.remove(watcher);
    }

    /// Returns a TLS key manager that presents the node's current key and certificate, as client or as server.
    public X509ExtendedKeyManager keyManager() {
        return new CurrentKeys();
    }

    /// Returns a TLS trust manager for a server that accepts any node of this swarm. Each service must check the
    /// caller's role.
    public X509ExtendedTrustManager trustAnyNode() {
        return new SwarmTrust(Optional.empty());
    }

    /// Returns a TLS trust manager for a client that accepts only managers of this swarm, at any address.
    public X509ExtendedTrustManager trustManagersOnly() {
        return new SwarmTrust(Optional.of(NodeRole.MANAGER));
    }

    /// Supplies the node's current private key and certificate chain to each TLS handshake.
    private final class CurrentKeys extends X509ExtendedKeyManager {
        /// The name under which TLS handshakes look up the node's only key.
        private static final String ALIAS = "node";

        @Override
        public String[] getClientAliases(String type, Principal @Nullable [] issuers) {
            return new String[] {ALIAS};
        }

        @Override
        public String chooseClientAlias(String[] types, Principal @Nullable [] issuers, @Nullable Socket socket) {
            return ALIAS;
        }

        @Override
        public String chooseEngineClientAlias(
                String[] types, Principal @Nullable [] issuers, @Nullable SSLEngine engine) {
            return ALIAS;
        }

        @Override
        public String[] getServerAliases(String type, Principal @Nullable [] issuers) {
            return new String[] {ALIAS};
        }

        @Override
        public @Nullable String chooseServerAlias(
                String type, Principal @Nullable [] issuers, @Nullable Socket socket) {
            return matchesKeyType(type) ? ALIAS : null;
        }

        @Override
        public @Nullable String chooseEngineServerAlias(
                String type, Principal @Nullable [] issuers, @Nullable SSLEngine engine) {
            return matchesKeyType(type) ? ALIAS : null;
        }

        @Override
        public X509Certificate[] getCertificateChain(String alias) {
            return state.credentials.chain().toArray(X509Certificate[]::new);
        }

        @Override
        public PrivateKey getPrivateKey(String alias) {
            return state.credentials.key();
        }

        /// Returns whether the node's key has the algorithm that the TLS handshake asks for, such as `EC`.
        private boolean matchesKeyType(String type) {
            return type.startsWith(state.credentials.key().getAlgorithm());
        }
    }

    /// Validates a peer's certificate against the current roots, and checks the cluster ID and, optionally, the
    /// role.
    private final class SwarmTrust extends ChainTrust {
        /// The role that the peer's certificate must state; empty to accept any role.
        private final Optional<NodeRole> requiredRole;

        SwarmTrust(Optional<NodeRole> requiredRole) {
            this.requiredRole = requiredRole;
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
            State now = state;
            now.roots.checkClient(chain, type);
            checkName(chain[0], now.credentials);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
            State now = state;
            now.roots.checkServer(chain, type);
            checkName(chain[0], now.credentials);
        }

        /// Rejects a peer certificate that names no node, belongs to another swarm, or lacks the required
        /// role.
        private void checkName(X509Certificate certificate, Credentials credentials) throws CertificateException {
            NodeName peer = NodeName.of(certificate)
                    .orElseThrow(() -> new CertificateException("the peer's certificate names no node"));
            if (!peer.clusterId().equals(credentials.name().clusterId())) {
                throw new CertificateException("the peer belongs to another swarm: " + peer.clusterId());
            }
            if (requiredRole.isPresent() && peer.role() != requiredRole.get()) {
                throw new CertificateException("the peer is not a manager: " + peer.nodeId());
            }
        }
    }
}
