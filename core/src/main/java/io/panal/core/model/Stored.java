package io.panal.core.model;

/// An object of the cluster's state.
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
                Volume {
    Id<T> id();

    Meta meta();

    /// The same object with other meta data. Only the store calls this, when it applies a change.
    T withMeta(Meta meta);
}
