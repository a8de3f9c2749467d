package io.panal.core.route;

import io.panal.core.model.HttpsSettings;
import io.panal.core.model.Label;
import io.panal.core.model.Route;
import io.panal.core.model.Secret;
import io.panal.core.store.View;

/// Where the certificate of a host name comes from.
public sealed interface CertificateSource {
    /// The user's own certificate.
    record UserSupplied(Secret secret) implements CertificateSource {}

    /// The swarm's authority for private names.
    record PrivateCa() implements CertificateSource {}

    record Acme(String directory) implements CertificateSource {}

    /// @param reason says what to do
    record None(String reason) implements CertificateSource {}

    /// The source as a `Certificate` stores it.
    default String key() {
        return switch (this) {
            case UserSupplied(Secret secret) -> "secret " + secret.id();
            case PrivateCa _ -> "swarm";
            case Acme(String directory) -> directory;
            case None _ -> "";
        };
    }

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

    static CertificateSource ofSecret(String name, View view) {
        return view.secretNamed(name)
                .<CertificateSource>map(UserSupplied::new)
                .orElseGet(() -> new None("secret %s does not exist".formatted(name)));
    }
}
