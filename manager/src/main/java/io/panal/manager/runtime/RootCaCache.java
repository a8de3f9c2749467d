package io.panal.manager.runtime;

import io.panal.consensus.identity.CertificateAuthority;
import io.panal.core.model.Cluster;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;

/// Caches the parsed root CA that every node trusts, because unauthenticated callers can request the certificate.
final class RootCaCache {
    private final ClusterState state;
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

    /// Returns the key that signs the Raft log's generations in place of an external root CA.
    ///
    /// @param trusted this node's trusted roots; a state that lags behind these roots may contain a replaced key,
    ///     which is not returned
    Optional<CertificateAuthority> generationSigner(List<X509Certificate> trusted) {
        return current().filter(known -> trusted.contains(known.certificate())).flatMap(ParsedCa::standIn);
    }

    private Optional<ParsedCa> current() {
        return state.view().cluster().map(Cluster::authority).map(this::parseCached);
    }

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
