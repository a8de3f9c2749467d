package io.panal.api.model;

import java.util.List;
import java.util.stream.Stream;

/// The CA that issues the server certificates which managers present to [User]s. This CA is separate from the
/// nodes' CA, so `swarm ca --rotate` breaks no Docker context.
///
/// @param certificate the CA certificate in PEM
/// @param key the CA key in PEM; never shown by the API
/// @param hosts the additional names and addresses under which users reach managers
public record UserAuthority(Id<UserAuthority> id, Meta meta, String certificate, String key, List<String> hosts)
        implements Stored<UserAuthority> {
    /// The fixed id of the swarm's only CA for user connections.
    public static final Id<UserAuthority> ID = new Id<>("users");

    /// Returns a copy with more names and addresses added for the managers' certificates, without duplicates.
    public UserAuthority withHosts(List<String> more) {
        return new UserAuthority(
                id,
                meta,
                certificate,
                key,
                Stream.concat(hosts.stream(), more.stream()).distinct().toList());
    }

    /// Returns a copy of this CA with the certificate and private key replaced by those of `next`. Keeps the host
    /// names.
    public UserAuthority withKeyOf(UserAuthority next) {
        return new UserAuthority(id, meta, next.certificate, next.key, hosts);
    }

    @Override
    public UserAuthority withMeta(Meta stamp) {
        return new UserAuthority(id, stamp, certificate, key, hosts);
    }

    @Override
    public String toString() {
        return "authority for users";
    }
}
