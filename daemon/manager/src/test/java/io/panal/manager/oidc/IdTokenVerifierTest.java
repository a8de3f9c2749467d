package io.panal.manager.oidc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.panal.api.model.IdentityProvider;
import java.security.Key;
import java.util.List;
import org.jose4j.jwa.AlgorithmConstraints;
import org.jose4j.jwk.EcJwkGenerator;
import org.jose4j.jwk.JsonWebKeySet;
import org.jose4j.jwk.PublicJsonWebKey;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.jwt.JwtClaims;
import org.jose4j.keys.EllipticCurves;
import org.jose4j.keys.HmacKey;
import org.jose4j.lang.JoseException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the ID tokens that no real provider would issue.
class IdTokenVerifierTest {
    private static final IdentityProvider PROVIDER = new IdentityProvider(
            "https://id.example.com",
            new IdentityProvider.Client("panal", "s".repeat(32)),
            List.of(),
            "groups",
            List.of(),
            false);

    private final PublicJsonWebKey key;
    private final IdTokenVerifier verifier;

    IdTokenVerifierTest() throws JoseException {
        key = EcJwkGenerator.generateJwk(EllipticCurves.P256);
        verifier = new IdTokenVerifier(
                PROVIDER, new JsonWebKeySet(EcJwkGenerator.generateJwk(EllipticCurves.P256), key).toJson());
    }

    @ParameterizedTest
    @ValueSource(strings = {"{}", "{\"aud\": [\"panal\", \"other\"], \"azp\": \"panal\"}"})
    void acceptsATokenSignedByAnyPublishedKey(String changes) throws Exception {
        assertThat(verifier.verify(sign(changes, "ES256", key.getPrivateKey()), "n")
                        .path("sub")
                        .stringValue())
                .isEqualTo("7");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {"iss": "https://id.example.com/"} | another issuer
            {"aud": "other"}                   | another client
            {"aud": ["panal", "other"]}        | another client
            {"azp": "other"}                   | another client
            {"aud": null}                      | incomplete
            {"exp": null}                      | incomplete
            {"exp": 1000}                      | not valid now
            {"nonce": "other"}                 | another sign-in
            {"nonce": null}                    | another sign-in
            {"sub": ""}                        | no valid subject
            """)
    void refusesWrongClaims(String changes, String reason) throws Exception {
        String token = sign(changes, "ES256", key.getPrivateKey());

        assertThatThrownBy(() -> verifier.verify(token, "n")).hasMessageContaining(reason);
    }

    @Test
    void refusesAnyOtherSignature() throws Exception {
        for (String token : List.of(
                "",
                sign("{}", "none", null),
                sign("{}", "HS256", new HmacKey(PROVIDER.client().secret().getBytes(UTF_8))),
                sign(
                        "{}",
                        "ES256",
                        EcJwkGenerator.generateJwk(EllipticCurves.P256).getPrivateKey()))) {
            assertThatThrownBy(() -> verifier.verify(token, "n")).hasMessageContaining("lacks a signature");
        }
    }

    private static String sign(String changes, String algorithm, @Nullable Key signingKey) throws Exception {
        JwtClaims claims = JwtClaims.parse("""
                {"iss": "https://id.example.com", "aud": "panal", "sub": "7", "nonce": "n"}""");
        claims.setIssuedAtToNow();
        claims.setExpirationTimeMinutesInTheFuture(60);
        JwtClaims.parse(changes).getClaimsMap().forEach(claims::setClaim);
        var signature = new JsonWebSignature();
        signature.setAlgorithmConstraints(AlgorithmConstraints.NO_CONSTRAINTS);
        signature.setAlgorithmHeaderValue(algorithm);
        signature.setPayload(claims.toJson());
        signature.setKey(signingKey);
        return signature.getCompactSerialization();
    }
}
