package io.panal.manager.runtime;

import io.panal.api.model.Cluster;
import io.panal.consensus.identity.CertificateAuthority;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;

/// Caches the parsed root CA that every node trusts, because unauthenticated callers can request the certificate.
final class RootCaCache {
    /// The cluster state, which stores the root CA as PEM.
    private final ClusterState state;
    /// The last parsed root CA, reused until the cluster state has another CA.
    private volatile Optional<ParsedCa> cached = Optional.empty();

    /// The parsed certificate and signing keys of the CA in the cluster state.
    private record ParsedCa(
            Cluster.RootCa source,
            X509Certificate certificate,
            Optional<CertificateAuthority> root,
            Optional<CertificateAuthority> standIn) {}

    RootCaCache(ClusterState state) {
        this.state = state;
    }

    /// Returns the swarm's root CA certificate; empty until the cluster state has a CA.
    Optional<X509Certificate> certificate() {
        return current().map(ParsedCa::certificate);
    }

    /// Returns the root CA with the signing key; empty if the state lacks that key. The object stays the same
    /// while the swarm's CA is unchanged.
    Optional<CertificateAuthority> currentCa() {
        return current().flatMap(ParsedCa::root);
    }

    /// Returns the key that signs the proof that the swarm was recreated, if the root CA's own key is external.
    ///
    /// @param trusted this node's trusted root certificates; the result is empty unless the cluster state's root
    ///     is among these, because a stale state may contain a replaced key
    Optional<CertificateAuthority> generationSigner(List<X509Certificate> trusted) {
        return current().filter(known -> trusted.contains(known.certificate())).flatMap(ParsedCa::standIn);
    }

    /// Returns the swarm's parsed root CA; empty until the cluster state has a CA.
    private Optional<ParsedCa> current() {
        return state.view().cluster().map(Cluster::authority).map(this::parseCached);
    }

    /// Parses a root CA's certificate and keys, or reuses the previous result if the CA is unchanged.
    private ParsedCa parseCached(Cluster.RootCa ca) {
        ParsedCa known = cached.filter(last -> last.source().equals(ca))
                .orElseGet(() -> new ParsedCa(
                        ca,
                        SwarmKeys.certificates(ca.caCertificate()).getFirst(),
                        SwarmKeys.root(ca),
                        SwarmKeys.generationSigner(ca)));
        cached = Optional.of(known);
        return known;
    }
}
