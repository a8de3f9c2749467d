package io.panal.core.model;

/// The keys with which the swarm gets [Certificate]s. The state has one such object from the first route on.
///
/// @param rootCertificate PEM of the authority for private names; it has nothing to do with that of the nodes
/// @param rootKey PEM; never shown by the API
/// @param accountKeys PEM of the public and the private key of the account at any ACME directory; never shown
/// @param thumbprint the thumbprint of the account's key (RFC 7638), with which nodes answer challenges
public record Issuer(
        Id<Issuer> id, Meta meta, String rootCertificate, String rootKey, String accountKeys, String thumbprint)
        implements Stored<Issuer> {
    public static final Id<Issuer> ID = new Id<>("issuer");

    @Override
    public Issuer withMeta(Meta stamp) {
        return new Issuer(id, stamp, rootCertificate, rootKey, accountKeys, thumbprint);
    }

    @Override
    public String toString() {
        return "issuer " + thumbprint;
    }
}
