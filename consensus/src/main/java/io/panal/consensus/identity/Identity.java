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

/// This node's credentials, which can be replaced while connections are open.
///
/// New connections use the new credentials at once. Open ones keep the former, so watchers reconnect.
public final class Identity {
    private record State(Credentials credentials, TrustedRoots roots) {}

    private final List<Runnable> watchers = new CopyOnWriteArrayList<>();
    private volatile State state;

    public Identity(Credentials credentials) {
        state = new State(credentials, new TrustedRoots(credentials.roots()));
    }

    public Credentials credentials() {
        return state.credentials;
    }

    public NodeName name() {
        return state.credentials.name();
    }

    /// Replaces the credentials and notifies the watchers.
    public void replace(Credentials credentials) {
        state = new State(credentials, new TrustedRoots(credentials.roots()));
        watchers.forEach(Runnable::run);
    }

    /// Registers a callback for each [#replace]; it must not block.
    public void watch(Runnable watcher) {
        watchers.add(watcher);
    }

    public void unwatch(Runnable watcher) {
        watchers.remove(watcher);
    }

    /// The node's key and certificate, for both ends of a connection.
    public X509ExtendedKeyManager keyManager() {
        return new CurrentKeys();
    }

    /// For a server: accepts any node of this swarm. Each service checks the role itself.
    public X509ExtendedTrustManager trustAnyNode() {
        return new SwarmTrust(Optional.empty());
    }

    /// For a client: accepts only managers of this swarm, at any address.
    public X509ExtendedTrustManager trustManagersOnly() {
        return new SwarmTrust(Optional.of(NodeRole.MANAGER));
    }

    private final class CurrentKeys extends X509ExtendedKeyManager {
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

        private boolean matchesKeyType(String type) {
            return type.startsWith(state.credentials.key().getAlgorithm());
        }
    }

    private final class SwarmTrust extends ChainTrust {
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
