package io.panal.manager.oidc;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.panal.core.model.IdentityProvider;
import io.panal.http.HttpRefusal;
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
    /// The largest accepted difference between the clocks of the provider and this manager.
    private static final int CLOCK_SKEW_SECONDS_MAX = 60;
    /// The longest `sub` that the specification permits.
    private static final int SUBJECT_CHARACTERS_MAX = 255;

    /// Returns the claims of a token that the provider has signed for this client and this nonce.
    ///
    /// @throws HttpRefusal 401 for any other token
    JsonNode verify(String token, String nonce) throws HttpRefusal {
        JsonNode claims;
        try {
            claims = ProviderConnection.parseObject(
                    createConsumer().processToClaims(token).toJson().getBytes(UTF_8));
        } catch (InvalidJwtException invalid) {
            // The library's message quotes the token.
            throw refuse(describe(invalid));
        } catch (JoseException | ClassCastException _) {
            throw refuse("the provider's keys cannot be read");
        }
        if (!claims.path("nonce").stringValue("").equals(nonce)) {
            throw refuse("it belongs to another sign-in");
        }
        boolean needsAuthorizedParty = claims.has("azp") || claims.path("aud").size() > 1;
        if (needsAuthorizedParty
                && !claims.path("azp").stringValue("").equals(provider.client().id())) {
            throw refuse("it was issued to another client");
        }
        String subject = claims.path("sub").stringValue("");
        if (subject.isEmpty() || subject.length() > SUBJECT_CHARACTERS_MAX) {
            throw refuse("it has no valid subject");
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
                        AlgorithmConstraints.ConstraintType.PERMIT,
                        "RS256",
                        "RS384",
                        "RS512",
                        "PS256",
                        "PS384",
                        "PS512",
                        "ES256",
                        "ES384",
                        "ES512",
                        "EdDSA")
                .setExpectedIssuer(provider.issuer())
                .setExpectedAudience(provider.client().id())
                .setRequireExpirationTime()
                .setRequireIssuedAt()
                .setAllowedClockSkewInSeconds(CLOCK_SKEW_SECONDS_MAX)
                .build();
    }

    private static String describe(InvalidJwtException invalid) {
        if (invalid.hasExpired() || invalid.hasErrorCode(ErrorCodes.NOT_YET_VALID)) {
            return "it is not valid now, so a clock may be wrong";
        }
        if (invalid.hasErrorCode(ErrorCodes.ISSUER_INVALID)) {
            return "it has another issuer";
        }
        return invalid.hasErrorCode(ErrorCodes.AUDIENCE_INVALID)
                ? "it was issued to another client"
                : "it is incomplete, or lacks a signature by one of the provider's public keys";
    }

    private static HttpRefusal refuse(String reason) {
        return new HttpRefusal(
                401, "the OIDC provider's ID token is refused, because %s: tell an administrator".formatted(reason));
    }
}
