package io.panal.proxy.certificates;

import io.panal.api.model.Certificate;
import io.panal.api.model.Route;
import io.panal.api.model.Secret;
import io.panal.api.model.ServiceSpec;
import io.panal.api.route.CertificateSource;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.Response;
import io.panal.core.route.Routes;
import io.panal.core.store.View;
import io.panal.kernel.crypto.Pem;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Optional;

/// Reads and validates the certificates that users supply in a secret: the chain and the key, in PEM.
public final class UserCertificates {
    /// The advice in the error for an incomplete certificate secret.
    static final String CHAIN_AND_KEY_HINT =
            "it needs the chain and the key: cat fullchain.pem key.pem | docker secret create NAME -";

    private UserCertificates() {}

    /// Validates the certificate secret that the label of a created or updated service names.
    ///
    /// `core` cannot parse certificates, so the manager that receives the command runs this check; secrets never
    /// change.
    ///
    /// @return the rejection; empty if the certificate fits all hostnames, and for other commands
    public static Optional<Response> validateService(Command command, View view) {
        Optional<ServiceSpec> spec = switch (command) {
            case Command.CreateService create -> Optional.of(create.spec());
            case Command.UpdateService update when !update.rollback() -> Optional.of(update.spec());
            default -> Optional.empty();
        };
        Optional<Secret> secret = spec.flatMap(service -> Routes.certificateSecretName(service, view))
                .flatMap(view::secretNamed);
        try {
            for (String host : secret.isEmpty()
                    ? List.<String>of()
                    : spec.orElseThrow().routeClaim().routes().stream()
                            .map(Route::certificateHost)
                            .distinct()
                            .toList()) {
                var _ = read(secret.get(), host);
            }
            return Optional.empty();
        } catch (IOException wrong) {
            return Optional.of(new Response.Refused(String.valueOf(wrong.getMessage())));
        }
    }

    /// Parses the PEM chain and key in a secret, and validates both for the hostname.
    static Certificate.Issued read(Secret secret, String host) throws IOException {
        try {
            String text = new String(Base64.getDecoder().decode(secret.spec().data()), StandardCharsets.ISO_8859_1);
            if (!text.contains("PRIVATE KEY")) {
                throw new IOException("it has no key in PEM; " + CHAIN_AND_KEY_HINT);
            }
            return CertificateChains.validate(
                    new CertificateSource.UserSupplied(secret).key(), host, Pem.certificates(text), Pem.key(text));
        } catch (IOException | IllegalArgumentException wrong) {
            throw new IOException("secret %s: %s".formatted(secret.spec().name(), wrong.getMessage()), wrong);
        }
    }
}
