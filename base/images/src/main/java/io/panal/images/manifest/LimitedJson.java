package io.panal.images.manifest;

import tools.jackson.core.JsonParser;
import tools.jackson.core.exc.StreamConstraintsException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// Parses untrusted JSON with limits on the size and the number of tokens. A value of two bytes can become a
/// hundred bytes of objects, so the size limit alone is not enough.
public final class LimitedJson {
    /// Limits the JSON tokens of a document, including field names and brackets. The limit is enough for an image
    /// that exposes 30,000 ports.
    private static final int TOKENS_MAX = 100_000;

    private LimitedJson() {}

    /// Parses an untrusted JSON document into a tree, after checking the size and the number of tokens.
    ///
    /// @param documentName the name of the document in error messages
    /// @throws StreamConstraintsException if the document is too large, with a message for users
    public static JsonNode read(String documentName, byte[] json, int bytesMax) {
        if (json.length > bytesMax) {
            throw new StreamConstraintsException("%s is larger than %d MiB".formatted(documentName, bytesMax >> 20));
        }
        try (JsonParser parser = JsonMapper.shared().createParser(json)) {
            for (int count = 1; json.length > TOKENS_MAX && parser.nextToken() != null; count++) {
                if (count > TOKENS_MAX) {
                    throw new StreamConstraintsException(
                            "%s has more than %d values".formatted(documentName, TOKENS_MAX));
                }
            }
        }
        return JsonMapper.shared().readTree(json);
    }
}
