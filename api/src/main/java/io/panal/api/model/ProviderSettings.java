package io.panal.api.model;

/// The swarm's one stored [IdentityProvider]. It is no part of the [Dashboard], which workers receive.
public record ProviderSettings(Id<ProviderSettings> id, Meta meta, IdentityProvider provider)
        implements Stored<ProviderSettings> {
    /// The fixed id of the swarm's only such object.
    public static final Id<ProviderSettings> ID = new Id<>("oidc");

    @Override
    public ProviderSettings withMeta(Meta stamp) {
        return new ProviderSettings(id, stamp, provider);
    }
}
