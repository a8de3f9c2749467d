package io.panal.api.model;

/// The private CA and the ACME account with which the swarm obtains [Certificate]s for HTTPS routes. The cluster
/// state has a single such object, created with the first route.
///
/// @param rootCertificate the PEM of the CA for private host names, which is unrelated to the nodes' CA
/// @param rootKey the PEM of that CA's key; never shown by the API
/// @param accountKeys the PEM of the account's public and private key, used at any ACME directory; never shown
/// @param thumbprint the thumbprint of the account's key (RFC 7638), with which nodes respond to challenges
public record Issuer(
        Id<Issuer> id, Meta meta, String rootCertificate, String rootKey, String accountKeys, String thumbprint)
        implements Stored<Issuer> {
    /// The fixed id of the swarm's only certificate issuer object.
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
