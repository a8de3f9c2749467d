package io.panal.api.model;

/// An object in the replicated cluster state, with an id and a version.
///
/// @param <T> the implementing class
public sealed interface Stored<T extends Stored<T>>
        permits Certificate,
                Cluster,
                Config,
                Guest,
                Issuer,
                Network,
                Node,
                Revision,
                Secret,
                Service,
                Task,
                User,
                UserAuthority,
                UserCredentials,
                ProviderSettings,
                Volume,
                VolumeHome {
    /// Returns the id under which the object is stored, unique among objects of the same kind.
    Id<T> id();

    /// Returns the object's version, creation time and update time.
    Meta meta();

    /// Returns a copy with another version and timestamps. Only the store calls this method, when applying a
    /// change.
    T withMeta(Meta meta);
}
