package io.panal.core.model;

import java.util.List;
import java.util.stream.Stream;

/// Certifies the managers to [User]s. It is not the nodes' authority, so `swarm ca --rotate` breaks no context.
///
/// @param certificate PEM
/// @param key PEM; never shown by the API
/// @param hosts further names and addresses under which users reach managers
public record UserAuthority(Id<UserAuthority> id, Meta meta, String certificate, String key, List<String> hosts)
        implements Stored<UserAuthority> {
    public static final Id<UserAuthority> ID = new Id<>("users");

    public UserAuthority withHosts(List<String> more) {
        return new UserAuthority(
                id,
                meta,
                certificate,
                key,
                Stream.concat(hosts.stream(), more.stream()).distinct().toList());
    }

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
