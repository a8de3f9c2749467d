package io.panal.manager.runtime;

import io.panal.consensus.identity.Authority;
import io.panal.core.model.Cluster;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;

/// Caches the root certificate that every node trusts, because unauthenticated callers may ask for it.
final class KnownRoot {
    private final ClusterState state;
    private volatile Optional<Read> read = Optional.empty();

    private record Read(
            Cluster.Authority source,
            X509Certificate certificate,
            Optional<Authority> root,
            Optional<Authority> standIn) {}

    KnownRoot(ClusterState state) {
        this.state = state;
    }

    /// @return empty before the state has a root
    Optional<X509Certificate> certificate() {
        return known().map(Read::certificate);
    }

    /// @return the same object while the swarm's authority stays the same; empty if the state lacks the root's key
    Optional<Authority> now() {
        return known().flatMap(Read::root);
    }

    /// The key that signs generations for an external root.
    ///
    /// @param trusted this node's roots: a state that lags behind them may contain a key that was replaced
    Optional<Authority> standIn(List<X509Certificate> trusted) {
        return known().filter(known -> trusted.contains(known.certificate())).flatMap(Read::standIn);
    }

    private Optional<Read> known() {
        return state.view().cluster().map(Cluster::authority).map(this::of);
    }

    private Read of(Cluster.Authority authority) {
        Read known = read.filter(last -> last.source().equals(authority))
                .orElseGet(() -> new Read(
                        authority,
                        SwarmKeys.certificates(authority.caCertificate()).getFirst(),
                        SwarmKeys.root(authority),
                        SwarmKeys.standIn(authority)));
        read = Optional.of(known);
        return known;
    }
}
