package io.panal.node.images;

import io.panal.api.codec.Codec;
import io.panal.api.request.FieldNames;
import io.panal.images.client.RegistryCredentials;
import java.io.IOException;
import java.util.Base64;
import tools.jackson.databind.JsonNode;

/// Parses Docker's `X-Registry-Auth` header: credentials as JSON in Base64 (RFC 4648, URL alphabet, with or
/// without padding).
public final class RegistryAuth {
    private RegistryAuth() {}

    /// Decodes the header's value to registry credentials.
    ///
    /// @param text the value; an empty string and `{}` mean anonymous access
    /// @throws IOException if the value is not valid Base64 or JSON
    public static RegistryCredentials read(String text) throws IOException {
        if (text.isEmpty()) {
            return RegistryCredentials.anonymous();
        }
        try {
            byte[] json = Base64.getUrlDecoder()
                    .decode(text.replace('+', '-').replace('/', '_').strip());
            return of(Codec.JSON.parse(json));
        } catch (IllegalArgumentException | Codec.Malformed invalid) {
            throw new IOException("invalid X-Registry-Auth header: " + invalid.getMessage(), invalid);
        }
    }

    /// Reads registry credentials from a JSON object, such as the body of a login request.
    public static RegistryCredentials of(JsonNode tree) {
        return RegistryCredentials.of(
                field(tree, "username"),
                field(tree, "password"),
                field(tree, "identitytoken"),
                field(tree, "registrytoken"));
    }

    /// Returns a JSON string field by case-insensitive name; empty if missing.
    private static String field(JsonNode tree, String name) {
        return FieldNames.caseInsensitive(tree).path(name).asString("");
    }
}
