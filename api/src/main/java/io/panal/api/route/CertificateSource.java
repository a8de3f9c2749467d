package io.panal.api.route;

import io.panal.api.model.HttpsSettings;
import io.panal.api.model.Label;
import io.panal.api.model.Route;
import io.panal.api.model.Secret;
import io.panal.api.reason.RouteText;

/// The origin of a host name's TLS certificate: the user, the swarm's private CA, or an ACME CA.
public sealed interface CertificateSource {
    /// A certificate that the user supplies in a secret.
    record UserSupplied(Secret secret) implements CertificateSource {}

    /// The swarm's own CA, which issues certificates for private host names.
    record PrivateCa() implements CertificateSource {}

    /// An ACME CA such as Let's Encrypt, identified by the directory URL.
    record Acme(String directory) implements CertificateSource {}

    /// Indicates that no certificate can be obtained for the host.
    ///
    /// @param reason the cause and remedy, for the user
    record None(String reason) implements CertificateSource {}

    /// Returns the string with which a stored `Certificate` records where the certificate came from, such as an
    /// ACME directory; empty for [None].
    default String key() {
        return switch (this) {
            case UserSupplied(Secret secret) -> "secret " + secret.id();
            case PrivateCa _ -> "swarm";
            case Acme(String directory) -> directory;
            case None _ -> "";
        };
    }

    /// Chooses the CA for a host without a user-supplied certificate, or returns [None] with the reason why no CA
    /// can issue.
    static CertificateSource of(String host, HttpsSettings settings) {
        if (Route.isPrivate(host)) {
            return new PrivateCa();
        }
        if (host.startsWith("*.") && settings.dnsSecrets().isEmpty()) {
            return new None(RouteText.WILDCARD_NEEDS_DNS.format(Label.HTTPS_CERTIFICATE.key()));
        }
        // Home networks and offices use these, which are not in the public DNS.
        if (settings.usesLetsEncrypt() && host.matches(".*\\.(local|localdomain|lan|home|home\\.arpa|corp)")) {
            return new None(RouteText.NAME_NOT_PUBLIC.format());
        }
        return settings.areTermsAccepted()
                ? new Acme(settings.directory())
                : new None(RouteText.TERMS_NOT_ACCEPTED.format());
    }
}
