package io.panal.manager.oidc;

import io.panal.api.model.IdentityProvider;
import io.panal.http.HttpRefusal;
import java.net.URI;
import java.net.http.HttpRequest;
import java.time.Duration;
import java.util.Collections;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;

/// Asks a provider at setup for what would otherwise make each sign-in fail.
record ProviderChecks(ProviderMetadata metadata, ProviderConnection connection, String redirectUri) {
    private static final Pattern INVALID_SCOPE = Pattern.compile("[?&]error=invalid_scope(&|#|$)");

    /// Fails unless the provider can sign with a public key. Authentik without a signing key publishes none.
    void checkSignatures() throws HttpRefusal, InterruptedException {
        boolean hasAlgorithm = metadata.algorithms().isEmpty()
                || !Collections.disjoint(metadata.algorithms(), IdTokenVerifier.ALGORITHMS);
        ProviderConnection.Reply keys = connection.send(HttpRequest.newBuilder(metadata.keys()));
        if (hasAlgorithm && keys.status() != 200) {
            throw new HttpRefusal(
                    502,
                    "the OIDC provider responds at %s with status %d: check that each manager may read its keys there"
                            .formatted(metadata.keys(), keys.status()));
        }
        if (!hasAlgorithm || keys.json().path("keys").valueStream().noneMatch(ProviderChecks::isPublicSigningKey)) {
            throw new HttpRefusal(
                    400,
                    "the OIDC provider signs with no public key, but for example with HS256: choose a signing key there, with RS256 or ES256");
        }
    }

    /// Fails if the provider refuses the client's ID or secret. Sends an invalid code, because a provider
    /// authenticates the client before it looks at the code.
    void checkCredentials(IdentityProvider provider) throws HttpRefusal, InterruptedException {
        var _ = new OidcClient(provider, metadata, connection)
                .requestTokens(createAttempt(), "panal-checks-its-credentials");
    }

    /// Returns whether the provider refuses the client's scopes, by beginning a sign-in that may show no page.
    /// Keycloak and Authelia publish scopes that a particular client may not request.
    boolean refusesScopes(IdentityProvider provider) throws InterruptedException {
        String url =
                new OidcClient(provider, metadata, connection).authorizationUrl(createAttempt(), Duration.ofDays(1));
        try {
            return INVALID_SCOPE
                    .matcher(connection
                            .send(HttpRequest.newBuilder(URI.create(url + "&prompt=none")))
                            .location())
                    .find();
        } catch (HttpRefusal _) {
            // Only browsers need to reach this endpoint.
            return false;
        }
    }

    private OidcAttempt createAttempt() {
        return new OidcAttempt("check", redirectUri);
    }

    private static boolean isPublicSigningKey(JsonNode key) {
        return key.path("kty").stringValue("").matches("RSA|EC|OKP")
                && key.path("use").stringValue("sig").equals("sig");
    }
}
