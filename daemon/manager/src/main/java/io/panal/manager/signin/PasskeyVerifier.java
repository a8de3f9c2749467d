package io.panal.manager.signin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import com.webauthn4j.WebAuthnManager;
import com.webauthn4j.converter.AttestedCredentialDataConverter;
import com.webauthn4j.converter.util.ObjectConverter;
import com.webauthn4j.credential.CredentialRecordImpl;
import com.webauthn4j.data.AuthenticationParameters;
import com.webauthn4j.data.AuthenticationRequest;
import com.webauthn4j.data.PublicKeyCredentialParameters;
import com.webauthn4j.data.PublicKeyCredentialType;
import com.webauthn4j.data.RegistrationParameters;
import com.webauthn4j.data.RegistrationRequest;
import com.webauthn4j.data.attestation.statement.COSEAlgorithmIdentifier;
import com.webauthn4j.data.attestation.statement.NoneAttestationStatement;
import com.webauthn4j.data.client.Origin;
import com.webauthn4j.data.client.challenge.DefaultChallenge;
import com.webauthn4j.server.ServerProperty;
import com.webauthn4j.util.Base64UrlUtil;
import com.webauthn4j.verifier.exception.VerificationException;
import io.panal.api.model.Credential.Passkey;
import io.panal.api.model.Dashboard;
import io.panal.api.text.Printable;
import io.panal.http.HttpRefusal;
import io.panal.kernel.system.HeldLock;
import java.time.Instant;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import tools.jackson.databind.JsonNode;

/// Verifies an authenticator's response to one challenge: the exact origin, user verification and the signature.
///
/// Only this class uses webauthn4j, so a daemon loads that library when it meets the first passkey.
final class PasskeyVerifier {
    /// Limits a passkey's stored data in Base64url. The longest credential id fits with an RSA key of 4096 bits.
    private static final int DATA_CHARACTERS_MAX = 2200;
    /// The length in Base64url of the shortest credential id, which has 16 bytes (WebAuthn, section 4).
    private static final int ID_CHARACTERS_MIN = 22;

    private static final ObjectConverter CONVERTER = new ObjectConverter();
    private static final AttestedCredentialDataConverter DATA_CONVERTER =
            new AttestedCredentialDataConverter(CONVERTER);
    /// The library's verifier. "Non-strict" means that it accepts the authenticators of all makers.
    private static final WebAuthnManager LIBRARY = WebAuthnManager.createNonStrictWebAuthnManager(CONVERTER);
    /// Restricts all verifications together to one CPU.
    private static final ReentrantLock LOCK = new ReentrantLock(true);

    private final ServerProperty expected;

    PasskeyVerifier(Dashboard dashboard, String challenge) {
        expected = ServerProperty.builder()
                .origin(new Origin(dashboard.origin()))
                .rpId(dashboard.name())
                .challenge(new DefaultChallenge(challenge.getBytes(UTF_8)))
                .build();
    }

    /// Returns the passkey in a `RegistrationResponseJSON`, or fails with 400.
    Passkey verifyRegistration(JsonNode response, String name) throws HttpRefusal {
        var algorithms = PasskeyCalls.ALGORITHMS.stream()
                .map(algorithm -> new PublicKeyCredentialParameters(
                        PublicKeyCredentialType.PUBLIC_KEY, COSEAlgorithmIdentifier.create(algorithm)))
                .toList();
        Passkey passkey = verify(400, () -> {
            var request =
                    new RegistrationRequest(decode(response, "attestationObject"), decode(response, "clientDataJSON"));
            var verified = LIBRARY.verify(request, new RegistrationParameters(expected, algorithms, true, true));
            var authenticator = requireNonNull(verified.getAttestationObject()).getAuthenticatorData();
            var data = requireNonNull(authenticator.getAttestedCredentialData());
            return new Passkey(
                    Base64UrlUtil.encodeToString(data.getCredentialId()),
                    name,
                    Instant.now(),
                    Base64UrlUtil.encodeToString(DATA_CONVERTER.convert(data)),
                    authenticator.getSignCount());
        });
        if (passkey.attestedData().length() > DATA_CHARACTERS_MAX
                || passkey.lookupKey().length() < ID_CHARACTERS_MIN) {
            throw new HttpRefusal(400, "this passkey's key is too large, or its id too short: use another device");
        }
        return passkey;
    }

    /// Verifies an `AuthenticationResponseJSON` and returns its signature counter, or fails with 401.
    long verifyAssertion(JsonNode response, Passkey passkey) throws HttpRefusal {
        return verify(401, () -> {
            var data = DATA_CONVERTER.convert(Base64UrlUtil.decode(passkey.attestedData()));
            var stored = new CredentialRecordImpl(
                    new NoneAttestationStatement(),
                    true,
                    null,
                    null,
                    passkey.signCount(),
                    data,
                    null,
                    null,
                    null,
                    null);
            var request = new AuthenticationRequest(
                    data.getCredentialId(),
                    decode(response, "authenticatorData"),
                    decode(response, "clientDataJSON"),
                    decode(response, "signature"));
            var verified = LIBRARY.verify(request, new AuthenticationParameters(expected, stored, null, true, true));
            return requireNonNull(verified.getAuthenticatorData()).getSignCount();
        });
    }

    private static byte[] decode(JsonNode response, String field) {
        return PasskeyCalls.decode(response.path("response").path(field));
    }

    /// Runs a verification, and converts its failure to a refusal with `status`.
    private static <T> T verify(int status, Supplier<T> verification) throws HttpRefusal {
        try (var _ = HeldLock.lock(LOCK)) {
            return verification.get();
        } catch (VerificationException refused) {
            throw new HttpRefusal(
                    status, "the passkey was refused: " + Printable.line(String.valueOf(refused.getMessage()), 200));
        } catch (RuntimeException _) {
            // The library's parsers report malformed input with many unchecked types.
            throw new HttpRefusal(status, "the passkey was refused: its response is malformed");
        }
    }
}
