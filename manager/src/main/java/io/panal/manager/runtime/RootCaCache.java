package io.panal.manager.runtime;

import io.panal.consensus.identity.CertificateAuthority;
import io.panal.core.model.Cluster;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;

/// Caches the root certificate that every node trusts, because unauthenticated callers may ask for it.
final class RootCaCache {
    private final ClusterState state;
    private volatile Optional<ParsedCa> cached = Optional.empty();

    private record ParsedCa(
            Cluster.RootCa source,
            X509Certificate certificate,
            Optional<CertificateAuthority> root,
            Optional<CertificateAuthority> standIn) {}

    RootCaCache(ClusterState state) {
        this.state = state;
    }

    /// @return empty before the state has a root
    Optional<X509Certificate> certificate() {
        return current().map(ParsedCa::certificate);
    }

    /// @return the same object while the swarm's authority stays the same; empty if the state lacks the root's key
    Optional<CertificateAuthority> currentCa() {
        return current().flatMap(ParsedCa::root);
    }

    /// The key that signs generations for an external root.
    ///
    /// @param trusted this node's roots: a state that lags behind them may contain a key that was replaced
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
