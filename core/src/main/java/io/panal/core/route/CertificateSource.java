package io.panal.core.route;

import io.panal.core.model.Dashboard;
import io.panal.core.model.HttpsSettings;
import io.panal.core.model.Label;
import io.panal.core.model.Route;
import io.panal.core.model.Secret;
import io.panal.core.store.View;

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
            return new None(
                    "a wildcard needs `panal route settings --dns`, or your own certificate: name its secret in the label "
                            + Label.HTTPS_CERTIFICATE.key());
        }
        // Home networks and offices use these, which are not in the public DNS.
        if (settings.usesLetsEncrypt() && host.matches(".*\\.(local|localdomain|lan|home|home\\.arpa|corp)")) {
            return new None("Let's Encrypt certifies only public names: use one below .internal or .test");
        }
        return settings.areTermsAccepted()
                ? new Acme(settings.directory())
                : new None("accept the CA's terms first: panal route settings --accept-terms");
    }

    /// Chooses the source of the dashboard's certificate.
    static CertificateSource of(Dashboard dashboard, View view) {
        return dashboard.certificate().isEmpty()
                ? of(dashboard.name(), view.httpsSettings())
                : ofSecret(dashboard.certificate(), view);
    }

    /// Returns the named secret as a certificate source, or [None] if the secret does not exist.
    static CertificateSource ofSecret(String name, View view) {
        return view.secretNamed(name)
                .<CertificateSource>map(UserSupplied::new)
                .orElseGet(() -> new None("secret %s does not exist".formatted(name)));
    }
}
