package io.panal.manager.oidc;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.panal.api.model.IdentityProvider;
import io.panal.http.HttpRefusal;
import java.util.List;
import org.jose4j.jwa.AlgorithmConstraints;
import org.jose4j.jwk.JsonWebKeySet;
import org.jose4j.jwt.consumer.ErrorCodes;
import org.jose4j.jwt.consumer.InvalidJwtException;
import org.jose4j.jwt.consumer.JwtConsumer;
import org.jose4j.jwt.consumer.JwtConsumerBuilder;
import org.jose4j.keys.resolvers.JwksVerificationKeyResolver;
import org.jose4j.lang.JoseException;
import tools.jackson.databind.JsonNode;

/// Verifies a provider's ID tokens (OpenID Connect Core 1.0, section 3.1.3.7).
///
/// @param keys the provider's current JSON Web Key Set
record IdTokenVerifier(IdentityProvider provider, String keys) {
    /// The accepted signatures, which all have public keys.
    static final List<String> ALGORITHMS =
            List.of("RS256", "RS384", "RS512", "PS256", "PS384", "PS512", "ES256", "ES384", "ES512", "EdDSA");

    private static final String OTHER_CLIENT =
            "it was issued to another client: have an administrator check --oidc-client-id";
    /// The largest accepted difference between the clocks of the provider and this manager.
    private static final int CLOCK_SKEW_SECONDS_MAX = 60;
    /// The longest `sub` that the specification permits.
    private static final int SUBJECT_CHARACTERS_MAX = 255;

    /// Returns the claims of a token that the provider has signed for this client and this nonce.
    ///
    /// @throws HttpRefusal 401 for any other token
    JsonNode verify(String token, String nonce) throws HttpRefusal {
        JsonNode claims = verifyWithoutNonce(token);
        if (!claims.path("nonce").stringValue("").equals(nonce)) {
            throw refuse("it belongs to another sign-in: begin again");
        }
        return claims;
    }

    /// Returns the claims of a token that answers a refresh, which needs no nonce (section 12.2).
    JsonNode verifyWithoutNonce(String token) throws HttpRefusal {
        JsonNode claims;
        try {
            claims = ProviderConnection.parseObject(
                    createConsumer().processToClaims(token).toJson().getBytes(UTF_8));
        } catch (InvalidJwtException invalid) {
            // The library's message quotes the token.
            throw refuse(describe(invalid));
        } catch (JoseException | ClassCastException _) {
            throw refuse("the provider's keys cannot be read: have an administrator check its signing keys");
        }
        boolean needsAuthorizedParty = claims.has("azp") || claims.path("aud").size() > 1;
        if (needsAuthorizedParty
                && !claims.path("azp").stringValue("").equals(provider.client().id())) {
            throw refuse(OTHER_CLIENT);
        }
        String subject = claims.path("sub").stringValue("");
        if (subject.isEmpty() || subject.length() > SUBJECT_CHARACTERS_MAX) {
            throw refuse("it has no valid subject: have an administrator check the claim sub there");
        }
        return claims;
    }

    /// Creates the library's verifier, which accepts only signatures by the provider's published keys.
    private JwtConsumer createConsumer() throws JoseException {
        var resolver = new JwksVerificationKeyResolver(new JsonWebKeySet(keys).getJsonWebKeys());
        resolver.setDisambiguateWithVerifySignature(true);
        return new JwtConsumerBuilder()
                .setVerificationKeyResolver(resolver)
                .setJwsAlgorithmConstraints(
                        AlgorithmConstraints.ConstraintType.PERMIT, ALGORITHMS.toArray(String[]::new))
                // Google documents both spellings.
                .setExpectedIssuers(
                        true, provider.issuer(), provider.isGoogle() ? provider.displayName() : provider.issuer())
                .setExpectedAudience(provider.client().id())
                .setRequireExpirationTime()
                .setRequireIssuedAt()
                .setAllowedClockSkewInSeconds(CLOCK_SKEW_SECONDS_MAX)
                .build();
    }

    private static String describe(InvalidJwtException invalid) {
        if (invalid.hasExpired() || invalid.hasErrorCode(ErrorCodes.NOT_YET_VALID)) {
            return "it is not valid now, so a clock may be wrong: have an administrator compare the clocks of the provider and the managers";
        }
        if (invalid.hasErrorCode(ErrorCodes.ISSUER_INVALID)) {
            return "it has another issuer: have an administrator check --oidc-issuer, and the provider's own URL";
        }
        return invalid.hasErrorCode(ErrorCodes.AUDIENCE_INVALID)
                ? OTHER_CLIENT
                : "it is incomplete, or lacks a signature by one of the provider's public keys: have an administrator choose RS256 or ES256 for this client there, not HS256 or encryption";
    }

    private static HttpRefusal refuse(String reason) {
        return new HttpRefusal(401, "the OIDC provider's ID token is refused, because " + reason);
    }
}
