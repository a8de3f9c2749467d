package io.panal.program.cluster;

import io.panal.api.Hashes;
import io.panal.api.codec.Codec;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.security.interfaces.ECPublicKey;
import java.security.spec.ECPoint;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Map;
import java.util.UUID;
import tools.jackson.databind.JsonNode;

/// Answers WebAuthn's options with one ES256 passkey, as a browser and its authenticator do. A test changes a field
/// to get a wrong response.
final class SoftwareAuthenticator {
    String origin = "https://panal.internal";
    String relyingParty = "panal.internal";
    String idHex = Hashes.hex(UUID.randomUUID().toString());
    String userHandle = "";
    /// The flags of the authenticator data: the user is present (1) and verified (4).
    int flags = 5;

    int signCount;
    boolean isInForeignFrame;
    KeyPair keys;

    SoftwareAuthenticator() throws GeneralSecurityException {
        var generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(256);
        keys = generator.generateKeyPair();
    }

    /// Fetches the options for a new passkey, and returns the `RegistrationResponseJSON`.
    String create(SessionClient browser) {
        JsonNode options = browser.send("POST /panal/passkeys/options").requireJson();
        userHandle = options.at("/user/id").asString();
        ECPoint point = ((ECPublicKey) keys.getPublic()).getW();
        String coseKey = "a5010203262001215820%064x225820%064x".formatted(point.getAffineX(), point.getAffineY());
        String data =
                formatData(flags | 0x40) + "00".repeat(16) + "%04x".formatted(idHex.length() / 2) + idHex + coseKey;
        // The CBOR of {"fmt": "none", "attStmt": {}, "authData": data}.
        String attestation =
                "a363666d74646e6f6e656761747453746d74a068617574684461746159%04x%s".formatted(data.length() / 2, data);
        return wrap(Map.of(
                "attestationObject",
                encodeHex(attestation),
                "clientDataJSON",
                encode(createClientData("webauthn.create", options))));
    }

    /// Fetches the options for signing in, and returns the `AuthenticationResponseJSON`.
    String sign(SessionClient browser) throws GeneralSecurityException {
        return sign(browser.send("POST /panal/sign-in/passkey/options").requireJson());
    }

    String sign(JsonNode options) throws GeneralSecurityException {
        byte[] clientData = createClientData("webauthn.get", options);
        var signature = Signature.getInstance("SHA256withECDSA");
        signature.initSign(keys.getPrivate());
        signature.update(HexFormat.of().parseHex(formatData(flags)));
        signature.update(Hashes.sha256().digest(clientData));
        return wrap(Map.of(
                "authenticatorData",
                encodeHex(formatData(flags)),
                "clientDataJSON",
                encode(clientData),
                "signature",
                encode(signature.sign()),
                "userHandle",
                userHandle));
    }

    private String formatData(int allFlags) {
        return "%s%02x%08x".formatted(Hashes.hex(relyingParty), allFlags, signCount);
    }

    private byte[] createClientData(String type, JsonNode options) {
        return Codec.JSON.write(Map.of(
                "type",
                type,
                "challenge",
                options.path("challenge").asString(),
                "origin",
                origin,
                "crossOrigin",
                isInForeignFrame));
    }

    private String wrap(Map<String, String> response) {
        return Codec.JSON
                .tree(Map.of("id", encodeHex(idHex), "type", "public-key", "response", response))
                .toString();
    }

    private static String encodeHex(String hex) {
        return encode(HexFormat.of().parseHex(hex));
    }

    private static String encode(byte[] bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }
}
