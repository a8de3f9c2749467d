package io.panal.core.model;

import io.panal.core.codec.Since;

/// The swarm's one stored [IdentityProvider]. It is no part of the [Dashboard], which workers receive.
@Since("0.4.0")
public record ProviderSettings(Id<ProviderSettings> id, Meta meta, IdentityProvider provider)
        implements Stored<ProviderSettings> {
    /// The fixed id of the swarm's only such object.
    public static final Id<ProviderSettings> ID = new Id<>("oidc");

    @Override
    public ProviderSettings withMeta(Meta stamp) {
        return new ProviderSettings(id, stamp, provider);
    }
}
